/**
 * Internal: the {@code GroupApplier}, which applies entries to a state machine, and the snapshots that it writes and
 * restores. No release promises this package.
 */
@NullMarked
package dev.handover.replication.internal.state;

import org.jspecify.annotations.NullMarked;
