package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Whether the clocks of the nodes agree, and if not, which one is wrong. The wrong clock is the one that differs from
 * most others. If the nodes alone cannot decide this, as with two nodes, the clock of the configuration store decides.
 * Later releases may add components.
 *
 * @param wrong by how much the clock of a node is ahead of the right ones; negative if it is behind. Empty if no clock
 *     is known to be wrong
 * @param spread largest difference between two nodes; zero if all agree within a second
 * @param problem what is wrong, in words; null if nothing is
 */
public record ClockCheck(Map<NodeId, Duration> wrong, Duration spread, @Nullable String problem) {

    /** Copies the map. */
    public ClockCheck {
        wrong = Map.copyOf(wrong);
    }

    /**
     * Compares the clocks of running nodes. Each node has compared its clock with that of the store within the last
     * minutes.
     *
     * @param records records of the cluster
     * @return fails with an {@link java.io.IOException} if the store cannot be reached
     */
    public static CompletableFuture<ClockCheck> read(RecordStore records, Collection<NodeId> nodes) {
        return ApplicationFutures.of(Environment.ofHolder(records), ClockComparison.read(records, nodes));
    }
}
