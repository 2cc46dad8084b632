package dev.handover.replication.site.internal;

import dev.handover.NodeId;
import java.time.Instant;
import java.util.List;

/**
 * W7: what a take-over keeps, and what it can lose.
 *
 * @param lastIndex the last entry that is kept
 * @param since at most what the other site has acknowledged after this time is lost
 * @param copies the nodes of this site whose replicas were compared
 */
public record Loss(long lastIndex, Instant since, List<NodeId> copies) {
    /** Copies the list. */
    public Loss {
        copies = List.copyOf(copies);
    }
}
