package dev.handover.takeover.bluegreen;

import dev.handover.internal.Environment;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests of an instance, for the comparison of two versions. The application calls {@link #record} at the
 * end of each request. The last two minutes are kept. Any number of threads may use it, and it has no locks.
 */
public final class TrafficMonitor {
    private static final long SLICE_NANOS = 250_000_000L;
    private static final int KEPT = 4 * 120;

    /** The source of {@link #nanoTime}; null if the application has chosen the clock. */
    private volatile @Nullable Environment environment;

    private volatile LongSupplier nanoTime;
    private volatile long origin;
    private final AtomicReferenceArray<@Nullable Slice> slices = new AtomicReferenceArray<>(KEPT);
    private volatile Begun begun;

    /** Creates a monitor with the monotonic clock of the node that it is used with. */
    public TrafficMonitor() {
        this(Environment.SYSTEM::nanoTime);
        environment = Environment.SYSTEM;
    }

    /** Creates a monitor with another monotonic clock, in nanoseconds. */
    public TrafficMonitor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        origin = nanoTime.getAsLong();
        begun = new Begun(origin, 0);
    }

    /** Starts again with the clock of a node, unless it has that one already or the application has chosen one. */
    void runIn(Environment next) {
        if (environment != null && environment != next) {
            environment = next;
            nanoTime = next::nanoTime;
            origin = next.nanoTime();
            mark(0);
            for (int place = 0; place < KEPT; place++) {
                slices.set(place, null);
            }
        }
    }

    private static class Counts {
        private final LongAdder errors = new LongAdder();
        private final AtomicIntegerArray latencies = new AtomicIntegerArray(TrafficSample.BUCKETS);

        void count(long nanos, boolean failed) {
            latencies.incrementAndGet(TrafficSample.bucket(nanos));
            if (failed) {
                errors.increment();
            }
        }

        TrafficSample sample(int openBreakers) {
            long requests = 0;
            long[] counts = new long[TrafficSample.BUCKETS];
            for (int bucket = 0; bucket < counts.length; bucket++) {
                counts[bucket] = latencies.get(bucket);
                requests += counts[bucket];
            }
            return new TrafficSample(requests, errors.sum(), counts, openBreakers);
        }
    }

    private static final class Slice extends Counts {
        final long number;

        Slice(long number) {
            this.number = number;
        }
    }

    /**
     * Requests that began at a certain time or later. Latencies are counted only for those that began after the version
     * had settled.
     */
    private static final class Begun {
        final long sinceNanos;
        final long timedSinceNanos;
        final Counts timed = new Counts();
        final Counts untimed = new Counts();

        Begun(long sinceNanos, long settlingNanos) {
            this.sinceNanos = sinceNanos;
            timedSinceNanos = sinceNanos + settlingNanos;
        }

        void count(long beganNanos, long nanos, boolean failed) {
            if (beganNanos - sinceNanos >= 0) {
                (beganNanos - timedSinceNanos >= 0 ? timed : untimed).count(nanos, failed);
            }
        }

        TrafficSample sample(int openBreakers) {
            TrafficSample settled = timed.sample(openBreakers);
            TrafficSample first = untimed.sample(0);
            return new TrafficSample(
                    settled.requests() + first.requests(),
                    settled.errors() + first.errors(),
                    settled.latencies(),
                    openBreakers);
        }
    }

    /**
     * Records the end of a request. Only the instance that carried it out records it, not one that forwarded it.
     *
     * @param nanos duration of the request
     * @param failed whether it failed because of an error of the service; an intended refusal is not a failure
     */
    public void record(long nanos, boolean failed) {
        long now = nanoTime.getAsLong();
        begun.count(now - nanos, nanos, failed);
        long number = number(now);
        int place = (int) (number % KEPT);
        Slice slice = slices.get(place);
        while (slice == null || slice.number < number) {
            Slice fresh = new Slice(number);
            slice = slices.compareAndSet(place, slice, fresh) ? fresh : slices.get(place);
        }
        slice.count(nanos, failed);
    }

    /**
     * Starts a separate count from 0, for requests that begin from now on. A request that waited for a switch says
     * nothing about the version that answered it.
     *
     * @param settlingNanos how long latencies are left out, because the first requests of a process are slow in every
     *     version
     */
    void mark(long settlingNanos) {
        begun = new Begun(nanoTime.getAsLong(), settlingNanos);
    }

    /** Returns the completed requests that began after the last {@link #mark}, or all without one. */
    TrafficSample sinceMark(int openBreakers) {
        return begun.sample(openBreakers);
    }

    /**
     * Returns the requests that ended between two times of the monotonic clock, accurate to a quarter of a second, as
     * far back as they are kept.
     */
    public TrafficSample between(long fromNanos, long untilNanos, int openBreakers) {
        long last = number(untilNanos);
        long first = Math.max(number(fromNanos), last - KEPT + 1);
        TrafficSample sum = TrafficSample.none();
        for (long number = first; number <= last; number++) {
            Slice slice = slices.get((int) (number % KEPT));
            if (slice != null && slice.number == number) {
                sum = sum.plus(slice.sample(0));
            }
        }
        return new TrafficSample(sum.requests(), sum.errors(), sum.latencies(), openBreakers);
    }

    private long number(long nanos) {
        return Math.max(0, nanos - origin) / SLICE_NANOS;
    }
}
