package dev.handover.takeover.partition;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaId;
import dev.handover.TransferRefusedException;
import dev.handover.coordination.MemberAttributes;
import dev.handover.leadership.LeaderTask;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.takeover.internal.TaskLoop;
import dev.handover.takeover.partition.internal.PartitionOwners;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Divides the keys of a service into partitions, each a replicated log with one leader, and spreads the leaders over
 * all instances by weight and zone. Every instance starts one with the same settings:
 *
 * <pre>{@code
 * Partitions counters = Partitions.builder(node, "counters", 32)
 *         .stateMachines(partition -> new Counters())
 *         .start();
 * counters.submit("user-7", command).thenAccept(receipt -> …);   // on any instance, for any key
 * counters.route("user-7").leader();                             // the leader of the key's partition
 * }</pre>
 *
 * <p>There is no coordinator. Each instance computes the same {@link PartitionPlan} from the configurations of the
 * groups and the registered nodes, and transfers the partitions that it leads and another one should lead. No request
 * fails during a transfer (R18). If an instance fails, in-sync replicas take over its partitions at once (failover), as
 * in any group. See {@code docs/guides/partitions.md}.
 *
 * <p>The partition of a key is the CRC-32C (RFC 3720, appendix B.4) of its bytes, in UTF-8 for a string, modulo the
 * number of partitions. That number is permanent: it is stored in a record of the configuration store, and an instance
 * that starts with another one is refused.
 *
 * <p>Methods may be called from any thread, and none blocks but {@link #close}. Futures are those of
 * {@link ReplicatedLog}.
 */
public final class Partitions implements AutoCloseable {
    /** Maximum number of partitions. */
    public static final int MAX_PARTITIONS = 4096;

    private static final Logger LOG = Loggers.of(Partitions.class);
    private static final Duration CLOSE = Duration.ofSeconds(2);

    private final HaNode node;
    private final String name;
    private final List<ReplicatedLog> logs = new CopyOnWriteArrayList<>();
    private final TaskLoop thread;
    private final Balancer balancer;
    private final List<Consumer<? super List<PartitionStatus>>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean joined;
    private volatile BalanceStatus balance = BalanceStatus.NONE;
    private volatile List<PartitionStatus> lastTable = List.of();
    private final Draining draining;
    private @Nullable String lastFailure;
    private volatile Registration withNode = () -> {};

    private Partitions(HaNode node, String name, Balancer.Settings settings) {
        this.node = node;
        this.name = name;
        draining = new Draining(node, name, logs);
        thread = new TaskLoop(node.internals().environment(), "handover-" + node.id() + "-partitions-" + name);
        balancer = new Balancer(node, logs, settings, new BalanceEvents(node, name, group(name, 0)), this::onThread);
    }

    private static GroupId group(String name, int partition) {
        return GroupId.of(name + "-" + partition);
    }

    /** Joins the groups, or leaves that to the node's container, and begins to balance. */
    private void begin(List<GroupId> groups, Supplier<List<StateMachine>> factory, Duration interval) {
        List<StateMachine> machines = factory.get();
        logs.addAll(PartitionOwners.of(node)
                .adopt(new PartitionOwners.Unjoined(
                        name,
                        groups,
                        machines,
                        () -> replaceStandIns(join(node, groups, machines)),
                        peer -> join(peer, groups, factory.get()),
                        this::close)));
        if (logs.isEmpty()) {
            logs.addAll(join(node, groups, machines));
            joined = true;
        }
        thread.every(interval, this::tick);
        withNode = node.internals().closeWithNode(this);
    }

    private List<ReplicatedLog> replaceStandIns(List<ReplicatedLog> replicas) {
        Iterator<ReplicatedLog> next = replicas.iterator();
        logs.replaceAll(standIn -> next.next());
        joined = true;
        return replicas;
    }

    private List<ReplicatedLog> join(HaNode member, List<GroupId> groups, List<StateMachine> machines) {
        NumberOfPartitions.agree(member.internals().environment(), member.records(), name, groups.size());
        List<ReplicatedLog> replicas = new ArrayList<>();
        try {
            for (GroupId group : groups) {
                if (machines.isEmpty()) {
                    member.leadership(group.value());
                    replicas.add(member.log(group).orElseThrow());
                } else {
                    replicas.add(member.join(group, machines.get(replicas.size())));
                }
            }
        } catch (RuntimeException e) {
            replicas.forEach(ReplicatedLog::close);
            throw e;
        }
        return replicas;
    }

    /**
     * Returns a builder for this instance's part.
     *
     * @param name name of the partitions, the same on every instance; partition {@code i} is the group {@code name-i}
     * @param count number of partitions, 1 to {@value #MAX_PARTITIONS}; the same on every instance, and permanent. Use
     *     several times as many as there will ever be instances. Too few cannot be spread evenly, and each costs as
     *     much as a group
     */
    public static Builder builder(HaNode node, String name, int count) {
        return new Builder(node, name, count);
    }

    /** Runs the end of a move on the balancer's thread, followed by a look at the new state. */
    private void onThread(Runnable task) {
        boolean taken = thread.execute(() -> {
            task.run();
            tick();
        });
        if (!taken) {
            LOG.debug("{} partitions are closed; the end of a move is not followed", node.id());
        }
    }

    private void tick() {
        if (closed.get()) {
            return;
        }
        if (!joined) {
            draining.notLooked(balance);
            return;
        }
        try {
            balance = balancer.tick();
            draining.completeIfDrained(balance);
            lastFailure = null;
            List<PartitionStatus> table = table();
            if (!table.equals(lastTable)) {
                lastTable = table;
                listeners.forEach(listener -> node.events().execute(() -> listener.accept(table)));
            }
        } catch (RuntimeException e) {
            draining.notLooked(balance);
            String failure = e.toString();
            if (!failure.equals(lastFailure)) { // logged once, and not ten times a second
                lastFailure = failure;
                LOG.error(
                        "{} partitions: a look at who leads what has failed, nothing is moved until one does not",
                        node.id(),
                        e);
            }
        }
    }

    /** Returns the name of the partitions. */
    public String name() {
        return name;
    }

    /** Returns the node of this instance. */
    public NodeId node() {
        return node.id();
    }

    /** Returns the number of partitions. */
    public int count() {
        return logs.size();
    }

    /** Returns the partition of a key: CRC-32C of its UTF-8 bytes, modulo the number of partitions. */
    public int partitionOf(String key) {
        return partitionOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the partition of a key: CRC-32C of its bytes, modulo the number of partitions. */
    public int partitionOf(byte[] key) {
        return partitionOf(key, logs.size());
    }

    static int partitionOf(byte[] key, int count) {
        CRC32C checksum = new CRC32C();
        checksum.update(key);
        return (int) (checksum.getValue() % count);
    }

    /** Returns the partition of a key and its leader, as far as this instance knows. */
    public PartitionStatus route(String key) {
        return status(partitionOf(key));
    }

    /** Returns this node's replica of a partition. Do not close it. */
    public ReplicatedLog log(int partition) {
        return logs.get(Objects.checkIndex(partition, logs.size()));
    }

    /** Submits a command to the partition of the key, from any instance; see {@link ReplicatedLog#submit}. */
    public CompletableFuture<byte[]> submit(String key, byte[] command) {
        return log(partitionOf(key)).submit(command);
    }

    /**
     * Makes a linearizable query in the partition of the key, on any instance; see {@link ReplicatedLog#query(byte[])}.
     */
    public CompletableFuture<byte[]> query(String key, byte[] query) {
        return log(partitionOf(key)).query(query);
    }

    /** Makes a query in the partition of the key; see {@link ReplicatedLog#query(byte[], Consistency)}. */
    public CompletableFuture<byte[]> query(String key, byte[] query, Consistency consistency) {
        return log(partitionOf(key)).query(query, consistency);
    }

    /**
     * Runs a task for each partition while this instance leads it, each on a thread of its own and with that
     * partition's fencing token. See {@link GroupLeadership#runWhileLeading}. The work is done at least once: the next
     * leader repeats what this one has not recorded as done.
     *
     * @param tasks returns the task of a partition; called once for each
     * @return ends the tasks and waits for them. So does closing the node
     */
    public Registration runWhileLeading(IntFunction<? extends LeaderTask> tasks) {
        List<LeaderTask> all =
                IntStream.range(0, count()).<LeaderTask>mapToObj(tasks).toList();
        List<Registration> running = IntStream.range(0, count())
                .mapToObj(i -> log(i).leadership().runWhileLeading(all.get(i)))
                .toList();
        return () -> running.forEach(Registration::close);
    }

    /** Returns the leader of each partition, as this instance sees it now. */
    public List<PartitionStatus> table() {
        List<PartitionStatus> table = new ArrayList<>();
        for (int i = 0; i < logs.size(); i++) {
            table.add(status(i));
        }
        return table;
    }

    private PartitionStatus status(int partition) {
        ReplicatedLog log = log(partition);
        GroupStatus status = log.status();
        Configuration configuration = status.configuration();
        return new PartitionStatus(
                partition,
                log.group(),
                Optional.ofNullable(status.leader()),
                configuration == null ? 0 : configuration.epoch(),
                configuration == null
                        ? List.of()
                        : configuration.inSync().stream().map(ReplicaId::node).toList());
    }

    /** Calls the listener with the table now and after every change, on the node's event thread. */
    public Registration onTable(Consumer<? super List<PartitionStatus>> listener) {
        listeners.add(listener);
        node.events().execute(() -> listener.accept(table()));
        return () -> listeners.remove(listener);
    }

    /** Returns the progress of the balancing, as of the last check. */
    public BalanceStatus balance() {
        return balance;
    }

    /**
     * Transfers all partitions of this instance, {@link Builder#movesAtMost} at a time, and accepts none until
     * {@link #resume} or the end of its node. The instance continues to follow, so no copy is lost. Use it for
     * maintenance without a stop. It drains the whole node ({@link HaNode#drain}), with all its groups. The instance
     * keeps, or takes over, partitions that no other instance can lead.
     *
     * @param timeout maximum time until this instance leads no partition, 1 ms to 1 day
     * @return completes when it leads no partition; fails with a {@link TransferRefusedException} if the time is over
     *     (draining continues) or the instance is resumed, and with a {@link ReplicaClosedException} if it is closed
     */
    public CompletableFuture<Void> drain(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "partitions " + name + ": timeout " + timeout + " is not between 1 ms and 1 day");
        }
        return node.internals().deliver(draining.begin(timeout));
    }

    /** Ends {@link #drain}, so that this instance gets its share again. Completes when the others can see it. */
    public CompletableFuture<Void> resume() {
        return node.internals().deliver(draining.resume());
    }

    /** Returns whether this instance is being drained. */
    public boolean isDraining() {
        return node.isDraining();
    }

    /** Completes when this instance is in sync in every partition; see {@link ReplicatedLog#awaitInSync}. */
    public CompletableFuture<Void> awaitInSync(Duration timeout) {
        return node.internals()
                .deliver(CompletableFuture.allOf(
                        logs.stream().map(log -> log.awaitInSync(timeout)).toArray(CompletableFuture<?>[]::new)));
    }

    /**
     * Stops the balancing by this instance. The replicas continue until the node is closed, which calls this
     * method and transfers what it leads. Blocks for two seconds at most, and not on its own thread. Closing twice has
     * no effect.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        withNode.close();
        listeners.clear();
        thread.shutdownNow();
        draining.close();
        thread.awaitEnd(CLOSE);
    }

    /**
     * Settings of an instance's part, the same on every instance. {@link #start} checks all of them. Weight and zone of
     * an instance are attributes of its node.
     */
    public static final class Builder {
        private final HaNode node;
        private final String name;
        private final int count;
        private @Nullable IntFunction<? extends StateMachine> stateMachines = partition -> {
            throw new IllegalArgumentException(
                    "no state machines given: call stateMachines of Partitions.Builder, or withoutState");
        };
        private IntUnaryOperator weights = partition -> 1;
        private IntFunction<Optional<String>> zones = partition -> Optional.empty();
        private int atMost = 4;
        private Duration delay = Duration.ofSeconds(30);
        private Duration interval = Duration.ofMillis(100);
        private LongSupplier nanoTime;

        private Builder(HaNode node, String name, int count) {
            this.node = Objects.requireNonNull(node, "node");
            this.name = Objects.requireNonNull(name, "name");
            this.count = count;
            nanoTime = node.internals().environment()::nanoTime;
        }

        /**
         * Sets the function that creates the state machine of each partition. {@link #start} calls it once for each.
         * Required, unless the partitions are {@link #withoutState}.
         */
        public Builder stateMachines(IntFunction<? extends StateMachine> value) {
            stateMachines = Objects.requireNonNull(value, "stateMachines");
            return this;
        }

        /**
         * Lets the partitions only divide work, such as the rows of a table. Each is then an {@linkplain
         * HaNode#leadership election}, with the patience of a job, and accepts no commands.
         */
        public Builder withoutState() {
            stateMachines = null;
            return this;
        }

        /**
         * Sets the weight of each partition, 1 to 1000; default 1. The weight of an instance is its attribute {@link
         * MemberAttributes#WEIGHT}.
         */
        public Builder weights(IntUnaryOperator value) {
            weights = Objects.requireNonNull(value, "weights");
            return this;
        }

        /**
         * Sets the zone in which each partition should be led while an instance there can; default: any. The zone of an
         * instance is {@link HaNode.Builder#zone}.
         */
        public Builder zones(IntFunction<Optional<String>> value) {
            zones = Objects.requireNonNull(value, "zones");
            return this;
        }

        /**
         * Sets how many partitions this instance transfers at the same time; default 4, from 1 to 64. Too small: a new
         * instance gets its share slowly; too big: many short pauses at once.
         */
        public Builder movesAtMost(int value) {
            atMost = value;
            return this;
        }

        /**
         * Sets how long to wait for an instance that was lost, or is not in sync everywhere yet, before the load is
         * balanced without it; default 30 s, up to a day. Its partitions are taken over at once in any case. Too small:
         * a restart moves the load twice; too big: after a loss, the instances that took over have more load for that
         * time. A disposable instance that has ended is not awaited, because it never returns.
         */
        public Builder delay(Duration value) {
            delay = value;
            return this;
        }

        /**
         * Sets how often the leaders are checked; default 100 ms, from 1 ms to 1 min. A move takes two checks. Too
         * small: unnecessary work; too big: load moves late.
         */
        public Builder interval(Duration value) {
            interval = value;
            return this;
        }

        /** For tests: the clock. */
        Builder nanoTime(LongSupplier value) {
            nanoTime = value;
            return this;
        }

        /**
         * Checks the settings, joins every partition and begins to take part. Blocks while logs are opened, and for
         * about a minute if the configuration store does not answer.
         *
         * <p>While a Spring application starts, it only checks the settings. The starter joins the partitions when the
         * application is ready. An earlier command or read joins them, and blocks for that.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message names the value and the remedy
         * @throws IllegalStateException if the partitions exist with another number, or the node has already joined one
         * @throws UncheckedIOException if the configuration store does not answer, or a log cannot be opened
         */
        public Partitions start() {
            within("partitions", count, 1, MAX_PARTITIONS);
            within("movesAtMost", atMost, 1, 64);
            within("delay in ms", TimeUnit.MILLISECONDS.convert(delay), 0, TimeUnit.DAYS.toMillis(1));
            within("interval in ms", TimeUnit.MILLISECONDS.convert(interval), 1, TimeUnit.MINUTES.toMillis(1));
            for (int i = 0; i < count; i++) {
                within("weight of partition " + i, weights.applyAsInt(i), 1, Placement.MAX_WEIGHT);
            }
            List<GroupId> groups =
                    IntStream.range(0, count).mapToObj(i -> group(name, i)).toList();
            IntFunction<? extends StateMachine> factory = stateMachines;
            Partitions started = new Partitions(
                    node,
                    name,
                    new Balancer.Settings(atMost, delay.toNanos(), interval.toNanos(), weights, zones, nanoTime));
            try {
                started.begin(
                        groups,
                        () -> factory == null
                                ? List.of()
                                : IntStream.range(0, count)
                                        .<StateMachine>mapToObj(factory)
                                        .toList(),
                        interval);
            } catch (RuntimeException e) {
                started.close();
                throw e;
            }
            return started;
        }

        private void within(String what, long value, long least, long most) {
            if (value < least || value > most) {
                throw new IllegalArgumentException(
                        "partitions " + name + ": " + what + " " + value + " is not between " + least + " and " + most);
            }
        }
    }
}
