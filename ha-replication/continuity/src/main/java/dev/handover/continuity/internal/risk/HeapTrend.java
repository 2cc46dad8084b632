package dev.handover.continuity.internal.risk;

import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds a heap whose use only grows, or that is full. Pure, and for one thread at a time.
 *
 * <p>A cache that warms up levels off, and the load falls again within a day, so neither counts. Growth for less than a
 * day counts only if the heap is nearly used up. Growth that no collection has confirmed may be garbage, and is only a
 * notice.
 */
public final class HeapTrend {
    /** Share of the heap from which collections take most of the time. */
    private static final double FULL = 0.95;

    private static final double NEARLY_FULL = 0.75;
    /** Share of the heap by which the use may exceed what collections have left, and still count as alive. */
    private static final double TOLERANCE = 0.05;
    /** Number of collections that must agree. A concurrent collector frees the garbage in several steps. */
    private static final int COLLECTIONS = 3;

    private static final int SOON_HOURS = 3;
    private static final int DAY_HOURS = 24;
    private static final int WEEK_HOURS = 7 * DAY_HOURS;
    private static final String ALL_REPLICAS =
            ". If the replicated state is the cause, all replicas fail at the same time";

    private final NodeId node;
    private final long pid;
    private final long heapBytes;
    private final WindowedMinimum used = new WindowedMinimum(Duration.ofMinutes(10), 10 * 18);
    /** The use after the last collections, as a ring. */
    private final long[] left = new long[COLLECTIONS];

    private int next;

    /** @param heapBytes size of the whole heap, of which the samples may concern a part */
    public HeapTrend(NodeId node, long pid, long heapBytes) {
        this.heapBytes = heapBytes;
        this.node = node;
        this.pid = pid;
    }

    /** Adds a sample and returns the risk. The numbers in its text change at most every ten minutes. */
    public Optional<Risk> sample(long millis, HeapUse use) {
        used.add(millis, use.bytes());
        if (use.collected()) {
            left[next] = use.bytes();
            next = (next + 1) % COLLECTIONS;
        }
        long max = use.maxBytes();
        long floor = used.ago(1).orElse(use.bytes());
        long alive = Math.min(use.bytes(), Arrays.stream(left).min().orElse(0));
        if (alive >= FULL * max) {
            return Optional.of(leak(
                    Risk.Severity.CRITICAL,
                    "the heap is full: after collections, more than " + Math.round(100 * FULL) + " % of "
                            + RiskText.bytes(max) + " are in use"));
        } else if (use.bytes() < floor - floor / 4) {
            return Optional.empty(); // memory was released
        }
        double room = Math.max(0, FULL * max - floor);
        String amount = RiskText.bytes(floor) + " of " + RiskText.bytes(max) + " are in use";
        return growth(room, floor >= NEARLY_FULL * max)
                .map(growth -> floor - alive - confirmedRise() > TOLERANCE * max
                        ? unknown(amount, growth.timeFor(room))
                        : leak(
                                growth.hoursFor(room) <= DAY_HOURS ? Risk.Severity.CRITICAL : Risk.Severity.WARNING,
                                "after collections, " + amount + ", and it only grows. The heap is full in "
                                        + growth.timeFor(room)));
    }

    /** Returns the growth since the first of the last collections, as far as each later one has shown its share. */
    private long confirmedRise() {
        long least = left[next] == 0 ? 0 : Long.MAX_VALUE;
        for (int i = next + 1; i < next + COLLECTIONS; i++) {
            least = Math.min(least, left[i % COLLECTIONS] - left[(i - 1) % COLLECTIONS]);
        }
        return Math.max(0, least) * (COLLECTIONS - 1);
    }

    private Optional<Growth> growth(double room, boolean nearlyFull) {
        return Growth.mostly(used.rises(1, 7), 6)
                .filter(growth -> nearlyFull && room / growth.slow() <= SOON_HOURS)
                .or(() -> Growth.mostly(used.rises(6, 7), 6)
                        .filter(growth -> nearlyFull && room / growth.slow() <= 3 * SOON_HOURS))
                .or(() -> Growth.steady(used.rises(18, 10), 9).filter(growth -> room / growth.slow() <= WEEK_HOURS));
    }

    private Risk leak(Risk.Severity severity, String problem) {
        return new Risk(
                Risk.Kind.HEAP_GROWS,
                severity,
                "node " + node,
                problem + ALL_REPLICAS,
                "find what grows with 'jcmd " + pid + " GC.class_histogram', and release it. To gain time,"
                        + " restart the node with -Xmx" + (2 * Math.max(1, heapBytes >> 20)) + "m");
    }

    private Risk unknown(String amount, String time) {
        return new Risk(
                Risk.Kind.HEAP_GROWS,
                Risk.Severity.NOTICE,
                "node " + node,
                amount + " for long-lived objects, and it only grows. It is unknown whether that is garbage or a leak,"
                        + " because the JVM rarely collects them. With a leak, the heap is full in " + time,
                "at a quiet time, run 'jcmd " + pid + " GC.class_histogram', which pauses the node for a collection."
                        + " If this notice stays, release what it shows at the top");
    }
}
