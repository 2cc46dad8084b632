package dev.handover.takeover.bluegreen;

import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the work of an instance, for the comparison of two versions. The application reports the end of each request,
 * message and run of a job. Only successes are timed. Any number of threads may use it.
 *
 * <p>Each <em>signal</em>, such as a route or a job, is also compared by itself. Its name must be the same in both
 * versions, and must not contain ids. Beyond 400 routes and listeners and 100 jobs, signals are not compared
 * separately.
 */
public final class TrafficMonitor {
    private static final long SLICE_NANOS = 250_000_000L;
    private static final int KEPT = 4 * 120;
    private static final int NOT_TIMED = -1;
    /** Number of latencies in the second half of the bake time from which the first half is left out. */
    private static final int ENOUGH = 200;

    /** The source of {@link #nanoTime}; null if the application has chosen the clock. */
    private volatile @Nullable Environment environment;

    private volatile LongSupplier nanoTime;
    private volatile long origin;
    private final AtomicReferenceArray<@Nullable Period> slices = new AtomicReferenceArray<>(KEPT);
    private volatile Begun begun;
    private volatile SignalCounters signals;
    private final EarlyLatencies early = new EarlyLatencies();
    private final Set<String> unobserved = ConcurrentHashMap.newKeySet();
    private volatile Consumer<String> runListener = job -> {};

    /** Creates a monitor with the monotonic clock of the node that it is used with. */
    public TrafficMonitor() {
        this(Environment.SYSTEM::nanoTime);
        environment = Environment.SYSTEM;
    }

