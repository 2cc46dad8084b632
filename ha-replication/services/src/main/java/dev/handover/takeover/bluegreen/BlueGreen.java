package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.OutcomeUnknownException;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.BuildIdentity;
import dev.handover.internal.Environment;
import dev.handover.leadership.LeaderTask;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.colours.ReleaseView;
import dev.handover.takeover.internal.TaskLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Switches a service from one version to another under load, and back if the new one is worse. Every instance of the
 * service starts one, with its colour and its version:
 *
 * <pre>{@code
 * BlueGreen orders = BlueGreen.builder(node, "orders")
 *         .colour("green").version("2.0")
 *         .hooks(new WarmCaches())
 *         .traffic(traffic)      // traffic.record(nanos, failed) after each request
 *         .start();
 * orders.switchTo(SwitchPlan.to("green")).thenAccept(result -> …);
 * }</pre>
 *
 * <p>The live colour is in one record of the configuration store, which is changed only by compare-and-set. So a switch
 * is atomic, even if processes fail during it. The leadership of each group follows the live colour by transfers in
 * which no request fails (R18), and returns to it after a failover. Each step of a switch is a change of the record.
 * Any instance can make it, so the switch continues if one fails. {@code docs/rules/blue-green.md} has the steps;
 * {@link HaNode#events} reports them as {@link dev.handover.event.HaEvent.ColourSwitch}.
 *
 * <p>Methods may be called from any thread, and none blocks but {@link #close}. Futures complete as those of
 * {@link dev.handover.replication.ReplicatedLog} do.
 *
 * <p>The colour covers every group of the node that no other {@code BlueGreen} names, also jobs, shared state and
 * groups that are joined later. An instance that is not live runs no job while the live colour has an instance.
 *
 * <p>The record also names the <em>wanted</em> version. Only a commit, {@link #rollBack} and {@link #keepStandIn}
 * change it. A version that takes over stands in until the wanted one is ready again.
 *
 * <p>A roll-back needs an instance of the old colour that is in sync in every group. Without one, {@code abort} is
 * refused, and a switch that would roll back waits until the time-out. It then ends as aborted with the new colour
 * live, and is rolled back when the old version returns. If the last old instance is lost during a roll-back, the new
 * colour becomes live again, but is not committed. If a roll-back times out, leaders continue to return afterwards.
 *
 * <p>Priorities and zones decide only among instances of the live colour. Every instance holds the feature level of the
 * log from its start until no uncommitted switch is open, unless both colours support all levels.
 */
public final class BlueGreen implements AutoCloseable {
    private static final Duration CLOSE = Duration.ofSeconds(2);
    /** Reports must stay fresh, whatever tick was set. */
    private static final Duration LONGEST_TICK = Duration.ofSeconds(1);

    private static final Logger LOG = Loggers.of(BlueGreen.class);

    private final Instance instance;
    private final HookThread hooks;
    private final LiveTasks liveTasks;
    private final ReportBoard board;
    private final Conductor conductor;
    private final Participant participant;
    private final Alignment alignment;
    private final LiveWatch liveWatch;
    private final Reconciler reconciler;
    private final BalancerCheck balancer;
    private final ReleaseViews views;
    private final ReleaseWatch releaseWatch;
    private final List<Registration> watches = new ArrayList<>();
    /** The last one is in force. */
    private final Deque<Function<String, SwitchPlan>> plans = new ConcurrentLinkedDeque<>();

    private final AwaitedSwitches awaited;
    private final Set<CompletableFuture<?>> pending = new LinkedHashSet<>();
    private final List<Consumer<SwitchStatus>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final SwitchStatus unknown;
    private volatile SwitchStatus status;
    private volatile SortedSet<String> colours = new TreeSet<>();
    private volatile String regression = "";
    private boolean planFailed;
    private boolean ticking;
    private boolean again;
    private volatile Registration withNode = () -> {};

    private BlueGreen(Instance instance, Builder settings) {
        this.instance = instance;
        liveTasks = new LiveTasks(instance, this::status, this::onStatus);
        hooks = new HookThread(
                instance.environment(),
                instance.node().id().toString(),
                instance.label(),
                instance::now,
                instance.loop()::execute);
        board = new ReportBoard(instance, this::tick);
        SwitchAnalysis analysis = settings.analysis != null ? settings.analysis : settings.defaults;
        conductor = new Conductor(instance, analysis, board, settings.initiallyLive, this::tick);
        balancer = new BalancerCheck(settings.balancerDelay, instance::now);
        awaited = new AwaitedSwitches(instance);
        releaseWatch = new ReleaseWatch(instance, analysis);
        views = new ReleaseViews(instance);
        instance.claim().publishView(views::view);
        participant = new Participant(
                instance,
                hooks,
                !Boolean.FALSE.equals(settings.takeOver) || settings.autoSwitch > 0,
                settings.ignoredSignals,
                balancer);
        liveWatch = new LiveWatch(instance);
        reconciler = new Reconciler(
                instance.service(), instance.colour(), instance.version(), settings.takeOver, settings.autoSwitch);
        Duration drain = Duration.ofSeconds(Math.max(30, 2 * settings.balancerDelay.toSeconds() + 10));
        plans.add(
                settings.plans != null
                        ? settings.plans
                        : to -> SwitchPlan.to(to).withTimeout(SwitchStep.DRAIN, drain));
        alignment = new Alignment(instance, this::tick);
        status = new SwitchStatus(
                instance.colour(),
                Release.nameOf(instance.version()),
                null,
                0,
                null,
                null,
                null,
                "",
                Set.of(),
                List.of(),
                null,
                "",
                "",
                SwitchStatus.WayBack.UNKNOWN);
        unknown = status;
    }

    /** Returns a builder for this node's part in the switches of a service. */
    public static Builder builder(HaNode node, String service) {
        return new Builder(node, service);
    }

    private void start(Duration tick) {
        instance.loop().execute(() -> {
            participant.start();
            watches.add(instance.records().watch(SwitchRecord.name(instance.service()), stored -> instance.loop()
                    .execute(() -> conductor.seen(stored))));
            watches.add(new OperatorRequests(instance, this, conductor).watch());
            watches.add(releaseWatch.watch());
        });
        instance.loop().every(tick.compareTo(LONGEST_TICK) < 0 ? tick : LONGEST_TICK, this::tick);
        instance.loop().execute(SwitchRehearsal::playOnce);
    }

    /** Does everything that is due. Work that arises meanwhile is done in another round. */
    private void tick() {
        if (ticking) {
            again = true;
            return;
        }
        ticking = true;
        try {
            do {
                again = false;
                Evidence evidence = conductor.evidence();
                colours = evidence.reports().values().stream()
                        .map(InstanceReport::colour)
                        .collect(Collectors.toCollection(TreeSet::new));
                conductor.tick(evidence);
                SwitchRecord record = conductor.record();
                CommandVeto.update(instance, record); // before this instance reports the step as done
                if (record != null) {
                    liveWatch.tick(record, evidence, reconciler.obstacle(record.versions(), evidence));
                }
                // From here on, an election of the old colour that has no run begins none, and can be moved.
                instance.claim().publish(whyJobsWait(record), !isRejected(record), liveWatch.outage());
                participant.tick(record, evidence);
                if (record != null) {
                    alignment.tick(record, evidence.reports(), conductor.caller());
                    reconcile(record, evidence);
                    watchRelease(record, evidence);
                    views.update(record, evidence, conductor.waiting(), condition(record, evidence));
                }
                notifyIfChanged(record == null ? unknown : statusOf(record, evidence));
                if (record != null) {
                    awaited.tick(record);
                }
            } while (again);
        } finally {
            ticking = false;
        }
    }

    private void watchRelease(SwitchRecord record, Evidence evidence) {
        releaseWatch.tick(record, evidence);
        String found = releaseWatch.regression(record);
        if (!found.isEmpty() && !found.equals(regression)) {
            LOG.warn(
                    "{} {}. To go back, run 'ha-admin switch --service {} --back'", instance.label(), found, service());
        }
        regression = found;
    }

    private void reconcile(SwitchRecord record, Evidence evidence) {
        SwitchRecord next = reconciler.next(record, evidence, liveWatch.observed(participant.isAvailable()));
        if (next == null && participant.isAvailable() && !planFailed) {
            try {
                next = reconciler.newVersion(record, evidence, this::plan);
            } catch (RuntimeException e) {
                planFailed = true;
                LOG.error("{} begins no switch by itself; correct the application's plan", instance.label(), e);
            }
        }
        if (next != null) {
            conductor.offer(next);
        }
    }

    /** Returns null if jobs may run here. While the live colour is gone, they run on a version that may stand in. */
    private @Nullable String whyJobsWait(@Nullable SwitchRecord record) {
        if (record == null) {
            return conductor.hasHeard() ? null : "the live colour is not known yet";
        }
        boolean standsIn = liveWatch.mayStandIn() && reconciler.admits(record.versions(), instance.version());
        return standsIn || record.live().equals(instance.colour())
                ? null
                : "jobs run on the live colour " + record.live();
    }

    /** A version that was rolled back, or left by going back, may do harm. So its runs are interrupted. */
    private boolean isRejected(@Nullable SwitchRecord record) {
        return record != null && record.versions().isRejected(instance.colour(), instance.version());
    }

    private ReleaseView.Condition condition(SwitchRecord record, Evidence evidence) {
        return new ReleaseView.Condition(
                liveWatch.serving(),
                liveWatch.outage(),
                record.live().equals(instance.colour()) ? "" : reconciler.obstacle(record.versions(), evidence),
                Orders.standIn(instance.service(), record, evidence),
                regression);
    }

    private SwitchStatus statusOf(SwitchRecord record, Evidence evidence) {
        Switching last = record.last();
        String waitsFor = conductor.waitsFor();
        return new SwitchStatus(
                instance.colour(),
                Release.nameOf(instance.version()),
                record.live(),
                record.generation(),
                last == null ? null : last.step(),
                last == null ? null : last.from(),
                last == null ? null : last.to(),
                last == null ? "" : waitsFor.isEmpty() ? last.reason() : waitsFor,
                last == null ? Set.of() : last.approvals(),
                record.history(),
                record.versions().wanted().colour(),
                record.versions().wanted().version(),
                Orders.standIn(instance.service(), record, evidence),
                Orders.wayBack(record, evidence));
    }

    private void notifyIfChanged(SwitchStatus now) {
        if (!now.equals(status)) {
            if (status.standIn().isEmpty() && !now.standIn().isEmpty()) {
                LOG.warn("{} {}", instance.label(), now.standIn());
            }
            instance.claim().publishStandIn(!now.standIn().isEmpty());
            status = now;
            listeners.forEach(listener -> instance.node().events().execute(() -> listener.accept(now)));
        }
    }

    // ---- requests

    /** Returns what this instance knows about the service and its last switch. */
    public SwitchStatus status() {
        return status;
    }

    /** Returns the name of the service. */
    public String service() {
        return instance.service();
    }

    /** Returns the colours of the instances, as they were last seen. */
    public SortedSet<String> colours() {
        return Collections.unmodifiableSortedSet(colours);
    }

    /** Returns whether this instance has the live colour, as far as it knows. */
    public boolean isLive() {
        return status.isLive();
    }

    /**
     * Returns whether a load balancer should send requests here: this instance {@linkplain
     * BlueGreenHooks#acceptsTraffic accepts them}, and is live or was so within the {@linkplain Builder#balancerDelay
     * balancer's delay}. Once this has been called, the drain waits until the balancer has moved on.
     */
    public boolean takesTraffic() {
        return balancer.takesTraffic() && !closed.get();
    }

    /** Returns cause and remedy if the live colour has had no instance that can serve for some seconds. */
    public Optional<String> outage() {
        return Optional.of(liveWatch.outage()).filter(text -> !text.isEmpty());
    }

    /**
     * Returns the release and the findings if work that the bake time could not judge, such as a nightly job, has
     * turned out worse after the commit. Nothing goes back without {@link #rollBack}.
     */
    public Optional<String> regression() {
        return Optional.of(regression).filter(text -> !text.isEmpty());
    }

    /** Returns the application's plan for a switch to that colour, see {@link Builder#plans}. */
    public SwitchPlan plan(String colour) {
        return plans.getLast().apply(Colours.check(colour));
    }

    /** Replaces the {@linkplain Builder#plans plans} of this instance until the registration is closed. */
    public Registration usePlans(Function<String, SwitchPlan> value) {
        Function<String, SwitchPlan> own = Objects.requireNonNull(value, "plans")::apply; // equal to no other entry
        plans.add(own);
        return () -> plans.remove(own);
    }

    /**
     * Runs a task, such as a poller, on a thread of its own while this instance is live, whether or not it leads.
     * The task is interrupted when another colour becomes live, and begins again when this one does. If it throws, it
     * restarts after a pause. Its argument has the generation as its epoch, and is valid while the task may run.
     *
     * @return ends the task and waits for it for up to ten seconds, as {@link #close} does
     */
    public Registration whileLive(LeaderTask task) {
        return liveTasks.run(task);
    }

    /** Calls the listener with the status now and after every change, on the node's event thread. */
    public Registration onStatus(Consumer<SwitchStatus> listener) {
        listeners.add(listener);
        instance.node().events().execute(() -> listener.accept(status));
        return () -> listeners.remove(listener);
    }

    /**
     * Begins a switch, on any instance, and completes when it has ended. If the colour runs the previous version,
     * this is the same as {@link #rollBack}. If it runs the wanted one, that replaces its stand-in at once.
     *
     * @return the result: committed, rolled back, aborted, or the end of a dry run. It may take as long as the plan
     *     allows. Fails with a {@link dev.handover.SwitchRefusedException} if the switch is not begun; with an
     *     {@link OutcomeUnknownException} if the configuration store does not answer, or no instance is left to
     *     continue the switch; and with a {@link ReplicaClosedException} if this instance is closed, in which case the
     *     switch continues without it
     */
    public CompletableFuture<SwitchResult> switchTo(SwitchPlan plan) {
        Objects.requireNonNull(plan, "plan");
        return ended((record, evidence) -> open(plan, record, evidence));
    }

    /**
     * Returns to the previous version at once, and rejects the one that is left. Nothing is compared, and no approval
     * is needed. Before the commit, it rolls the open switch back. {@link SwitchStatus#wayBack} says whether it is
     * possible.
     *
     * @return completes when the previous version leads, as committed or, in an open switch, as rolled back. Fails as
     *     {@link #switchTo} does
     */
    public CompletableFuture<SwitchResult> rollBack() {
        return ended(this::goBack);
    }

    /** Does the same as {@link #rollBack}, but completes as soon as the order is stored. */
    public CompletableFuture<SwitchStatus> beginRollBack() {
        return begun(this::goBack);
    }

    private SwitchRecord goBack(SwitchRecord record, Evidence evidence) {
        return Orders.goBack(instance.service(), record, instance.node().id().value(), evidence);
    }

    /**
     * Makes the version that {@linkplain SwitchStatus#standIn stands in} the wanted one, so that it stays.
     *
     * @return fails with a {@link dev.handover.SwitchRefusedException} if no version stands in
     */
    public CompletableFuture<SwitchStatus> keepStandIn() {
        return begun((record, evidence) ->
                Orders.confirm(instance.service(), record, instance.node().id().value(), evidence));
    }

    private CompletableFuture<SwitchResult> ended(BiFunction<SwitchRecord, Evidence, SwitchRecord> begin) {
        CompletableFuture<SwitchResult> result = instance.environment().newFuture();
        Conductor.Caller caller = Conductor.Caller.known(instance.node().events());
        onLoop(result, () -> conductor.begin(begin, caller).whenComplete((record, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                awaited.add(record, result);
                tick();
            }
        }));
        return instance.node().internals().deliver(result);
    }

    /**
     * Begins a switch, on any instance, and completes when it has begun. {@link #onStatus} reports its progress.
     *
     * @return fails with a {@link dev.handover.SwitchRefusedException} if the switch is not begun
     */
    public CompletableFuture<SwitchStatus> begin(SwitchPlan plan) {
        Objects.requireNonNull(plan, "plan");
        return begun((record, evidence) -> open(plan, record, evidence));
    }

    CompletableFuture<SwitchStatus> beginDeployed(SwitchPlan plan, long instances, List<String> earlierProcesses) {
        return begun((record, evidence) ->
                Deployments.trial(service(), record, plan, instances, earlierProcesses, evidence));
    }

    private CompletableFuture<SwitchStatus> begun(BiFunction<SwitchRecord, Evidence, SwitchRecord> begin) {
        Conductor.Caller caller = Conductor.Caller.known(instance.node().events());
        return changed(() -> conductor.begin(begin, caller));
    }

    private SwitchRecord open(SwitchPlan plan, SwitchRecord record, Evidence evidence) {
        return Orders.switchTo(
                instance.service(), record, plan, instance.node().id().value(), evidence);
    }

    /**
     * Returns what prevents a switch to that colour now; empty if nothing does. It changes nothing and asks no
     * instance. {@link SwitchPlan#asDryRun} does more: it also warms up, and asks whether all instances are ready.
     */
    public CompletableFuture<List<String>> check(String colour) {
        Colours.check(colour);
        CompletableFuture<List<String>> result = instance.environment().newFuture();
        onLoop(
                result,
                () -> result.complete(Checks.ready(colour, SwitchPlan.to(colour).maxLag(), conductor.evidence())));
        return instance.node().internals().deliver(result);
    }

    /**
     * Approves that the open switch begins this step.
     *
     * @return fails with a {@link dev.handover.SwitchRefusedException} if no switch is open, or it does not wait for
     *     this approval
     */
    public CompletableFuture<SwitchStatus> approve(SwitchStep step) {
        Objects.requireNonNull(step, "step");
        return changed(() ->
                conductor.change((record, evidence) -> SwitchCore.approve(instance.service(), record, step, evidence)));
    }

    /**
     * Ends the open switch before it is committed. If the new colour is already live, the switch is rolled back.
     *
     * @param reason is stored in the record
     * @return completes when the switch is being ended; fails with a {@link dev.handover.SwitchRefusedException} if no
     *     switch is open, or it is committed
     */
    public CompletableFuture<SwitchStatus> abort(String reason) {
        Objects.requireNonNull(reason, "reason");
        return changed(() ->
                conductor.change((record, evidence) -> SwitchCore.abort(instance.service(), record, reason, evidence)));
    }

    private CompletableFuture<SwitchStatus> changed(Supplier<CompletableFuture<SwitchRecord>> change) {
        CompletableFuture<SwitchStatus> result = instance.environment().newFuture();
        onLoop(result, () -> change.get().whenComplete((record, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                result.complete(statusOf(record, conductor.evidence()));
            }
        }));
        return instance.node().internals().deliver(result);
    }

    private void onLoop(CompletableFuture<?> result, Runnable task) {
        boolean taken = instance.loop().execute(() -> {
            if (closed.get()) {
                result.completeExceptionally(closedException());
            } else {
                pending.add(result);
                result.whenComplete((value, failure) -> instance.loop().execute(() -> pending.remove(result)));
                task.run();
            }
        });
        if (!taken) {
            result.completeExceptionally(closedException());
        }
    }

    private ReplicaClosedException closedException() {
        return new ReplicaClosedException("[" + instance.service() + " "
                + instance.node().id() + "] BlueGreen is closed on this instance; use another instance");
    }

    /**
     * Ends the part of this instance; an open switch continues without it. Closing the node calls it. It
     * interrupts hooks and waits a few seconds for them at most. Closing twice has no effect.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        withNode.close();
        liveTasks.close();
        instance.loop().execute(() -> {
            watches.forEach(Registration::close);
            board.close();
            hooks.cancel("this instance is closed");
            List.copyOf(pending).forEach(result -> result.completeExceptionally(closedException()));
        });
        instance.loop().shutdown();
        instance.loop().awaitEnd(CLOSE);
        hooks.close();
        CommandVeto.freeze(instance);
        instance.claim().close();
    }

    /** Settings of an instance's part. {@link #start} checks all of them. */
    public static final class Builder {
        private final HaNode node;
        private final String service;
        private final List<ReplicatedLog> logs = new ArrayList<>();
        private @Nullable String colour;
        private String version = "unknown";
        private @Nullable String buildId;
        private BlueGreenHooks hooks = new BlueGreenHooks() {};
        private @Nullable Function<String, SwitchPlan> plans;
        private List<String> ignoredSignals = List.of();
        private Duration balancerDelay = Duration.ofSeconds(10);
        private @Nullable Boolean takeOver;
        private int autoSwitch;
        private TrafficMonitor traffic = new TrafficMonitor();
        private @Nullable SwitchAnalysis analysis;
        private DefaultAnalysis defaults = DefaultAnalysis.DEFAULTS;
        private @Nullable String initiallyLive;
        private Duration tick = Duration.ofMillis(50);
        private Duration standbyDelay = Duration.ofSeconds(1);

        private Builder(HaNode node, String service) {
            this.node = Objects.requireNonNull(node, "node");
            this.service = Colours.check("service", service);
        }

        /** Sets the colour of this instance, such as {@code blue}; required. */
        public Builder colour(String value) {
            colour = Colours.check(value);
            return this;
        }

        /**
         * Names the version of this instance; default {@code unknown}. All instances of a colour must have the same.
         */
        public Builder version(String value) {
            version = Colours.check("version", value);
            return this;
        }

        /**
         * Distinguishes builds with the same version; default: a checksum of the class path. Set it if one release has
         * several class paths, or if a change of settings should count as a new release.
         */
        public Builder buildId(String value) {
            buildId = Colours.check("build id", value);
            return this;
        }

        /**
         * Names at most 50 {@linkplain TrafficMonitor signals} that this version has changed on purpose, such as a
         * removed route. They are not compared separately when it is tried. A final {@code *} matches any text.
         */
        public Builder ignoreSignals(String... names) {
            if (names.length > 50 || Stream.of(names).anyMatch(name -> !name.matches("[^,]{1,100}"))) {
                throw new IllegalArgumentException(
                        "cannot ignore the signals " + List.of(names)
                                + "; give at most 50 names of 1 to 100 characters without a comma, and use a final '*' for the rest");
            }
            ignoredSignals = List.of(names);
            return this;
        }

        /** Sets how long the load balancer needs to notice a change of {@link BlueGreen#takesTraffic}; default 10 s. */
        public Builder balancerDelay(Duration value) {
            within("balancer delay", value, Duration.ZERO, Duration.ofDays(1));
            balancerDelay = value;
            return this;
        }

        /**
         * Names groups that every instance of the service has; all must name the same ones. Only a node with several
         * services needs this. Without any, the instances join the election {@code blue-green-SERVICE}, to see each
         * other. Groups that no service names follow the one that names none, or else the first by name.
         */
        public Builder groups(ReplicatedLog... values) {
            logs.addAll(List.of(values));
            return this;
        }

        /** Sets what the application does during a switch, such as warming up; default: nothing. */
        public Builder hooks(BlueGreenHooks value) {
            hooks = Objects.requireNonNull(value, "hooks");
            return this;
        }

        /**
         * Sets the plan for each colour, for switches that an operator or {@link #autoSwitch} begins; default {@link
         * SwitchPlan#to}. The function must not block.
         */
        public Builder plans(Function<String, SwitchPlan> value) {
            plans = Objects.requireNonNull(value, "plans");
            return this;
        }

        /**
         * Sets whether this colour stands in when the live one has had no instance for 5 s. By default, it does if its
         * version, by name and build, is or was live. With true, a version that was never live does so, too. With
         * false, none takes the traffic, but one that is or was live still runs the jobs.
         *
         * <p>This instance must be in sync and ready, and its version must not be rejected. It must not be drained, by
         * {@link HaNode#drain()} or by its {@linkplain BlueGreenHooks#servesAfterDrain hooks}.
         */
        public Builder takeOver(boolean value) {
            takeOver = value;
            return this;
        }

        /**
         * Begins a switch to this colour when that many of its instances are ready, unless their version was live or
         * tried before; default: never.
         */
        public Builder autoSwitch(int instances) {
            if (instances < 1) {
                throw new IllegalArgumentException(
                        "autoSwitch " + instances + " is below 1; give the number of instances of a version");
            }
            autoSwitch = instances;
            return this;
        }

        /** Sets the monitor to which the application reports its requests; default: none are reported. */
        public Builder traffic(TrafficMonitor value) {
            traffic = Objects.requireNonNull(value, "traffic");
            return this;
        }

        /**
         * Sets how many requests and messages the default analysis needs for a commit. With 0, a version without any
         * passes. By default, they are expected only if the old version had steady traffic.
         */
        public Builder minRequests(long number) {
            if (number < 0) {
                throw new IllegalArgumentException("minRequests " + number + " is below 0; raise it, or leave it out");
            }
            defaults = new DefaultAnalysis(number, defaults.slack());
            return this;
        }

        /** Sets the difference of latencies that does not matter to the default analysis; default 0.5 ms. */
        public Builder latencySlack(Duration value) {
            within("latency slack", value, Duration.ZERO, Duration.ofDays(1));
            defaults = new DefaultAnalysis(defaults.minRequests(), value);
            return this;
        }

        /**
         * Replaces the default analysis, which compares each signal with its own history. Refusals and the errors of
         * single signals still count. Set it on every instance, because the one that carries out the step uses its own.
         */
        public Builder analysis(SwitchAnalysis value) {
            analysis = Objects.requireNonNull(value, "analysis");
            return this;
        }

        /**
         * Sets the live colour for the very first start of the service; default: the colour of the leader of its first
         * group.
         */
        public Builder initiallyLive(String value) {
            initiallyLive = Colours.check(value);
            return this;
        }

        /**
         * Sets how often this instance checks for pending work; default 50 ms, from 1 ms to 10 s. Changes of the record
         * are handled at once. Too small: unnecessary work; too big: each step takes up to a second longer.
         */
        public Builder tick(Duration value) {
            tick = value;
            return this;
        }

        /**
         * Sets after how long without progress the next instance continues a switch; default 1 s, from 10 ms to 1 min.
         * Too small: unnecessary conflicts, which do no harm; too big: a switch pauses for that time if the responsible
         * instance fails.
         */
        public Builder standbyDelay(Duration value) {
            standbyDelay = value;
            return this;
        }

        /**
         * Checks the settings and begins to take part.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message names the value and the remedy
         * @throws IllegalStateException if the node already takes part in this service
         * @throws UnsupportedOperationException if the node's configuration store has no records
         */
        public BlueGreen start() {
            String own = colour;
            if (own == null) {
                throw new IllegalArgumentException(
                        "service " + service + " needs a colour; call colour of BlueGreen.Builder");
            }
            within("tick", tick, Duration.ofMillis(1), Duration.ofSeconds(10));
            within("standby delay", standbyDelay, Duration.ofMillis(10), Duration.ofMinutes(1));
            List<ReplicatedLog> sorted = (logs.isEmpty() ? List.of(ownElection()) : logs)
                    .stream().sorted(Comparator.comparing(ReplicatedLog::group)).toList();
            if (sorted.stream().map(ReplicatedLog::group).distinct().count() != sorted.size()) {
                throw new IllegalArgumentException("service " + service + " was given a group twice: "
                        + sorted.stream().map(ReplicatedLog::group).toList());
            }
            Environment environment = node.internals().environment();
            traffic.runIn(environment);
            Instance instance = new Instance(
                    node,
                    service,
                    sorted,
                    own,
                    Release.version(version, buildId != null ? buildId : BuildIdentity.current()),
                    environment.randomUuid(),
                    hooks,
                    traffic,
                    node.records(),
                    new TaskLoop(environment, "handover-" + node.id() + "-blue-green"),
                    environment,
                    standbyDelay,
                    node.internals()
                            .colours()
                            .add(
                                    service,
                                    sorted.stream().map(ReplicatedLog::group).toList(),
                                    logs.isEmpty()));
            instance.claim().reportRunsTo(new ScheduledRunReports(traffic, version));
            BlueGreen started = new BlueGreen(instance, this);
            started.withNode = node.internals().closeWithNode(started);
            started.start(tick);
            return started;
        }

        private ReplicatedLog ownElection() {
            String name = "blue-green-" + service;
            GroupId group = GroupId.of(name.substring(0, Math.min(name.length(), 64)));
            node.leadership(group.value());
            return node.log(group).orElseThrow();
        }

        private static void within(String what, Duration value, Duration least, Duration most) {
            if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
                throw new IllegalArgumentException(
                        what + " " + value + " is out of range; use " + least + " to " + most);
            }
        }
    }
}
