package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongToIntFunction;
import java.util.function.ToLongFunction;

/** The recent slices of one signal. Any thread may count; the rest is guarded by {@link SignalCounters}. */
final class SignalHistory {
    static final Duration MINUTE = Duration.ofMinutes(1);

    private static final int MAX_SLICES = 180;
    /** Older slices are kept only as far as a rare signal needs them for {@link Series#RELIABLE_COUNT} outcomes. */
    private static final Duration RECENT = Duration.ofHours(1);

    private final AtomicLongArray counts = new AtomicLongArray(4);
    private final AtomicIntegerArray latencies = new AtomicIntegerArray(TrafficSample.BUCKETS);
    /** For each stage of the process, the number of latencies and the sum of their buckets. */
    private final AtomicIntegerArray stages = new AtomicIntegerArray(2 * EarlyLatencies.STAGES);

    private final AtomicLong pauseNanos = new AtomicLong();
    private volatile long succeededNanos;
    /** Only slices with outcomes, the newest first. */
    private final Deque<Past> past = new ArrayDeque<>();

    private Outcomes closed = Outcomes.NONE;
    private Outcomes marked = Outcomes.NONE;
    private long kept;
    private int slicesSinceMark;

    private record Past(long beginNanos, long endNanos, long pauseNanos, Outcomes outcomes, byte median, byte tail) {
        Slice at(int index) {
            return new Slice(index, outcomes, median, tail);
        }
    }

    /** @param sinceNanos the time from which a lack of successes is a pause */
    SignalHistory(long sinceNanos) {
        succeededNanos = sinceNanos;
    }

    /** @param age number of requests that the process has served */
    void count(Outcomes.Kind kind, int bucket, long age, long now) {
        if (kind == Outcomes.Kind.SUCCEEDED || kind == Outcomes.Kind.REDIRECTED) {
            latencies.incrementAndGet(bucket);
            long pause = now - succeededNanos;
            succeededNanos = now;
            if (pause > pauseNanos.get()) {
                pauseNanos.accumulateAndGet(pause, Math::max);
            }
            if (age < EarlyLatencies.MATURE) {
                stages.incrementAndGet(2 * EarlyLatencies.stage(age));
                stages.addAndGet(2 * EarlyLatencies.stage(age) + 1, bucket);
            }
        }
        counts.incrementAndGet(
                switch (kind) {
                    case SUCCEEDED -> 0;
                    case REDIRECTED -> 1;
                    case REFUSED -> 2;
                    case FAILED -> 3;
                });
    }

    /** Ends a time in which no work was expected. */
    void resume(long now) {
        succeededNanos = now;
    }

    private Outcomes total() {
        return new Outcomes(counts.get(0), counts.get(1), counts.get(2), counts.get(3));
    }

    private Past open(long beginNanos, long now, boolean resets) {
        Outcomes added = total().minus(closed);
        long[] buckets = new long[TrafficSample.BUCKETS];
        long timed = 0;
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            int count = latencies.get(bucket);
            timed += resets && count > 0 ? latencies.getAndSet(bucket, 0) : count;
            buckets[bucket] = timed;
        }
        return new Past(
                beginNanos,
                now,
                resets ? pauseNanos.getAndSet(0) : 0,
                added,
                reaching(buckets, 0.5 * timed),
                reaching(buckets, 0.95 * timed));
    }

    private static byte reaching(long[] cumulated, double count) {
        byte bucket = 0;
        while (cumulated[bucket] < count) {
            bucket++;
        }
        return bucket;
    }

    void close(long beginNanos, long now) {
        if (total().all() == closed.all()) {
            return;
        }
        Past slice = open(beginNanos, now, true);
        past.addFirst(slice);
        closed = closed.plus(slice.outcomes);
        kept += slice.outcomes.admitted();
        slicesSinceMark = Math.min(MAX_SLICES, slicesSinceMark + 1);
        while (past.size() > MAX_SLICES
                || (now - past.getLast().endNanos > RECENT.toNanos()
                        && kept - past.getLast().outcomes.admitted() >= Series.RELIABLE_COUNT)) {
            kept -= past.removeLast().outcomes.admitted();
        }
    }

    /** Must follow {@link #close}. */
    void mark() {
        marked = closed;
        slicesSinceMark = 0;
    }

    Outcomes sinceMark() {
        return total().minus(marked);
    }

    /** Returns at most that many of the latest closed slices since the mark, and the open one. */
    List<Slice> slices(int most, long beginNanos, LongToIntFunction index) {
        List<Slice> slices = new ArrayList<>();
        for (Past slice : past) {
            if (slices.size() == Math.min(most, slicesSinceMark)) {
                break;
            }
            slices.add(slice.at(index.applyAsInt(slice.beginNanos)));
        }
        if (total().all() > closed.all()) {
            slices.add(open(beginNanos, beginNanos, false).at(index.applyAsInt(beginNanos)));
        }
        return slices;
    }

    private List<Past> lastMinute(long now) {
        return past.stream()
                .takeWhile(slice -> now - slice.endNanos < MINUTE.toNanos())
                .toList();
    }

    int slicesInLastMinute(long now) {
        return lastMinute(now).size();
    }

    /** @param active number of slices of the last minute in which the service had requests */
    Baseline baseline(long now, int active) {
        List<Past> minute = lastMinute(now);
        // After lasting failures, earlier successes no longer describe the old version.
        List<Past> broken = past.stream()
                .takeWhile(slice -> slice.outcomes.served() == 0)
                .filter(slice -> slice.outcomes.failed() > 0)
                .toList();
        Outcomes latest = (broken.size() >= Series.MIN_SLICES ? broken.stream() : past.stream())
                .map(Past::outcomes)
                .reduce(Outcomes.NONE, Outcomes::plus);
        long pause = past.stream().mapToLong(Past::pauseNanos).reduce(now - succeededNanos, Math::max);
        return new Baseline(
                new Outcomes(
                        perMinute(minute, active, Outcomes::succeeded),
                        perMinute(minute, active, Outcomes::redirected),
                        perMinute(minute, active, Outcomes::refused),
                        perMinute(minute, active, Outcomes::failed)),
                latest,
                Variation.of(
                        past.stream().map(slice -> slice.at(0)).toList(),
                        latest.served() < Variation.SEVERAL
                                ? Integer.MAX_VALUE
                                : (int) Math.min(Integer.MAX_VALUE, pause / 1_000_000)));
    }

    /** Returns the median rate, because the new version is not expected to get a burst again. */
    private static long perMinute(List<Past> slices, int active, ToLongFunction<Outcomes> count) {
        double[] rates = new double[Math.max(1, Math.max(active, slices.size()))];
        for (int place = 0; place < slices.size(); place++) {
            Past slice = slices.get(place);
            rates[place] =
                    (double) count.applyAsLong(slice.outcomes) / Math.max(1_000_000, slice.endNanos - slice.beginNanos);
        }
        Arrays.sort(rates);
        return Math.round(rates[(rates.length - 1) / 2] * MINUTE.toNanos());
    }

    int timedIn(int stage) {
        return stages.get(2 * stage);
    }

    /** Returns the mean bucket of the latencies in a stage that has some. */
    double latencyIn(int stage) {
        return (double) stages.get(2 * stage + 1) / timedIn(stage);
    }
}
