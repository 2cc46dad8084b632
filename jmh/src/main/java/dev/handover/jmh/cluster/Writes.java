package dev.handover.jmh.cluster;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The times of acknowledged writes. A write begins with its writer's previous acknowledgement. */
final class Writes {
    /** The p99 counts as normal up to this multiple of the p99 before the fault. */
    static final int TOLERANCE = 2;
    /** The time over which a p99 is taken while it changes. */
    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A period, in the time of {@link System#nanoTime}. */
    record Window(long from, long to) {
        long nanos() {
            return to - from;
        }
    }

    private final long[] begun;
    private final long[] ended;

    Writes(long[] begun, long[] ended) {
        this.begun = begun;
        this.ended = ended;
    }

    /** Returns the sorted durations of the writes that were in flight at any time of the window, in full. */
    private long[] durations(Window window) {
        long[] durations = IntStream.range(0, begun.length)
                .filter(i -> ended[i] - window.from() > 0 && begun[i] - window.to() < 0)
                .mapToLong(i -> ended[i] - begun[i])
                .toArray();
        if (durations.length == 0) {
            throw new IllegalArgumentException("no writer was running in " + window);
        }
        Arrays.sort(durations);
        return durations;
    }

    double longestGapMillis(Window window) {
        long[] durations = durations(window);
        return durations[durations.length - 1] / 1e6;
    }

    double p99Millis(Window window) {
        long[] durations = durations(window);
        return durations[(int) Math.ceil(durations.length * 0.99) - 1] / 1e6;
    }

    double perSecond(Window window) {
        return Arrays.stream(ended)
                        .filter(time -> time - window.from() > 0 && time - window.to() <= 0)
                        .count()
                * 1e9
                / window.nanos();
    }

    /**
     * Returns the time from the beginning of the fault until writes are normal, both in the next slice and in the whole
     * rest of the fault. Returns infinity if they do not become normal.
     */
    double millisUntilNormal(Window before, Window fault) {
        double p99 = TOLERANCE * p99Millis(before);
        double rate = perSecond(before) / TOLERANCE; // a stall delays too few writes to show in the p99
        for (long from = fault.from(); fault.to() - from >= SLICE_NANOS; from += STEP_NANOS) {
            if (isWithin(new Window(from, from + SLICE_NANOS), p99, rate)
                    && isWithin(new Window(from, fault.to()), p99, rate)) {
                return (from - fault.from()) / 1e6;
            }
        }
        return Double.POSITIVE_INFINITY;
    }

    private boolean isWithin(Window window, double p99Millis, double perSecond) {
        return p99Millis(window) <= p99Millis && perSecond(window) >= perSecond;
    }
}
