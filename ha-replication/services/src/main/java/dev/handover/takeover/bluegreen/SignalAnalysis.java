package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.Signals.Baseline;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the successes of each route, listener and job, and of all requests together.
 *
 * <p>Failures are compared as a share. Refusals are not, because a crawler adds any number of them. They count only if
 * the successes per second fall, too. Each test is a likelihood ratio whose threshold grows with the number of signals,
 * so that many routes cause no more false alarms than one.
 */
final class SignalAnalysis {
    /** Accepted probability of a false alarm, once for all routes and once for all jobs. */
    private static final double FALSE_ALARMS = 0.004;
    /** Increase of one signal's share of failures that does not matter. */
    private static final double MARGIN = 0.05;
    /** Number of failures without a success that reject a job, or another signal, which has no baseline. */
    private static final int FAILED_RUNS = 5;

    private static final int FAILED_REQUESTS = 10;
    /** Share of the expected successes that is an ordinary change of traffic. */
    private static final double USUAL = 0.8;
    /** Share of the expected successes down to which a burst of refusals in a lull gets time to pass. */
    private static final double LULL = 0.55;
    /** Share of the expected successes below which the number of refusals does not matter. */
    private static final double COLLAPSED = 0.25;
    /** Shortest time over which successes per second are judged, unless the bake time is shorter. */
    private static final Duration SHORTEST = Duration.ofSeconds(10);

    private static final int NAMED = 10;

    private final Signals old;
    private final Signals fresh;
    private final Duration reported;
    private final SwitchPlan plan;
    private final double margin;
    private final List<String> jobs = new ArrayList<>();
    private final List<String> routes = new ArrayList<>();
    private final Requests all;

    /** Requests before the switch, to the old version since then, and to the new version. */
    private record Requests(Baseline before, Outcomes concurrent, Outcomes since) {
        Requests plus(Requests other) {
            return new Requests(before.plus(other.before), concurrent.plus(other.concurrent), since.plus(other.since));
        }
    }

    /** @param reported the time that the outcomes of the new version cover */
    SignalAnalysis(Signals old, Signals fresh, Duration reported, SwitchPlan plan, double errorMargin) {
        this.old = old;
        this.fresh = fresh;
        this.reported = reported;
        this.plan = plan;
        margin = Math.max(MARGIN, errorMargin);
        Set<String> names = new TreeSet<>(old.before().keySet());
        names.addAll(fresh.since().keySet());
        names.removeIf(fresh::ignores);
        names.forEach(name -> (Signals.isJob(name) ? jobs : routes).add(name));
        all = routes.stream()
                .filter(name -> !Signals.isListener(name))
                .map(this::requests)
                .reduce(new Requests(Baseline.NONE, Outcomes.NONE, Outcomes.NONE), Requests::plus);
        routes.removeAll(List.of(Signals.UNROUTED, Signals.OTHERS));
    }

    private Requests requests(String signal) {
        return new Requests(old.before(signal), old.since(signal), fresh.since(signal));
    }

    Finding judge(Duration baked) {
        boolean atEnd = reported.compareTo(plan.bakeTime()) >= 0;
        boolean timedOut = baked.compareTo(plan.timeout(SwitchStep.BAKE)) >= 0;
        double limit = timedOut ? USUAL : atEnd ? LULL : COLLAPSED;
        if ((atEnd || reported.compareTo(SHORTEST) >= 0) && losesSuccesses(all, all, threshold(1), limit)) {
            return failed("the service succeeds less often", all.before.minute(), all.since);
        }
        List<String> signals = Stream.concat(jobs.stream(), routes.stream()).toList();
        for (String signal : signals) {
            if (failsMoreOften(signal, atEnd)) {
                return failed("more errors in " + signal, old.before(signal).latest(), fresh.since(signal));
            } else if (atEnd && !Signals.isJob(signal) && !Signals.isListener(signal) && isRefused(signal)) {
                return failed(
                        signal + " succeeds less often, while more requests are turned away",
                        old.before(signal).minute(),
                        fresh.since(signal));
            }
        }
        if (atEnd && losesSuccesses(all, all, threshold(1), USUAL)) {
            return new Finding(Verdict.UNDECIDED, "refusals may be replacing successes: " + all.since);
        }
        List<String> doubtful = signals.stream().filter(this::isDoubtful).toList();
        String summary = Stream.of(
                        named("only failed, but too rarely for a verdict", doubtful),
                        named(
                                "compared",
                                signals.stream()
                                        .filter(one -> fresh.since(one).all() > 0
                                                && old.before().containsKey(one))
                                        .toList()),
                        named(
                                "without a baseline",
                                signals.stream()
                                        .filter(one -> fresh.since(one).all() > 0
                                                && !old.before().containsKey(one))
                                        .toList()),
                        named(
                                "did not run",
                                signals.stream()
                                        .filter(one -> fresh.since(one).all() == 0)
                                        .toList()),
                        named("ignored", fresh.ignored()),
                        fresh.since().containsKey(Signals.OTHERS)
                                ? "signals beyond the limit were not compared separately"
                                : "")
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        boolean waits = !doubtful.isEmpty() && !timedOut;
        return new Finding(waits ? Verdict.UNDECIDED : Verdict.PASS, summary);
    }

    private static Finding failed(String what, Outcomes before, Outcomes since) {
        return new Finding(Verdict.FAIL, what + "; before: " + before + "; since: " + since);
    }

