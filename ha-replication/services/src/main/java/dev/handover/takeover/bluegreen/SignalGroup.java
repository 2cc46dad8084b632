package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.Series.Point;
import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the errors and latencies of all routes, all listeners or all jobs: each by itself, and all together.
 *
 * <p>The old version's history says how many failures or slow answers to expect in each slice of a signal. Expected
 * and observed counts are added up afterwards, so the mix of the signals does not matter. An excess over the old
 * version's <em>usual</em> slices prolongs the bake. One that also exceeds its <em>worst</em> slice cannot be ordinary
 * trouble, and rolls back at once.
 *
 * <p>Every signal is one more chance of a false alarm. So the required evidence grows with their number, as in a
 * Bonferroni correction.
 */
final class SignalGroup {
    /** Accepted probability of a false alarm, however many signals there are. */
    static final double FALSE_ALARMS = 0.004;
    /** A test that is made once needs this much less log likelihood than a repeated one, for the same probability. */
    private static final double ONE_LOOK = 2;
    /** Increase of one signal's share of failures that does not matter. */
    static final double ERROR_MARGIN = 0.05;
    /** The same for all signals together. */
    private static final double POOLED_MARGIN = ThresholdAnalysis.defaults().errorMargin();
    /** The same for one signal's share of slow slices. */
    private static final double SLOW_MARGIN = 0.3;
    /** Increase of a share, even over the worst slice, that leaves no doubt. */
    private static final double DECISIVE_MARGIN = 0.6;
    /** A shorter history counts as that many cases, so that new work that only fails is rejected. */
    static final int MIN_OLD_TRIALS = 5;
    /** Time after which a busy version without any success is rejected. */
    private static final Duration LONGEST_OUTAGE = Duration.ofSeconds(4);

    /** A second. A job runs too rarely for its code to be compiled within the bake time, and no client waits for it. */
    private static final Duration JOB_SLACK = Duration.ofSeconds(1).dividedBy(Signals.JOB_SCALE);

    private final Signals old;
    private final Signals fresh;
    private final List<String> signals;
    private final double errorMargin;
    /** Null if the application's own analysis judges latencies. */
    private final @Nullable Duration slack;

    /** By how many latency buckets the old version was slower when it was as young as the new one is. */
    private final int warmUpBuckets;

    private final Series allErrors;
    private final Series allSlow;
    private final double minLogLikelihood;
    /** Whether the new version has had no success, although the old one worked until the switch. */
    private final boolean neverSucceeded;

    SignalGroup(Signals old, Signals fresh, Predicate<String> kind, SwitchAnalysis analysis) {
        this.old = old;
        this.fresh = fresh;
        signals = fresh.since().keySet().stream()
                .filter(kind)
                .filter(one -> fresh.since(one).admitted() > 0)
                .toList();
        errorMargin = Math.max(ERROR_MARGIN, analysis instanceof ThresholdAnalysis limits ? limits.errorMargin() : 0);
        slack = analysis instanceof DefaultAnalysis settings ? settings.slack() : null;
        int stage = EarlyLatencies.stage(fresh.age() / 2);
        warmUpBuckets = stage < old.requests().warmUpBuckets().size()
                ? old.requests().warmUpBuckets().get(stage)
                : 0;
        minLogLikelihood = Math.log(Math.max(1, signals.size()) / FALSE_ALARMS);
        neverSucceeded =
                fresh.sinceAll(signals).served() == 0 && !old.requests().failing();
        List<String> pooled = slack == null
                ? List.of()
                : signals.stream().filter(one -> !Signals.isJob(one)).toList();
        allErrors = errors(pooled, false);
        allSlow = slowness(pooled, false);
    }

    Difference judge(String signal) {
        if (fresh.since(signal).admitted() == 0) {
            return Difference.NONE;
        }
        List<String> one = List.of(signal);
        Difference errors = moreErrors(one, errorsOf(signal));
        boolean wasSlow = fresh.slices(signal).stream().anyMatch(slice -> isSlow(signal, slice));
        return wasSlow ? errors.or(slower(one, slowness(one, false).withoutSharedTrouble(allSlow))) : errors;
    }

    /** Finds what is spread over many signals. */
    Difference judgeTogether(Duration reported) {
        Baseline before = old.beforeAll(signals);
        Point sum = allErrors.sum();
        Strength errors = Strength.NONE;
        boolean isBusy = sum.bad() >= Series.RELIABLE_COUNT || before.minute().served() >= Series.RELIABLE_COUNT;
        if (sum.bad() >= Variation.SEVERAL) {
            errors = strengthOfErrors(
                    allErrors,
                    errors(signals, true),
                    POOLED_MARGIN,
                    Math.max(Series.RELIABLE_COUNT, before.latest().admitted()));
            if (errors != Strength.CERTAIN && fresh.sinceAll(signals).served() == 0 && sum.exceeds(DECISIVE_MARGIN)) {
                errors = neverSucceeded && isBusy && reported.compareTo(LONGEST_OUTAGE) >= 0
                        ? Strength.CERTAIN
                        : Strength.LASTING;
            }
        }
        if (isBusy && isInOutage()) {
            errors = Strength.CERTAIN;
        }
        return moreErrors(signals, errors).or(slower(signals, allSlow));
    }

