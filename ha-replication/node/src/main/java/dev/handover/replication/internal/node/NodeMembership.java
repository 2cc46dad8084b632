package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.internal.Mutex;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.disk.ElectionLog;
import dev.handover.replication.internal.disk.OpeningLog;
import dev.handover.replication.internal.history.ReplacedHistory;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.releases.Build;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.settings.Guarantees.Content;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.internal.state.NoStateMachine;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.storage.internal.LeftLog;
import dev.handover.replication.storage.internal.LogStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Joins and leaves groups, and announces them in the configuration store, with whether the node drains. Any thread. */
public final class NodeMembership {
    private static final Logger LOG = Loggers.of(NodeRuntime.class);

    private static final long FORGET_SECONDS = 30;
    private static final int MAX_ATTRIBUTES = 32;

    private static final int MAX_STARTING = 16;
    private static final int START_CHECKS = 40;
    private static final long START_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final NodeRuntime node;
    private final Environment environment;
    private final NodeId self;
    private final JoinedReplicas replicas;
    private final Path directory;
    private final ReplacedHistory replaced;
    private final NodeRuntime.LogStores logStores;
    /** Held while the groups or the announcement change, which includes the opening of a log. */
    private final Mutex lock;

    /** Groups with equal guarantees, such as partitions, share one line of the log. Guarded by the lock. */
    private final Set<Guarantees> logged = new HashSet<>();

    private final Set<GroupId> declined = new TreeSet<>();
    /** Groups that are declined until their next join. */
    private final Set<GroupId> stopped = new TreeSet<>();

    /** Attributes that are announced if there is room for them. Guarded by the lock. */
    private final Map<String, String> hints = new TreeMap<>();

    /** Elections that this node has given up, because it could not do their jobs. */
    private final Set<GroupId> avoided = new TreeSet<>();

    /** Elections that may not have come to rest yet. */
    private final Queue<Replica> starting = new ConcurrentLinkedQueue<>();

    private volatile boolean draining;
    private @Nullable Registration memberWatch;
    private Registration forgetting = () -> {};

    NodeMembership(NodeRuntime node, JoinedReplicas replicas, Path directory, NodeRuntime.LogStores logStores) {
        this.node = node;
        this.replicas = replicas;
        this.directory = directory;
        this.logStores = logStores;
        environment = node.environment();
        self = node.self();
        lock = new Mutex(environment);
        replaced = new ReplacedHistory(self, directory, node.configurationStore());
    }

    /** Returns the part that gives up what a recovery has replaced. */
    ReplacedHistory replaced() {
        return replaced;
    }

    /** Announces this node, and begins to watch for the others. */
    void start() {
        lock.lock();
        try {
            announce();
            memberWatch = node.configurationStore().membership().watch(node.peers()::members);
            forgetting = environment.timers().every(FORGET_SECONDS, TimeUnit.SECONDS, this::forgetGoneNodes);
        } finally {
            lock.unlock();
        }
    }

    private void forgetGoneNodes() {
        node.peers().forgetGone();
        node.loop()
                .tryRun(() -> replicas.all().forEach(replica -> replica.driver().forgetGoneNodes()));
    }

    /** Announces to all nodes whether this one drains. */
    public CompletableFuture<Void> drain(boolean wanted) {
        lock.lock();
        try {
            if (node.shutdown().hasBegun()) {
                return Answer.failed(
                        node.applier(), new ReplicaClosedException("node " + self + " is closed; start another"));
            }
            draining = wanted;
            return ApplicationFutures.of(environment, announce());
        } finally {
            lock.unlock();
        }
    }

    /** Announces that other nodes should lead the group, now or with its join. */
    public void decline(GroupId group) {
        decline(group, declined);
    }

    /** Announces that other nodes should lead the group until it is joined again. */
    public void declineStopped(GroupId group) {
        decline(group, stopped);
    }

    /** Announces that other nodes should lead the group, or withdraws that. */
    void avoid(GroupId group, boolean avoids) {
        lock.lock();
        try {
            if ((avoids ? avoided.add(group) : avoided.remove(group))
                    && !node.shutdown().hasBegun()) {
                announce();
            }
        } finally {
            lock.unlock();
        }
    }

