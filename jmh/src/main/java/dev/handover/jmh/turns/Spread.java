package dev.handover.jmh.turns;

import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/** The median and the range of some values. */
record Spread(double median, double least, double most) {
    /** Ignores values that are not a number. Returns nothing if there are no others. */
    static Optional<Spread> of(DoubleStream values) {
        double[] sorted = values.filter(value -> !Double.isNaN(value)).sorted().toArray();
        int count = sorted.length;
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        new Spread((sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1]));
    }

    String text(DoubleFunction<String> format) {
        return format.apply(median) + " (" + format.apply(least) + "–" + format.apply(most) + ")";
    }
}
