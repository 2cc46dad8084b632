/**
 * Internal: write-through, by the rules L1 to L8 of {@code docs/internals/protocol.md}. A leader that writes through
 * commits an entry only when the database has it, so its successor loses nothing. If it is alone, it has a short store
 * lease, and its successor waits only for seconds. No release promises this package.
 *
 * <p>The parts are in three modules, because the protocol core is pure and the archive owns the table. Read them in
 * this order:
 *
 * <ol>
 *   <li><b>Who writes through.</b> {@code settings.Guarantees} decides it for each group: by default every leader of a
 *       group with state, and otherwise one that is the only member. {@code WriteThroughIds} (module {@code log}) shows
 *       that in each configuration, with the lease. A leader becomes the only member when all others are stopping.
 *   <li><b>A write.</b> In the core, {@code protocol.WriteThrough} asks for a mark in each epoch and for each
 *       batch, and {@code Quorum} commits no further than what is stored. {@code RowWriter} executes these effects.
 *       {@code WriteThroughRows} (module {@code archive}) has the format of the rows.
 *   <li><b>Cleaning up.</b> The archive gets the committed entries as usual. {@code RowWriter} then deletes their rows.
 *   <li><b>The lease.</b> {@code disposable.StoreLeaseRenewal} renews it often enough.
 *   <li><b>A successor.</b> {@code disposable.GroupRestart} waits for that lease. {@code RestartAttempt} then
 *       reads the {@code Inheritance} and the archive, {@code protocol.Restart} appends both, and the replica leads.
 *   <li><b>Readers.</b> {@code RowLog} (module {@code archive}) resolves the rows for that successor, and through
 *       {@code TableWithRows} for restores and tools (L8).
 * </ol>
 *
 * <p>A leader that cannot store asks the members to replace it (L7). {@code TableProbe} finds out whether one can.
 */
@NullMarked
package dev.handover.replication.internal.writethrough;

import org.jspecify.annotations.NullMarked;
