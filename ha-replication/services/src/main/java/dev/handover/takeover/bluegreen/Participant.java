package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.takeover.bluegreen.InstanceReport.Task;
import dev.handover.takeover.bluegreen.InstanceReport.Vitals;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** This instance's own part in a switch: holds the feature level, runs the hooks, and reports. Used on the loop. */
final class Participant {
    private static final Logger LOG = Loggers.of(Participant.class);
    private static final Duration BASELINE = Duration.ofMinutes(1);
    private static final Duration REFRESH = Duration.ofMillis(250);
    private static final Duration GATE_CHECK = Duration.ofSeconds(5);
    /** Longest time that a version needs until the code that answers requests is compiled and caches are warm. */
    private static final Duration LONGEST_SETTLING = Duration.ofSeconds(5);
    /** Number of unanswered requests from which an operation hangs. */
    private static final int SEVERAL = 3;
    /** Limits the size of a report. */
    private static final int MAX_OPERATIONS = 32;

    private final Instance instance;
    private final HookThread hooks;
    private final ReportWriter writer;
    private final GroupSetting<Boolean> levelHeld;
    private final GroupSetting<Boolean> longLeaseHeld;
    private final ReplicaHealth replicas;
    private final boolean asksWhenIdle;
    private final List<String> ignoredSignals;
    private final BalancerCheck balancer;
    private final FinishingRuns.Tracker runs = new FinishingRuns.Tracker();
    private final BreakerEpisodes episodes = new BreakerEpisodes();
    private Map<String, Long> breakers = Map.of();
    private final GuardHistory guardHistory;
    private GuardCalls.@Nullable Report guards;
    private volatile boolean hasWarnedOfBreakers;
    private FinishingRuns finishing = FinishingRuns.NONE;
    private Signals signals = Signals.NONE;
    private String notReady = InstanceReport.Standby.NOT_ASKED;
    private boolean wasLive;
    private boolean live;
    private InstanceReport report;
    private String unfit = "it is starting";
    private @Nullable UUID switchId;
    private @Nullable SwitchStep step;
    private long stepSinceNanos;
    private long refreshedNanos;
    private long askedNanos;
    private long bakedNanos;
    private boolean begun;
    private boolean ready;
    private boolean drained;
    private boolean refuses;
    /** Why the open switch must not commit, because an instance cannot follow this one; empty if all can. */
    private String unfollowed = "";

    private List<String> overdue = List.of();

    /** @param asksWhenIdle whether the readiness of an instance that is not live is also needed between switches */
    Participant(
            Instance instance,
            HookThread hooks,
            boolean asksWhenIdle,
            List<String> ignoredSignals,
            BalancerCheck balancer) {
        this.ignoredSignals = ignoredSignals;
        this.balancer = balancer;
        this.asksWhenIdle = asksWhenIdle;
        levelHeld = new GroupSetting<>(instance.node()::holdFeatureLevel);
        longLeaseHeld = new GroupSetting<>(instance.node().internals()::holdLongLease);
        replicas = new ReplicaHealth(instance);
        guardHistory = new GuardHistory(instance.now());
        askedNanos = instance.now() - REFRESH.toNanos();
        this.instance = instance;
        this.hooks = hooks;
        writer = new ReportWriter(instance);
        report = InstanceReport.of(
                instance.node().id(),
                instance.process(),
                instance.colour(),
                instance.version(),
                instance.node().featureLevel());
    }

    /** Holds the feature level and writes the first report, before anything else is known. */
    void start() {
        levelHeld.apply(instance.logs(), true);
        publish();
    }

    private void publish() {
        writer.write(report.with(new Vitals(
                unfit,
                isAvailable(),
                TimeUnit.NANOSECONDS.toMillis(bakedNanos),
                refuses,
                overdue,
                new InstanceReport.Standby(whyNotReady(), drained, wasLive),
                signals,
                finishing,
                breakers,
                guards)));
    }

    /** The readiness of a drained instance counts only after its next warm-up. */
    private String whyNotReady() {
        if (instance.node().isDraining()) {
            return "an operator has drained it; resume it";
        } else if (drained) {
            return "";
        }
        return notReady.isEmpty() && refuses ? "it refuses traffic" : notReady;
    }

    /** Returns whether this instance could become live without an operator. */
    boolean isAvailable() {
        return ready
                && !refuses
                && unfit.isEmpty()
                && !drained
                && !instance.node().isDraining();
    }

