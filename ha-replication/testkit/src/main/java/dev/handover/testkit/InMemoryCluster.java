package dev.handover.testkit;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Several nodes of one group in one JVM, whose disks, network and configuration store are in memory and controlled by
 * the test. The nodes themselves are real.
 *
 * <pre>{@code
 * try (InMemoryCluster<OrderBook> cluster = InMemoryCluster.start(3, OrderBook::new)) {
 *     cluster.log("node-2").submit(order).get(20, SECONDS);
 *     cluster.killLeader();
 *     cluster.log("node-2").submit(order).get(20, SECONDS);
 *     assertEquals(2, cluster.awaitSame(OrderBook::count));
 * }
 * }</pre>
 *
 * <p>Nodes are called {@code node-1}, {@code node-2}, … The first one leads at the beginning. Methods block until they
 * have reached the described state, and fail with an {@link AssertionError} after 30 seconds. They may be called from
 * any thread.
 *
 * <p><b>Time.</b> After {@link #start}, threads run in real time. After {@link #simulate}, one thread runs at a time,
 * time passes only while the test waits, and the seed decides all orders and delays, so that it repeats a failure. A
 * node that is cut off or paused is replaced after the failure timeout, which is 500 ms unless the settings change it.
 *
 * <p><b>Checks.</b> The answers and {@linkplain StateMachine#stateDigest digests} of all replicas are compared, also
 * after restarts. With every second kill or stop, the other nodes take a snapshot, with which they later start. If
 * replicas differ, or a snapshot fails, {@link #failOver}, {@link #awaitSame} or {@link #close} fails.
 *
 * @param <M> the state machine
 */
public final class InMemoryCluster<M extends StateMachine> implements AutoCloseable {
    private static final GroupId GROUP = GroupId.of("test");
    private static final long FAILURE_WITHIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LAST_COMMANDS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

    /** A part of the application that runs on a node, see {@link #runOnEachNode}. */
    @FunctionalInterface
    public interface NodeTask {

        /** Runs on a thread of its own, and may block. {@code node} is the name of the node. */
        void run(String node) throws Exception;
    }

    /** A running or paused node. */
    private static final class Member<M> {
        final HaNode node;
        final ReplicatedLog log;
        final M machine;
        final ConfigurationStore store;
        final Environment process;
        final List<ManagedThread> tasks = new CopyOnWriteArrayList<>();
        volatile boolean ending;

        @Nullable
        Runnable resume;

        Member(HaNode node, ReplicatedLog log, M machine, ConfigurationStore store, Environment process) {
            this.node = node;
            this.log = log;
            this.machine = machine;
            this.store = store;
            this.process = process;
        }
    }

    private final SortedSet<String> names = new TreeSet<>();
    private final Supplier<M> machines;
    private final Consumer<HaNode.Builder> settings;
    private final Hosts hosts;
    private final ClusterWaits waits;
    private final InMemoryConfigurationStore store;
    private final List<NodeTask> tasks = new CopyOnWriteArrayList<>();
    private final AtomicLong aheadMillis = new AtomicLong();
    private final SortedMap<String, Member<M>> running = new TreeMap<>();
    private final ReplicaComparison comparison;
    private final AtomicLong ends = new AtomicLong();
    private boolean closed;

    private InMemoryCluster(int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings, Supplier<Hosts> world) {
        this.machines = Objects.requireNonNull(machines, "machines");
        this.settings = Objects.requireNonNull(settings, "settings");
        if (nodes < 1 || nodes > 9) {
            throw new IllegalArgumentException("a cluster of " + nodes + " nodes: choose from 1 to 9");
        }
        for (int i = 1; i <= nodes; i++) {
            names.add("node-" + i);
        }
        hosts = world.get();
        waits = new ClusterWaits(hosts);
        comparison = new ReplicaComparison(difference -> waits.failed(difference, null));
        store = new InMemoryConfigurationStore(hosts.environment());
    }

    /**
     * Starts a cluster and waits until all nodes are in sync.
     *
     * @param machines creates a new state machine for each node, and again at each restart
     */
    public static <M extends StateMachine> InMemoryCluster<M> start(int nodes, Supplier<M> machines) {
        return start(nodes, machines, builder -> {});
    }

    /**
     * Starts a cluster with other settings, such as a shorter failure timeout, and waits until all nodes are in sync.
     * Commands time out after 20 seconds unless the settings change it.
     */
    public static <M extends StateMachine> InMemoryCluster<M> start(
            int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings) {
        return startOn(RealTimeHosts::new, nodes, machines, settings);
    }

    /**
     * Starts a cluster on simulated time, and waits until all nodes are in sync. The same seed and the same calls give
     * the same run. Only the calling thread, tasks of {@link #runOnEachNode} and callbacks of the nodes may use it.
     *
     * <p>They wait through the cluster or its nodes: with {@link #sleep}, {@link #await}, the blocking methods of a
     * node, and {@code get} or {@code join} of its futures and their stages. {@code Thread.sleep}, latches, queues and
     * {@code CompletableFuture.allOf} stop the whole cluster while they wait.
     *
     * <p>After ten seconds of such a wait, the test fails with the stack. If the test's own thread waits, only the log
     * shows it. Further rules:
     *
     * <ul>
     *   <li>{@code orTimeout} uses real time.
     *   <li>Do not wait while holding a monitor that another thread needs.
     *   <li>A failed assertion in a task, a leader's job, an outbox's sender or a listener fails the test.
     *   <li>The futures of a killed node never complete. Those of other nodes outlast a failover, because commands have
     *       20 s. To test unknown outcomes, shorten {@code commandTimeout} in the settings.
     *   <li>A run repeats only if the application takes times from commands or {@code ReplicatedLog.timeMillis}, and
     *       seeds its random numbers. Another release of Handover gives another run.
     * </ul>
     */
    public static <M extends StateMachine> InMemoryCluster<M> simulate(long seed, int nodes, Supplier<M> machines) {
        return simulate(seed, nodes, machines, builder -> {});
    }

    /**
     * Starts a cluster on simulated time with other settings, see {@link #simulate(long, int, Supplier)}. Failovers are
     * not recorded unless the settings ask for it, because that would take most of the time.
     */
    public static <M extends StateMachine> InMemoryCluster<M> simulate(
            long seed, int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings) {
        Consumer<HaNode.Builder> unrecorded = builder -> builder.recordFailovers(false);
        return startOn(() -> SimulatedHosts.withSeed(seed), nodes, machines, unrecorded.andThen(settings));
    }

    static <M extends StateMachine> InMemoryCluster<M> startOn(
            Supplier<Hosts> hosts, int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings) {
        InMemoryCluster<M> cluster = new InMemoryCluster<>(nodes, machines, settings, hosts);
        try {
            for (String name : cluster.names) {
                cluster.launch(name);
                ReplicatedLog log = cluster.log(name); // below minInSync, it cannot be ready before the next ones run
                cluster.waits.until(() -> name + " is in the in-sync set: " + log, () -> isInSyncSet(log.status()));
            }
            cluster.awaitInSync();
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static boolean isInSyncSet(GroupStatus status) {
        Configuration configuration = status.configuration();
        return status.fault() != null // awaitInSync reports it
                || status.role() == Role.STANDBY
                || configuration != null && configuration.isInSync(status.self());
    }

    /** Returns the names of the running nodes, including paused ones. */
    public synchronized SortedSet<String> nodes() {
        return new TreeSet<>(running.keySet());
    }

    /** Returns a running node, for example to join shared state. A restart makes a new one. */
    public HaNode node(String node) {
        return member(node).node;
    }

    /**
     * Runs the task on each node: now on those that run, and again after each restart. It ends with its node: by an
     * interrupt in real time, and by an {@link Error} from its wait in a simulation. If it throws before that, {@link
     * #failOver}, {@link #awaitSame} or {@link #close} fails with its exception.
     */
    public void runOnEachNode(NodeTask task) {
        checkOpen();
        tasks.add(Objects.requireNonNull(task, "task"));
        members().forEach((name, member) -> spawn(name, member, task));
    }

    private void spawn(String name, Member<M> member, NodeTask task) {
        ManagedThread thread = member.process.newThread("application-" + name, () -> {
            try {
                task.run(name);
            } catch (Throwable e) {
                if (!member.ending) { // afterwards, failures are what the end of a process looks like
                    waits.taskFailed(name, e);
                }
            }
        });
        member.tasks.add(thread);
        thread.start();
    }

    /** Waits for this time of the cluster. It replaces {@link Thread#sleep} in tests and in their tasks. */
    public void sleep(Duration time) throws InterruptedException {
        hosts.environment().sleep(TimeUnit.NANOSECONDS.convert(time));
    }

    /**
     * Waits until the condition is true.
     *
     * @param what describes the condition, for the message of a failure
     */
    public void await(String what, Callable<Boolean> condition) {
        waits.until(() -> what, condition);
    }

    /** Returns a node's replica, for submitting commands and reading on that node. */
    public ReplicatedLog log(String node) {
        return member(node).log;
    }

    /**
     * Returns a node's state machine, for example to create a typed log. Its state changes on a thread of the node, so
     * read it with {@link #read} or {@link #awaitSame}.
     */
    public M stateMachine(String node) {
        return member(node).machine;
    }

    /**
     * Applies the function to a node's state, as soon as that includes everything that was acknowledged before, and
     * returns the result.
     */
    public <T extends @Nullable Object> T read(String node, Function<M, T> view) {
        Member<M> member = member(node);
        return waits.get(
                "read on " + node, member.log.read(Consistency.LINEARIZABLE, () -> view.apply(member.machine)));
    }

    /**
     * Waits until the function returns the same value for the state of every running node, and returns that value. Call
     * it when no more commands are being submitted.
     *
     * @throws AssertionError if the states stay different; the message shows them
     */
    public <T extends @Nullable Object> T awaitSame(Function<M, T> view) {
        waits.checkTasks();
        SortedMap<String, T> seen = new TreeMap<>();
        waits.until(() -> "the nodes have different states: " + seen, () -> {
            seen.clear();
            for (String node : nodes()) {
                Member<M> member = member(node);
                seen.put(
                        node,
                        waits.get(
                                "read on " + node,
                                member.log.read(Consistency.LOCAL, () -> view.apply(member.machine))));
            }
            return seen.values().stream().distinct().count() == 1;
        });
        waits.checkTasks();
        return seen.values().iterator().next();
    }

    /** Returns the name of the leader. */
    public String leader() {
        String[] leader = new String[1];
        waits.until(() -> "no node leads: " + statuses(), () -> {
            long newest = -1;
            for (Map.Entry<String, Member<M>> entry : members().entrySet()) {
                GroupStatus status = entry.getValue().log.status();
                if (entry.getValue().resume == null && status.role() == Role.LEADER && status.epoch() > newest) {
                    newest = status.epoch();
                    leader[0] = entry.getKey();
                }
            }
            return leader[0] != null;
        });
        return leader[0];
    }

    /** Transfers the leadership to this node. */
    public void transfer(String node) {
        member(node);
        String leader = leader();
        if (!leader.equals(node)) {
            waits.get("transfer to " + node, log(leader).transferTo(NodeId.of(node)));
        }
    }

    /**
     * Ends a node as SIGKILL ends a process: it notifies no other node, and keeps only what it has synced to its disk.
     */
    public void kill(String node) {
        Member<M> member = remove(node);
        letGoOn(member);
        TestNodes.crash(member.node);
        ended(node, member);
        takeSnapshotsSometimes();
    }

    /** A test writes too little for the nodes to take one by themselves. */
    private void takeSnapshotsSometimes() {
        if (ends.getAndIncrement() % 2 == 0) {
            members().forEach((name, member) -> member.log.snapshot().whenComplete((index, failure) -> {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (cause != null
                        && !member.ending
                        && !(cause instanceof UnsupportedOperationException || cause instanceof HandoverException)) {
                    waits.failed("a snapshot on " + name + " failed: " + cause, cause);
                }
            }));
        }
    }

    private void ended(String node, Member<M> member) {
        hosts.ended(node);
        member.tasks.forEach(ManagedThread::interrupt);
    }

    /**
     * Lets the leader fail within the next milliseconds, and waits until another node leads and all are in sync again.
     * The leader is killed and restarted, stopped and restarted, paused, or isolated; a simulation's seed chooses.
     *
     * @return the name of the former leader
     * @throws IllegalStateException if fewer than two nodes run
     */
    public String failOver() {
        checkOpen();
        if (nodes().size() < 2) {
            throw new IllegalStateException("no other node can take over, because only " + nodes() + " run");
        }
        Environment environment = hosts.environment();
        environment.park(environment.random().nextLong(FAILURE_WITHIN_NANOS));
        String leader = leader();
        int way = environment.random().nextInt(4);
        switch (way) {
            case 0 -> kill(leader);
            case 1 -> stop(leader);
            case 2 -> pause(leader);
            default -> isolate(leader);
        }
        waits.until(() -> "another node than " + leader + " leads: " + statuses(), () -> statuses().entrySet().stream()
                .anyMatch(
                        node -> !node.getKey().equals(leader) && node.getValue().role() == Role.LEADER));
        switch (way) {
            case 0, 1 -> restart(leader);
            case 2 -> resume(leader);
            default -> heal();
        }
        waits.until(() -> "the nodes agree on the in-sync set: " + statuses(), this::agreeOnConfiguration);
        awaitInSync();
        waits.checkTasks();
        return leader;
    }

    /** A former leader considers itself in sync until it learns of its successor. */
    private boolean agreeOnConfiguration() {
        return statuses().values().stream().map(GroupStatus::epoch).distinct().count() == 1;
    }

    /** Kills the leader and returns its name. */
    public String killLeader() {
        String leader = leader();
        kill(leader);
        return leader;
    }

    /** Stops a node in order, as a deployment does. */
    public void stop(String node) {
        Member<M> member = remove(node);
        letGoOn(member);
        member.node.close();
        TestNodes.crash(member.node); // the end of the process also ends what has outlasted the stop
        ended(node, member);
        takeSnapshotsSometimes();
    }

    /** Restarts a node that was killed or stopped, with its disk and a new state machine. */
    public void restart(String node) {
        checkOpen();
        if (!names.contains(node) || nodes().contains(node)) {
            throw new IllegalArgumentException(
                    "'" + node + "' was not killed or stopped; of " + names + " there run " + nodes());
        }
        launch(node);
    }

    /**
     * Pauses a node's threads, as a long garbage collection or SIGSTOP does. The node does not notice this, so a paused
     * leader still considers itself the leader when it continues.
     */
    public void pause(String node) {
        Member<M> member = member(node);
        synchronized (member) {
            if (member.resume == null) {
                member.resume = ClusterWaits.checked("pause of " + node, () -> hosts.pause(member.node));
            }
        }
    }

    /** Lets a paused node continue. */
    public void resume(String node) {
        letGoOn(member(node));
    }

    /**
     * Blocks all messages between two nodes, without notifying either. Messages that are sent meanwhile arrive after
     * {@link #heal}.
     */
    public void cut(String one, String other) {
        member(one);
        member(other);
        hosts.cut(one, other);
    }

    /** Disconnects a node from all others and from the configuration store. */
    public void isolate(String node) {
        store.reachable(member(node).store, false);
        names.stream().filter(other -> !other.equals(node)).forEach(other -> hosts.cut(node, other));
    }

    /** Lets all messages pass again. */
    public void heal() {
        hosts.heal();
        members().values().forEach(member -> store.reachable(member.store, true));
    }

    /**
     * Moves the wall clocks of all nodes forward. Commands that are submitted afterwards have the new time in {@link
     * dev.handover.replication.Command#timestampMillis}. Entries of shared maps age by this time. Timeouts of
     * the nodes do not change.
     *
     * @param time above zero
     */
    public void advance(Duration time) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException("advance by " + time + ": time cannot stand still or go back");
        }
        skipInHostedMachines(time);
        aheadMillis.addAndGet(time.toMillis());
        for (Member<M> member : members().values()) {
            synchronized (member) {
                if (member.resume == null) {
                    ClusterWaits.checked("clock of " + member.node.id(), () -> {
                        TestNodes.tick(member.node);
                        return true;
                    });
                }
            }
        }
    }

    /** Shared state measures times to live by monotonic clocks, and would ignore the jump of the wall clocks. */
    private void skipInHostedMachines(Duration time) {
        Map<GroupId, Long> targets = new TreeMap<>();
        Collection<Member<M>> all = members().values();
        for (Member<M> member : all) {
            member.node.groups().forEach(group -> member.node
                    .log(group)
                    .ifPresent(log -> targets.merge(group, log.timeMillis() + time.toMillis(), Math::max)));
        }
        for (Member<M> member : all) {
            targets.forEach((group, target) -> {
                if (member.node.stateMachine(group).map(StateMachine::unwrap).orElse(null)
                        instanceof HostedStateMachine hosted) {
                    hosted.skipTo(target);
                }
            });
        }
    }

    /** Waits until all running nodes are in sync. */
    public void awaitInSync() {
        members().forEach((name, member) -> waits.get(name + " in sync", member.log.awaitInSync(ClusterWaits.TIMEOUT)));
    }

    /**
     * Stops all nodes. Closing twice has no effect.
     *
     * @throws AssertionError if a task of {@link #runOnEachNode} has failed, replicas differ, or one has stopped
     *     itself, and no other method has reported it
     */
    @Override
    public void close() {
        Map<String, Member<M>> all;
        synchronized (this) {
            closed = true;
            all = members();
            running.clear();
        }
        all.values().forEach(member -> member.ending = true);
        checkLastCommands(all);
        all.values().forEach(InMemoryCluster::letGoOn);
        try {
            all.forEach((name, member) -> {
                TestNodes.crash(member.node);
                ended(name, member);
            });
            store.close();
        } finally {
            hosts.close();
        }
        waits.checkTasks();
    }

    /** Gives followers a moment to apply what the test has seen on the leader. */
    private void checkLastCommands(Map<String, Member<M>> all) {
        Environment environment = hosts.environment();
        long endNanos = environment.nanoTime() + LAST_COMMANDS_NANOS;
        while (environment.nanoTime() - endNanos < 0
                && all.values().stream()
                                .filter(member -> member.resume == null)
                                .map(member -> member.log.status().appliedIndex())
                                .distinct()
                                .count()
                        > 1) {
            environment.park(FAILURE_WITHIN_NANOS);
        }
        all.forEach((name, member) -> {
            String fault = member.log.status().fault();
            if (fault != null) {
                waits.failed("the replica on " + name + " has stopped itself: " + fault, null);
            }
        });
    }

    private synchronized void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed; start another one");
        }
    }

    private void launch(String name) {
        ConfigurationStore connection = store.connect();
        HaNode.Builder builder =
                HaNode.builder(NodeId.of(name)).configurationStore(connection).commandTimeout(COMMAND_TIMEOUT);
        Environment process = hosts.equip(name, builder);
        TestNodes.clock(builder, () -> process.currentTimeMillis() + aheadMillis.get());
        TestNodes.observe(builder, comparison.of(name));
        settings.accept(builder);
        HaNode node = builder.start();
        node.events().subscribe(event -> {
            if (event instanceof HaEvent.ReplicasDiffer differ) { // which includes the messages of outboxes
                String what = differ.what() == HaEvent.Difference.STATE ? "state" : "answer";
                comparison.report(
                        differ.other() + " has another " + what + " than " + name + " by index " + differ.last());
            }
        });
        Member<M> member;
        try {
            M machine = Objects.requireNonNull(machines.get(), "the supplier of state machines returned null");
            member = new Member<>(node, node.join(GROUP, machine), machine, connection, process);
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
        synchronized (this) {
            running.put(name, member);
        }
        tasks.forEach(task -> spawn(name, member, task));
    }

    private synchronized Map<String, Member<M>> members() {
        return new TreeMap<>(running);
    }

    private synchronized Member<M> member(String node) {
        return known(node, running.get(node));
    }

    private synchronized Member<M> remove(String node) {
        Member<M> member = known(node, running.remove(node));
        member.ending = true;
        return member;
    }

    private Member<M> known(String node, @Nullable Member<M> member) {
        if (member == null) {
            throw new IllegalArgumentException("no node '" + node + "' runs; there are " + running.keySet());
        }
        return member;
    }

    private static void letGoOn(Member<?> member) {
        synchronized (member) {
            if (member.resume != null) {
                member.resume.run();
                member.resume = null;
            }
        }
    }

    private Map<String, GroupStatus> statuses() {
        Map<String, GroupStatus> all = new TreeMap<>();
        members().forEach((name, member) -> all.put(name, member.log.status()));
        return all;
    }
}
