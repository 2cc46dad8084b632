package dev.handover.takeover.bluegreen;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latencies of the first requests of a process, in stages that double in length. A new process is slow until its
 * code is compiled, so it is compared with the old one at the same age. Any thread.
 */
final class EarlyLatencies {
    private static final int FIRST_STAGE = 64;
    static final int STAGES = 12;
    /** A process that has served that many requests gets no allowance. */
    static final long MATURE = (long) FIRST_STAGE << (STAGES - 1);

    private final AtomicLong age = new AtomicLong();
    private final AtomicIntegerArray counts = new AtomicIntegerArray(STAGES * TrafficSample.BUCKETS);

    static int stage(long age) {
        return Math.min(STAGES - 1, Long.SIZE - Long.numberOfLeadingZeros(age / FIRST_STAGE));
    }

    void count(int bucket) {
        if (age.get() < MATURE) {
            counts.incrementAndGet(stage(age.getAndIncrement()) * TrafficSample.BUCKETS + bucket);
        }
    }

    long age() {
        return age.get();
    }

    /** Returns the stages that have ended. */
    List<TrafficSample> stages() {
        List<TrafficSample> stages = new ArrayList<>();
        for (int stage = 0; stage < stage(age()); stage++) {
            long[] latencies = new long[TrafficSample.BUCKETS];
            for (int bucket = 0; bucket < latencies.length; bucket++) {
                latencies[bucket] = counts.get(stage * TrafficSample.BUCKETS + bucket);
            }
            stages.add(new TrafficSample(Arrays.stream(latencies).sum(), 0, latencies, 0));
        }
        return stages;
    }
}
