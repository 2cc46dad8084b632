package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.internal.colours.ReleaseView;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the new version from the reports of all instances. It keeps no state, so any instance can continue a switch.
 *
 * <p>It adds up the reports of each colour. The {@link SwitchAnalysis} then judges the totals, and {@link
 * SignalAnalysis} each route, listener and job. The version passes only if both agree. Throughout the judge, {@code
 * old} and {@code before} are the old version and its history; {@code fresh} and {@code since} are the new version and
 * its work in the bake time.
 */
record Comparison(SwitchAnalysis analysis, Switching current, Evidence evidence) {
    /** Minimum number of requests to the old version for a comparison in the same period. */
    private static final long MIN_CONCURRENT_REQUESTS = 200;
    /** Number of requests after which most of the old version's code is compiled. */
    private static final long WARM = 10_000;
    /** A cold process may take four times as long as a warm one, until the bake time or this time ends. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private static final int COLD_OCTAVES = 2;

    Finding judge() {
        Duration baked = Duration.ofNanos(evidence.inStepNanos());
        Signals old = signals(current.from());
        Signals fresh = signals(current.to());
        Finding whole;
        try {
            whole = wholeService(old, fresh, baked);
        } catch (RuntimeException e) {
            whole = new Finding(Verdict.UNDECIDED, Passwords.masked("the analysis threw " + e));
        }
        Finding parts = new SignalAnalysis(old, fresh, analysis)
                .judge(
                        current.plan(),
                        baked,
                        reported(),
                        this::isDelayed,
                        breakers().or(fallbacks(fresh)));
        if (parts.verdict() == Verdict.FAIL) {
            return new Finding(
                    Verdict.FAIL, (whole.verdict() == Verdict.FAIL ? whole.reason() + "; " : "") + parts.reason());
        } else if (whole.verdict() == Verdict.FAIL) {
            return whole;
        }
        String reason = whole.reason() + (parts.reason().isEmpty() ? "" : "; " + parts.reason());
        return whole.verdict() == Verdict.PASS ? new Finding(parts.verdict(), reason) : undecided(reason);
    }

    /** Returns the finding for a doubt that fails the version if it remains until the time-out. */
    Finding undecided(String reason) {
        Duration timeout = current.plan().timeout(SwitchStep.BAKE);
        return evidence.inStepNanos() < timeout.toNanos()
                ? new Finding(Verdict.UNDECIDED, reason)
                : new Finding(Verdict.FAIL, "undecided after " + timeout + ": " + reason);
    }

    /** Returns how long the verdict can stay open. */
    Duration longest() {
        return reports(current.to()).anyMatch(report -> report.signals().hasFailures())
                ? current.plan().longestBake()
                : current.plan().timeout(SwitchStep.BAKE);
    }

    /** Returns the worst episode of a breaker that was not open in the old version, too. */
    private Difference breakers() {
        Map<String, Long> old = episodes(current.from());
        Map<String, Long> fresh = episodes(current.to());
        Duration timeout = current.plan().timeout(SwitchStep.BAKE);
        return fresh.entrySet().stream()
                .filter(episode -> !old.containsKey(episode.getKey()))
                .map(episode -> BreakerEpisodes.judge(episode.getKey(), episode.getValue(), timeout))
                .reduce(Difference.NONE, Difference::or);
    }

    /** Returns the worst guard whose fallbacks have replaced the old version's results. */
    private Difference fallbacks(Signals fresh) {
        if (reports(current.from()).allMatch(report -> report.vitals().guards() == null)) {
            return Difference.NONE; // no old instance has reported a baseline
        }
        Map<String, GuardCalls> old = guards(current.from(), GuardCalls.Report::before);
        Map<String, GuardCalls> meanwhile = guards(current.from(), GuardCalls.Report::since);
        Map<String, GuardCalls> since = guards(current.to(), GuardCalls.Report::since);
        episodes(current.from()).keySet().forEach(open -> since.remove(GuardCalls.signal(open)));
        long sliceNanos = Slice.nanosIn(current.plan().bakeTime());
        return since.entrySet().stream()
                .filter(one -> !fresh.ignores(one.getKey()))
                .map(one -> one.getValue()
                        .judge(
                                one.getKey(),
                                old.getOrDefault(one.getKey(), GuardCalls.NONE),
                                meanwhile.getOrDefault(one.getKey(), GuardCalls.NONE),
                                sliceNanos))
                .reduce(Difference.NONE, Difference::or);
    }

    private Map<String, GuardCalls> guards(String colour, Function<GuardCalls.Report, Map<String, GuardCalls>> part) {
        Map<String, GuardCalls> all = new TreeMap<>();
        reports(colour)
                .map(report -> report.vitals().guards())
                .filter(Objects::nonNull)
                .map(part)
                .forEach(own -> own.forEach((signal, calls) -> all.merge(signal, calls, GuardCalls::plus)));
        return all;
    }

    private Map<String, Long> episodes(String colour) {
        Map<String, Long> longest = new TreeMap<>();
        reports(colour)
                .forEach(one -> one.breakers().forEach((name, millis) -> longest.merge(name, millis, Math::max)));
        return longest;
    }

    /** Returns whether the new version has had to wait with this signal for a run of the old one. */
    private boolean isDelayed(String signal) {
        return reports(current.from()).anyMatch(report -> report.finishing().delays(signal));
    }

