package dev.handover.takeover.bluegreen;

import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The observed and the expected number of bad cases, such as failures, in each slice of the bake time.
 *
 * <p>A significance test assumes independent cases, but one short outage fails hundreds of requests together. So a
 * difference must pass two tests: the {@linkplain Point#logLikelihoodRatio likelihood ratio} rules out chance, and
 * {@link #lasts} rules out a single incident.
 *
 * @param points by the index of their slice
 */
record Series(SortedMap<Integer, Point> points) {
    /** Fewest slices of a difference that lasts. */
    static final int MIN_SLICES = 3;
    /** Number of parts of a series, each of which must show the difference. */
    static final int PARTS = 4;
    /** Number of outcomes that give a reliable picture. */
    static final int RELIABLE_COUNT = 50;

    /** Bad cases among all, and how many of them the old version explains. */
    record Point(double bad, double trials, double expected) {
        static final Point NONE = new Point(0, 0, 0);

        Point plus(Point other) {
            return new Point(bad + other.bad, trials + other.trials, expected + other.expected);
        }

        Point times(double factor) {
            return new Point(bad * factor, trials * factor, expected * factor);
        }

        boolean exceeds(double margin) {
            return trials > 0 && bad > expected + margin * trials;
        }

        /** Returns the log likelihood ratio of two shares against a common one; 0 unless this one is higher. */
        double logLikelihoodRatio(double oldTrials) {
            if (!exceeds(0)) {
                return 0;
            }
            double oldBad = oldTrials * expected / trials;
            double common = (oldBad + bad) / (oldTrials + trials);
            return surprise(oldBad, oldTrials * common)
                    + surprise(oldTrials - oldBad, oldTrials * (1 - common))
                    + surprise(bad, trials * common)
                    + surprise(trials - bad, trials * (1 - common));
        }

        private static double surprise(double seen, double expected) {
            return seen <= 0 ? 0 : seen * Math.log(seen / expected);
        }
    }

    /** Adds up the slices of all instances and of those signals. */
    static Series of(Signals fresh, List<String> signals, BiFunction<String, Slice, Point> measure) {
        SortedMap<Integer, Point> points = new TreeMap<>();
        for (String signal : signals) {
            fresh.slices(signal)
                    .forEach(slice -> points.merge(slice.index(), measure.apply(signal, slice), Point::plus));
        }
        points.values().removeIf(point -> point.trials == 0);
        return new Series(points);
    }

    int size() {
        return points.size();
    }

    Series latest(int slices) {
        return size() <= slices
                ? this
                : new Series(points.tailMap(List.copyOf(points.keySet()).get(size() - slices)));
    }

    /** Leaves out the slices in which the rest of the whole was bad, too. They say nothing about this part. */
    Series withoutSharedTrouble(Series whole) {
        SortedMap<Integer, Point> own = new TreeMap<>(points);
        own.entrySet().removeIf(one -> whole.points
                .getOrDefault(one.getKey(), Point.NONE)
                .plus(one.getValue().times(-1))
                .exceeds(0.5));
        return new Series(own);
    }

    /** Gives each slice the same weight. */
    Series equallyWeighted() {
        SortedMap<Integer, Point> votes = new TreeMap<>(points);
        votes.replaceAll((index, point) -> point.times(1 / point.trials));
        return new Series(votes);
    }

    Point sum() {
        return points.values().stream().reduce(Point.NONE, Point::plus);
    }

    /** Returns whether each part exceeds the expected share by the margin. */
    boolean lasts(double margin) {
        Point[] parts = new Point[Math.min(PARTS, size())];
        Arrays.fill(parts, Point.NONE);
        int place = size();
        for (Point point : points.values()) {
            int part =
                    --place * parts.length / size(); // the newest part is the longest, because its last slice is open
            parts[part] = parts[part].plus(point);
        }
        return parts.length > 0 && Stream.of(parts).allMatch(part -> part.exceeds(margin));
    }
}
