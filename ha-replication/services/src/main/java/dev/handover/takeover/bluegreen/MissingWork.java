package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.Difference.Strength;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Finds successes that are missing in the new version. Refusals are not compared as a share, because a crawler adds any
 * number of them. They count only where they replace successes.
 *
 * @param reported the time that the outcomes of the new version cover
 */
record MissingWork(Signals old, Signals fresh, Duration reported, SwitchPlan plan) {
    /** Share of the expected successes that is an ordinary change of traffic. */
    private static final double USUAL_SUCCESS_SHARE = 0.8;
    /** Factor by which the additional refusals may differ from the successes that they replace. */
    private static final double MISMATCH = 3;

    Difference silenceOfService(List<String> routes) {
        return silence(
                "the service",
                routes,
                old.requests().variation(),
                "check that the load balancer sends requests to the new colour");
    }

    /** Only requests show that the new version still has a route. Jobs and listeners need time to move. */
    Difference silenceOf(String signal) {
        boolean isExpected = Signals.isRequest(signal)
                ? fresh.slices(signal).size() >= Series.MIN_SLICES
                : fresh.since().containsKey(signal)
                        && plan.timeout(SwitchStep.BAKE).compareTo(Variation.LONG) >= 0;
        return isExpected
                ? silence(
                        signal,
                        List.of(signal),
                        old.before(signal).variation(),
                        "if that is intended, add it to the ignored signals")
                : Difference.NONE;
    }

    private Difference silence(String name, List<String> signals, Variation before, String remedy) {
        Outcomes since = fresh.sinceAll(signals);
        return since.served() == 0 && before.isDueWithin(plan.timeout(SwitchStep.BAKE)) && !before.isLongPoll()
                ? Difference.of(
                        Strength.LASTING,
                        name + " had steady work, and has no success yet; " + remedy,
                        old.beforeAll(signals).latest(),
                        since)
                : Difference.NONE;
    }

    Difference refusalsOfService(List<String> routes) {
        boolean isDue = fresh.sinceAll(routes).served() == 0 || reported.compareTo(plan.bakeTime()) >= 0;
        return refusals(
                "the service",
                routes,
                routes,
                isDue && old.requests().variation().isDueWithin(reported));
    }

    /** A filter refuses a request before its route is known. Such refusals can explain why a busy route is silent. */
    Difference refusalsOf(String route) {
        if (old.before(route).minute().served() == 0) {
            return Difference.NONE;
        }
        boolean isSilent = fresh.since(route).served() == 0 && !fresh.since().containsKey(Signals.OTHERS);
        List<String> own = List.of(route);
        boolean isDue = reported.compareTo(plan.bakeTime()) >= 0
                && old.before(route).variation().isDueWithin(reported);
        return refusals(route, own, own, isDue)
                .or(isSilent ? refusals(route, own, List.of(route, Signals.UNROUTED), isDue) : Difference.NONE);
    }

    private Difference refusals(String name, List<String> own, List<String> suspects, boolean isCertain) {
        return refusalsReplaceSuccesses(own, suspects, Outcomes::served)
                        || refusalsReplaceSuccesses(own, suspects, Outcomes::succeeded)
                ? Difference.of(
                        isCertain ? Strength.CERTAIN : Strength.LASTING,
                        name + " succeeds less often, while more requests are turned away",
                        old.beforeAll(own).minute() + " per minute",
                        fresh.sinceAll(own))
                : Difference.NONE;
    }

    /**
     * Returns whether refusals have replaced successes in each part of the latest slices.
     *
     * @param suspects the signals among which the missing requests can have been turned away
     * @param good counts the successes, with or without redirects
     */
    private boolean refusalsReplaceSuccesses(List<String> own, List<String> suspects, ToLongFunction<Outcomes> good) {
        ToLongFunction<Outcomes> turnedAway = counts -> counts.all() - counts.failed() - good.applyAsLong(counts);
        long sliceNanos = Slice.nanosIn(plan.bakeTime());
        long ended = reported.toNanos() / sliceNanos;
        long parts = Math.min(Series.PARTS, ended);
        long length = Math.max(1, Math.min(Slice.WINDOW, ended) / Series.PARTS);
        long arrived = fresh.sinceAll(suspects).all();
        double share = (double) arrived
                / Math.max(1, arrived + old.sinceAll(suspects).all()); // the old version may still get some
        double minutes = share * length * sliceNanos / 1e6 / Math.max(1, old.beforeMillis());
        double expected = minutes * good.applyAsLong(old.beforeAll(own).minute());
        if (parts < 2 || parts * expected < 2 * Variation.SEVERAL) {
            return false;
        }
        double usuallyAway =
                minutes * turnedAway.applyAsLong(old.beforeAll(suspects).minute());
        List<Long> matching = new ArrayList<>();
        for (long end = ended; end > ended - parts * length; end -= length) {
            long seen = count(own, good, end - length, end);
            long refused = count(suspects, turnedAway, end - length, end);
            double perMissing = (refused - usuallyAway) / (expected - seen);
            if (seen >= USUAL_SUCCESS_SHARE * expected || perMissing < 1 / MISMATCH) {
                return false;
            } else if (perMissing <= MISMATCH
                    || (seen == 0 && own.equals(suspects))) { // otherwise a crawler has added many
                matching.add(refused);
            }
        }
        if (matching.isEmpty()) {
            return false;
        }
        // Without steady traffic, a crawler can come when the visitors have left. A version refuses from its start.
        Collections.sort(matching);
        double throughout = (double) matching.get((matching.size() - 1) / 2) * ended / length;
        return old.requests().variation().isDueWithin(reported)
                || 2 * turnedAway.applyAsLong(fresh.sinceAll(suspects)) > throughout;
    }

    private long count(List<String> signals, ToLongFunction<Outcomes> which, long from, long until) {
        return signals.stream()
                .flatMap(signal -> fresh.slices(signal).stream())
                .filter(slice -> slice.index() >= from && slice.index() < until)
                .mapToLong(slice -> which.applyAsLong(slice.outcomes()))
                .sum();
    }
}
