package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run: a cluster starts, has faults under load, and must then serve again. */
final class World implements AutoCloseable {

    /** Time within which all replicas must be in sync after the last fault. */
    static final Duration RECOVERY = Duration.ofSeconds(45);

    /** Time within which nodes use a database again that has returned, and a group that needs no restart serves. */
    static final Duration RECONNECTION = Duration.ofSeconds(15);

    private static final List<Function<World, Workload>> WORKLOADS = List.of(
            MapWorkload::new,
            CounterWorkload::new,
            LockWorkload::new,
            ExpiryWorkload::new,
            LimitWorkload::new,
            ListenerWorkload::new,
            OutboxWorkload::new,
            JobWorkload::new);

    /** Those of feature level 4. Every third seed has one, in place of its first draw. */
    private static final List<Function<World, Workload>> NEWER_WORKLOADS =
            List.of(TransactionWorkload::new, CacheWorkload::new, KeyedLimitWorkload::new);

    final Simulator simulator;
    final RandomGenerator random;
    final Store store;
    final Plan plan;
    final SimulatedNetwork network;
    final Transcript transcript;
    final Counts counts = new Counts();
    final Disturbances disturbances = new Disturbances(this);
    final List<Site> sites = new ArrayList<>();
    final List<Workload> workloads = new ArrayList<>();
    final SortedSet<GroupId> groups = new TreeSet<>();

    // Null with voters.
    final Platform platform;
    final LedgerWorkload ledger;

    /** The mean delay of messages between two sites. */
    Duration siteDelay = Duration.ZERO;

    private final Procedure procedure;
    private long mustServeFromNanos = Long.MAX_VALUE;
    private long losesNoRequestFromNanos = Long.MAX_VALUE;
    private boolean quiet;

    World(long seed) {
        this(seed, null);
    }

    /** @param wanted null for the procedure that the seed chooses */
    World(long seed, Procedure wanted) {
        this(seed, wanted, UnaryOperator.identity());
    }

