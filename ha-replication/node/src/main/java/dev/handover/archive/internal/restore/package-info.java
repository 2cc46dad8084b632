/**
 * Internal: what the restore of a disposable group shares with its rehearsal. {@code WantedState} finds the state, and
 * {@code RestoredHistory} copies it with a {@code HistoryWriter}. No release promises this package.
 */
@NullMarked
package dev.handover.archive.internal.restore;

import org.jspecify.annotations.NullMarked;
