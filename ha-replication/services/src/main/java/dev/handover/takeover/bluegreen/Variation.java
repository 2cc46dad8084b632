package dev.handover.takeover.bluegreen;

import java.time.Duration;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How one signal of the old version has varied from slice to slice. <em>Usual</em> values are those that nine in ten
 * slices did not exceed. Errors are in thousandths, and latencies are the numbers of {@link TrafficSample}'s buckets.
 *
 * @param slices number of slices with a success
 * @param slowSlices how many of them would count as slow in a new version
 * @param pauseMillis longest time without a success
 */
record Variation(
        int usualErrors,
        int worstErrors,
        int usualMedian,
        int worstMedian,
        int usualTail,
        int slices,
        int slowSlices,
        int pauseMillis) {
    static final Variation UNKNOWN = new Variation(0, 0, 0, 0, 0, 0, 0, Integer.MAX_VALUE);
    /** Number of outcomes from which they are more than single cases. */
    static final int SEVERAL = 10;
    /** Requests that take this long wait for something, as long polls do. */
    static final Duration LONG = Duration.ofSeconds(10);

    private static final double USUAL = 0.9;
    private static final double MEDIAN_FACTOR = 1.5;
    private static final double TAIL_FACTOR = 3;

    static Variation of(List<Slice> history, int pauseMillis) {
        List<Slice> timed =
                history.stream().filter(slice -> slice.outcomes().served() > 0).toList();
        int median = quantile(timed, Slice::median, USUAL);
        int tail = quantile(timed, Slice::tail, USUAL);
        Variation limits = new Variation(0, 0, median, 0, tail, 0, 0, 0);
        return new Variation(
                quantile(history, Variation::errors, USUAL),
                quantile(history, Variation::errors, 1),
                median,
                quantile(timed, Slice::median, 1),
                tail,
                timed.size(),
                (int) timed.stream()
                        .filter(slice -> limits.isSlow(slice, 0, Duration.ZERO))
                        .count(),
                pauseMillis);
    }

    /** Leaves one failure out, because it would be all of a slice with one request. */
    private static int errors(Slice slice) {
        Outcomes counts = slice.outcomes();
        return counts.failed() == 0 ? 0 : (int) (1000 * (counts.failed() - 1) / counts.admitted());
    }

    private static int quantile(List<Slice> slices, ToIntFunction<Slice> value, double part) {
        int[] sorted = slices.stream().mapToInt(value).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[(int) Math.ceil(part * sorted.length) - 1];
    }

    /**
     * Returns whether a slice is slower than usual. The median of a few requests can lie anywhere up to the tail.
     *
     * @param warmUpBuckets number of buckets by which a process is slower because it is young
     */
    boolean isSlow(Slice slice, int warmUpBuckets, Duration slack) {
        return slice.outcomes().served() < SEVERAL
                ? exceeds(slice.median(), usualTail + warmUpBuckets, MEDIAN_FACTOR, slack)
                : exceeds(slice.median(), usualMedian + warmUpBuckets, MEDIAN_FACTOR, slack)
                        || exceeds(slice.tail(), usualTail + warmUpBuckets, TAIL_FACTOR, slack);
    }

    private static boolean exceeds(int bucket, int limit, double factor, Duration slack) {
        return TrafficSample.upperEdge(bucket).toNanos() - slack.toNanos()
                > factor * TrafficSample.upperEdge(limit).toNanos();
    }

    boolean isLongPoll() {
        return TrafficSample.upperEdge(usualTail).compareTo(LONG) >= 0;
    }

    /** Returns whether the work was so steady that it would have succeeded in that time. */
    boolean isDueWithin(Duration time) {
        return 2L * pauseMillis < time.toMillis();
    }

    /** Adds another instance. */
    Variation plus(Variation other) {
        return new Variation(
                Math.max(usualErrors, other.usualErrors),
                Math.max(worstErrors, other.worstErrors),
                Math.max(usualMedian, other.usualMedian),
                Math.max(worstMedian, other.worstMedian),
                Math.max(usualTail, other.usualTail),
                slices + other.slices,
                slowSlices + other.slowSlices,
                Math.min(pauseMillis, other.pauseMillis));
    }

    String encode() {
        return IntStream.of(
                        usualErrors, worstErrors, usualMedian, worstMedian, usualTail, slices, slowSlices, pauseMillis)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /** The text is empty for a signal without a history. */
    static Variation decode(String text) {
        if (text.isEmpty()) {
            return UNKNOWN;
        }
        int[] parts = Stream.of(text.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
        if (parts.length < 8) {
            throw new IllegalArgumentException("'" + text + "' is not eight numbers");
        }
        return new Variation(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6], parts[7]);
    }
}
