package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.Series.Point;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one guard: in the old version before the switch, or in the new one during the bake time. In its
 * outcomes, {@code failed} are the calls that a fallback has answered, and {@code refused} other calls without a
 * result.
 *
 * <p>A fallback turns a broken call into a good request, and one such as a 401 opens no breaker. A partner's outage
 * looks the same, so this rule waits as long as {@link BreakerEpisodes} does.
 *
 * @param slices the latest ones with calls
 * @param isDown whether the partner is in an outage now, or an operator has switched the breaker
 */
record GuardCalls(Outcomes total, List<Slice> slices, boolean isDown) {
    static final GuardCalls NONE = new GuardCalls(Outcomes.NONE, List.of(), false);

    /** The part of the old version's results that fallbacks must replace. A breaker opens at the same share. */
    private static final double REPLACED = 0.5;

    private static final String KEY = "guard.";
    private static final String COUNTED = "countsFallbacks";

    static String signal(String guard) {
        return SignalCounters.shortened("guard " + guard);
    }

    static Outcomes sum(Collection<Slice> slices) {
        return slices.stream().map(Slice::outcomes).reduce(Outcomes.NONE, Outcomes::plus);
    }

    /** Returns the share of calls without a result. A release may add a fallback for any of them. */
    static double withoutResult(Outcomes calls) {
        return (double) (calls.failed() + calls.refused()) / Math.max(1, calls.all());
    }

    /** Adds another instance of the same version. */
    GuardCalls plus(GuardCalls other) {
        return new GuardCalls(
                total.plus(other.total),
                Stream.concat(slices.stream(), other.slices.stream()).toList(),
                isDown || other.isDown);
    }

    /**
     * Judges these calls of the new version.
     *
     * @param sliceNanos the length of its slices
     */
    Difference judge(String signal, GuardCalls old, long sliceNanos) {
        boolean hasOnlyFallbacks = total.succeeded() == 0;
        if (old.isDown || (old.total.all() == 0 && !hasOnlyFallbacks)) {
            return Difference.NONE;
        }
        double usual = Math.max(withoutResult(old.total), withoutResult(sum(old.slices)));
        SortedMap<Integer, Point> points = new TreeMap<>();
        for (Slice slice : slices) {
            double calls = (double) slice.outcomes().admitted();
            if (calls > 0) {
                points.merge(
                        slice.index(),
                        new Point((double) slice.outcomes().failed(), calls, usual * calls),
                        Point::plus);
            }
        }
        Series window = new Series(points).latest(Slice.WINDOW);
        double margin = REPLACED * (1 - usual);
        long oldTrials = Math.max(SignalGroup.MIN_OLD_TRIALS, old.total.all());
        double evidence = window.sum().logLikelihoodRatio(oldTrials) / -Math.log(SignalGroup.FALSE_ALARMS);
        Strength strength = Strength.NONE;
        if (window.lasts(margin) && evidence > 1 && window.sum().bad() >= Series.MIN_SLICES) {
            boolean isLong = window.size() == Slice.WINDOW
                    && Duration.ofNanos(points.lastKey() * sliceNanos).compareTo(BreakerEpisodes.LONGEST) >= 0;
            strength = hasOnlyFallbacks && isLong ? Strength.CERTAIN : Strength.LASTING;
        } else if (window.latest(Series.MIN_SLICES).sum().exceeds(margin) && evidence > 0.5) {
            strength = Strength.POSSIBLE;
        }
        return Difference.of(strength, "fallbacks answer most calls of " + signal, old, this);
    }

    /** @param guards null if they are not counted */
    static void encode(@Nullable Map<String, GuardCalls> guards, Fields into) {
        if (guards != null) {
            into.put(COUNTED, true);
            int number = 0;
            for (Map.Entry<String, GuardCalls> one : guards.entrySet()) {
                GuardCalls calls = one.getValue();
                into.put(
                        KEY + number++,
                        String.join(
                                "|",
                                calls.total.encode(),
                                Slice.encode(calls.slices),
                                "" + calls.isDown,
                                one.getKey()));
            }
        }
    }

    static @Nullable Map<String, GuardCalls> decode(Fields from) {
        Map<String, GuardCalls> guards = new TreeMap<>();
        for (String number : from.keys(KEY)) {
            String[] parts = from.text(KEY + number).split("\\|", 4);
            if (parts.length != 4) {
                throw new IllegalArgumentException("guard " + List.of(parts) + " does not have 4 parts");
            }
            guards.put(
                    parts[3],
                    new GuardCalls(Outcomes.decode(parts[0]), Slice.decode(parts[1]), Boolean.parseBoolean(parts[2])));
        }
        return from.isTrue(COUNTED) ? guards : null;
    }

    @Override
    public String toString() {
        return total.failed() + " of " + total.all() + " calls fell back";
    }
}
