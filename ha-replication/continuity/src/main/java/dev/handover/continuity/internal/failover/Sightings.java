package dev.handover.continuity.internal.failover;

import dev.handover.continuity.internal.audit.Book;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.support.Soon;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Observations of this node that are not in a group's log, kept until some node has recorded them. Any thread. */
public final class Sightings {
    private static final int MAX_KEPT = 64;
    /**
     * The node that knows most records an observation at once. The others wait this long, and record only what is still
     * missing.
     */
    private static final long OTHERS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Sighting(Failover failover, long dueNanos) {}

    private final Deque<Sighting> waiting = new ArrayDeque<>();

    /**
     * Adds an observation to be recorded.
     *
     * @param first whether this node is the one that knows most about it
     */
    public synchronized void add(Failover failover, boolean first, long nowNanos) {
        waiting.addLast(new Sighting(failover, nowNanos + (first ? 0 : OTHERS_DELAY_NANOS)));
        if (waiting.size() > MAX_KEPT) {
            waiting.removeFirst();
        }
    }

    /**
     * Collects what has to be recorded now, and discards what is already recorded.
     *
     * @return nanoseconds until the next call is necessary; {@code Soon.NEVER} if nothing waits
     */
    public synchronized long collect(Book book, long nowNanos, List<Failover> due) {
        waiting.removeIf(sighting -> book.failovers().anyMatch(known -> known.covers(sighting.failover())));
        long wait = Soon.NEVER;
        for (Sighting sighting : waiting) {
            long left = sighting.dueNanos() - nowNanos;
            if (left > 0) {
                wait = Math.min(wait, left);
            } else {
                due.add(sighting.failover());
            }
        }
        return wait;
    }
}
