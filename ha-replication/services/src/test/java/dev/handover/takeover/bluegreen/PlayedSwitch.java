package dev.handover.takeover.bluegreen;

import dev.handover.NodeId;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.guard.internal.GuardCounts;
import dev.handover.takeover.bluegreen.InstanceReport.Task;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** One switch between two monitors, with a clock that moves a second at a time. */
final class PlayedSwitch {
    static final long SECOND = 1_000_000_000;

    private final Switching bake;
    private final AtomicLong now = new AtomicLong();
    final TrafficMonitor old = new TrafficMonitor(now::get);
    final TrafficMonitor fresh = new TrafficMonitor(now::get);
    SwitchAnalysis analysis = DefaultAnalysis.DEFAULTS;
    /** What the old version reports. */
    FinishingRuns finishing = FinishingRuns.NONE;
    /** The breakers that are open in each second. */
    IntFunction<Set<String>> openBreakers = at -> Set.of();
    /** The calls of each guard in each second. */
    IntFunction<Map<String, GuardCounts>> guardCalls = at -> Map.of();

    /** The calls that the old version still makes in each second of the bake time. */
    IntFunction<Map<String, GuardCounts>> oldGuardCalls = at -> Map.of();

    boolean oldReportsGuards = true;
    List<String> ignored = List.of();
    private final Guards oldGuards = new Guards();
    private final Guards freshGuards = new Guards();
    /** Time since the switch. The new version gets the work from 1 on. */
    int second;

    PlayedSwitch() {
        this(Duration.ofMinutes(1));
    }

    PlayedSwitch(Duration bakeTime) {
        this(SwitchPlan.to("green").withBakeTime(bakeTime));
    }

    PlayedSwitch(SwitchPlan plan) {
        bake = new Switching(
                new UUID(0, 0), plan, "blue", "1", "2", SwitchStep.BAKE, Set.of(), new TreeMap<>(), "", Map.of(), true);
    }

    /** Plays the history and the bake time, and returns the finding with which the switch ends. */
    Finding play(int historySeconds, Consumer<TrafficMonitor> workOfASecond) {
        BreakerEpisodes episodes = new BreakerEpisodes();
        for (second = 1 - historySeconds; second <= 0; second++) {
            now.addAndGet(SECOND);
            workOfASecond.accept(old);
            old.tick();
            oldGuards.call(guardCalls);
            episodes.observe(openBreakers.apply(second), now.get());
        }
        TrafficSample before = old.between(
                now.get() - 60 * SECOND, now.get(), openBreakers.apply(0).size());
        Map<String, Long> oldBreakers = episodes.baseline(openBreakers.apply(0), now.get());
        episodes.beginBake(bake.plan().bakeTime());
        oldGuards.beginBake();
        freshGuards.beginBake();
        Signals baseline = old.baseline();
        long bakeSeconds = bake.plan().bakeTime().toSeconds();
        List.of(old, fresh).forEach(monitor -> monitor.mark(5 * SECOND, bakeSeconds * SECOND / 2));
        for (; ; second++) {
            now.addAndGet(SECOND);
            workOfASecond.accept(fresh);
            oldGuards.call(oldGuardCalls);
            freshGuards.call(guardCalls);
            SortedMap<NodeId, InstanceReport> reports = new TreeMap<>();
            reports.put(NodeId.of("blue"), report("blue", old, before, baseline, oldBreakers));
            Map<String, Long> breakers = episodes.observe(openBreakers.apply(second), now.get());
            reports.put(NodeId.of("green"), report("green", fresh, TrafficSample.none(), Signals.NONE, breakers));
            Evidence evidence =
                    new Evidence(NodeId.of("blue"), Instant.EPOCH, second * SECOND, List.of(), reports, true, bake::id);
            Finding finding = new Comparison(analysis, bake, evidence).judge();
            if (finding.verdict() == Verdict.FAIL || (finding.verdict() == Verdict.PASS && second >= bakeSeconds)) {
                return finding;
            }
        }
    }

    /** The guards of one version. */
    private final class Guards {
        private final GuardHistory history = new GuardHistory(0);
        private final Map<String, GuardCounts> counts = new TreeMap<>();
        private Map<String, GuardCalls> before = Map.of();

        void call(IntFunction<Map<String, GuardCounts>> calls) {
            calls.apply(second)
                    .forEach((name, added) -> counts.merge(name, added, (sum, next) -> new GuardCounts(
                                    sum.results(), sum.failures(), sum.fallbacks(), false)
                            .plus(next)));
            history.observe(counts, now.get());
        }

        void beginBake() {
            before = history.baseline();
            history.beginBake(bake.plan().bakeTime(), now.get());
        }

        GuardCalls.Report report() {
            return new GuardCalls.Report(before, history.sinceBake());
        }
    }

    private InstanceReport report(
            String colour, TrafficMonitor monitor, TrafficSample before, Signals baseline, Map<String, Long> breakers) {
        return new InstanceReport(
                NodeId.of(colour),
                bake.id(),
                colour,
                "1",
                1,
                bake.id(),
                new TreeMap<>(),
                Task.NONE,
                Task.NONE,
                Task.NONE,
                before,
                monitor.sinceMark(openBreakers.apply(second).size()),
                new InstanceReport.Vitals(
                        "",
                        true,
                        second * 1000L,
                        false,
                        List.of(),
                        InstanceReport.Standby.UNKNOWN,
                        monitor.signalsSinceMark(baseline, ignored),
                        monitor == old ? finishing : FinishingRuns.NONE,
                        breakers,
                        monitor == fresh ? freshGuards.report() : oldReportsGuards ? oldGuards.report() : null));
    }
}
