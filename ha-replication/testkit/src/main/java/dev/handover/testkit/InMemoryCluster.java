package dev.handover.testkit;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.InMemoryConfigurationStore;
import dev.handover.replication.InMemoryNetwork;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.TestNodes;
import dev.handover.replication.internal.HostedStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
 * <p><b>Time.</b> Threads run in real time. A node that is cut off or paused is replaced after the failure timeout,
 * which is 500 ms unless the settings change it. Only the time that a state machine sees, {@link
 * dev.handover.replication.Command#timestampMillis}, can be moved forward: see {@link #advance}.
 *
 * @param <M> the state machine
 */
public final class InMemoryCluster<M extends StateMachine> implements AutoCloseable {
    private static final GroupId GROUP = GroupId.of("test");
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

    /** A running or paused node. */
    private static final class Member<M> {
        final HaNode node;
        final ReplicatedLog log;
        final M machine;
        final ConfigurationStore store;

        @Nullable
        Runnable resume;

        Member(HaNode node, ReplicatedLog log, M machine, ConfigurationStore store) {
            this.node = node;
            this.log = log;
            this.machine = machine;
            this.store = store;
        }
    }

    private final SortedSet<String> names = new TreeSet<>();
    private final Supplier<M> machines;
    private final Consumer<HaNode.Builder> settings;
    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore();
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final TestNodes disks = new TestNodes();
    private final AtomicLong aheadMillis = new AtomicLong();
    private final SortedMap<String, Member<M>> running = new TreeMap<>();

    private InMemoryCluster(int nodes, Supplier<M> machines, Consumer<HaNode.Builder> settings) {
        this.machines = Objects.requireNonNull(machines, "machines");
        this.settings = Objects.requireNonNull(settings, "settings");
        if (nodes < 1 || nodes > 9) {
            throw new IllegalArgumentException("a cluster of " + nodes + " nodes: choose from 1 to 9");
        }
        for (int i = 1; i <= nodes; i++) {
            names.add("node-" + i);
        }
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
        InMemoryCluster<M> cluster = new InMemoryCluster<>(nodes, machines, settings);
        try {
            for (String name : cluster.names) {
                cluster.launch(name);
                ReplicatedLog log = cluster.log(name); // below minInSync, it cannot be ready before the next ones run
                await(() -> name + " is in the in-sync set: " + log, () -> isInSyncSet(log.status()));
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
                || configuration != null && configuration.isInSync(status.self());
    }

    /** Returns the names of the running nodes, including paused ones. */
    public synchronized SortedSet<String> nodes() {
        return new TreeSet<>(running.keySet());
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
        return get("read on " + node, member.log.read(Consistency.LINEARIZABLE, () -> view.apply(member.machine)));
    }

    /**
     * Waits until the function returns the same value for the state of every running node, and returns that value. Call
     * it when no more commands are being submitted.
     *
     * @throws AssertionError if the states stay different; the message shows them
     */
    public <T extends @Nullable Object> T awaitSame(Function<M, T> view) {
        SortedMap<String, T> seen = new TreeMap<>();
        await(() -> "the nodes have different states: " + seen, () -> {
            seen.clear();
            for (String node : nodes()) {
                Member<M> member = member(node);
                seen.put(
                        node,
                        get("read on " + node, member.log.read(Consistency.LOCAL, () -> view.apply(member.machine))));
            }
            return seen.values().stream().distinct().count() == 1;
        });
        return seen.values().iterator().next();
    }

    /** Returns the name of the leader. */
    public String leader() {
        String[] leader = new String[1];
        await(() -> "no node leads: " + statuses(), () -> {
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
            get("transfer to " + node, log(leader).transferTo(NodeId.of(node)));
        }
    }

    /**
     * Ends a node as SIGKILL ends a process: it notifies no other node, and keeps only what it has synced to its disk.
     */
    public void kill(String node) {
        Member<M> member = remove(node);
        letGoOn(member);
        TestNodes.crash(member.node);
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
    }

    /** Restarts a node that was killed or stopped, with its disk and a new state machine. */
    public void restart(String node) {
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
                member.resume = checked("pause of " + node, () -> TestNodes.pause(member.node));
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
        network.cutSilently(NodeId.of(one), NodeId.of(other));
    }

    /** Disconnects a node from all others and from the configuration store. */
    public void isolate(String node) {
        store.reachable(member(node).store, false);
        names.stream()
                .filter(other -> !other.equals(node))
                .forEach(other -> network.cutSilently(NodeId.of(node), NodeId.of(other)));
    }

    /** Lets all messages pass again. */
    public void heal() {
        network.heal();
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
                    checked("clock of " + member.node.id(), () -> {
                        TestNodes.tick(member.node);
                        return true;
                    });
                }
            }
        }
    }

    /** Shared state measures times to live by monotonic clocks, and would ignore the jump of the wall clocks. */
    private void skipInHostedMachines(Duration time) {
        Collection<Member<M>> all = members().values();
        long target =
                all.stream().mapToLong(member -> member.log.timeMillis()).max().orElse(0) + time.toMillis();
        for (Member<M> member : all) {
            if (member.machine.unwrap() instanceof HostedStateMachine hosted) {
                hosted.skipTo(target);
            }
        }
    }

    /** Waits until all running nodes are in sync. */
    public void awaitInSync() {
        members().forEach((name, member) -> get(name + " in sync", member.log.awaitInSync(PATIENCE)));
    }

    /** Stops all nodes. Closing twice has no effect. */
    @Override
    public void close() {
        List<Member<M>> all;
        synchronized (this) {
            all = new ArrayList<>(running.values());
            running.clear();
        }
        all.forEach(InMemoryCluster::letGoOn);
        all.forEach(member -> TestNodes.crash(member.node));
        store.close();
        network.close();
    }

    private void launch(String name) {
        ConfigurationStore connection = store.connect();
        HaNode.Builder builder = HaNode.builder(NodeId.of(name))
                .configurationStore(connection)
                .transport(network.transport())
                .dataDirectory(Path.of("in-memory"))
                .commandTimeout(COMMAND_TIMEOUT);
        TestNodes.clock(disks.inMemory(builder), () -> System.currentTimeMillis() + aheadMillis.get());
        settings.accept(builder);
        HaNode node = builder.start();
        try {
            M machine = Objects.requireNonNull(machines.get(), "the supplier of state machines returned null");
            Member<M> member = new Member<>(node, node.join(GROUP, machine), machine, connection);
            synchronized (this) {
                running.put(name, member);
            }
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    private synchronized Map<String, Member<M>> members() {
        return new TreeMap<>(running);
    }

    private synchronized Member<M> member(String node) {
        return known(node, running.get(node));
    }

    private synchronized Member<M> remove(String node) {
        return known(node, running.remove(node));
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

    private static <T extends @Nullable Object> T get(String what, CompletableFuture<T> future) {
        try {
            return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new AssertionError(what + " failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("not within " + PATIENCE.toSeconds() + " s: " + what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting: " + what, e);
        }
    }

    private static void await(Supplier<String> what, Callable<Boolean> condition) {
        checked("the cluster", () -> {
            TestNodes.await(PATIENCE, what, condition);
            return true;
        });
    }

    private static <T> T checked(String what, Callable<T> call) {
        try {
            return call.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting: " + what, e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(what + " failed: " + e, e);
        }
    }
}
