package dev.handover.replication.internal.slowness;

import dev.handover.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The last reports of the other nodes, for as long as they are valid. It has no clock and is not thread-safe. */
final class PeerTimings {
    /** Time for which measurements can be compared with this node's: two reports and a half. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Time for which a node's statements about itself hold. A slow node repeats them every second. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Arrived(TimingReport report, long nanos) {}

    private final Map<NodeId, Arrived> last = new TreeMap<>();
    private final Map<NodeId, Arrived> lastWithSyncs = new TreeMap<>();

    void received(NodeId from, TimingReport report, long nowNanos) {
        Arrived arrived = new Arrived(report, nowNanos);
        last.put(from, arrived);
        if (report.syncMicros() > 0) {
            lastWithSyncs.put(from, arrived);
        }
    }

    /** Drops the reports that are no longer valid. */
    void age(long nowNanos) {
        last.values().removeIf(arrived -> nowNanos - arrived.nanos > VALID_NANOS);
        lastWithSyncs.keySet().retainAll(last.keySet());
    }

    /** Returns the reports that have just arrived. */
    Map<NodeId, TimingReport> fresh(long nowNanos) {
        return younger(last, FRESH_NANOS, nowNanos);
    }

    /** Returns the reports of syncs that have just arrived. */
    Map<NodeId, TimingReport> freshSyncs(long nowNanos) {
        return younger(lastWithSyncs, FRESH_NANOS, nowNanos);
    }

    /** Returns the nodes whose last report is valid and meets the condition. */
    Set<NodeId> saying(Predicate<TimingReport> condition, long nowNanos) {
        Map<NodeId, TimingReport> valid = younger(last, VALID_NANOS, nowNanos);
        valid.values().removeIf(condition.negate());
        return new TreeSet<>(valid.keySet());
    }

    private static Map<NodeId, TimingReport> younger(Map<NodeId, Arrived> all, long ageNanos, long nowNanos) {
        Map<NodeId, TimingReport> found = new TreeMap<>();
        all.forEach((peer, arrived) -> {
            if (nowNanos - arrived.nanos <= ageNanos) {
                found.put(peer, arrived.report);
            }
        });
        return found;
    }
}
