package dev.handover.continuity.internal.incident;

import dev.handover.NodeId;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.support.CoalescingTimer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Finds the nodes that have reported a trouble and are gone, so that they cannot report its end. Any thread. */
final class AbsentReporters {
    /** A node with a name may restart, and then ends its troubles itself. */
    private static final long GONE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A disposable node never returns. This only outlasts the first read of the members. */
    private static final long DISPOSABLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int CHECKS = 5;

    private record Absence(Instant since, long sinceNanos) {}

    private final Map<NodeId, Absence> absent = new TreeMap<>();
    private boolean anyOpen;
    private long goneNanos = GONE_NANOS;

    synchronized void disposable() {
        goneNanos = DISPOSABLE_NANOS;
    }

    /** Returns the nodes with open troubles that have not run for some time, and when that was first noticed. */
    synchronized Map<NodeId, Instant> gone(List<Incident> incidents, Predicate<NodeId> runs, Instant now, long nanos) {
        Set<NodeId> reporters = new TreeSet<>();
        for (Incident incident : incidents) {
            for (Trouble trouble : incident.troubles()) {
                if (trouble.to() == null) {
                    reporters.add(trouble.node());
                }
            }
        }
        anyOpen = !reporters.isEmpty();
        reporters.removeIf(runs);
        absent.keySet().retainAll(reporters);
        Map<NodeId, Instant> gone = new TreeMap<>();
        for (NodeId node : reporters) {
            Absence absence = absent.computeIfAbsent(node, first -> new Absence(now, nanos));
            if (nanos - absence.sinceNanos() >= goneNanos) {
                gone.put(node, absence.since());
            }
        }
        return gone;
    }

    /** Returns the nanoseconds until {@link #gone} should be called again. */
    synchronized long nextNanos() {
        return anyOpen ? goneNanos / CHECKS : CoalescingTimer.NEVER;
    }
}