    private static String named(String what, List<String> signals) {
        return signals.isEmpty()
                ? ""
                : what + ": " + String.join(", ", signals.subList(0, Math.min(NAMED, signals.size())))
                        + (signals.size() > NAMED ? " and " + (signals.size() - NAMED) + " more" : "");
    }

    private boolean failsMoreOften(String signal, boolean atEnd) {
        Outcomes before = old.before(signal).latest();
        Outcomes since = fresh.since(signal);
        boolean isJob = Signals.isJob(signal);
        if (!isJob && since.failed() < (atEnd && since.failed() > since.served() ? 2 : FAILED_REQUESTS)) {
            return false; // the first requests of a process can fail together, and a broker repeats a bad message
        } else if (margin < 1
                && before.failed() == 0
                && since.served() == 0
                && since.failed() >= (isJob && before.admitted() == 0 ? FAILED_RUNS : FAILED_REQUESTS)) {
            return true;
        }
        long tested =
                isJob ? jobs.stream().filter(job -> fresh.since(job).all() > 0).count() : routes.size();
        return increase(before.failed(), before.admitted(), since.failed(), since.admitted(), margin)
                > threshold(tested);
    }

    /** A signal that has only failed prolongs the bake time, so that further runs can decide. */
    private boolean isDoubtful(String signal) {
        Outcomes before = old.before(signal).latest();
        Outcomes since = fresh.since(signal);
        return since.served() == 0
                && since.failed() >= (Signals.isJob(signal) ? 1 : 3)
                && before.failed() <= before.served();
    }

    /** A filter refuses a request before its route is known. Such refusals can explain why a busy route is silent. */
    private boolean isRefused(String route) {
        Requests own = requests(route);
        boolean steady = Integer.bitCount(own.before.activity()) >= Integer.bitCount(all.before.activity()) - 1;
        Requests suspects = steady && !fresh.since().containsKey(Signals.OTHERS) && !hasSuccessor(own)
                ? own.plus(requests(Signals.UNROUTED))
                : own;
        return losesSuccesses(own, suspects, threshold(routes.size()), LULL);
    }

    /** Returns whether a new route could be this one under another name. */
    private boolean hasSuccessor(Requests route) {
        double least = COLLAPSED * expected(route, Outcomes::served);
        return route.since.all() == 0
                && routes.stream()
                        .anyMatch(other -> !old.before().containsKey(other)
                                && fresh.since(other).served() > least);
    }

    private boolean losesSuccesses(Requests own, Requests suspects, double threshold, double limit) {
        return loses(own, suspects, Outcomes::served, threshold, limit)
                || loses(own, suspects, Outcomes::succeeded, threshold, limit);
    }

    /**
     * Returns whether successes have become rarer, both per second and compared with the requests that are turned away.
     *
     * @param suspects the requests among which the missing ones can have been turned away
     * @param good counts the successes, with or without redirects
     * @param limit share of the expected successes below which they count as rarer
     */
    private boolean loses(
            Requests own, Requests suspects, ToLongFunction<Outcomes> good, double threshold, double limit) {
        ToLongFunction<Outcomes> away = outcomes -> outcomes.all() - outcomes.failed() - good.applyAsLong(outcomes);
        long before = good.applyAsLong(own.before.minute());
        long since = good.applyAsLong(own.since);
        double expected = expected(own, good);
        if (since >= limit * expected
                || surprise(since, since + before, USUAL * expected / (USUAL * expected + before)) <= threshold) {
            return false;
        }
        long awayBefore = away.applyAsLong(suspects.before.minute());
        long awaySince = away.applyAsLong(suspects.since);
        double perMissing = (awaySince - expected(suspects, away)) / (expected - since);
        // If most clients are turned away, they may give up. If all traffic has ended, the usual refusals remain.
        boolean collapsed = since < COLLAPSED * expected && perMissing > (own.equals(suspects) ? 0.05 : 0.5);
        boolean replaced = perMissing > 0.5 && perMissing < 2;
        return (collapsed || replaced)
                && increase(awayBefore, awayBefore + before, awaySince, awaySince + since, margin) > threshold;
    }

    /** Returns the count for the new version if traffic were unchanged. The old version may still get a part of it. */
    private double expected(Requests requests, ToLongFunction<Outcomes> count) {
        double both = (double) count.applyAsLong(requests.before.minute())
                * reported.toMillis()
                / Math.max(1, old.beforeMillis());
        double share = (double) all.since.all() / Math.max(1, all.since.all() + all.concurrent.all());
        return Math.max(0, Math.min(both * share, both - count.applyAsLong(requests.concurrent)));
    }

    private static double threshold(long signals) {
        return Math.log(Math.max(1, signals) / FALSE_ALARMS);
    }

    /** Returns the log likelihood ratio of two shares against a common one; 0 unless the second exceeds the margin. */
    private static double increase(long oldHits, long oldTrials, long hits, long trials, double margin) {
        if (oldTrials == 0 || trials == 0 || (double) hits / trials <= (double) oldHits / oldTrials + margin) {
            return 0;
        }
        double common = (double) (oldHits + hits) / (oldTrials + trials);
        return surprise(oldHits, oldTrials, common) + surprise(hits, trials, common);
    }

    /** Returns the log likelihood ratio of the observed share against that probability. */
    private static double surprise(long hits, long trials, double probability) {
        long misses = trials - hits;
        return (hits == 0 ? 0 : hits * Math.log(hits / (trials * probability)))
                + (misses == 0 ? 0 : misses * Math.log(misses / (trials * (1 - probability))));
    }
}
