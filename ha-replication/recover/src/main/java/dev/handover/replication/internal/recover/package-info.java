/**
 * Internal: {@code ha-admin recover} and {@code ha-admin store move}. No release promises this package.
 *
 * <ol>
 *   <li><b>Input:</b> {@code RecoverySettings}, {@code Operator}
 *   <li><b>One host:</b> {@code NodeDirectory} is a locked data directory, and {@code Host} carries out an {@code
 *       Order} on all of them. Its {@code Reply} has a {@code DirectoryInventory} of each, with a {@code Copy} for each
 *       log
 *   <li><b>Several hosts:</b> the process of the first node sends the orders ({@code RecoveryHosts}), and the others
 *       carry them out ({@code Helper}). They meet on a {@code Board}
 *   <li><b>What is left:</b> {@code VoterFiles} in a {@code MemoryStore}, {@code StoredGroup}, {@code ArchivedCopies},
 *       {@code OtherSiteCopies}, {@code RunningNodes}
 *   <li><b>The commands:</b> {@code RecoverySession} is their common frame. {@code ClusterRecovery} carries out a
 *       {@code GroupPlan} for each group, which {@code Planner} makes. {@code StoreMove} changes the store
 *   <li><b>Disposable groups:</b> {@code TableRestore} needs none of the above. {@code OriginCheck} finds whose archive
 *       it reads, {@code RestoreSteps} and {@code LiveState} the states, and {@code RecordRecovery} the records. {@code
 *       RestoreCommit} replaces each {@code TableState}
 * </ol>
 *
 * <p>A step of a recovery begins when all hosts have completed the one before. The command may end after any step:
 *
 * <ul>
 *   <li>Step 1 restores from the archive into {@code _recovering}, if that is the best source. Nothing has changed yet.
 *   <li>Step 2 sets the files of all shown voters aside, as if they were lost (V11). The others continue the old
 *       history if they are a majority. No store is founded beside logs (V9).
 *   <li>Step 3 gives the best copy of each group a new lineage and a higher epoch. The old store refuses this copy
 *       (R12), and the message asks to repeat the command.
 *   <li>Step 4 stores the configurations, with voters in the same new store on each shown voter. Each group then has
 *       one in-sync replica. All other logs have the old lineage, and are refused.
 *   <li>Step 5 moves the other copies to {@code left-N}.
 * </ul>
 *
 * <p>A repeated command keeps no state, and compares the copies again by their last entries (R3). A new history writes
 * in higher epochs, so it wins once it has served. Copies of unrelated histories are never ordered; the operator names
 * one.
 *
 * <p>A returning node recognises by {@code Succession} that its history was replaced. A voter asks the others for their
 * greetings for up to two seconds before it opens its file, and a replica looks at these and the store for up to three.
 * A node that learns of the recovery later needs a restart. If most old voters were declared lost and return, the new
 * store does not serve beside them (V17), and each one that starts while it runs gives way. Both serve only if they
 * cannot reach each other.
 */
@NullMarked
package dev.handover.replication.internal.recover;

import org.jspecify.annotations.NullMarked;
