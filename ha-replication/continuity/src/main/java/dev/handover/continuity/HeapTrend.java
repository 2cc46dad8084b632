package dev.handover.continuity;

import dev.handover.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds a heap whose use after garbage collections only grows. Pure, and for one thread at a time.
 *
 * <p>A cache that warms up levels off, and the load falls again within a day, so neither counts. Growth for less than a
 * day counts only if the heap is nearly used up.
 */
final class HeapTrend {
    /** Share of the heap from which collections take most of the time. */
    private static final double FULL = 0.95;

    private static final double NEARLY_FULL = 0.75;
    private static final int SOON_HOURS = 3;
    private static final int DAY_HOURS = 24;
    private static final int WEEK_HOURS = 7 * DAY_HOURS;

    private final NodeId node;
    private final long pid;
    private final long heapBytes;
    private final Floors used = new Floors(Duration.ofMinutes(10), 10 * 18);

    /** @param heapBytes size of the whole heap, of which the samples may concern a part */
    HeapTrend(NodeId node, long pid, long heapBytes) {
        this.heapBytes = heapBytes;
        this.node = node;
        this.pid = pid;
    }

    /** Adds a sample and returns the risk. Its text changes at most every ten minutes. */
    Optional<Risk> sample(long millis, long usedBytes, long maxBytes) {
        used.add(millis, usedBytes);
        long floor = used.ago(1).orElse(usedBytes);
        if (usedBytes < floor - floor / 4) {
            return Optional.empty(); // memory was released
        }
        double room = Math.max(0, FULL * maxBytes - floor);
        return Growth.mostly(used.rises(1, 7), 6)
                .filter(growth -> floor >= NEARLY_FULL * maxBytes && room / growth.slow() <= SOON_HOURS)
                .or(() -> Growth.mostly(used.rises(6, 7), 6)
                        .filter(growth -> floor >= NEARLY_FULL * maxBytes && room / growth.slow() <= 3 * SOON_HOURS))
                .or(() -> Growth.steady(used.rises(18, 10), 9).filter(growth -> room / growth.slow() <= WEEK_HOURS))
                .map(growth -> new Risk(
                        Risk.Kind.HEAP_GROWS,
                        growth.hoursFor(room) <= DAY_HOURS ? Risk.Severity.CRITICAL : Risk.Severity.WARNING,
                        "node " + node,
                        "after collections, " + RiskWords.bytes(floor) + " of " + RiskWords.bytes(maxBytes)
                                + " are in use, and it only grows. The heap is full in " + growth.timeFor(room)
                                + ". If the replicated state is the cause, all replicas fail at the same time",
                        "find what grows with 'jcmd " + pid + " GC.class_histogram', and release it. To gain time,"
                                + " restart the node with -Xmx" + (2 * Math.max(1, heapBytes >> 20)) + "m"));
    }
}
