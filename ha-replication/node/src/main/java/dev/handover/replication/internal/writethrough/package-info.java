/**
 * Internal: write-through, by the rules L1 to L6 of {@code docs/internals/protocol.md}. A leader that writes through
 * commits an entry only when the database has it, and has a short store lease. So its successor loses nothing, and
 * waits only for seconds. No release promises this package.
 *
 * <p>The parts are in three modules, because the protocol core is pure and the archive owns the table. Read them in
 * this order:
 *
 * <ol>
 *   <li><b>Who writes through.</b> {@code settings.Guarantees} decides it for each group: a leader that is the only
 *       member, or with {@code HaNode.Builder.writeThrough} every leader. {@code WriteThroughIds} (module {@code log})
 *       shows the latter in each configuration. A leader becomes the only member when all others are stopping.
 *   <li><b>A write.</b> In the core, {@code protocol.WriteThrough} asks for a mark in each epoch and for one batch at a
 *       time, and {@code Quorum} commits no further than what is stored. {@code RowWriter} executes these effects.
 *       {@code WriteThroughRows} (module {@code archive}) has the format of the rows.
 *   <li><b>Cleaning up.</b> The archive gets the committed entries as usual. {@code RowWriter} then deletes their rows.
 *   <li><b>The lease.</b> {@code disposable.StoreLeaseRenewal} renews it often enough.
 *   <li><b>A successor.</b> {@code disposable.GroupRestart} waits for the short lease. {@code RestartAttempt} then
 *       reads the {@code Inheritance} and the archive, {@code protocol.Restart} appends both, and the replica leads.
 * </ol>
 *
 * <p>{@code SharedHostWarning} recommends the setting where one failure would end all members.
 */
@NullMarked
package dev.handover.replication.internal.writethrough;

import org.jspecify.annotations.NullMarked;