    World(long seed, Procedure wanted, UnaryOperator<Plan> changes) {
        simulator = new Simulator(seed);
        transcript = new Transcript(simulator);
        random = simulator.newRandom();
        store = Store.of(seed);
        plan = changes.apply(Plan.draw(random, seed));
        simulator.busy(plan.busy());
        network = new SimulatedNetwork(simulator, plan.networkDelay());
        platform = store == Store.VOTERS ? null : new Platform(this, seed);
        addSite("abcde".substring(0, 3 + plan.nodesWithoutVote()), 3);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            Function<World, Workload> drawn = Plan.pick(random, WORKLOADS);
            Workload workload = workloads.isEmpty() && seed % 3 == 0
                    ? Plan.pick(random, NEWER_WORKLOADS).apply(this)
                    : drawn.apply(this);
            workload = hasDriftingClocks() && workload.needsExactClocks() ? new LockWorkload(this) : workload;
            if (workloads.stream().noneMatch(workload.getClass()::isInstance)) {
                workloads.add(workload);
                groups.add(workload.group());
            }
        }
        ledger = platform == null ? null : new LedgerWorkload(this);
        if (ledger != null) {
            workloads.add(ledger);
        }
        procedure = wanted == null ? Procedures.draw(random, store) : wanted;
        if (PatientJobWorkload.isIn(seed, procedure)) {
            workloads.add(new PatientJobWorkload(this));
        }
    }

    boolean hasDriftingClocks() {
        return platform != null && platform.drifts;
    }

    /** Returns whether this world has the workload or procedure of this class. */
    boolean has(String className) {
        return Stream.concat(workloads.stream(), Stream.of(procedure))
                .anyMatch(part -> part.getClass().getName().equals(className));
    }

    /** Adds a site with a machine for each letter, of which the first ones vote. */
    Site addSite(String names, int voters) {
        Site site = new Site();
        names.chars().forEach(name -> site.machines.add(new Machine(this, site, Character.toString(name))));
        site.voters.addAll(site.machines.subList(0, voters));
        sites.add(site);
        return site;
    }

    /** Runs the world, and fails with an {@link AssertionError} if a promise is broken. */
    void run() {
        note(plan + ", " + workloads.stream().map(World::nameOf).toList() + ", " + nameOf(procedure));
        procedure.prepare(this);
        if (platform != null) {
            platform.start();
        }
        simulator.world().timers().every(250, TimeUnit.MILLISECONDS, () -> running()
                .forEach(Instance::check));
        startInAnyOrder(machines());
        awaitInSync();
        Faults faults = new Faults(this);
        faults.run(plan.faultTime().dividedBy(2));
        counts.add(nameOf(procedure));
        procedure.run(this);
        faults.run(plan.faultTime().dividedBy(2));
        checkServesAgain();
        if (store == Store.DISPOSABLE) {
            RestoreIntoDatabase.checkAtEnd(this);
        }
    }

    private static String nameOf(Object part) {
        return part.getClass().getSimpleName();
    }

    private void checkServesAgain() {
        if (platform != null) {
            awaitService(platform.restartTime().plus(RECONNECTION), "the last fault");
        }
        awaitInSync();
        Outages.awaitArchive(this);
        sleep(1000);
        note("all calls must succeed from now on");
        mustServeFromNanos = now();
        sleep(1500);
        quiet = true;
        await(Duration.ofMinutes(1), () -> "all calls end", () -> running().stream()
                .noneMatch(Instance::hasCalls));
        workloads.forEach(Workload::checkAtEnd);
        List<List<Long>> seen = new ArrayList<>();
        await(Duration.ofSeconds(30), () -> "an idle cluster stops writing; commit indexes: " + seen, () -> {
            seen.add(leadingSite().running().get(0).statuses().stream()
                    .map(GroupStatus::commitIndex)
                    .toList());
            sleep(600);
            return seen.size() > 1 && seen.get(seen.size() - 1).equals(seen.get(seen.size() - 2));
        });
    }

    // ---- for faults and procedures

    List<Machine> machines() {
        return sites.stream().flatMap(site -> site.machines.stream()).toList();
    }

    List<Instance> running() {
        return sites.stream().flatMap(site -> site.running().stream()).toList();
    }

    Site leadingSite() {
        return sites.stream().filter(site -> !site.follows).findFirst().orElseThrow();
    }

    /** Returns an instance that considers itself the leader of a group; null if there is none. */
    Instance anyLeader() {
        GroupId group = Plan.pick(random, List.copyOf(groups));
        return leadingSite().running().stream()
                .filter(instance -> instance.node.status(group).orElseThrow().role() == Role.LEADER)
                .findFirst()
                .orElse(null);
    }

    <T> List<T> shuffled(List<T> items) {
        List<T> left = new ArrayList<>(items);
        List<T> result = new ArrayList<>();
        while (!left.isEmpty()) {
            result.add(left.remove(random.nextInt(left.size())));
        }
        return result;
    }

    /** Starts the machines at once, or some seconds apart. */
    void startInAnyOrder(List<Machine> machines) {
        int longestPause = Plan.pick(random, List.of(5, 5, 300, 3000));
        for (Machine machine : shuffled(machines)) {
            machine.start();
            sleep(random.nextInt(longestPause));
        }
    }

    /** Returns whether all machines run, their voters answer, and all replicas are in sync. */
    boolean isInSync() {
        return machines().stream()
                .map(Machine::instance)
                .allMatch(instance -> instance != null
                        && instance.isInSync()
                        && (platform == null
                                ? instance.node
                                        .voterStatus()
                                        .orElseThrow()
                                        .missing()
                                        .isEmpty()
                                : platform.isCurrent(instance))
                        && instance.statuses().stream()
                                .allMatch(status -> instance.machine.site.follows
                                        || status.configuration().inSync().size()
                                                >= plan.members(instance.machine.site.machines.size())));
    }

    /** Returns {@link #RECOVERY}, and the time for a new history where a group may need one. */
    Duration recovery() {
        return platform == null ? RECOVERY : RECOVERY.plus(platform.restartTime());
    }

    void awaitInSync() {
        await(recovery(), () -> "all replicas are in sync:" + describe(), this::isInSync);
    }

    /** Fails unless each group acknowledges a write within this time. Only for worlds with a database. */
    void awaitService(Duration limit, String after) {
        long began = now();
        await(limit, () -> "all groups serve after " + after + ":" + describe(), () -> groups.stream()
                .allMatch(group -> ledger.hasWrittenSince(group, began)));
    }

    /** Sets whether calls that begin from now on must succeed, unless their own instance is being stopped. */
    void loseNoRequest(boolean promised) {
        losesNoRequestFromNanos = promised ? now() : Long.MAX_VALUE;
    }

    /** Returns whether there has been nothing worse than orderly stops and starts since this time. */
    boolean isOrderlySince(long nanos) {
        return isCalmSince(nanos) || nanos >= losesNoRequestFromNanos;
    }

    String describe() {
        return machines().stream()
                .map(machine -> "\n  " + machine + ": "
                        + (machine.instance() == null || !machine.instance().runs()
                                ? "does not run"
                                : machine.instance().statuses() + " "
                                        + machine.instance()
                                                .node
                                                .voterStatus()
                                                .map(String::valueOf)
                                                .orElse("")))
                .collect(Collectors.joining());
    }

    void await(Duration limit, Supplier<String> what, BooleanSupplier condition) {
        long began = now();
        while (!condition.getAsBoolean()) {
            if (now() - began > limit.toNanos()) {
                throw new AssertionError(simulator.describe("not within " + limit + ": " + what.get()));
            }
            sleep(Math.min(200, 10 + (now() - began) / 10_000_000));
        }
    }

    void sleep(long millis) {
        simulator.sleep(Duration.ofMillis(millis));
    }

    /** Returns the time of the simulator, which no node knows. */
    long now() {
        return simulator.nowNanos();
    }

    void note(String text) {
        transcript.note("---- " + text);
    }

    // ---- for workloads

    /** Fails the run unless the condition holds. A process that was killed proves nothing. */
    void check(boolean condition, Supplier<String> violation) {
        if (!condition && simulator.currentProcess().isAlive()) {
            note("VIOLATION " + violation.get());
            simulator.fail(violation.get(), null);
        }
    }

    /** Returns whether the workloads are to make no further calls. */
    boolean isQuiet() {
        return quiet;
    }

    /** Returns whether the last fault was long over at this time. */
    boolean isCalmSince(long nanos) {
        return nanos >= mustServeFromNanos;
    }

    /** Returns whether a call that began at this time on this instance must succeed. */
    boolean mustServe(Instance instance, long beganNanos) {
        return isCalmSince(beganNanos) && !instance.machine.site.follows;
    }

    void callEnded(Instance instance, String what, long beganNanos, HandoverException failure) {
        counts.add(failure == null ? "call succeeded" : "call failed: " + failure.retry());
        if (failure != null) {
            transcript.note(what + " failed: " + failure);
            check(
                    !mustServe(instance, beganNanos) && !(beganNanos >= losesNoRequestFromNanos && instance.runs()),
                    () -> what + " on " + instance + " fails without a fault: " + failure);
        }
    }

    @Override
    public void close() {
        try (transcript) {
            simulator.close();
        }
    }
}