    /** Returns whether requests were steady, and none has ended in the new version for a long time. */
    boolean isStalled() {
        Signals fresh = signals(current.to());
        int latest = fresh.slices().keySet().stream()
                .filter(Signals::isRequest)
                .flatMap(route -> fresh.slices(route).stream())
                .mapToInt(Slice::index)
                .reduce(-1, Math::max);
        Duration silent = reported()
                .minusNanos((latest + 1) * Slice.nanosIn(current.plan().bakeTime()));
        return silent.compareTo(Variation.LONG) >= 0
                && signals(current.from()).requests().variation().isDueWithin(silent);
    }

    /** Returns the figures that are compared: the whole service first, then each signal, and guards that fell back. */
    List<ReleaseView.Signal> sideBySide() {
        if (reports(current.to()).findAny().isEmpty()) {
            return List.of();
        }
        Signals old = signals(current.from());
        Signals fresh = signals(current.to());
        List<ReleaseView.Signal> all = new ArrayList<>();
        all.add(new ReleaseView.Signal(
                "whole service", counts(baseline(old)), counts(sum(current.to(), InstanceReport::since))));
        Stream.concat(old.before().keySet().stream(), fresh.since().keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !fresh.ignores(name))
                .forEach(name -> all.add(
                        new ReleaseView.Signal(name, counts(old.before(name).latest()), counts(fresh.since(name)))));
        Map<String, GuardCalls> before = guards(current.from(), GuardCalls.Report::before);
        guards(current.to(), GuardCalls.Report::since).forEach((name, since) -> {
            GuardCalls usual = before.getOrDefault(name, GuardCalls.NONE);
            if (usual.total().failed() + since.total().failed() > 0 && !fresh.ignores(name)) {
                all.add(new ReleaseView.Signal(name, counts(usual), counts(since)));
            }
        });
        return all;
    }

    private static ReleaseView.Counts counts(GuardCalls calls) {
        return new ReleaseView.Counts(
                calls.total().all(), 0, 0, null, calls.total().failed());
    }

    private static ReleaseView.Counts counts(TrafficSample sample) {
        return new ReleaseView.Counts(
                sample.requests(), sample.errors(), 0, sample.timed() == 0 ? null : sample.latency(0.99), null);
    }

    private static ReleaseView.Counts counts(Outcomes outcomes) {
        return new ReleaseView.Counts(outcomes.all(), outcomes.failed(), outcomes.refused(), null, null);
    }

    private Finding wholeService(Signals old, Signals fresh, Duration baked) {
        TrafficSample before = baseline(old);
        TrafficSample since = sum(current.to(), InstanceReport::since);
        Finding finding = analysis.judge(before, since, baked);
        if (finding.verdict() != Verdict.FAIL || !(analysis instanceof ThresholdAnalysis)) {
            return finding;
        }
        int stage = EarlyLatencies.stage(fresh.age() / 2);
        if (fresh.age() < EarlyLatencies.MATURE && stage < old.early().size() && fresh.age() < old.age() / 2) {
            Finding cold = analysis.judge(before.withLatenciesOf(old.early().get(stage)), since, baked);
            if (cold.verdict() == Verdict.PASS) {
                return new Finding(Verdict.PASS, cold.reason() + "; the old latencies are those after its own start");
            }
        }
        boolean warmsUp = old.age() >= WARM
                && reported().compareTo(WARM_UP) < 0
                && reported().compareTo(current.plan().bakeTime()) < 0;
        return warmsUp
                        && analysis.judge(before.slowerBy(COLD_OCTAVES), since, baked)
                                        .verdict()
                                == Verdict.PASS
                ? new Finding(Verdict.UNDECIDED, "may still warm up: " + finding.reason())
                : finding;
    }

    /**
     * Returns the old version's traffic: in the same period if it still answers enough, otherwise before the switch.
     */
    private TrafficSample baseline(Signals old) {
        TrafficSample concurrent = sum(current.from(), InstanceReport::since);
        long enough = Math.max(
                MIN_CONCURRENT_REQUESTS,
                sum(current.to(), InstanceReport::since).requests() / 10);
        TrafficSample before = sum(current.from(), InstanceReport::before);
        // The new version leads, so it can cause the old one's errors. They must not excuse its own.
        boolean unharmed = concurrent.errorRate() <= before.errorRate() + 0.01;
        if (concurrent.timed() < enough || !unharmed) {
            return before;
        }
        return old.before().keySet().stream().anyMatch(Signals::isListener)
                ? before.withLatenciesOf(concurrent)
                : concurrent;
    }

    /** Returns how much of the bake time the reports of the new version cover. */
    private Duration reported() {
        return Duration.ofMillis(reports(current.to())
                .mapToLong(report -> report.vitals().bakedMillis())
                .max()
                .orElse(0));
    }

    private Stream<InstanceReport> reports(String colour) {
        return evidence.reports().values().stream()
                .filter(report -> report.takesPartIn(current) && report.colour().equals(colour));
    }

    Signals signals(String colour) {
        return reports(colour)
                .map(InstanceReport::signals)
                .reduce(Signals::plus)
                .orElse(Signals.NONE);
    }

    private TrafficSample sum(String colour, Function<InstanceReport, @Nullable TrafficSample> part) {
        return reports(colour)
                .map(report -> Objects.requireNonNullElse(part.apply(report), TrafficSample.none()))
                .reduce(TrafficSample.none(), TrafficSample::plus);
    }
}
