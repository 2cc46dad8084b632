package dev.handover.spring.internal.lifecycle;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.internal.Timers;
import dev.handover.replication.CommandCallback;
import dev.handover.replication.Consistency;
import dev.handover.replication.EventLoopLog;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.LogPosition;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.SnapshotStatus;
import dev.handover.replication.StateMachine;
import dev.handover.replication.TransferResult;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.observation.LogObservations;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of a group that is joined after the bean has been created, when the application is ready (see
 * {@link HandoverLifecycle}). Earlier calls wait until the group is joined, for the command timeout at most. A command
 * that times out in this way was certainly not applied.
 */
public final class ManagedLog implements ReplicatedLog {
    /** Remedy if the data directory cannot be used. */
    public static final String OWN_DIRECTORY =
            "If that does not say what to do: give each process a directory of its own, on a disk that it can write"
                    + " to.";

    private static final UUID NO_LOG = new UUID(0, 0);
    private static final StateMachine NONE = command -> new byte[0];

    private final GroupId group;
    private final StateMachine stateMachine;
    private final HaNode node;
    private final Duration commandTimeout;
    private final LogObservations observations;
    private final CompletableFuture<ReplicatedLog> joined = new CompletableFuture<>();
    private final AtomicBoolean joining = new AtomicBoolean();
    private volatile BooleanSupplier awaitsRestart = () -> false;

    /** Joins all partitions that this group belongs to; null if it is no partition. */
    private volatile @Nullable Runnable joinsPartitions;

    ManagedLog(
            String group,
            StateMachine stateMachine,
            HaNode node,
            HandoverProperties properties,
            LogObservations observations) {
        this.group = GroupId.of(group);
        this.stateMachine = stateMachine;
        this.node = node;
        this.commandTimeout = properties.commandTimeoutOrDefault();
        this.observations = observations;
    }

    boolean refusesOnlyCommands() {
        return node.internals().refusesOnlyCommands(group);
    }

    /** Returns the log of an election, which has no state machine. */
    static ManagedLog ofElection(
            String name, HaNode node, HandoverProperties properties, LogObservations observations) {
        return new ManagedLog(name, NONE, node, properties, observations);
    }

    /** Joins the group, unless that has been done. Opens and verifies the log on the disk before it returns. */
    void join() {
        Runnable partitions = joinsPartitions;
        if (partitions != null) {
            partitions.run();
        } else {
            join(() -> joinOn(node, stateMachine));
        }
    }

    /** Leaves the join to the partitions, which also happens at the first call. They answer with {@link #joinedAs}. */
    void joinsWith(Runnable partitions) {
        joinsPartitions = partitions;
    }

    void joinedAs(ReplicatedLog replica) {
        join(() -> replica);
    }

    /** Joins the group with the state machine as it is, and returns the node's own log. */
    ReplicatedLog joinUnobserved() {
        join(() -> node.join(group, stateMachine));
        return joined.join();
    }

    private void join(Supplier<ReplicatedLog> how) {
        if (joining.compareAndSet(false, true)) {
            try {
                joined.complete(how.get());
            } catch (UncheckedIOException e) {
                throw unusableDirectory(node.isDisposable(), e);
            }
        }
    }

    /** Returns the error that names the property from which the node has its directory. */
    public static InvalidPropertyException unusableDirectory(boolean isTemporary, UncheckedIOException failure) {
        return isTemporary
                ? new InvalidPropertyException(
                        "handover.temporary-directory",
                        failure,
                        "Name a directory that this process can write to, with enough free space. With a read-only"
                                + " file system, mount a volume.")
                : new InvalidPropertyException("handover.data-directory", failure, OWN_DIRECTORY);
    }

    void awaitsRestartWhile(BooleanSupplier condition) {
        awaitsRestart = condition;
    }

    /** Returns whether all disposable instances were lost, so that no instance serves the group at present. */
    boolean awaitsRestart() {
        return awaitsRestart.getAsBoolean();
    }

    boolean isDisposable() {
        return node.isDisposable();
    }

    /** Lets all calls fail with this reason, unless the group has been joined. */
    void refuse(String reason) {
        if (joining.compareAndSet(false, true)) {
            joined.completeExceptionally(new ReplicaClosedException(reason));
        }
    }

