/**
 * Internal: the {@code GroupApplier}, which applies entries to a state machine, and the snapshots that it writes and
 * restores. No release promises this package.
 *
 * <p>{@code GroupApplier} runs each batch, and {@code ApplierState} says whether it still may. {@code CommandRunner}
 * calls the state machine, {@code BatchAnswers} collects the answers, and {@code StateLoader} continues from a
 * snapshot.
 */
@NullMarked
package dev.handover.replication.internal.state;

import org.jspecify.annotations.NullMarked;
