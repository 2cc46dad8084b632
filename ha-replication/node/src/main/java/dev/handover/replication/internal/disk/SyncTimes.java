package dev.handover.replication.internal.disk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts how long the syncs of a node's logs take. The disk thread adds them without a lock and without allocating
 * memory, and one other thread at a time takes what was added.
 */
public final class SyncTimes {
    /**
     * The syncs of a short period.
     *
     * @param count number of syncs; those of several logs in parallel count as one
     * @param medianMicros median duration, to within 7 %; 0 without syncs
     * @param loadPercent mean work of a sync; 100 for a few bytes in one log, 0 without syncs
     * @param bytes bytes of all entries
     */
    public record Period(int count, int medianMicros, int loadPercent, long bytes) {
        public static final Period NONE = new Period(0, 0, 0, 0);
    }

    /** Number of bytes that a disk is expected to write in the time that it takes for an empty sync. */
    private static final int BYTES_LIKE_A_SYNC = 128 << 10;

    /** Each doubling of the duration is divided into 2 to the power of this many buckets. */
    private static final int FINE_BITS = 3;

    private static final int FINE = 1 << FINE_BITS;
    private static final int BUCKETS = (Integer.SIZE - FINE_BITS) * FINE;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
    private final AtomicLong load = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    private final long[] takenCounts = new long[BUCKETS];
    private final int[] fresh = new int[BUCKETS];
    private long takenLoad;
    private long takenBytes;

    /** Adds the time in which this number of files was written and synced in parallel. On the disk thread. */
    public void add(long nanos, int files, long writtenBytes) {
        // Devices complete parallel syncs partly together, so their work grows more slowly than their number.
        load.lazySet(load.get() + (long) (100 * Math.sqrt(files)) + 100 * writtenBytes / BYTES_LIKE_A_SYNC);
        bytes.lazySet(bytes.get() + writtenBytes);
        int bucket = bucket((int) Math.max(1, Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMicros(nanos))));
        counts.lazySet(bucket, counts.get(bucket) + 1);
    }

    /** Returns the syncs since the last call. */
    public Period take() {
        int count = 0;
        for (int i = 0; i < BUCKETS; i++) {
            long all = counts.get(i);
            fresh[i] = (int) (all - takenCounts[i]);
            takenCounts[i] = all;
            count += fresh[i];
        }
        if (count == 0) {
            return Period.NONE;
        }
        int median = 0;
        for (int seen = fresh[0]; 2 * seen < count; seen += fresh[median]) {
            median++;
        }
        long newLoad = load.get() - takenLoad;
        long newBytes = bytes.get() - takenBytes;
        takenLoad += newLoad;
        takenBytes += newBytes;
        return new Period(count, middle(median), (int) Math.max(100, newLoad / count), newBytes);
    }

    private static int bucket(int micros) {
        int shift = Math.max(0, Integer.SIZE - 1 - Integer.numberOfLeadingZeros(micros) - FINE_BITS);
        return shift * FINE + (micros >> shift);
    }

    private static int middle(int bucket) {
        int shift = Math.max(0, bucket / FINE - 1);
        return ((bucket - shift * FINE) << shift) + (1 << shift) / 2;
    }
}
