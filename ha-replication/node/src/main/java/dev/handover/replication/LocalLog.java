package dev.handover.replication;

import dev.handover.CommandRejectedException;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.OverloadedException;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.Role;
import dev.handover.StaleReadException;
import dev.handover.internal.Environment;
import dev.handover.internal.RefusedEpoch;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.SharedStateLevel;
import dev.handover.replication.internal.calls.CallerSession;
import dev.handover.replication.internal.calls.Copies;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.calls.PayloadPool;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.MachineHost;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.replica.ReplicaCalls;
import dev.handover.replication.internal.requests.LeasedCopy;
import dev.handover.replication.internal.requests.Reads;
import dev.handover.replication.internal.runs.Move.Calls;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.internal.state.SnapshotQuestion;
import dev.handover.replication.internal.status.StatusBoard;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.Delivery;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.replication.protocol.internal.LogEntry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The user's view of a {@link Replica}. */
final class LocalLog implements ReplicatedLog, Environment.Holder, SharedStateLevel.Holder, OwnCopy {
    private static final int MAX_SESSIONS = 4096;
    private static final Duration MAX_STALENESS = Duration.ofDays(30);

    private final NodeRuntime node;
    private final Environment environment;
    private final Replica replica;
    private final ReplicaCalls calls;
    private final Reads reads;
    private final StateMachine stateMachine;
    private final @Nullable Consumer<byte[]> check;
    private final long commandTimeoutNanos;
    private final AtomicInteger sessions;
    /** Null in the {@linkplain #direct view} for Handover's own use. */
    private final Delivery.@Nullable Route route;

    private final LocalLog direct;

    LocalLog(NodeRuntime node, Replica replica, StateMachine stateMachine) {
        this(
                node,
                replica,
                stateMachine,
                stateMachine.commandCheck(),
                new AtomicInteger(),
                new Delivery.Route(node.applier(), node.applier().deliveries().threads()));
        HostedStateMachine hosted = replica.hosted();
        if (hosted != null) {
            boolean continuesLog = replica.store().recovered().lastIndex() > 0;
            hosted.attach(
                    new MachineHost(replica, stateMachine instanceof HostedStateMachine ? this : null, continuesLog));
        }
    }

    private LocalLog(
            NodeRuntime node,
            Replica replica,
            StateMachine stateMachine,
            @Nullable Consumer<byte[]> check,
            AtomicInteger sessions,
            Delivery.@Nullable Route route) {
        this.node = node;
        environment = node.environment();
        this.replica = replica;
        calls = replica.calls();
        reads = calls.reads();
        this.stateMachine = stateMachine;
        this.check = check;
        commandTimeoutNanos = node.options().timeouts().command().toNanos();
        this.sessions = sessions;
        this.route = route;
        direct = route == null ? this : new LocalLog(node, replica, stateMachine, check, sessions, null);
    }

    @Override
    public <T> T direct(Class<T> type) {
        return type.cast(direct);
    }

    @Override
    public StageThreads stageThreads() {
        return node.applier().deliveries().threads();
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<T> future) {
        return route == null ? future : route.deliver(future);
    }

    @Override
    public Environment environment() {
        return environment;
    }

    @Override
    public SharedStateLevel sharedStateLevel() {
        return replica.levelRequests();
    }

    @Override
    public GroupId group() {
        return replica.group();
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return deliver(submit(command, calls.commands().own(), false, null));
    }

    /**
     * @param blocks whether the calling thread only waits for the future, and gives the array away
     * @param order see {@link Submission#order}
     */
    CompletableFuture<byte[]> submit(byte[] command, CallerSession session, boolean blocks, @Nullable Object order) {
        EventLoopPort port = session.port;
        Submission.Future future = new Submission.Future(port == null ? node.applier() : port);
        HandoverException refusal =
                check == null ? enter(command.length) : enterChecked(ByteBuffer.wrap(command), check);
        if (refusal == null) {
            Submission submission = newSubmission(session, future);
            submission.payload(blocks ? command : Copies.of(command));
            submission.blocks = blocks;
            submission.order = order;
            refusal = post(submission);
        }
        if (refusal != null) {
            future.completeExceptionally(refusal);
        }
        return future;
    }

    @Override
    public void submit(ByteBuffer command, CommandCallback callback) {
        submit(command, callback, calls.commands().own());
    }