    private void decline(GroupId group, Set<GroupId> groups) {
        lock.lock();
        try {
            if (groups.add(group)
                    && replicas.of(group) != null
                    && !node.shutdown().hasBegun()) {
                announce();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Announces an attribute if the node has room for another one. An empty value removes it. May block. */
    public void hint(String name, String value) {
        lock.lock();
        try {
            hints.put(name, value);
            if (!node.shutdown().hasBegun()) {
                announce();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sets a hint, also while the node closes, or removes it. Completes when other nodes can read it. */
    CompletableFuture<Void> flag(String name, BooleanSupplier holds) {
        lock.lock();
        try {
            String value = holds.getAsBoolean() ? "true" : "";
            boolean isNews = !value.equals(hints.put(name, value))
                    && !(value.isEmpty() && node.shutdown().hasBegun());
            return isNews ? announce() : CompletableFuture.completedFuture(null);
        } finally {
            lock.unlock();
        }
    }

    public boolean isDraining() {
        return draining;
    }

    private SortedMap<String, String> attributes() {
        TreeMap<String, String> all = new TreeMap<>(node.options().attributes());
        node.trust().announceIn(all);
        Set<GroupId> unwanted = new TreeSet<>(declined);
        unwanted.addAll(stopped);
        // With more, the node would decline all its groups.
        avoided.stream()
                .limit(Math.max(0, LeaderRanks.MAX_DECLINED - unwanted.size()))
                .forEach(unwanted::add);
        if (!unwanted.isEmpty()) {
            all.put(LeaderRanks.DECLINES, LeaderRanks.declining(unwanted));
        }
        if (draining) {
            all.put(MemberAttributes.DRAINING, "true");
        }
        List<Build> builds = new ArrayList<>();
        for (Replica replica : replicas.all()) {
            builds.add(replica.calls().checks().responder().build());
        }
        Build.announce(builds, all);
        hints.forEach((name, value) -> {
            if (!value.isEmpty() && all.size() < MAX_ATTRIBUTES) {
                all.put(name, value);
            }
        });
        return all;
    }

    private CompletableFuture<Void> announce() {
        Map<GroupId, UUID> logs = new TreeMap<>();
        for (Replica replica : replicas.all()) {
            logs.put(replica.group(), replica.self().logId());
        }
        InetSocketAddress address = node.transport().address();
        CompletableFuture<Void> visible = node.idCheck()
                .announce(new Member(
                        self,
                        address.getHostString(),
                        address.getPort(),
                        node.transport().protocolVersion(),
                        FeatureLevels.readable(node.options().protocol().featureLevel()),
                        logs,
                        attributes()));
        visible.whenComplete((done, failure) -> {
            if (failure != null && !node.shutdown().hasBegun() && node.idCheck().refusal() == null) {
                LOG.warn(
                        "[{}] could not announce itself in the configuration store, other nodes may not find it: {}",
                        self,
                        String.valueOf(failure));
            }
        });
        return visible;
    }

    /** Opens the log of the group, and starts its replica. Blocks. */
    public Replica join(GroupId group, StateMachine stateMachine) {
        awaitEarlierElections();
        lock.lock();
        try {
            if (node.shutdown().hasBegun()) {
                throw new ReplicaClosedException("[" + group + " " + self + "] the node is closed; start another");
            }
            if (replicas.of(group) != null) {
                throw new IllegalStateException("node " + self + " has joined group " + group
                        + " already; keep and use what the first join returned. A log can be closed and joined again");
            }
            String refusal = node.idCheck().refusal();
            if (refusal != null) {
                throw new IllegalStateException("[" + group + " " + self + "] " + refusal);
            }
            node.extensions().beforeJoin(group);
            node.groupLines().joined(group, stateMachine.unwrap() instanceof NoStateMachine);
            Replica replica = open(group, stateMachine);
            replica.extendWith(node.extensions().groupJoined(replica));
            replicas.add(replica);
            if (replica.guarantees().isElection()) {
                starting.add(replica);
            }
            stopped.remove(group);
            if (replica.guarantees().hasState() && logged.add(replica.guarantees())) {
                LOG.info("{} {}", replica.label(), replica.guarantees());
            }
            // Announced first, because the store lets a replica start only if no other process has announced the group
            // under this id.
            announce();
            node.loop().run(() -> start(replica));
            return replica;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits a moment while many elections are starting. Hundreds at once would spend the processors on heartbeats and
     * time-outs, and then all would take longer.
     */
    private void awaitEarlierElections() {
        for (int left = START_CHECKS; left > 0 && isBusyStarting(); left--) {
            environment.park(START_CHECK_NANOS);
        }
    }

    private boolean isBusyStarting() {
        starting.removeIf(replica -> !replica.driver().isStarting());
        return starting.size() >= MAX_STARTING && node.storeTrouble().isEmpty() && !node.isOwnThread();
    }

    /** On the event loop. */
    private void start(Replica replica) {
        node.loop().add(replica.driver());
        replica.extensions().starts(node.connected()); // the replica is notified of later connections
        replica.driver().start(node.connected());
        replica.ranks().updateRanks();
        String refusedMeanwhile = node.idCheck().refusal();
        if (refusedMeanwhile != null) {
            replica.shutdown().nodeFailed(refusedMeanwhile);
        }
    }

    private Replica open(GroupId group, StateMachine stateMachine) {
        Path place = directory.resolve(group.value());
        boolean isElection = stateMachine.unwrap() instanceof NoStateMachine;
        Topology topology = node.options().topology();
        if (!isElection && !topology.keepsState()) {
            throw new IllegalStateException("[" + group + " " + self + "] " + Topology.NO_STATE);
        } else if (isElection && topology.electsInMemory() && !Files.exists(place)) {
            // E1: an existing log may be the last member under a leader without a lease, so it is used once more
            return new Replica(
                    node, group, new ElectionLog(group, environment.randomUuid()), stateMachine, Content.NONE);
        }
        try {
            LogStore log = open(group, place);
            Content content = isElection && hasNoData(log)
                    ? Content.NONE
                    : stateMachine instanceof OwnCopy.Keys ? Content.SHARED_STATE : Content.STATE_MACHINE;
            return new Replica(node, group, log, stateMachine, content);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "[" + group + " " + self + "] cannot open the log in " + place + ": " + IoErrors.reason(e), e);
        }
    }

    private static boolean hasNoData(LogStore log) throws IOException {
        try {
            return ElectionLog.hasNoData(log);
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    /** Opens the log of a group, or a new one if a recovery or the other site has replaced its history. */
    private LogStore open(GroupId group, Path place) throws IOException {
        LogStore store =
                logStores.open(place, group, self, new OpeningLog(environment, group, self, node.events()::publish));
        SiteStart siteStart = node.siteStart();
        String left = replaced.whyLeft(group, store);
        if (left == null && siteStart != null) {
            left = siteStart.siteReturn().whyLeft(group, store.recovered(), place);
        }
        if (left == null) {
            return store;
        }
        store.endInOrder();
        store.close();
        LOG.warn("[{} {}] {}. It is kept in {}", group, self, left, LeftLog.setAside(place, left));
        return logStores.open(place, group, self, new OpeningLog(environment, group, self, node.events()::publish));
    }

    /** Removes replicas from this node's groups, and notifies the other nodes. Returns those that were still there. */
    List<Replica> remove(Collection<Replica> leaving) {
        lock.lock();
        try {
            List<Replica> removed = leaving.stream().filter(replicas::remove).toList();
            removed.forEach(replica -> node.runs().left(replica.group()));
            if (!removed.isEmpty() && !node.shutdown().hasBegun()) {
                announce();
            }
            return removed;
        } finally {
            lock.unlock();
        }
    }

    /** Stops watching for other nodes. */
    void unwatch() {
        lock.lock();
        try {
            forgetting.close();
            Registration watch = memberWatch;
            if (watch != null) {
                memberWatch = null;
                watch.close();
            }
        } finally {
            lock.unlock();
        }
    }
}
