/**
 * Internal: {@code ha-admin recover} and {@code ha-admin store move}. No release promises this package. The steps and
 * the reasons for their order are in docs/decisions/recover.md.
 *
 * <ol>
 *   <li><b>Input:</b> {@code RecoverySettings}, {@code Operator}
 *   <li><b>One host:</b> {@code NodeDirectory} is a locked data directory, and {@code Host} carries out an {@code
 *       Order} on all of them. Its {@code Reply} has a {@code Survey} of each, with a {@code Copy} for each log
 *   <li><b>Several hosts:</b> the process of the first node sends the orders ({@code Hosts}), and the others carry them
 *       out ({@code Helper}). They meet on a {@code Board}
 *   <li><b>What is left:</b> {@code VoterFiles} in a {@code MemoryStore}, {@code StoredGroup}, {@code ArchivedCopies},
 *       {@code OtherSiteCopies}, {@code RunningNodes}
 *   <li><b>The commands:</b> {@code Session} is their common frame. {@code Recovery} carries out a {@code GroupPlan}
 *       for each group, which {@code Planner} makes. {@code StoreMove} changes the store
 * </ol>
 */
@NullMarked
package dev.handover.replication.internal.recover;

import org.jspecify.annotations.NullMarked;