    void submit(ByteBuffer command, CommandCallback callback, CallerSession session) {
        Objects.requireNonNull(callback, "callback");
        HandoverException refusal = check == null ? enter(command.remaining()) : enterChecked(command, check);
        if (refusal == null) {
            Submission submission = newSubmission(session, callback);
            calls.payloads().place(command, submission);
            refusal = post(submission);
        }
        if (refusal != null) {
            EventLoopPort.call(callback, null, refusal);
        }
    }

    void stopWaiting(CallerSession session, Object future) {
        node.loop().run(() -> calls.commands().stopWaiting(session, future));
    }

    /** Does the same as {@link #enter} if the state machine accepts the command. */
    private @Nullable HandoverException enterChecked(ByteBuffer command, Consumer<byte[]> accepts) {
        if (command.remaining() <= node.options().commands().maxBytes()) {
            byte[] copy = new byte[command.remaining()];
            command.get(command.position(), copy);
            try {
                accepts.accept(copy);
            } catch (CommandRejectedException e) {
                return new CommandRejectedException(String.valueOf(e.getMessage())); // without the internal cause
            }
        }
        return enter(command.remaining());
    }

    /** Admits a command of this length. Returns the reason if it is refused, and null otherwise. */
    private @Nullable HandoverException enter(int bytes) {
        int limit = node.options().commands().maxBytes();
        if (bytes > limit) {
            throw new IllegalArgumentException(replica.label() + " a command of " + bytes
                    + " bytes is longer than maxCommandBytes, " + limit + "; send less, or raise it on every node");
        }
        HandoverException ended = replica.endReason();
        if (ended != null) {
            return ended;
        }
        HandoverException removal = replica.removal();
        HandoverException refusal = removal != null ? removal : calls.siteRefusal();
        refusal = refusal != null ? refusal : stagesRefusal();
        if (refusal != null) {
            return refusal;
        }
        return calls.admission().enter(bytes) ? null : overloaded("commands and reads are in progress here");
    }

    private Submission newSubmission(CallerSession session, CommandCallback callback) {
        return new Submission(session, LogEntry.Kind.COMMAND, environment.nanoTime() + commandTimeoutNanos, callback);
    }

    /** Passes the command to the event loop. Returns the reason if it is refused, and null otherwise. */
    private @Nullable HandoverException post(Submission submission) {
        if (!node.loop().postQuietly(submission)) {
            submission.leave();
            return closed();
        }
        EventLoopPort port = submission.session.port;
        if (port != null) {
            port.stepAfterTurn();
        } else if (!node.applier().isCurrentThread()) {
            node.loop().stepSoon();
        } // otherwise, the applier helps the event loop after all callbacks
        return null;
    }

    PayloadPool payloads() {
        return calls.payloads();
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Consistency consistency) {
        return read(consistency, asks(query));
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration maxStaleness) {
        return read(maxStaleness, asks(query));
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, LogPosition after) {
        return read(after, asks(query));
    }

    /**
     * Returns a reader for the query. Query and answer are copied, so that neither side sees later changes of the
     * other's array.
     */
    Supplier<byte[]> asks(byte[] query) {
        byte[] copy = Copies.of(query);
        return () -> Copies.ofAnswer(stateMachine.query(Copies.of(copy)));
    }