    /** Joins the group on a node, which may be another one of the test's cluster. */
    public ReplicatedLog joinOn(HaNode member, StateMachine machine) {
        if (isElection()) {
            member.leadership(group.value());
            return member.log(group).orElseThrow();
        }
        return member.join(group, observations.stateMachine(group, machine));
    }

    /** Returns whether the group exists only for its leadership. */
    boolean isElection() {
        return stateMachine == NONE;
    }

    /**
     * Gives up the leadership of these groups for good, so that it leads none while the rest of the application
     * ends. Shared states are left out: if all instances stop, the slowest one must be able to lead them.
     */
    CompletableFuture<Void> prepareClose(Duration timeout, Predicate<GroupId> groups) {
        return node.prepareClose(timeout, other -> groups.test(other) && !isSharedState(other));
    }

    /** Ends the plain Java jobs of these groups. While runs finish on the node, its other groups move. */
    CompletableFuture<?> stopJobs(Predicate<GroupId> groups) {
        return node.internals().jobs().stopAll(groups);
    }

    /** Returns whether a job is in progress on the node, also one in plain Java. */
    boolean nodeHasCalls() {
        return joined() != null && node.internals().runs().hasCalls();
    }

    boolean isSharedState() {
        return isSharedState(group);
    }

    private boolean isSharedState(GroupId other) {
        return SharedState.sample(node, other).isPresent();
    }

    /** Returns the node's log; null before the group has been joined. */
    @Nullable
    ReplicatedLog joined() {
        return joined.isDone() && !joined.isCompletedExceptionally() ? joined.join() : null;
    }

    /** Runs the action once the group has been joined. It must not block. */
    public void whenJoined(Runnable action) {
        joined.thenRun(action);
    }

    public StateMachine stateMachine() {
        return stateMachine;
    }

    private <T> CompletableFuture<T> with(Function<ReplicatedLog, CompletableFuture<T>> call) {
        ReplicatedLog log = joined();
        return log != null ? call.apply(log) : later(commandTimeout, call);
    }

    private <T> CompletableFuture<T> later(Duration timeout, Function<ReplicatedLog, CompletableFuture<T>> call) {
        if (joinsPartitions != null && !joining.get()) {
            join();
        }
        CompletableFuture<ReplicatedLog> waiting = joined.copy();
        Timers.SHARED.after(
                TimeUnit.NANOSECONDS.convert(timeout),
                TimeUnit.NANOSECONDS,
                () -> waiting.completeExceptionally(new NotLeaderException("group " + group
                        + " was not joined within "
                        + timeout + ": it is when the application is ready (handover.join). Who needs it earlier, in an"
                        + " ApplicationRunner say, sets handover.join=start")));
        return waiting.thenCompose(call);
    }

    @Override
    public GroupId group() {
        return group;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return observations.submit(this, command, wrapped -> with(log -> log.submit(wrapped)));
    }

    /** Uses the default, which goes through the observed variant with an array and a future. */
    @Override
    public void submit(ByteBuffer command, CommandCallback callback) {
        ReplicatedLog.super.submit(command, callback);
    }

    /**
     * Uses the default, which observes each command with its own future. Answers are therefore delivered one by one.
     */
    @Override
    public EventLoopLog onEventLoop(Executor eventLoop) {
        return ReplicatedLog.super.onEventLoop(eventLoop);
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query) {
        return query(query, Consistency.LINEARIZABLE);
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Consistency consistency) {
        return observations.read(this, () -> with(log -> log.query(query, consistency)));
    }