    /**
     * Finds errors that show only in the whole bake: of all signals together, and of each by itself.
     *
     * @param separate the signals that are compared by themselves
     * @param isLast whether the bake cannot go on, so that errors that continue need less evidence
     */
    Difference judgeWholeBake(List<String> separate, boolean isLast) {
        boolean neverFailed = old.beforeAll(signals).latest().failed() == 0;
        Difference worst = newErrors(signals, allErrors, POOLED_MARGIN, Series.RELIABLE_COUNT, isLast, neverFailed);
        for (String signal : signals) {
            if (fresh.since(signal).failed() > 0 && separate.contains(signal)) {
                List<String> one = List.of(signal);
                Series own = errors(one, false).withoutSharedTrouble(allErrors);
                worst = worst.or(newErrors(one, own, errorMargin, MIN_OLD_TRIALS, isLast, neverFailed));
            }
        }
        return worst;
    }

    private Difference newErrors(
            List<String> names, Series series, double margin, int minOldTrials, boolean isLast, boolean neverFailed) {
        long oldTrials = Math.max(minOldTrials, old.beforeAll(names).latest().admitted());
        NewErrors errors = NewErrors.of(series, margin);
        // The share of a rare signal varies widely, so it must fall well below the margin to end a doubt.
        if (!errors.isInDoubt(Math.max(POOLED_MARGIN, margin / 2), oldTrials, minLogLikelihood)) {
            return Difference.NONE;
        }
        boolean isLikely = neverFailed || errors.total().logLikelihoodRatio(oldTrials) > minLogLikelihood - ONE_LOOK;
        boolean lasts = errors.total().exceeds(margin)
                && errors.continues()
                && (errors.isProven(oldTrials, minLogLikelihood) || (isLast && isLikely));
        return moreErrors(names, lasts ? Strength.LASTING : Strength.POSSIBLE);
    }

    /** Returns whether requests have begun to fail altogether, for far longer than they ever did before. */
    private boolean isInOutage() {
        long millis = fresh.requests().outageMillis();
        return millis >= LONGEST_OUTAGE.toMillis()
                && millis > Series.MIN_SLICES * old.requests().longestOutageMillis()
                && fresh.sinceAll(signals).served() > 0
                && signals.stream().allMatch(Signals::isRequest)
                && allErrors.latest(1).sum().exceeds(DECISIVE_MARGIN);
    }

    /** Returns whether work that used to succeed, or is new, has only failed. */
    boolean onlyFails(String signal) {
        Outcomes since = fresh.since(signal);
        return since.served() == 0
                && since.failed() >= (Signals.isJob(signal) ? 1 : Series.MIN_SLICES)
                && old.before(signal).latest().errorRate() <= 0.5;
    }

    private Strength errorsOf(String signal) {
        Outcomes since = fresh.since(signal);
        if (since.failed() == 0) {
            return Strength.NONE;
        }
        long oldTrials = Math.max(MIN_OLD_TRIALS, old.before(signal).latest().admitted());
        List<String> one = List.of(signal);
        Strength found = strengthOfErrors(
                errors(one, false).withoutSharedTrouble(allErrors),
                errors(one, true).withoutSharedTrouble(allErrors),
                errorMargin,
                oldTrials);
        // Work that has only failed may have no time for a series.
        boolean byTotal = since.served() == 0 && (Signals.isJob(signal) || since.failed() >= Variation.SEVERAL);
        Point total = failures(signal, since, false);
        boolean isBeyondChance = total.logLikelihoodRatio(oldTrials) > minLogLikelihood
                || (Signals.isJob(signal) && since.served() == 0 && total.expected() == 0);
        if (found != Strength.CERTAIN
                && byTotal
                && since.failed() > 1
                && total.exceeds(errorMargin)
                && isBeyondChance) {
            return Strength.LASTING;
        }
        return found == Strength.NONE && onlyFails(signal) ? Strength.POSSIBLE : found;
    }

    private Strength strengthOfErrors(Series usual, Series worst, double tolerated, long oldTrials) {
        Strength found = strength(usual, tolerated, oldTrials);
        boolean beyondHistory = strength(worst, tolerated, oldTrials) == Strength.LASTING
                || strength(worst.latest(Slice.WINDOW / 2), Math.max(DECISIVE_MARGIN, tolerated), oldTrials)
                        == Strength.LASTING;
        return (beyondHistory && (worst.size() >= Slice.WINDOW / 2)) || (found == Strength.LASTING && neverSucceeded)
                ? Strength.CERTAIN
                : found;
    }

