package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the bake goes on, commits or rolls back, and words the result.
 *
 * <p>Each rule returns a {@link Difference}, and the strongest one decides. A certain difference fails the version at
 * once. A weaker one leaves the verdict open, so that the bake collects more work. At the time-out, a lasting
 * difference fails the version, and a merely possible one passes as inconclusive. Only {@link NewErrors} keep the
 * verdict open beyond the time-out.
 *
 * <p>Beside an application's own analysis, only refusals and the errors of single signals count.
 */
final class SignalAnalysis {
    private final Signals old;
    private final Signals fresh;
    private final SwitchAnalysis analysis;
    private final SignalGroup jobs;
    private final SignalGroup listeners;
    private final SignalGroup routes;
    /** Those that are compared by themselves, jobs first. */
    private final List<String> signals;

    private final List<String> requests;

    SignalAnalysis(Signals old, Signals fresh, SwitchAnalysis analysis) {
        this.old = old;
        this.fresh = fresh;
        this.analysis = analysis;
        jobs = new SignalGroup(old, fresh, Signals::isJob, analysis);
        listeners = new SignalGroup(old, fresh, Signals::isListener, analysis);
        routes = new SignalGroup(old, fresh, Signals::isRequest, analysis);
        Set<String> names = new TreeSet<>(old.before().keySet());
        names.addAll(fresh.since().keySet());
        names.removeIf(fresh::ignores);
        requests = names.stream().filter(Signals::isRequest).toList();
        names.removeAll(List.of(Signals.UNROUTED, Signals.OTHERS));
        signals = names.stream()
                .sorted(Comparator.comparing(name -> !Signals.isJob(name)))
                .toList();
    }

    SignalGroup groupOf(String signal) {
        return Signals.isJob(signal) ? jobs : Signals.isListener(signal) ? listeners : routes;
    }

    /**
     * @param reported the time that the outcomes of the new version cover
     * @param isDelayed whether the old version has kept the new one from the work of a signal
     * @param breakers what the circuit breakers and fallbacks show
     */
    Finding judge(
            SwitchPlan plan, Duration baked, Duration reported, Predicate<String> isDelayed, Difference breakers) {
        boolean timedOut = baked.compareTo(plan.timeout(SwitchStep.BAKE)) >= 0;
        MissingWork missing = new MissingWork(old, fresh, reported, plan);
        Difference worst = missing.refusalsOfService(requests);
        for (String signal : signals) {
            worst = worst.or(groupOf(signal).judge(signal))
                    .or(FailingListener.judge(signal, old, fresh, reported))
                    .or(Signals.isRequest(signal) ? missing.refusalsOf(signal) : Difference.NONE);
        }
        if (analysis instanceof DefaultAnalysis settings) {
            worst = worst.or(breakers)
                    .or(routes.judgeTogether(reported))
                    .or(listeners.judgeTogether(reported))
                    .or(silence(missing, settings.minRequests(), isDelayed));
        }
        boolean isLast = baked.compareTo(plan.longestBake()) >= 0;
        Difference errors = Stream.of(jobs, listeners, routes)
                .map(group -> group.judgeWholeBake(signals, isLast))
                .reduce(Difference.NONE, Difference::or);
        worst = worst.or(errors);
        if (worst.isAtLeast(timedOut ? Strength.LASTING : Strength.CERTAIN)) {
            boolean mayExplain = breakers.isAtLeast(Strength.POSSIBLE) && !worst.equals(breakers);
            return new Finding(Verdict.FAIL, worst + (mayExplain ? "; " + breakers.what() : ""));
        } else if (errors.isAtLeast(Strength.POSSIBLE) && !isLast) {
            return new Finding(
                    Verdict.UNDECIDED,
                    summary(errors.what() + " prolong the bake, to at most "
                            + plan.longestBake().toSeconds() + " s"));
        }
        boolean isOpen = worst.isAtLeast(Strength.POSSIBLE);
        return new Finding(
                isOpen && !timedOut ? Verdict.UNDECIDED : Verdict.PASS,
                summary(isOpen ? "inconclusive: " + worst.what() : ""));
    }

    private Difference silence(MissingWork missing, @Nullable Long minRequests, Predicate<String> isDelayed) {
        Difference worst = minRequests == null ? missing.silenceOfService(requests) : Difference.NONE;
        for (String signal : signals) {
            if ((minRequests == null || minRequests > 0 || Signals.isJob(signal)) && !isDelayed.test(signal)) {
                worst = worst.or(missing.silenceOf(signal));
            }
        }
        List<String> traffic = Stream.concat(requests.stream(), signals.stream().filter(Signals::isListener))
                .toList();
        Outcomes before = old.beforeAll(traffic).latest();
        Outcomes since = fresh.sinceAll(traffic);
        boolean mayGetMore =
                minRequests == null && since.admitted() < Series.RELIABLE_COUNT && before.served() >= Variation.SEVERAL;
        return worst.or(Difference.of(mayGetMore ? Strength.POSSIBLE : Strength.NONE, "little traffic", before, since));
    }

    /** Returns whether the signal has run often enough for a verdict. */
    boolean hasRunEnough(String signal) {
        return Signals.isJob(signal)
                ? fresh.since(signal).served() > 0
                : fresh.slices(signal).stream()
                                .filter(slice -> slice.outcomes().admitted() > 0)
                                .map(Slice::index)
                                .distinct()
                                .count()
                        >= Series.MIN_SLICES;
    }

    /** Returns the signals whose verdict is still open. */
    List<String> unjudged() {
        return signals.stream().filter(one -> !isCleared(one)).toList();
    }

    /** Returns whether the signal has run often enough, without a sign that it is worse. */
    boolean isCleared(String signal) {
        SignalGroup group = groupOf(signal);
        return hasRunEnough(signal)
                && !group.judge(signal).isAtLeast(Signals.isJob(signal) ? Strength.LASTING : Strength.POSSIBLE)
                && !group.isMostlySlow(signal);
    }

    private String summary(String doubt) {
        Predicate<String> observed = one -> !fresh.unobserved().contains(one);
        Predicate<String> ran = observed.and(one -> fresh.since(one).all() > 0);
        Predicate<String> known = old.before()::containsKey;
        return Stream.of(
                        doubt,
                        newErrors(),
                        named("compared", ran.and(known).and(this::hasRunEnough)),
                        named("not judged, because rejected messages are not visible", observed.negate()),
                        named("too rare to compare", ran.and(known).and(one -> !hasRunEnough(one))),
                        named("without a baseline", ran.and(known.negate())),
                        named("did not run", observed.and(ran.negate())),
                        fresh.ignored().isEmpty() ? "" : "ignored: " + Difference.names(fresh.ignored()),
                        fresh.since().containsKey(Signals.OTHERS)
                                ? "signals beyond the limit were not compared separately"
                                : "")
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Names the signals that have failed more often than before, so that a person can judge what the rules cannot. */
    private String newErrors() {
        List<String> failing = new ArrayList<>();
        new TreeMap<>(fresh.since()).forEach((signal, since) -> {
            Outcomes before = old.before(signal).latest();
            if (since.errorRate() > before.errorRate() && !fresh.ignores(signal)) {
                failing.add(signal + " (" + since.failed() + " of " + since.admitted() + " failed, before "
                        + before.failed() + " of " + before.admitted() + ")");
            }
        });
        return failing.isEmpty() ? "" : "new errors, too few or too brief to decide: " + Difference.names(failing);
    }

    private String named(String what, Predicate<String> which) {
        List<String> some = signals.stream().filter(which).toList();
        return some.isEmpty() ? "" : what + ": " + Difference.names(some);
    }
}