    @Override
    public <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader) {
        return deliver(read(reader, read -> begin(read, consistency, null)));
    }

    @Override
    public boolean isCurrent(int key) {
        LeasedCopy copy = replica.driver().leasedCopy();
        return copy != null
                && copy.isCurrent(key)
                && replica.endReason() == null
                && !node.applier().isCurrentThread(); // a read there is a mistake, also if it need not wait
    }

    @Override
    public CompletableFuture<?> whenCurrent() {
        return read(() -> true, read -> {
            read.hasWaiter = true;
            begin(read, Consistency.LINEARIZABLE, null);
        });
    }

    /** Reads for a caller's event loop, in its session. */
    <T> CompletableFuture<T> read(Consistency consistency, Supplier<T> reader, CallerSession session) {
        EventLoopPort port = Objects.requireNonNull(session.port, "port");
        CompletableFuture<T> answer = new Answer<>(port);
        read(reader, read -> begin(read, consistency, port))
                .whenComplete((result, failure) ->
                        port.ended((nothing, none) -> EventLoopPort.complete(answer, result, failure), null, null));
        return answer;
    }

    /**
     * Passes a local read to the applier, and a linearizable one to the event loop of the node.
     *
     * @param port the caller's event loop, which wakes the node's loop after its turn; null for other callers
     */
    private void begin(ReadRequest<?> read, Consistency consistency, @Nullable EventLoopPort port) {
        if (consistency == Consistency.LOCAL) {
            node.applier().ask(read, () -> replica.appliedState().read(0, read));
            return;
        }
        HandoverException removal = replica.removal();
        if (removal != null) {
            read.fail(removal);
        } else if (!node.loop().postQuietly(read)) {
            read.fail(closed());
        } else if (port != null) {
            port.stepAfterTurn();
        } else if (replica.leases().periodNanos() == 0
                || read.hasWaiter && !replica.standing().role().leads()) {
            node.loop().stepSoon();
        } else {
            node.loop().wakeForTasks(); // there is probably nothing to send
        }
    }

    @Override
    public EventLoopLog onEventLoop(Executor eventLoop) {
        EventLoopPort port =
                new EventLoopPort(node.loop(), node.applier(), Objects.requireNonNull(eventLoop, "eventLoop"));
        return new LocalEventLoopLog(this, calls.commands().newSession(port));
    }

    @Override
    public <T> CompletableFuture<T> read(Duration maxStaleness, Supplier<T> reader) {
        if (maxStaleness.isNegative() || maxStaleness.isZero() || maxStaleness.compareTo(MAX_STALENESS) > 0) {
            throw new IllegalArgumentException("maxStaleness " + maxStaleness + " is not above zero and at most "
                    + MAX_STALENESS + "; what must miss nothing reads LINEARIZABLE, what may be of any age LOCAL");
        }
        return deliver(read(reader, read -> node.applier()
                .ask(read, () -> replica.appliedState().localReads().read(read, maxStaleness))));
    }

    @Override
    public <T> CompletableFuture<T> read(LogPosition after, Supplier<T> reader) {
        try {
            after.checkLineage(replica);
        } catch (StaleReadException e) {
            return deliver(failed(e));
        }
        return deliver(readAfter(after.index(), reader));
    }

    private <T> CompletableFuture<T> readAfter(long index, Supplier<T> reader) {
        return read(reader, read -> node.applier()
                .ask(read, () -> replica.appliedState().localReads().readAfter(index, read)));
    }

    /**
     * Reads a state that includes everything that the session has seen. Afterwards, the session has also seen the state
     * of this read.
     */
    <T> CompletableFuture<T> read(CallerSession session, Supplier<T> reader) {
        Objects.requireNonNull(reader, "reader");
        return readAfter(session.knownIndex(), () -> {
            T result = reader.get();
            session.acknowledged(replica.appliedState().appliedIndex());
            return result;
        });
    }

    LogPosition position(CallerSession session) {
        UUID lineage = replica.lineage();
        long index = session.knownIndex();
        return lineage == null || index == 0 ? LogPosition.START : new LogPosition(lineage, index);
    }

    private <T> CompletableFuture<T> read(Supplier<T> reader, Consumer<ReadRequest<T>> begin) {
        Objects.requireNonNull(reader, "reader");
        HandoverException ended = replica.endReason();
        HandoverException refusal = ended != null ? ended : stagesRefusal();
        if (refusal != null) {
            return failed(refusal);
        }
        ReadRequest<T> read = new ReadRequest<>(reads, environment.nanoTime() + commandTimeoutNanos, true, reader);
        if (!read.enter(calls.admission())) {
            return failed(overloaded("commands and reads are in progress here"));
        }
        begin.accept(read);
        return read.future;
    }

    /** Returns the reason if the application's stages lag too far behind for a further call, and null otherwise. */
    private @Nullable OverloadedException stagesRefusal() {
        if (route == null) {
            return null;
        }
        int waiting = route.waiting().get();
        int max = calls.admission().maxCount();
        if (!route.threads().isOverloaded()
                && (waiting == 0 || waiting + calls.admission().count() < max)) {
            return null;
        }
        return new OverloadedException(replica.label() + " stages block the threads that complete futures, or are too"
                + " slow; " + waiting + " futures wait for them (maxPendingCommands is " + max + "). The call was not"
                + " applied. Submit less at a time, or move slow stages to an executor of your own");
    }

    private OverloadedException overloaded(String what) {
        return new OverloadedException(replica.label() + " " + calls.admission().count() + " " + what + ", at most "
                + calls.admission().maxCount() + " (maxPendingCommands) with "
                + node.options().commands().maxPendingBytes()
                + " bytes (maxPendingBytes) may be; it was not applied, try again when some are answered");
    }

    private <T> CompletableFuture<T> failed(RuntimeException reason) {
        return Answer.failed(node.applier(), reason);
    }

    private ReplicaClosedException closed() {
        return new ReplicaClosedException(replica.label() + " was closed; join the group again, or use another node");
    }

    @Override
    public CompletableFuture<Session> openSession() {
        HandoverException ended = replica.endReason();
        if (ended != null) {
            return failed(ended);
        }
        if (sessions.incrementAndGet() > MAX_SESSIONS) {
            sessions.decrementAndGet();
            return failed(new OverloadedException(
                    replica.label() + " " + MAX_SESSIONS + " sessions are open here; close some, or share them"));
        }
        CompletableFuture<Session> opened = new Answer<>(node.applier());
        opened.complete(new LocalSession(this, calls.commands().newSession(), route == null ? null : route.ordered()));
        return deliver(opened);
    }

    void sessionClosedByUser() {
        sessions.decrementAndGet();
    }

    ReplicaClosedException sessionClosed() {
        return new ReplicaClosedException(replica.label() + " the session was closed; open another");
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        return deliver(SnapshotQuestion.ask(replica, replica.appliedState().snapshots()));
    }

    @Override
    public GroupStatus status() {
        GroupStatus now = replica.status();
        if (now.role() != Role.LEADER || !RefusedEpoch.is(now.termEpoch())) {
            return now;
        }
        // Every check of the leadership comes here, also through a log that wraps this one.
        RefusedEpoch.forget();
        if (now.epoch() > now.termEpoch()) {
            replica.news().renewTerm(now);
        }
        return replica.status();
    }

    @Override
    public long timeMillis() {
        HostedStateMachine hosted = replica.hosted();
        return hosted != null
                ? hosted.timeMillis(node.wallClockMillis())
                : node.wallClockMillis() - replica.board().clock().differenceMillis();
    }

    @Override
    public boolean hasEnded(NodeId other) {
        return node.peers().hasEnded(other);
    }

    @Override
    public Registration onStatus(Consumer<GroupStatus> listener) {
        return replica.news().subscribe(listener);
    }

    @Override
    public GroupLeadership leadership() {
        return new GroupLeadership(
                this, node.options().timeouts().failure(), replica.shutdown().leaderWork());
    }

    @Override
    public CompletableFuture<GroupStatus> awaitInSync(Duration timeout) {
        return await(true, true, timeout);
    }

    @Override
    public CompletableFuture<GroupStatus> awaitReady(Duration timeout) {
        return await(!replica.node().options().protocol().learner(), true, timeout);
    }

    @Override
    public CompletableFuture<GroupStatus> awaitLeader(Duration timeout) {
        return await(false, false, timeout);
    }

    private CompletableFuture<GroupStatus> await(boolean inSync, boolean applied, Duration timeout) {
        StatusBoard.Waiter waiter = new StatusBoard.Waiter(replica.board(), inSync, applied, timeout);
        if (!node.loop().post(waiter)) {
            waiter.future.completeExceptionally(closed());
        }
        return deliver(waiter.future);
    }

    @Override
    public CompletableFuture<TransferResult> transferTo(NodeId target) {
        return transfer(Objects.requireNonNull(target, "target"));
    }

    @Override
    public CompletableFuture<TransferResult> handOver() {
        return transfer(null);
    }

    private CompletableFuture<TransferResult> transfer(@Nullable NodeId target) {
        Supplier<CompletableFuture<TransferResult>> ask =
                () -> calls.leadershipTransfers().ask(target);
        return deliver(
                awaitsRuns(target)
                        ? node.shutdown().jobs().afterRuns(group(), ask).copy()
                        : ask.get());
    }

    /** With a patience, the successor waits instead. A transfer that has no successor must not cost a run. */
    private boolean awaitsRuns(@Nullable NodeId target) {
        if (replica.guarantees().hasState()
                || !leadership().patience().isZero()
                || !node.runs().of(group()).has(Calls.TICKS)) {
            return false;
        }
        List<NodeId> heirs = ReplicaLimits.heirs(status());
        return target == null ? !heirs.isEmpty() : heirs.contains(target);
    }

    @Override
    public CompletableFuture<GroupStatus> removeMember(NodeId member) {
        return deliver(calls.memberChanges().ask(Objects.requireNonNull(member, "member"), true));
    }

    @Override
    public CompletableFuture<GroupStatus> admitMember(NodeId member) {
        return deliver(calls.memberChanges().ask(Objects.requireNonNull(member, "member"), false));
    }

    @Override
    public void close() {
        node.shutdown().leave(replica);
    }

    /** Returns whether the node has left the group. */
    boolean hasEnded() {
        return node.replica(group()) != replica;
    }

    @Override
    public String toString() {
        return replica.label() + " " + replica.situation();
    }
}
