package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.continuity.Dependencies;
import dev.handover.event.HaEvent;
import dev.handover.guard.GuardRegistry;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.leadership.Pausable;
import dev.handover.logging.internal.Loggers;
import dev.handover.ops.internal.overview.FindingRows;
import dev.handover.ops.internal.overview.JobReports;
import dev.handover.ops.internal.overview.JobRows;
import dev.handover.ops.internal.overview.Questions;
import dev.handover.ops.internal.overview.Row;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.ops.internal.verdict.Observation;
import dev.handover.ops.internal.verdict.Verdicts;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.node.NodeInternals;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.partition.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of a node for operators, and the actions that they can take. Create one for each node; the operations port
 * and Spring's actuator endpoint serve it.
 *
 * <pre>{@code
 * OpsModel model = OpsModel.of(node);
 * model.election("billing", election);                  // leadership without a log
 * model.items(() -> guards.stream().map(...).toList()); // guards and endpoints
 * model.blueGreen(blueGreen);                           // with its switches
 * model.partitions(counters);                           // with the number that each instance leads
 * model.action(new OpsAction("flush", "cache", List.of(), "empties the cache"), target -> cache.flush());
 * model.report(OpsLevel.OK, "switch", "orders", "green is live", 12.5);
 * }</pre>
 *
 * <p>Any thread may call the methods, and only {@link #guards} blocks. A daemon thread, {@code <node>-ops}, takes a
 * sample once a second and calls listeners. Commands are not slowed down. The model can be closed before or after the
 * node.
 */
public final class OpsModel implements AutoCloseable {
    /** Number of lines that the timeline keeps. */
    public static final int MAX_EVENTS = 200;

    private static final Logger LOG = Loggers.of(OpsModel.class);

    private static final int MAX_ITEMS = 500;
    private static final long POLL_MILLIS = 25;
    private static final int POLLS = 80;

    private final HaNode node;
    private final Environment environment;
    private final OpsHealth health;
    private final Timeline timeline;
    private final Map<String, LeadershipSource> elections = new ConcurrentSkipListMap<>();
    private final List<Supplier<List<OpsItem>>> items = new CopyOnWriteArrayList<>();
    private final List<OpsHandler> actions = new CopyOnWriteArrayList<>();
    private final Map<String, OpsService> services = new ConcurrentSkipListMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong version = new AtomicLong();
    private final Sampler sampler;
    private final Registration events;
    private final Pauses pauses;
    private final NodeVerdict verdict;
    private final OpsGroups groups;
    private final PeerReports peers;
    private final ActionRouter router;
    private final Overview overview;
    /** Answers other nodes, because the application's suppliers and actions must not run on the transport's threads. */
    private final ExecutorService responders;

    private final Registration questions;

    /** Node ids that are used twice, as of the last sample. Used only by the model's thread. */
    private Set<NodeId> duplicates = Set.of();

    /** Whether a critical dependency was down at the last sample. Used only by the model's thread. */
    private boolean outage;

    private final Registration withNode;

    private OpsModel(HaNode node, Duration confirmTimeout, Duration reuse) {
        this.node = node;
        environment = node.internals().environment();
        timeline = new Timeline(
                MAX_EVENTS,
                node.internals().store(),
                group -> node.internals().colours().whyJobWaits(group) != null);
        pauses = new Pauses(environment.nanoTime());
        health = new OpsHealth(node, elections, services, confirmTimeout, reuse);
        groups = new OpsGroups(node, environment, timeline);
        peers = new PeerReports(node, environment);
        verdict = new NodeVerdict(node, environment, peers);
        ActionHistory history = new ActionHistory(node, environment);
        router = new ActionRouter(node, this::handlers, peers, history);
        overview = new Overview(node, peers, history);
        responders = environment.newPool(node.id() + "-ops-answers", 2, Duration.ofSeconds(5));
        sampler = new Sampler(environment, node.id(), this::tick, this::notifyListeners);
        events = node.events().subscribe(this::accept);
        questions = node.internals().operations().respond(text -> CompletableFuture.completedFuture(
                        Row.decode(text).get(0))
                .thenComposeAsync(this::answer, responders)
                .thenApply(Row::encode));
        sampler.start();
        withNode = node.internals().closeWithNode(this);
    }

    /**
     * Returns a model of this node and all its groups, including those that it joins later. Health checks wait 500 ms
     * for a confirmation and reuse it for 100 ms.
     */
    public static OpsModel of(HaNode node) {
        return of(node, Duration.ofMillis(500), Duration.ofMillis(100));
    }

    /**
     * Returns a model of this node and all its groups, including those that it joins later.
     *
     * @param confirmTimeout how long a health check waits for the other nodes to confirm; from 10 ms to 1 min. Too
     *     short: a slow disk of a follower makes the leader unhealthy. Too long: the client of the check gives up first
     * @param reuse how long a confirmation is reused for further checks; from zero to 10 s. Too short: each check costs
     *     a round of messages. Too long: an answer can be that much older
     * @throws IllegalArgumentException if one is outside its bounds
     */
    public static OpsModel of(HaNode node, Duration confirmTimeout, Duration reuse) {
        Objects.requireNonNull(node, "node");
        between("confirmTimeout", confirmTimeout, Duration.ofMillis(10), Duration.ofMinutes(1));
        between("reuse", reuse, Duration.ZERO, Duration.ofSeconds(10));
        return new OpsModel(node, confirmTimeout, reuse);
    }

    private static void between(String name, Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(name + " " + value + " is not between " + least + " and " + most);
        }
    }

    /**
     * Sets the name and the version of the application, which the page shows. An empty text keeps the default: the name
     * of the cluster, and the node's attribute {@code version}.
     */
    public void application(String name, String version) {
        overview.application(name, Objects.requireNonNull(version, "version"));
    }

    /** Returns the dependencies of the node's application, which the page shows and readiness follows. */
    public Dependencies dependencies() {
        return node.continuity().dependencies();
    }

    /** Returns the health checks for load balancers. */
    public OpsHealth health() {
        return health;
    }

    /**
     * Shows a leadership without a log, and answers health checks for it under this name. A group of the same name
     * takes precedence. Operators can pause a leadership that is {@link Pausable}. Closing the registration removes it.
     */
    public Registration election(String name, LeadershipSource source) {
        elections.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(source, "source"));
        return () -> elections.remove(name, source);
    }

    /**
     * Shows a blue-green service, and offers {@code switch}, {@code rehearse}, {@code abort}, {@code approve},
     * {@code back} and {@code keep} whenever they are possible. Switches use {@link BlueGreen#plan}.
     */
    public Registration blueGreen(BlueGreen service) {
        OpsBlueGreen shown = new OpsBlueGreen(service, service::plan);
        services.put(service.service(), shown);
        Registration status = service.onStatus(now -> changed());
        return () -> {
            status.close();
            services.remove(service.service(), shown);
        };
    }

    /**
     * Does the same with plans of the application, which the function returns for the colour that an operator has
     * chosen. They also apply to {@code ha-admin}, see {@link BlueGreen#usePlans}.
     */
    public Registration blueGreen(BlueGreen service, Function<String, SwitchPlan> plans) {
        Registration used = service.usePlans(plans);
        Registration shown = blueGreen(service);
        return () -> {
            shown.close();
            used.close();
        };
    }

    /**
     * Shows how partitions are balanced, as this instance sees it, and offers {@code drain} or {@code resume} for it.
     */
    public Registration partitions(Partitions partitions) {
        OpsService shown = new OpsPartitions(partitions, node);
        services.put(partitions.name(), shown);
        return () -> services.remove(partitions.name(), shown);
    }

    /**
     * Shows what the supplier returns, such as guards. It is called for each snapshot on the calling thread, and every
     * five seconds on the model's thread, and must not block. An item that is not {@code OK} is a problem of the
     * {@linkplain OpsVerdict verdict}. The first {@value #MAX_ITEMS} items are shown.
     */
    public Registration items(Supplier<List<OpsItem>> supplier) {
        items.add(Objects.requireNonNull(supplier, "supplier"));
        return () -> items.remove(supplier);
    }

    /**
     * Shows the guards of a registry. Circuit breakers that are open become part of the {@linkplain HaNode#continuity
     * incidents}, and the guards become {@link #dependencies}. Closing the registration ends that.
     *
     * <p>Operators can then switch these guards, their groups of endpoints, and the breakers of a {@linkplain
     * GuardRegistry#sharing shared} registry, for all instances. The actions are {@code open-guard} and {@code
     * disable-guard}, whose target must be a duration such as {@code 30m} or {@code until-resumed}, and {@code
     * resume-guard}. The breakers also obey after the registration is closed. When the node closes, they keep each
     * switch until its end.
     *
     * <p>Call this before the instance serves. The first call blocks until the stored switches apply, for at most 5 s.
     */
    public Registration guards(GuardRegistry registry) {
        BreakerSwitches switches = BreakerSwitches.of(node);
        boolean isFirst = !switches.isFollowed();
        switches.follow(registry);
        if (isFirst) {
            switches.awaitFirstRead();
        }
        Registration shown = items(OpsGuards.guards(registry));
        Registration needed = dependencies().add(registry);
        Registration summed = overview.guards().add(registry);
        return () -> {
            shown.close();
            needed.close();
            summed.close();
            dependencies().outage(); // ends the troubles of their breakers
        };
    }

    /**
     * Offers an action. The function is called with the chosen target, or null for none. It returns in words what was
     * done, or fails.
     */
    public Registration action(OpsAction action, Function<@Nullable String, CompletionStage<String>> run) {
        OpsHandler handler = new OpsHandler(action, run);
        actions.add(handler);
        return () -> actions.remove(handler);
    }

    /** Adds a line to the timeline, such as a switch of versions. {@code millis} is its duration, or null. */
    public void report(OpsLevel level, String kind, String subject, String text, @Nullable Double millis) {
        timeline.add(environment.now(), level, kind, subject, text, millis);
        changed();
    }

    /**
     * Calls the listener on this model's thread after each change and each sample, which is about once a second.
     * Changes within 50 ms cause one call.
     */
    public Registration listen(Runnable changed) {
        listeners.add(Objects.requireNonNull(changed, "changed"));
        return () -> listeners.remove(changed);
    }

    /**
     * Returns the state once the other nodes and the store have answered, after at most two seconds. There is a wait
     * only if no snapshot was taken in the last minute.
     */
    public CompletableFuture<OpsSnapshot> currentSnapshot() {
        // The time-out also holds while actions of the application block the responders.
        CompletableFuture<Boolean> waited = environment
                .timers()
                .completeOnTimeout(whenCurrent(POLLS), true, POLLS * POLL_MILLIS, TimeUnit.MILLISECONDS);
        return node.internals().deliver(waited.thenApply(current -> snapshot()));
    }

    private CompletableFuture<Boolean> whenCurrent(int polls) {
        boolean hasOverview = overview.demand();
        if ((verdict.demand() && hasOverview) || polls == 0 || responders.isShutdown()) {
            return CompletableFuture.completedFuture(true);
        }
        return environment
                .timers()
                .completeOnTimeout(new CompletableFuture<Boolean>(), true, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenComposeAsync(waited -> whenCurrent(polls - 1), responders);
    }

    /** Returns the state as this node knows it, with the actions of this node. */
    public OpsSnapshot snapshot() {
        long paused = pauses.detectPause(environment.nanoTime());
        overview.demand();
        Map<NodeId, List<Row>> reports = peers.current();
        JobReports led = new JobReports(reports);
        List<JobStatus> jobs = JobBoard.of(node).jobs().stream()
                .map(job -> led.update(job, environment.now()))
                .toList();
        List<OpsItem> own = ownItems();
        List<OpsItem> shown = new ArrayList<>(own);
        services.values().forEach(service -> shown.add(service.item()));
        node.duplicateNodes()
                .forEach((id, detail) ->
                        shown.add(new OpsItem("node ids", id.value(), OpsLevel.BAD, "used twice", new TreeMap<>())));
        shown.addAll(OpsDependencies.items(dependencies().list()));
        shown.addAll(OpsJobs.items(jobs));
        shown.addAll(OpsVoters.items(node));
        shown.addAll(OpsArchives.items(node, environment.now()));
        shown.addAll(OpsSites.items(node));
        shown.addAll(OpsContinuity.items(node.continuity(), environment.now()));
        List<OpsElection> known = knownElections();
        Map<NodeId, List<Finding>> live = new TreeMap<>();
        reports.forEach((peer, report) -> live.put(peer, FindingRows.decode(peer, report)));
        Observation seen = verdict.observe(
                NodeFindings.of(node, own, known), live, jobs, overview.formerHosts(), !known.isEmpty(), paused > 0);
        Set<String> stopped = jobs.isEmpty() ? Set.of() : Verdicts.groupsWithoutJobs(seen);
        return new OpsSnapshot(
                environment.now(),
                node.id().value(),
                version.get(),
                groups.list(),
                known,
                timeline.lines(),
                shown,
                handlers().stream().map(OpsHandler::action).toList(),
                paused,
                Verdicts.of(seen),
                overview.rows(hosts -> JobRows.of(jobs, hosts, led::isCurrent, stopped)).stream()
                        .collect(Collectors.groupingBy(
                                Row::table,
                                TreeMap::new,
                                Collectors.mapping(
                                        row -> Collections.unmodifiableMap(row.fields()), Collectors.toList()))));
    }

    private CompletableFuture<List<Row>> answer(Row question) {
        return switch (question.table()) {
            case Questions.ACT -> router.forwarded(question).thenApply(List::of);
            case Questions.OVERVIEW -> whenCurrent(POLLS).thenApply(current -> overview.rows(hosts -> List.of()));
            case Questions.REPORT -> {
                List<Row> rows = new ArrayList<>(FindingRows.encode(verdict.reported(findings())));
                rows.addAll(overview.own());
                rows.addAll(router.offers());
                rows.addAll(peers.ended());
                rows.addAll(JobReports.encode(JobBoard.of(node).jobs()));
                yield CompletableFuture.completedFuture(rows);
            }
            default ->
                throw new IllegalArgumentException("this release does not know the question " + question.table());
        };
    }

    private List<Finding> findings() {
        return NodeFindings.of(node, ownItems(), knownElections());
    }

    /** Returns the items whose problems the verdict does not learn from the groups or the records of the cluster. */
    private List<OpsItem> ownItems() {
        List<OpsItem> shown = new ArrayList<>();
        for (Supplier<List<OpsItem>> supplier : items) {
            try {
                supplier.get().stream().limit(MAX_ITEMS - (long) shown.size()).forEach(shown::add);
            } catch (RuntimeException e) {
                LOG.warn("{}: an item of the operations page is not available", node.id(), e);
            }
        }
        shown.add(OpsScore.item(node.score()));
        shown.addAll(OpsSharedStates.items(node));
        shown.addAll(OpsOutboxes.items(node));
        shown.addAll(OpsBudgets.items(node.continuity()));
        shown.addAll(DrillActions.items(node));
        return shown;
    }

    private List<OpsElection> knownElections() {
        List<OpsElection> known = new ArrayList<>();
        elections.forEach((name, source) -> known.add(shown(name, source)));
        return known;
    }

    /**
     * Carries out an operator's request on this node. The caller must have authenticated the operator.
     *
     * @param name name of an action that {@link #snapshot} offers
     * @param target chosen target; null for none. A transfer without a target goes to the best node
     * @param confirmation the subject, as the operator has typed it again
     * @return in words what was done; fails with the reason
     * @throws IllegalArgumentException if the action is not offered now, the target is not one of its own, or the
     *     confirmation is wrong. Nothing was done
     */
    public CompletableFuture<String> perform(
            String name, String subject, @Nullable String target, String confirmation) {
        return router.performHere(new ActionRequest(name, subject, target, "an operator"), confirmation);
    }

    /**
     * Lets a server offer the actions of all nodes, and lets other nodes forward actions to this one. Without this
     * call, the node carries out no forwarded action.
     *
     * @param key what an operator needs on this node, such as a token. Only nodes with the same key can forward to it
     * @throws IllegalArgumentException if the key is empty
     */
    public OpsAccess allowActions(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key is empty; give all nodes the same token");
        }
        return new OpsAccess(router, key);
    }

    /**
     * Returns what Handover's other modules need of the model's node. Not for applications.
     *
     * @hidden
     */
    public NodeInternals internals() {
        return node.internals();
    }

    /** Ends the thread and all calls of listeners. Closing the node calls it. Closing twice has no effect. */
    @Override
    public void close() {
        withNode.close();
        events.close();
        questions.close();
        responders.shutdown();
        listeners.clear();
        verdict.close();
        sampler.close();
    }

    private List<OpsHandler> handlers() {
        List<OpsHandler> all = new ArrayList<>(groups.transfers());
        elections.forEach((name, source) -> {
            if (source instanceof Pausable pausable) {
                all.addAll(OpsPauses.of(environment, name, pausable));
            }
        });
        services.values().forEach(service -> all.addAll(service.handlers()));
        if (!node.groups().isEmpty()) {
            all.addAll(OpsDrains.of(node));
            all.addAll(DrillActions.of(node));
        }
        all.addAll(OpsJobs.handlers(JobBoard.of(node)));
        all.addAll(OpsBreakers.handlers(node, overview.breakerNames()));
        all.addAll(actions);
        return all;
    }

    private void accept(HaEvent event) {
        timeline.accept(event);
        verdict.accept(event);
        changed();
    }

    /** Calls the listeners soon, once for all changes until then. */
    private void changed() {
        version.incrementAndGet();
        sampler.changed();
    }

    private void notifyListeners() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.warn("{}: a listener of the operations page failed", node.id(), e);
            }
        }
    }

    /** Reports nodes that use the same id. The timeline gets one line with their addresses when that begins. */
    private void reportDuplicates() {
        SortedMap<NodeId, String> now = node.duplicateNodes();
        now.forEach((id, detail) -> {
            if (!duplicates.contains(id)) {
                timeline.add(
                        environment.now(),
                        OpsLevel.BAD,
                        "node id",
                        id.value(),
                        detail + ". Give one of them another id, or stop it",
                        null);
            }
        });
        duplicates = Set.copyOf(now.keySet());
    }

    /** Asks for critical dependencies that are down, which also starts their probes. */
    private void reportOutage() {
        Optional<String> now = dependencies().outage();
        if (now.isPresent() != outage) {
            outage = now.isPresent();
            String text = now.map(reason -> "not ready: " + reason).orElse("nothing critical is known to be down");
            timeline.add(
                    environment.now(),
                    outage ? OpsLevel.BAD : OpsLevel.OK,
                    "dependency",
                    node.id().value(),
                    text,
                    null);
        }
    }

    private void tick() {
        long now = environment.nanoTime();
        pauses.detectPause(now);
        reportDuplicates();
        groups.sample(now);
        reportOutage();
        verdict.tick(this::findings);
        overview.tick();
        version.incrementAndGet();
        notifyListeners();
    }

    private static OpsElection shown(String name, LeadershipSource source) {
        Leadership known = source.current();
        String paused = source instanceof Pausable pausable ? pausable.paused().orElse("") : "";
        if (known instanceof Leadership.Leading leading) {
            return leading.isValid()
                    ? new OpsElection(name, "leading", null, leading.epoch(), "")
                    : new OpsElection(name, "unsure", null, leading.epoch(), "not confirmed recently");
        }
        if (known instanceof Leadership.Following following) {
            return new OpsElection(name, "following", following.leader(), following.epoch(), paused);
        }
        Leadership.Unsure unsure = (Leadership.Unsure) known;
        return new OpsElection(name, "unsure", null, 0, paused.isEmpty() ? unsure.reason() : paused);
    }
}
