package dev.handover.takeover.partition;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Calculates how long a partition stays before it is transferred again. Instances with the same settings reach a stable
 * state, see {@link PartitionPlan}. With different settings, such as the weights or zones of partitions in two
 * releases, two instances might transfer a partition back and forth for ever. Therefore, a partition waits for a second
 * before the third transfer, and twice as long each time after that. The count is reset when no transfer was planned
 * for sixteen times the wait. Such a partition moves about twelve times in the first hour, and once more whenever the
 * total time has doubled. Time is a parameter, and no clock is read.
 */
final class MoveBackoff {
    /** Number of transfers from which the cause is probably different settings. */
    static final int SUSPICIOUS = 4;

    private static final long FIRST_NANOS = 1_000_000_000L;
    /** Number of transfers without a wait. They allow for an instance that has come, gone, and come back. */
    private static final int FREE = 2;

    private static final int MAX_DOUBLINGS = 20;
    private static final int MEMORY = 16;

    private static final class Given {
        int times;
        long lastNanos;
    }

    private final Map<Integer, Given> given = new TreeMap<>();

    /** Returns whether the partition may be transferred now. */
    boolean allows(int partition, long nowNanos) {
        Given before = remembered(partition, nowNanos);
        return before == null || before.times < FREE || nowNanos - before.lastNanos >= waitNanos(before);
    }

    /** Records a transfer, and returns how many there were since the partition last stayed here. */
    int given(int partition, long nowNanos) {
        Given before = remembered(partition, nowNanos);
        if (before == null) {
            before = new Given();
            given.put(partition, before);
        }
        before.times++;
        before.lastNanos = nowNanos;
        return before.times;
    }

    /** Returns the minimum time before the next transfer. */
    long waitNanos(int partition) {
        Given before = given.get(partition);
        return before == null || before.times < FREE ? 0 : waitNanos(before);
    }

    private @Nullable Given remembered(int partition, long nowNanos) {
        Given before = given.get(partition);
        if (before != null && nowNanos - before.lastNanos >= MEMORY * waitNanos(before)) {
            given.remove(partition);
            return null;
        }
        return before;
    }

    private static long waitNanos(Given before) {
        return FIRST_NANOS << Math.min(MAX_DOUBLINGS, Math.max(0, before.times - FREE));
    }
}