    /** The rule for errors and latencies alike: a difference must last, and must be too large for chance. */
    private Strength strength(Series series, double tolerated, long oldTrials) {
        Series window = series.latest(Slice.WINDOW);
        if (window.size() >= Series.MIN_SLICES
                && window.lasts(tolerated)
                && window.sum().logLikelihoodRatio(oldTrials) > minLogLikelihood) {
            return Strength.LASTING;
        }
        Point recent = window.latest(Series.MIN_SLICES).sum();
        boolean isPossible = recent.exceeds(tolerated)
                && Math.max(recent.logLikelihoodRatio(oldTrials), window.sum().logLikelihoodRatio(oldTrials))
                        > minLogLikelihood / 2;
        return isPossible ? Strength.POSSIBLE : Strength.NONE;
    }

    private Series errors(List<String> names, boolean againstWorst) {
        return Series.of(fresh, names, (signal, slice) -> failures(signal, slice.outcomes(), againstWorst));
    }

    private Point failures(String signal, Outcomes counts, boolean againstWorst) {
        Baseline before = old.before(signal);
        // Outages that are over must not excuse a version that fails most of its work.
        double varied = againstWorst
                ? before.variation().worstErrors() / 1000.0
                : Math.min(0.5, before.variation().usualErrors() / 1000.0);
        double lately = before.minute().admitted() < Series.RELIABLE_COUNT
                ? 0
                : before.minute().errorRate();
        double share = Math.max(before.latest().errorRate(), Math.max(varied, lately));
        return new Point((double) counts.failed(), (double) counts.admitted(), share * counts.admitted());
    }

    private Difference moreErrors(List<String> names, Strength strength) {
        if (strength == Strength.NONE) {
            return Difference.NONE;
        }
        List<String> failing = names.stream()
                .filter(one -> failures(one, fresh.since(one), false).exceeds(0))
                .toList();
        return Difference.of(
                strength,
                "more errors in " + Difference.names(failing.isEmpty() ? names : failing),
                old.beforeAll(names).latest(),
                fresh.sinceAll(names));
    }

    private boolean isTimed(String signal) {
        Baseline before = old.before(signal);
        return !signal.equals(Signals.OTHERS)
                && !fresh.ignores(signal)
                && before.latest().served() >= Variation.SEVERAL
                && before.variation().slices() > 0
                && (Signals.isJob(signal)
                        ? before.variation().usualTail() > 0
                        : !before.variation().isLongPoll());
    }

    private boolean isSlow(String signal, Slice slice) {
        return slack != null
                && old.before(signal)
                        .variation()
                        .isSlow(slice, warmUpBuckets, Signals.isJob(signal) ? JOB_SLACK : slack);
    }

    /** Returns whether most of its work so far was slow. */
    boolean isMostlySlow(String signal) {
        return isTimed(signal) && slowness(List.of(signal), false).sum().exceeds(DECISIVE_MARGIN);
    }

    private Series slowness(List<String> names, boolean againstWorst) {
        return Series.of(fresh, names.stream().filter(this::isTimed).toList(), (signal, slice) -> {
            if (slice.outcomes().served() == 0) {
                return Point.NONE;
            }
            Variation before = old.before(signal).variation();
            boolean slow = isSlow(signal, slice) && (!againstWorst || slice.median() > before.worstMedian());
            return new Point(slow ? 1 : 0, 1, (double) before.slowSlices() / before.slices());
        });
    }

    private Difference slower(List<String> names, Series slow) {
        int oldSlices = names.stream()
                .mapToInt(one -> old.before(one).variation().slices())
                .reduce(MIN_OLD_TRIALS, Math::max);
        Strength found = strength(slow.equallyWeighted(), SLOW_MARGIN, oldSlices);
        if (found == Strength.NONE) {
            return Difference.NONE;
        } else if (slow.size() >= Slice.WINDOW
                && strength(slowness(names, true).equallyWeighted(), DECISIVE_MARGIN, oldSlices) == Strength.LASTING) {
            found = Strength.CERTAIN;
        }
        String worst = Collections.max(names, Comparator.comparingDouble(one -> slowness(List.of(one), false)
                .sum()
                .bad()));
        Variation before = old.before(worst).variation();
        Variation since = Variation.of(fresh.slices(worst), 0);
        return Difference.of(
                found,
                "slower than before" + (names.size() > 1 ? ", such as in " : " in ") + worst,
                latencies(worst, before),
                latencies(worst, since));
    }

    private static String latencies(String signal, Variation of) {
        int scale = Signals.isJob(signal) ? Signals.JOB_SCALE : 1;
        return "median up to "
                + TrafficSample.millis(TrafficSample.upperEdge(of.usualMedian()).multipliedBy(scale))
                + " ms, 95% up to "
                + TrafficSample.millis(TrafficSample.upperEdge(of.usualTail()).multipliedBy(scale)) + " ms";
    }
}