    /** Creates a monitor with another monotonic clock, in nanoseconds. */
    public TrafficMonitor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        origin = nanoTime.getAsLong();
        begun = new Begun(origin, 0, 0);
        signals = new SignalCounters(origin);
    }

    /** Adds a listener that gets the job of each recorded run. */
    synchronized void onRun(Consumer<String> listener) {
        runListener = runListener.andThen(listener);
    }

    /** Starts again with the clock of a node, unless it has that one already or the application has chosen one. */
    void runIn(Environment next) {
        if (environment != null && environment != next) {
            environment = next;
            nanoTime = next::nanoTime;
            origin = next.nanoTime();
            signals = new SignalCounters(origin);
            mark(0);
            for (int place = 0; place < KEPT; place++) {
                slices.set(place, null);
            }
        }
    }

    private static class Counts {
        private final LongAdder errors = new LongAdder();
        private final LongAdder messages = new LongAdder();
        private final AtomicIntegerArray latencies = new AtomicIntegerArray(TrafficSample.BUCKETS);

        void count(int bucket, boolean failed) {
            if (failed) {
                errors.increment();
            } else if (bucket == NOT_TIMED) {
                messages.increment();
            } else {
                latencies.incrementAndGet(bucket);
            }
        }

        TrafficSample sample(int openBreakers) {
            long failures = errors.sum();
            long requests = failures + messages.sum();
            long[] counts = new long[TrafficSample.BUCKETS];
            for (int bucket = 0; bucket < counts.length; bucket++) {
                counts[bucket] = latencies.get(bucket);
                requests += counts[bucket];
            }
            return new TrafficSample(requests, failures, counts, openBreakers);
        }
    }

    private static final class Period extends Counts {
        final long number;

        Period(long number) {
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
        final long lateSinceNanos;
        final Counts untimed = new Counts();
        final Counts timed = new Counts();
        final Counts late = new Counts();

        Begun(long sinceNanos, long settlingNanos, long halfNanos) {
            this.sinceNanos = sinceNanos;
            timedSinceNanos = sinceNanos + settlingNanos;
            lateSinceNanos = sinceNanos + halfNanos;
        }

        Counts at(long beganNanos) {
            return beganNanos - timedSinceNanos < 0 ? untimed : beganNanos - lateSinceNanos < 0 ? timed : late;
        }

        TrafficSample sample(int openBreakers) {
            TrafficSample latest = late.sample(0);
            TrafficSample settled = timed.sample(0).plus(latest);
            TrafficSample all = untimed.sample(0).plus(settled);
            return new TrafficSample(
                    all.requests(),
                    all.errors(),
                    (latest.timed() >= ENOUGH ? latest : settled).latencies(),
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
        record(Signals.UNROUTED, nanos, failed);
    }

    /**
     * Records the end of a request or message, for the whole service and for a signal such as {@code listener mail}.
     * Signals that begin with {@code listener} do not count for the latency of the whole service.
     */
    public void record(String signal, long nanos, boolean failed) {
        count(signal, nanos, failed ? Outcomes.Kind.FAILED : Outcomes.Kind.SUCCEEDED);
    }

    /**
     * Records an HTTP response. A status from 500 is a failure. One from 400 is a refusal, and so is a redirect without
     * a route. Refusals count against a version only if they replace successes.
     *
     * @param route method and pattern, such as {@code GET /orders/{id}}; null if the request has reached none
     */
    public void recordResponse(@Nullable String route, long nanos, int status) {
        boolean redirect = status >= 300 && status != 304;
        Outcomes.Kind kind;
        if (status >= 500) {
            kind = Outcomes.Kind.FAILED;
        } else if (status >= 400 || (redirect && route == null)) {
            kind = Outcomes.Kind.REFUSED;
        } else {
            kind = redirect ? Outcomes.Kind.REDIRECTED : Outcomes.Kind.SUCCEEDED;
        }
        count(route == null ? Signals.UNROUTED : route, nanos, kind);
    }

    /** Records the end of a run as the signal {@code job NAME}, without a duration. It does not count as a request. */
    public void recordRun(String job, boolean failed) {
        countRun(job, 0, failed);
    }

    /** Records the end of a run whose duration is compared, too. */
    public void recordRun(String job, long nanos, boolean failed) {
        countRun(job, Math.max(1, TrafficSample.bucket(nanos / Signals.JOB_SCALE)), failed);
    }

    private void countRun(String job, int bucket, boolean failed) {
        runListener.accept(job);
        Outcomes.Kind kind = failed ? Outcomes.Kind.FAILED : Outcomes.Kind.SUCCEEDED;
        signals.count(Signals.JOB + job, kind, bucket, 0, nanoTime.getAsLong());
    }

    /** Declares a job before its first run, so that the result of a switch names it if it did not run. */
    public void declareJob(String job) {
        signals.declare(Signals.JOB + job);
    }

    /** Declares the signal {@code listener NAME}, so that a switch notices if it no longer gets its messages. */
    public void declareListener(String listener) {
        signals.declare(Signals.LISTENER + listener);
    }

    /**
     * Declares a listener whose recorded successes can include rejected messages, for example because it acknowledges
     * them itself. The result of a switch names it as "not judged". Its recorded failures still count.
     */
    public void declareUnjudgedListener(String listener) {
        declareListener(listener);
        unobserved.add(SignalCounters.shortened(Signals.LISTENER + listener));
    }

    private void count(String signal, long nanos, Outcomes.Kind kind) {
        long now = nanoTime.getAsLong();
        Begun marked = begun;
        boolean afterMark = now - nanos - marked.sinceNanos >= 0;
        int latency = TrafficSample.bucket(nanos);
        if (afterMark) {
            signals.count(signal, kind, latency, early.age(), now);
        }
        if (kind == Outcomes.Kind.REFUSED) {
            return;
        }
        boolean failed = kind == Outcomes.Kind.FAILED;
        int bucket = failed || Signals.isListener(signal) ? NOT_TIMED : latency;
        if (afterMark) {
            marked.at(now - nanos).count(bucket, failed);
        }
        if (bucket != NOT_TIMED) {
            early.count(bucket);
        }
        long number = number(now);
        int place = (int) (number % KEPT);
        Period slice = slices.get(place);
        while (slice == null || slice.number < number) {
            Period fresh = new Period(number);
            slice = slices.compareAndSet(place, slice, fresh) ? fresh : slices.get(place);
        }
        slice.count(bucket, failed);
    }

    /**
     * Starts a separate count from 0, for requests that begin from now on. A request that waited for a switch says
     * nothing about the version that answered it.
     *
     * @param settlingNanos how long latencies are left out, because the first requests of a process are slow in every
     *     version
     */
    void mark(long settlingNanos) {
        mark(settlingNanos, settlingNanos);
    }

    /** @param halfNanos half of the bake time; its latencies are left out as soon as there are enough later ones */
    void mark(long settlingNanos, long halfNanos) {
        begun = new Begun(nanoTime.getAsLong(), settlingNanos, halfNanos);
        signals.mark(signal -> !Signals.isJob(signal), begun.sinceNanos);
        signals.beginBake(Duration.ofNanos(2 * halfNanos), begun.sinceNanos);
    }

    void endBake() {
        signals.endBake();
    }

    /** The time in which the colour was not live is no pause of its work. */
    void becomeLive() {
        signals.becomeLive(nanoTime.getAsLong());
    }

    /** Starts the count of runs from 0. A job can run as soon as its colour is live, before the bake time. */
    void markJobs() {
        signals.mark(Signals::isJob, nanoTime.getAsLong());
    }

    void tick() {
        signals.tick(nanoTime.getAsLong());
    }

    Signals baseline() {
        return signals.baseline(nanoTime.getAsLong(), early.age(), early.stages());
    }

    /** Returns the baseline with the outcomes since the marks. */
    Signals signalsSinceMark(Signals baseline, List<String> ignored) {
        tick();
        return new Signals(
                baseline.before(),
                baseline.beforeMillis(),
                signals.sinceMark(),
                ignored,
                early.age(),
                baseline.early(),
                baseline.before().isEmpty() ? signals.slices() : Map.of(),
                baseline.requests().inOutage(signals.outageMillis()),
                Set.copyOf(unobserved));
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
            Period slice = slices.get((int) (number % KEPT));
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
