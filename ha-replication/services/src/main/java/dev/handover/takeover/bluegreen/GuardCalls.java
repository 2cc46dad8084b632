package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.Series.Point;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one guard: before the switch, or during the bake time. In its outcomes, {@code failed} are the calls
 * that a fallback has answered, and {@code refused} other calls without a result.
 *
 * <p>A fallback turns a broken call into a good request, and one such as a 401 opens no breaker. A partner's outage
 * looks the same, so this rule waits as long as {@link BreakerEpisodes} does. Fallbacks that begin later than the
 * version's calls are taken for an outage, unless the old version still gets results.
 *
 * @param slices the latest ones with calls
 * @param isDown whether the partner was in an outage at the switch, or an operator had switched the breaker
 * @param best the total at the moment of the bake at which it looked best
 * @param firstFallback the index of the slice in which fallbacks began in the bake, after any switch of an operator
 */
record GuardCalls(Outcomes total, List<Slice> slices, boolean isDown, Outcomes best, int firstFallback) {
    /** Fewest calls that can show an outage. */
    static final int MIN_CALLS = 3;

    static final int NEVER = Integer.MAX_VALUE;
    static final GuardCalls NONE = new GuardCalls(Outcomes.NONE, List.of(), false, Outcomes.NONE, NEVER);

    /** The part of the old version's results that fallbacks must replace. A breaker opens at the same share. */
    private static final double REPLACED = 0.5;
    /** If at most this share of the old version's calls had no result, fallbacks have the margin of errors. */
    private static final double RARE = 0.01;

    private static final String BEFORE = "guard.";
    private static final String SINCE = "guardSince.";
    private static final String COUNTED = "countsFallbacks";

    /** The guards of one instance, by the names of their signals. Only the old version reports {@code before}. */
    record Report(Map<String, GuardCalls> before, Map<String, GuardCalls> since) {}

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
                isDown || other.isDown,
                best.plus(other.best),
                Math.min(firstFallback, other.firstFallback));
    }

    /**
     * Judges these calls of the new version.
     *
     * @param old the old version's calls before the switch
     * @param meanwhile the old version's calls in the bake time
     * @param sliceNanos the length of a slice in the bake time
     */
    Difference judge(String signal, GuardCalls old, GuardCalls meanwhile, long sliceNanos) {
        boolean hasOnlyFallbacks = total.succeeded() == 0;
        double usual = Math.max(withoutResult(old.total), withoutResult(sum(old.slices)));
        Series window = window(usual);
        if (old.isDown || window.size() == 0 || (old.total.all() == 0 && !hasOnlyFallbacks)) {
            return Difference.NONE;
        }
        double margin = usual <= RARE ? SignalGroup.ERROR_MARGIN : REPLACED * (1 - usual);
        double share = window.sum().bad() / window.sum().trials();
        double evidence = evidence(window, Math.max(SignalGroup.MIN_OLD_TRIALS, old.total.all()));
        Strength strength = Strength.NONE;
        if (window.lasts(margin)
                && evidence > 1
                && window.sum().bad() >= Series.MIN_SLICES
                && !isOutage(window, meanwhile, (usual + share) / 2)) {
            long nanos = (window.points().lastKey() - firstFallback) * sliceNanos;
            boolean isLong = window.size() == Slice.WINDOW && nanos >= BreakerEpisodes.LONGEST.toNanos();
            strength = hasOnlyFallbacks && isLong ? Strength.CERTAIN : Strength.LASTING;
        } else if (window.latest(Series.MIN_SLICES).sum().exceeds(margin) && evidence > 0.5) {
            strength = Strength.POSSIBLE;
        }
        String what = "fallbacks answer " + (share > 0.5 ? "most" : "more") + " calls of " + signal;
        return Difference.of(strength, what, old, this);
    }

    /**
     * Returns whether the partner explains the fallbacks. The old version's calls in the later half of the window
     * decide. If it makes too few, the question is whether this version has worked before.
     *
     * @param halfway the share between the usual and the present one, up to which calls count as working
     */
    private boolean isOutage(Series window, GuardCalls meanwhile, double halfway) {
        int middle = window.latest(Slice.WINDOW / 2).points().firstKey();
        Outcomes old = sum(meanwhile.slices.stream()
                .filter(slice -> slice.index() > middle)
                .toList());
        if (old.all() >= MIN_CALLS && withoutResult(old) > halfway) {
            return true;
        }
        boolean oldWorks = withoutResult(old) <= halfway && evidence(window(withoutResult(old)), old.all()) > 1;
        return !oldWorks && best.errorRate() <= halfway && evidence(window(best.errorRate()), best.admitted()) > 1;
    }

    /** Returns the fallbacks in the latest slices of all instances, against an expected share. */
    private Series window(double expected) {
        SortedMap<Integer, Point> points = new TreeMap<>();
        for (Slice slice : slices) {
            double calls = (double) slice.outcomes().admitted();
            if (calls > 0) {
                points.merge(
                        slice.index(),
                        new Point((double) slice.outcomes().failed(), calls, expected * calls),
                        Point::plus);
            }
        }
        return new Series(points).latest(Slice.WINDOW);
    }

    /** Returns more than 1 if the excess is too large for chance. The expected share is from that many calls. */
    private static double evidence(Series window, long calls) {
        return window.sum().logLikelihoodRatio((double) calls) / -Math.log(SignalGroup.FALSE_ALARMS);
    }

    /** @param guards null if they are not counted */
    static void encode(@Nullable Report guards, Fields into) {
        if (guards != null) {
            into.put(COUNTED, true);
            encode(guards.before, BEFORE, into);
            encode(guards.since, SINCE, into);
        }
    }

    private static void encode(Map<String, GuardCalls> guards, String key, Fields into) {
        int number = 0;
        for (Map.Entry<String, GuardCalls> one : guards.entrySet()) {
            GuardCalls calls = one.getValue();
            into.put(
                    key + number++,
                    String.join(
                            "|",
                            calls.total.encode(),
                            Slice.encode(calls.slices),
                            "" + calls.isDown,
                            calls.best.encode(),
                            "" + calls.firstFallback,
                            one.getKey()));
        }
    }

    static @Nullable Report decode(Fields from) {
        return from.isTrue(COUNTED) ? new Report(decode(from, BEFORE), decode(from, SINCE)) : null;
    }

    private static Map<String, GuardCalls> decode(Fields from, String key) {
        Map<String, GuardCalls> guards = new TreeMap<>();
        for (String number : from.keys(key)) {
            String[] parts = from.text(key + number).split("\\|", 6);
            if (parts.length != 6) {
                throw new IllegalArgumentException("guard " + List.of(parts) + " does not have 6 parts");
            }
            guards.put(
                    parts[5],
                    new GuardCalls(
                            Outcomes.decode(parts[0]),
                            Slice.decode(parts[1]),
                            Boolean.parseBoolean(parts[2]),
                            Outcomes.decode(parts[3]),
                            Integer.parseInt(parts[4])));
        }
        return guards;
    }

    @Override
    public String toString() {
        return total.failed() + " of " + total.all() + " calls fell back";
    }
}