    /**
     * Returns whether both colours can read this level. A hold would then only keep the new version from using it.
     * Without the newer commands of shared state, it might never pass its bake time.
     */
    private static boolean allRead(int level, Switching current, Evidence evidence) {
        Collection<InstanceReport> reports = evidence.reports().values();
        return evidence.complete()
                && evidence.reports()
                        .keySet()
                        .containsAll(current.participants().keySet())
                && reports.stream().anyMatch(report -> report.colour().equals(current.from()))
                && reports.stream().allMatch(report -> report.featureLevel() >= level);
    }

    void tick(@Nullable SwitchRecord record, Evidence evidence) {
        List<ReplicatedLog> covered = instance.covered();
        unfit = replicas.problem(covered);
        refuses = refusesTraffic();
        finishing = runs.update(
                instance.claim().finishing(),
                election -> instance.node().internals().runs().of(election).isFinishing(),
                instance.now());
        instance.traffic().tick();
        guardHistory.observe(BreakerSwitches.of(instance.node()).guardCounts(), instance.now());
        boolean isLive = record != null && record.live().equals(instance.colour());
        balancer.update(isLive, unfit.isEmpty() && !refuses && !drained);
        if (isLive && !live) {
            instance.traffic().becomeLive();
        }
        live = isLive;
        if (isLive) {
            episodes.observe(openBreakers(), instance.now());
            wasLive = true;
            notReady = "";
        }
        writer.restore(evidence.reports().get(evidence.self()));
        if (record == null) {
            levelHeld.apply(instance.logs(), true);
            publish();
            return;
        }
        shareWantedVersion(record.versions().wanted(), covered);
        Switching current = record.open();
        IntPredicate holds = level -> current != null && current.mayGoBack() && !allRead(level, current, evidence);
        longLeaseHeld.apply(covered, holds.test(FeatureLevels.LONG_LEASE));
        levelHeld.apply(covered, holds.test(FeatureLevels.SHARED_STATE));
        hooks.tick();
        if (current == null) {
            if (step != null) {
                step = null;
                instance.traffic().endBake();
                signals = Signals.NONE;
                guards = null;
                hooks.cancel("the switch has ended");
            }
            askWhileIdle(record);
            publish();
            return;
        }
        if (!current.id().equals(switchId) || current.step() != step) {
            entered(current);
        }
        takePart(record, current);
        publish();
    }

    /** Lets the comparison of state machines know whose snapshots the archive gets. */
    private void shareWantedVersion(Release wanted, List<ReplicatedLog> covered) {
        boolean hasColour = wanted.colour().equals(instance.colour());
        int rank = wanted.includes(instance.colour(), instance.version()) ? 2 : hasColour ? 1 : 0;
        WantedVersions.View view = new WantedVersions.View(wanted.toString().hashCode(), rank);
        WantedVersions versions = instance.node().internals().wantedVersions();
        for (ReplicatedLog log : covered) {
            versions.set(log.group(), view);
            NodeId lost = versions.takeLostFollower(log.group());
            if (lost != null && !hasColour) {
                unfollowed =
                        lost + " cannot apply a command of group " + log.group() + " that this version has accepted";
                // The wanted colour can then begin after that command. A failure is logged and published.
                CompletableFuture<Long> unused = log.snapshot();
            }
        }
    }

    private void takePart(SwitchRecord record, Switching current) {
        boolean isNew = instance.colour().equals(current.to());
        boolean isOld = instance.colour().equals(current.from());
        switch (current.step()) {
            case PREPARE -> refreshApplied();
            case WARM -> {
                if (isNew && !begun) {
                    warmUp(current);
                } else if (isNew && !current.trial()) {
                    gate(current, false);
                }
            }
            case GATE -> {
                refreshApplied();
                if (isNew) {
                    gate(current, true);
                }
            }
            case BAKE -> {
                if (isNew) {
                    gate(current, false); // the analysis compares the breakers
                } else if (!wasLive) {
                    askWhileIdle(record);
                }
                if (isNew || isOld) { // compares the new version with what the old one still answers
                    sample(current);
                }
            }
            case DRAIN -> {
                // The hook may close what a run still uses.
                if (isOld && !begun && balancer.hasMovedOn() && finishing.jobs().isEmpty()) {
                    drain(current);
                }
            }
            case COMMIT -> askWhileIdle(record);
            case SWITCH, ROLL_BACK, COMMITTED, ROLLED_BACK, ABORTED, REHEARSED -> {}
        }
    }

