/**
 * Internal: registers and members in a table of a relational database. No release promises this package.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code StoreTable} has the statements, as a blocking port. {@code JdbcStoreTable} implements it with {@code
 *       JdbcConnection}, {@code Dialect} and {@code SqlErrors}, which other tables use, too. {@code JdbcSource}
 *       borrows the connections, {@code CommitSafety} checks their server, and {@code TableLocation} keeps them to
 *       one schema.
 *   <li>{@code KeptConnection} runs one statement at a time on a {@code ConnectionThread}, and replaces connections
 *       as {@code ConnectionLife} decides.
 *   <li>{@code DatabaseRegisters} takes requests from any thread. On its one thread, {@code Dispatcher} chooses the
 *       next statement for the {@code PendingStatements}, {@code KnownRows} compares the answers with earlier ones, and
 *       {@code Watchers} reports them.
 *   <li>{@code DatabaseMembers} has an {@code Announcement} for each node of this process, and the {@code MemberList}.
 * </ol>
 *
 * <p>Design choices:
 *
 * <ul>
 *   <li>A change must match the row's version and its random stamp. The stamp also shows whether a statement without an
 *       answer was stored, so it is safe to send again.
 *   <li>A change is first applied to the last known row, so a failover takes one round trip. A decision to change
 *       nothing always rests on a new read.
 *   <li>The poll returns only versions and stamps, because records have up to 256 KiB.
 *   <li>Each query includes the node's own row, whose version rises with each renewal. So a restore is noticed before
 *       any restored value is used, even if no group has changed.
 *   <li>A deletion leaves a mark, for a minute or two for records and permanently for groups. So a row that is missing
 *       too early proves a loss.
 *   <li>Changes are never cancelled, because a commit that is cancelled while it waits for a standby succeeds without
 *       it. Only their waits for locks are limited. A change that is found after a failure is {@code Unconfirmed}.
 *   <li>A running process with the same node id is never replaced, because the cluster's name already separates
 *       applications.
 * </ul>
 */
@NullMarked
package dev.handover.replication.database.internal;

import org.jspecify.annotations.NullMarked;
