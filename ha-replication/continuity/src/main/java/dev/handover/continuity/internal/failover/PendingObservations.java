package dev.handover.continuity.internal.failover;

import dev.handover.continuity.internal.audit.AuditTrail;
import dev.handover.continuity.internal.audit.Failover;
import dev.handover.continuity.internal.support.CoalescingTimer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Observations of this node that are not in a group's log, kept until some node has recorded them. Any thread. */
public final class PendingObservations {
    private static final int MAX_KEPT = 64;
    /**
     * The node that knows most records an observation at once. The others wait this long, and record only what is still
     * missing.
     */
    private static final long OTHERS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Observation(Failover failover, long dueNanos) {}

    private final Deque<Observation> waiting = new ArrayDeque<>();

    /**
     * Adds an observation to be recorded.
     *
     * @param first whether this node is the one that knows most about it
     */
    public synchronized void add(Failover failover, boolean first, long nowNanos) {
        waiting.addLast(new Observation(failover, nowNanos + (first ? 0 : OTHERS_DELAY_NANOS)));
        if (waiting.size() > MAX_KEPT) {
            waiting.removeFirst();
        }
    }

    /**
     * Collects what has to be recorded now, and discards what is already recorded.
     *
     * @return nanoseconds until the next call is necessary; {@code CoalescingTimer.NEVER} if nothing waits
     */
    public synchronized long collect(AuditTrail trail, long nowNanos, List<Failover> due) {
        waiting.removeIf(observation -> trail.failovers().anyMatch(known -> known.covers(observation.failover())));
        long wait = CoalescingTimer.NEVER;
        for (Observation observation : waiting) {
            long left = observation.dueNanos() - nowNanos;
            if (left > 0) {
                wait = Math.min(wait, left);
            } else {
                due.add(observation.failover());
            }
        }
        return wait;
    }
}