    private void entered(Switching current) {
        step = current.step(); // first, so that a cancelled check of readiness does not count
        if (!current.id().equals(switchId)) {
            hooks.cancel("another switch has begun");
            switchId = current.id();
            unfollowed = "";
            signals = Signals.NONE;
            instance.traffic().markJobs();
            overdue = List.of();
            breakers = Map.of();
            guards = null;
            report = new InstanceReport(
                    report.node(),
                    report.process(),
                    report.colour(),
                    report.version(),
                    report.featureLevel(),
                    current.id(),
                    applied(),
                    Task.NONE,
                    Task.NONE,
                    Task.NONE,
                    null,
                    null);
        } else {
            hooks.cancel("the switch is in step " + current.step());
        }
        stepSinceNanos = instance.now();
        begun = false;
        bakedNanos = 0;
        askedNanos = stepSinceNanos - REFRESH.toNanos();
        if (step == SwitchStep.BAKE) {
            long settling = Math.min(
                    LONGEST_SETTLING.toNanos(), current.plan().bakeTime().toNanos() / 3);
            instance.traffic().mark(settling, current.plan().bakeTime().toNanos() / 2);
            guardHistory.beginBake(current.plan().bakeTime(), stepSinceNanos);
        } else {
            instance.traffic().endBake();
        }
        if (report.before() == null && current.step().compareTo(SwitchStep.GATE) > 0) {
            overdue = instance.colour().equals(current.from()) ? overdueOperations(0, false) : List.of();
            signals = current.trial() && instance.colour().equals(current.from())
                    ? instance.traffic().baseline()
                    : Signals.NONE;
            Set<String> open = openBreakers();
            breakers = instance.colour().equals(current.from()) ? episodes.baseline(open, stepSinceNanos) : Map.of();
            guards = current.trial() && instance.colour().equals(current.from())
                    ? new GuardCalls.Report(guardHistory.baseline(), Map.of())
                    : null;
            report = traffic(
                    instance.traffic().between(stepSinceNanos - BASELINE.toNanos(), stepSinceNanos, open.size()), null);
        }
        if (step == SwitchStep.BAKE && instance.colour().equals(current.to())) {
            episodes.beginBake(current.plan().bakeTime());
            guards = new GuardCalls.Report(Map.of(), Map.of());
        }
    }

    private SortedMap<GroupId, Long> applied() {
        SortedMap<GroupId, Long> applied = new TreeMap<>();
        for (ReplicatedLog log : instance.covered()) {
            applied.put(log.group(), log.status().appliedIndex());
        }
        return applied;
    }

    private void refreshApplied() {
        long now = instance.now();
        if (now - refreshedNanos >= REFRESH.toNanos()) {
            refreshedNanos = now;
            report = with(applied(), report.warm(), report.gate(), report.drain());
        }
    }

    private void warmUp(Switching current) {
        begun = true;
        Duration time = current.plan().timeout(SwitchStep.WARM);
        LOG.info("{} warms up for the switch to {}", instance.label(), current.to());
        hooks.run(
                "warm-up",
                time,
                () -> {
                    instance.hooks().warmUp(time);
                    return Task.done();
                },
                ended -> {
                    if (drained && ended.isDone()) {
                        drained = false;
                        notReady = "it has just warmed up";
                    }
                    ended(current, with(report.applied(), ended, report.gate(), report.drain()));
                });
    }

    private void askWhileIdle(SwitchRecord record) {
        Versions versions = record.versions();
        boolean mayReturn = versions.wanted().includes(instance.colour(), instance.version())
                || versions.isPrevious(instance.colour(), instance.version());
        if ((asksWhenIdle || mayReturn) && !drained && !record.live().equals(instance.colour())) {
            askReadiness(false, answer -> {});
        } else {
            ready = false;
        }
    }

    private void gate(Switching current, boolean countsBreakers) {
        askReadiness(countsBreakers, answer -> {
            String difference = instance.node().internals().wantedVersions().difference(instance.claim()::covers);
            Task ready = answer.isDone() ? new Task(answer.state(), difference) : answer;
            Task gate = unfollowed.isEmpty() ? ready : Task.failed(unfollowed);
            ended(current, with(report.applied(), report.warm(), gate, report.drain()));
        });
    }