    @Override
    public <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader) {
        return observations.read(this, () -> with(log -> log.read(consistency, reader)));
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration maxStaleness) {
        return observations.read(this, () -> with(log -> log.query(query, maxStaleness)));
    }

    @Override
    public <T> CompletableFuture<T> read(Duration maxStaleness, Supplier<T> reader) {
        return observations.read(this, () -> with(log -> log.read(maxStaleness, reader)));
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, LogPosition after) {
        return observations.read(this, () -> with(log -> log.query(query, after)));
    }

    @Override
    public <T> CompletableFuture<T> read(LogPosition after, Supplier<T> reader) {
        return observations.read(this, () -> with(log -> log.read(after, reader)));
    }

    @Override
    public CompletableFuture<Session> openSession() {
        return with(ReplicatedLog::openSession).thenApply(session -> observations.session(this, session));
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        return with(ReplicatedLog::snapshot);
    }

    @Override
    public long timeMillis() {
        ReplicatedLog log = joined();
        return log != null ? log.timeMillis() : ReplicatedLog.super.timeMillis();
    }

    @Override
    public boolean hasEnded(NodeId other) {
        ReplicatedLog log = joined();
        return log != null && log.hasEnded(other);
    }

    /** Returns the log's status. Before the group has been joined, the role is RECOVERING and nothing else is known. */
    @Override
    public GroupStatus status() {
        ReplicatedLog log = joined();
        return log != null
                ? log.status()
                : new GroupStatus(
                        new ReplicaId(node.id(), NO_LOG),
                        Role.RECOVERING,
                        0,
                        null,
                        null,
                        0,
                        0,
                        0,
                        null,
                        List.of(),
                        SnapshotStatus.NONE,
                        null,
                        0,
                        null,
                        0,
                        null);
    }

    @Override
    public Registration onStatus(Consumer<GroupStatus> listener) {
        ReplicatedLog log = joined();
        return log != null ? log.onStatus(listener) : new LaterRegistration(listener);
    }

    /**
     * Returns the leadership. Before the group has been joined, this instance does not lead, and the returned object
     * follows the log that will be joined.
     */
    @Override
    public GroupLeadership leadership() {
        ReplicatedLog log = joined();
        return log != null ? log.leadership() : ReplicatedLog.super.leadership();
    }

    @Override
    public CompletableFuture<GroupStatus> awaitInSync(Duration timeout) {
        ReplicatedLog log = joined();
        return log != null ? log.awaitInSync(timeout) : later(timeout, it -> it.awaitInSync(timeout));
    }

    @Override
    public CompletableFuture<GroupStatus> awaitReady(Duration timeout) {
        ReplicatedLog log = joined();
        return log != null ? log.awaitReady(timeout) : later(timeout, it -> it.awaitReady(timeout));
    }

    @Override
    public CompletableFuture<GroupStatus> awaitLeader(Duration timeout) {
        ReplicatedLog log = joined();
        return log != null ? log.awaitLeader(timeout) : later(timeout, it -> it.awaitLeader(timeout));
    }

    @Override
    public CompletableFuture<TransferResult> transferTo(NodeId target) {
        return with(log -> log.transferTo(target));
    }

    @Override
    public CompletableFuture<TransferResult> handOver() {
        return with(ReplicatedLog::handOver);
    }

    @Override
    public CompletableFuture<GroupStatus> removeMember(NodeId member) {
        return with(log -> log.removeMember(member));
    }

    @Override
    public CompletableFuture<GroupStatus> admitMember(NodeId member) {
        return with(log -> log.admitMember(member));
    }

    @Override
    public void close() {
        refuse("group " + group + " was never joined by " + node.id()
                + ": the application has ended before; use another instance");
        ReplicatedLog log = joined();
        if (log != null) {
            log.close();
        }
    }

    /** Closes logs of one node, so that their changes share the writes to the store. */
    static void closeTogether(Collection<ManagedLog> logs) {
        List<ManagedLog> open =
                logs.stream().filter(log -> log.joined() != null).toList();
        logs.stream().filter(log -> !open.contains(log)).forEach(ManagedLog::close);
        if (!open.isEmpty()) {
            open.get(0)
                    .node
                    .internals()
                    .leave(open.stream().map(ManagedLog::group).toList());
        }
    }

    @Override
    public String toString() {
        ReplicatedLog log = joined();
        return log != null ? log.toString() : group + "@" + node.id() + " not joined yet";
    }

    /** Registers the listener as soon as the group is joined, unless the registration has been closed by then. */
    private final class LaterRegistration implements Registration {
        private @Nullable Registration registration;
        private boolean closed;

        LaterRegistration(Consumer<GroupStatus> listener) {
            joined.thenAccept(log -> begin(log, listener));
        }

        private synchronized void begin(ReplicatedLog log, Consumer<GroupStatus> listener) {
            if (!closed) {
                registration = log.onStatus(listener);
            }
        }

        @Override
        public synchronized void close() {
            closed = true;
            if (registration != null) {
                registration.close();
            }
        }
    }
}
