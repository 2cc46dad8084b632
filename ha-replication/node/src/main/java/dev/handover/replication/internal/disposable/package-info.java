/**
 * Internal: nodes without an id and a data directory of their own, by the rules D1 to D13 of {@code
 * docs/internals/protocol.md}. No release promises this package.
 *
 * <p>{@code TemporaryHome} makes the id and the directory, which {@code FileTimeRefresher} keeps from cleaners. {@code
 * DisposableExtension} attaches the rest to a node. For each group, {@code GroupRegister} reads and changes the
 * register, {@code StoreLeaseRenewal} keeps a running group alive (D1, D3), {@code GroupRestart} decides when it begins
 * again (D2, D4), and {@code RestartAttempt} does that, with the state that {@code ArchiveFeed} gives to the replica.
 * {@code NoticeWaits} measures the wait, and passes it on in the {@code WaitRecord} (D12).
 * {@code GroupClosing} has D5, {@code WriteWindow} and {@code LossBound} D6, and {@code RollbackCheck} D7.
 * {@code MinorityStepDown} and {@code NetworkParts} have D11. Write-through has the package {@code writethrough}.
 *
 * <p>Elections follow the same rules on all nodes. {@code ElectionRestart} (E3) replaces {@code RestartAttempt} there.
 */
@NullMarked
package dev.handover.replication.internal.disposable;

import org.jspecify.annotations.NullMarked;
