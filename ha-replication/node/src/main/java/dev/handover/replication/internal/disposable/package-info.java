/**
 * Internal: keeps groups alive on instances that have no fixed name and no disk. No release promises this package.
 *
 * <h2>The problem</h2>
 *
 * <p>Normally, only a member of a group's in-sync set can become its leader. If all members are down, the group waits
 * until one returns. A disposable instance never returns, so new instances must be able to replace all members. But
 * they cannot know whether the members are dead, or are cut off and still serve.
 *
 * <h2>The idea</h2>
 *
 * <p>Both sides use the group's <i>register</i>: one value in the configuration store that changes by compare-and-set.
 *
 * <ol>
 * <li>A leader serves only for a limited time after it has read the register. This is its <i>store lease</i>.
 * <li>A new instance that finds no leader writes a <i>notice</i> into the register: it intends to replace the members.
 *     A read that shows a notice does not renew the lease.
 * <li>A member that is alive removes the notice, and the group continues as before.
 * <li>If the notice stays for longer than a lease, no old leader can still serve. The new instance loads the state from
 *     the archive, and leads alone. This is a <i>restart</i> of the group.
 * </ol>
 *
 * <p>By default, the leader stores each entry in the database, so a restart loses nothing; see the package {@code
 * writethrough}. Two cases are also faster. A last member that stops in order <i>closes</i> the group, so that the next
 * one need not wait. A leader that is alone has a short lease.
 *
 * <h2>Where to begin</h2>
 *
 * <p>Read {@code StoreLeaseRenewal} (steps 1 and 3), {@code GroupRestart} (steps 2 and 4), {@code RestartAttempt} and
 * {@code GroupClosing}. {@code DisposableExtension} creates them for each group. The other classes serve one purpose
 * each:
 *
 * <ul>
 * <li>A node's id and directory: {@code TemporaryHome}, {@code FileTimeRefresher}
 * <li>Access to the register and the archive: {@code GroupRegister}, {@code ArchiveFeed}, {@code ContinuedState}
 * <li>Waiting no longer than necessary: {@code EarlyNotices}, {@code NoticeWaits}, {@code WaitRecord}
 * <li>Limiting what the archive lacks: {@code LossBound}, {@code WriteWindow}, {@code UploadAfterFault}
 * <li>A database that was restored: {@code RollbackCheck}
 * <li>A split network: {@code MinorityStepDown}, {@code NetworkParts}
 * <li>An instance that never reaches the members, such as a laptop: {@code Stranding}, {@code UnreachedNodes}
 * <li>Elections, which work in this way also on nodes with disks: {@code ElectionRestart}
 * </ul>
 *
 * <p>Numbers such as D1 name the exact rules in {@code docs/internals/protocol.md}.
 */
@NullMarked
package dev.handover.replication.internal.disposable;

import org.jspecify.annotations.NullMarked;