    private void askReadiness(boolean countsBreakers, Consumer<Task> result) {
        long now = instance.now();
        if (hooks.isBusy() || now - askedNanos < REFRESH.toNanos()) {
            return;
        }
        askedNanos = now;
        SwitchStep askedIn = step;
        hooks.run(
                "check of readiness",
                GATE_CHECK,
                () -> {
                    int open = countsBreakers ? openBreakers().size() : 0;
                    return instance.hooks()
                            .notReady()
                            .map(Task::failed)
                            .orElseGet(
                                    () -> open == 0 ? Task.done() : Task.failed(open + " circuit breakers are open"));
                },
                answer -> {
                    if (step == askedIn) {
                        ready = answer.isDone();
                        notReady = answer.isDone() ? "" : "it is not ready: " + answer.detail();
                        result.accept(answer);
                    }
                });
    }

    private void drain(Switching current) {
        begun = true;
        Duration time = current.plan().timeout(SwitchStep.DRAIN);
        hooks.run(
                "drain",
                time,
                () -> {
                    instance.hooks().drain(time);
                    return Task.done();
                },
                ended -> ended(current, with(report.applied(), report.warm(), report.gate(), ended)));
        drained = !instance.hooks().servesAfterDrain();
    }

    private void ended(Switching of, InstanceReport next) {
        if (of.id().equals(switchId)) {
            report = next;
            publish();
        }
    }

    private void sample(Switching current) {
        long now = instance.now();
        long every = Math.min(500_000_000L, current.plan().bakeTime().toNanos() / 5);
        long bakeNanos = current.plan().bakeTime().toNanos();
        boolean completes = bakedNanos < bakeNanos && now - stepSinceNanos >= bakeNanos;
        if (report.since() == null || completes || now - refreshedNanos >= every) {
            bakedNanos = now - stepSinceNanos;
            Set<String> open = openBreakers();
            if (instance.colour().equals(current.to())) {
                breakers = episodes.observe(open, now);
                TrafficSample ended = instance.traffic().between(now - Variation.LONG.toNanos(), now, 0);
                overdue = overdueOperations(SEVERAL, ended.timed() + ended.errors() == 0);
            }
            if (guards != null) {
                guards = new GuardCalls.Report(guards.before(), guardHistory.sinceBake());
            }
            refreshedNanos = now;
            signals = instance.traffic().signalsSinceMark(signals, ignoredSignals);
            report = traffic(report.before(), instance.traffic().sinceMark(open.size()));
        }
    }

    private boolean refusesTraffic() {
        try {
            return !instance.hooks().acceptsTraffic();
        } catch (RuntimeException e) {
            if (!refuses) {
                LOG.warn("{} the application's hook acceptsTraffic failed, which counts as false", instance.label(), e);
            }
            return true;
        }
    }

    /** @param together whether the requests of all operations count together, because nothing is answered */
    private List<String> overdueOperations(int leastUnanswered, boolean together) {
        try {
            Map<String, Integer> all = instance.hooks().overdueRequests();
            int least = together
                            && all.values().stream().mapToInt(Integer::intValue).sum() >= leastUnanswered
                    ? 1
                    : leastUnanswered;
            return all.entrySet().stream()
                    .filter(operation -> operation.getValue() >= least)
                    .map(operation -> operation.getKey().replace(',', ';')) // a report separates them by commas
                    .sorted()
                    .limit(MAX_OPERATIONS)
                    .toList();
        } catch (RuntimeException e) {
            LOG.warn("{} the application's hook overdueRequests failed; none is counted", instance.label(), e);
            return List.of();
        }
    }

    /** Breakers that the application only counts get numbers as their names. */
    private Set<String> openBreakers() {
        try {
            Set<String> open = new TreeSet<>(instance.hooks().openBreakerNames());
            for (int unnamed = instance.hooks().openBreakers() - open.size(); unnamed > 0; unnamed--) {
                open.add("#" + unnamed);
            }
            return open;
        } catch (RuntimeException e) {
            if (!hasWarnedOfBreakers) {
                LOG.warn("{} the application's hook for open breakers failed; none is counted", instance.label(), e);
            }
            hasWarnedOfBreakers = true;
            return Set.of();
        }
    }

    private InstanceReport with(SortedMap<GroupId, Long> applied, Task warm, Task gate, Task drain) {
        return new InstanceReport(
                report.node(),
                report.process(),
                report.colour(),
                report.version(),
                report.featureLevel(),
                report.switchId(),
                applied,
                warm,
                gate,
                drain,
                report.before(),
                report.since());
    }

    private InstanceReport traffic(@Nullable TrafficSample before, @Nullable TrafficSample since) {
        return new InstanceReport(
                report.node(),
                report.process(),
                report.colour(),
                report.version(),
                report.featureLevel(),
                report.switchId(),
                report.applied(),
                report.warm(),
                report.gate(),
                report.drain(),
                before,
                since);
    }
}
