package dev.handover.shared;

import dev.handover.CommandRejectedException;
import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaFaultedException;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Session;
import dev.handover.replication.internal.BlockingSession;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.HostedStateMachine.Host;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.shared.internal.adapters.RequestThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests and waits for answers. All requests of an instance share a session, so one whose outcome is unknown
 * never takes effect after a later one. The session is opened as soon as this instance is in sync. Calls before that
 * wait for it, for up to a minute, except on {@link RequestThreads}.
 */
final class SharedClient {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** A wait that only the command time-out ends. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final Duration FOR_EVER = Duration.ofDays(365);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private final Environment environment;
    private final ReplicatedLog log;
    /** Null if the log is wrapped. Readers then run on the node's thread instead of the caller's. */
    private final @Nullable OwnCopy ownCopy;

    private final SharedMachine machine;
    private final LevelGate gate;
    private final AsyncCalls async;
    private final CacheSizes cacheSizes = new CacheSizes();
    private final Reserve reserve = new Reserve();
    private final CacheAge cacheAge;
    private final CompletableFuture<Boolean> wasReady = new CompletableFuture<>();
    private final CompletableFuture<Supplier<Request>> first = new CompletableFuture<>();
    private volatile CompletableFuture<Session> session;
    /** The index up to which this copy needs the log to have all changes that callers have made. */
    private final AtomicLong ownIndex = new AtomicLong();
    /** An index that is applied here, also if it belongs to no command. */
    private volatile long appliedIndex;
    /** The last attempt to remove a doubt about the log's time. It soon completes normally. */
    private volatile CompletableFuture<?> timeCheck = CompletableFuture.completedFuture(true);

    SharedClient(ReplicatedLog log, SharedMachine machine) {
        environment = machine.environment();
        this.log = log;
        ownCopy = log instanceof OwnCopy own ? own : null;
        this.machine = machine;
        gate = new LevelGate(log, machine);
        async = new AsyncCalls(environment, this);
        cacheAge = new CacheAge(environment, log, machine::host, SharedClient::isOver);
        session = open();
        // A recovery without the configuration store knows the level only from a snapshot, which may be older.
        machine.levelUsed().thenCompose(used -> session()).thenRun(() -> gate.want("the content of the log"));
    }

    /**
     * Sets the request that is sent before all others. Its timestamp shows this instance the time of the log. If it
     * fails, the others are sent nevertheless. If the supplier throws, none is.
     */
    void start(Supplier<Request> request) {
        first.complete(request);
    }

    private CompletableFuture<Session> open() {
        return log.awaitReady(FOR_EVER)
                .thenCompose(inSync -> {
                    machine.ready();
                    cacheAge.confirm(environment.nanoTime());
                    wasReady.complete(true);
                    return log.openSession();
                })
                .thenCompose(open -> first.thenCompose(
                        request -> sendTimed(open, request.get()).handle((answer, failure) -> open)));
    }

    /** Returns the session, which is opened again if that has failed. */
    CompletableFuture<Session> session() {
        CompletableFuture<Session> present = session;
        return present.isCompletedExceptionally() ? openAgain() : present;
    }

    private synchronized CompletableFuture<Session> openAgain() {
        if (session.isCompletedExceptionally()) {
            session = open();
        }
        return session;
    }

    /**
     * Completes when this instance is in sync, or fails after a minute. It waits longer for a restart with a long store
     * lease: an application that fails to start would need several processes for that wait.
     */
    CompletableFuture<GroupStatus> ready() {
        return log.awaitReady(TIMEOUT).exceptionallyCompose(failure -> {
            HostedStateMachine.Host host = machine.host();
            Duration delay = host == null ? Duration.ZERO : host.restartDelay();
            return delay.isZero() ? CompletableFuture.failedFuture(cause(failure)) : log.awaitReady(delay);
        });
    }

    /** Waits until this instance has been in sync. */
    Session opened() {
        CompletableFuture<Session> opening = session();
        if (!opening.isDone() && RequestThreads.isCurrent()) {
            return await(opening, log.status().leaderless() == null ? timeout().toNanos() : 0, false);
        }
        if (!opening.isDone() && !machine.wasReady()) {
            await(ready(), UNLIMITED, false); // fails with the reason
        }
        return await(opening, TIMEOUT.toNanos(), false);
    }

    /** Runs the task once this instance has been in sync, possibly on one of the node's threads. */
    void whenReady(Runnable task) {
        wasReady.thenRun(task);
    }

    Reserve reserve() {
        return reserve;
    }

    CacheAge cacheAge() {
        return cacheAge;
    }

    Environment environment() {
        return environment;
    }

    ReplicatedLog log() {
        return log;
    }

    CacheSizes cacheSizes() {
        return cacheSizes;
    }

    AsyncCalls async() {
        return async;
    }

    Duration timeout() {
        Host host = machine.host();
        return host == null ? DEFAULT_TIMEOUT : host.commandTimeout();
    }

    /** Returns whether all commands are refused, because the other site leads. */
    boolean followsOtherSite() {
        Configuration configuration = log.status().configuration();
        return configuration != null && configuration.followsOtherSite();
    }

    /**
     * Returns whether the group has the feature level of the newer requests. It is cheap, does not block, and does not
     * make the level rise: only sending such a request does, and {@link #wantLevel}.
     */
    boolean hasLevel() {
        return gate.isOpen();
    }

    /**
     * Has the group raised to that level in the background, for a feature that can neither wait nor fail. This ends the
     * way back to preview 3. It is cheap and does not block; call it whenever {@link #hasLevel} is false. The first
     * failure is logged with its remedy.
     *
     * @param feature for the message, such as "a limit with a key"
     */
    void wantLevel(String feature) {
        gate.want(feature);
    }

    /**
     * Sends a request without blocking. A request that must follow this one is sent after its answer, because this one
     * may wait for its feature level, for up to the command time-out.
     */
    CompletableFuture<byte[]> send(Request request) {
        return session().thenCompose(open -> send(open, request));
    }

    private CompletableFuture<byte[]> send(Session open, Request request) {
        return send(request, open::submit);
    }

    private CompletableFuture<byte[]> send(Request plain, Function<byte[], CompletableFuture<byte[]>> submit) {
        Request request = cacheSizes.attach(plain);
        byte[] command = request.toBytes();
        return request.needsLevel()
                ? gate.open(request).thenCompose(reached -> submit.apply(command))
                : submit.apply(command);
    }

    /**
     * Does the same as {@link #send} for a request without a feature level, whose caller only waits for the future. No
     * thread of the node is woken for the answer. Call {@link #stopWaiting} if the wait ends early.
     */
    CompletableFuture<byte[]> sendAwaited(Request request) {
        BlockingSession blocking = blockingSession();
        return blocking == null ? send(request) : blocking.submitBlocking(request.toBytes());
    }

    /** Keeps later requests from overtaking this one. */
    void stopWaiting(CompletableFuture<?> answer) {
        BlockingSession blocking = blockingSession();
        if (blocking != null && !answer.isDone()) {
            blocking.stopWaiting(answer);
        }
    }

    private @Nullable BlockingSession blockingSession() {
        CompletableFuture<Session> present = session;
        return present.isDone()
                        && !present.isCompletedExceptionally()
                        && present.getNow(null) instanceof BlockingSession open
                ? open
                : null;
    }

    /** Does the same as {@link #send}, and uses the round trip to check this instance's estimate of the log's time. */
    CompletableFuture<byte[]> sendTimed(Request request) {
        CompletableFuture<byte[]> answer = session().thenCompose(open -> sendTimed(open, request));
        if (machine.doubtsTime()) {
            CompletableFuture<Boolean> ended = environment.newFuture();
            answer.whenComplete((bytes, failure) -> ended.complete(true));
            timeCheck = environment
                    .timers()
                    .completeOnTimeout(ended, false, SteadyClock.IGNORED_LAG_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(machine::timeCheckEnded);
        }
        return answer;
    }

    private CompletableFuture<byte[]> sendTimed(Session open, Request request) {
        long sentNanos = environment.nanoTime();
        return send(open, request)
                .thenCompose(answer -> open.read(() -> answer)) // the answer can arrive before the command
                .thenApply(answer -> {
                    machine.ownCommandApplied(environment.nanoTime() - sentNanos);
                    return answer;
                });
    }

    /** Returns whether this replica will never answer again. */
    static boolean isOver(Throwable failure) {
        Throwable cause = cause(failure);
        return !(cause instanceof HandoverException)
                || cause instanceof ReplicaClosedException
                || cause instanceof ReplicaFaultedException
                || cause instanceof CommandRejectedException;
    }

    /** Returns whether a request was not sent because it is longer than {@code maxCommandBytes}. */
    static boolean isTooLong(Throwable failure) {
        return cause(failure) instanceof IllegalArgumentException;
    }

    /** Returns whether a request was certainly not applied. */
    static boolean isRefusal(Throwable failure) {
        return cause(failure) instanceof HandoverException known && known.retry() == HandoverException.Retry.SAFE;
    }

    static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Runs the task, possibly a moment later, if this replica will never answer again. Sends no message. */
    void ifOver(Runnable task) {
        log.read(Consistency.LOCAL, () -> true).whenComplete((done, failure) -> {
            if (failure != null && isOver(failure)) {
                task.run();
            }
        });
    }

    /** Returns the answer to a request. Throws the {@link HandoverException} with which it fails. */
    byte[] submit(Request request) {
        return submit(request, UNLIMITED);
    }

    /** Does the same as {@link #submit(Request)}, and waits for at most this time. */
    byte[] submit(Request plain, long nanos) {
        Request request = cacheSizes.attach(plain);
        Session open = opened();
        byte[] command = request.toBytes();
        if (reserve.refuses(plain, command.length, machine.content())
                && read(() -> reserve.refuses(plain, command.length, machine.content()), nanos)) {
            throw fullBesidesReserve();
        }
        long nanosLeft = request.needsLevel() && !gate.isOpen() ? awaitLevel(request, nanos) : nanos;
        if (!(open instanceof BlockingSession blocking)) {
            return answered(open, await(open.submit(command), nanosLeft, true));
        }
        CompletableFuture<byte[]> answer = blocking.submitBlocking(command);
        try {
            return answered(open, await(answer, nanosLeft, true));
        } finally {
            if (!answer.isDone()) {
                blocking.stopWaiting(answer);
            }
        }
    }

    private byte[] answered(Session open, byte[] answer) {
        ownIndex.accumulateAndGet(open.position().index(), Math::max);
        if (answer[0] == Answers.FULL) {
            throw full(Answers.number(answer) + machine.content().otherBytes());
        }
        return answer;
    }

    /** Waits for the feature level, and returns what is left of this time and of the command time-out. */
    private long awaitLevel(Request request, long nanos) {
        long maxNanos = Math.min(nanos, timeout().toNanos());
        long beganNanos = environment.nanoTime();
        await(gate.open(request, maxNanos), UNLIMITED, false);
        return maxNanos - (environment.nanoTime() - beganNanos);
    }

    private OverloadedException fullBesidesReserve() {
        SharedContent now = machine.content();
        return full(now.limit() + now.otherBytes());
    }

    /** Returns the refusal of a shared state that has reached this size. */
    OverloadedException full(long bytes) {
        return machine.refusals()
                .refuse("group " + log.group() + " is full: an instance has room for "
                        + (Math.max(0, bytes) >> 20)
                        + " MiB of shared state in it. All shared states of a process together have"
                        + " a quarter of its heap. Remove entries or counters, or give all instances more memory (-Xmx)"
                        + (machine.roomsOfOtherSite().isEmpty() ? "" : ", also those of the other site"));
    }

    /** Reads the newest state, including everything that was acknowledged before. Waits for at most this time. */
    <T extends @Nullable Object> T read(Supplier<T> reader, long nanos) {
        return read(OwnCopy.ALL_KEYS, reader, nanos);
    }

    /** Does the same for a reader that looks only at this key of {@link CommandKeys}. */
    <T extends @Nullable Object> T read(int key, Supplier<T> reader, long nanos) {
        opened();
        if (ownCopy == null) {
            return await(log.read(Consistency.LINEARIZABLE, reader), nanos, false);
        }
        if (!ownCopy.isCurrent(key)) {
            await(ownCopy.whenCurrent(), nanos, false);
        }
        return reader.get();
    }

    /** Does the same as {@link #read} for entries with a time to live. It may call the reader twice. */
    <T extends @Nullable Object> T readEntries(Supplier<T> reader, long nanos) {
        return readEntries(OwnCopy.ALL_KEYS, reader, nanos);
    }

    /** Does the same for a reader that looks only at this key of {@link CommandKeys}. */
    <T extends @Nullable Object> T readEntries(int key, Supplier<T> reader, long nanos) {
        CompletableFuture<?> before = timeCheck;
        boolean wasChecked = before.isDone();
        T value = read(key, reader, nanos);
        CompletableFuture<?> after = timeCheck;
        if (wasChecked && after == before) {
            return value;
        }
        await(after, nanos, false);
        return reader.get();
    }

    /** Reads an entry of a cache. Returns null unless a lease or the leader confirms it, see {@link CacheAge}. */
    <T> @Nullable T readCached(String cache, String key, Supplier<@Nullable T> reader) {
        if (cacheAge.isCurrent(cache, key)) {
            return reader.get();
        }
        boolean mayExist = reader.get() != null || ownIndex.get() > machine.lastIndex();
        return mayExist && cacheAge.awaitConfirmation() ? reader.get() : null;
    }

    /**
     * Waits until this copy has all changes that callers on this instance have made. It usually has, because the leader
     * announces a commit before it answers.
     */
    void awaitOwnChanges() {
        catchUp(UNLIMITED);
    }

    /** Does the same as {@link #awaitOwnChanges()} for at most this time, and returns whether the copy has them. */
    boolean awaitOwnChanges(long nanos) {
        try {
            catchUp(nanos);
            return true;
        } catch (HandoverException behind) {
            return false;
        }
    }

    private void catchUp(long nanos) {
        long needed = ownIndex.get();
        if (needed > machine.lastIndex() && needed > appliedIndex) {
            if (needed > log.status().appliedIndex()) {
                await(opened().read(() -> true), nanos, false);
            }
            appliedIndex = needed;
        }
    }

    // ---- the same without blocking; the futures may complete on the node's own threads

    /** Completes when {@link #opened} would return. */
    CompletableFuture<Session> openedLater() {
        CompletableFuture<Session> opening = session();
        if (opening.isDone()) {
            return opening;
        }
        CompletableFuture<?> ready = machine.wasReady() ? CompletableFuture.completedFuture(true) : ready();
        return ready.thenCompose(inSync ->
                        environment.timers().orTimeout(opening.copy(), TIMEOUT.toNanos(), TimeUnit.NANOSECONDS))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        cause(failure) instanceof TimeoutException ? late(false) : cause(failure)));
    }

    /** Returns whether the request has to wait for its feature level, so that later ones could overtake it. */
    boolean awaitsLevel(Request request) {
        return cacheSizes.attach(request).needsLevel() && !gate.isOpen();
    }

    /** Does the same as {@link #submit(Request)}, for a caller that has waited for {@link #openedLater}. */
    CompletableFuture<byte[]> submitLater(Request request) {
        if (reserve.isKept() && reserve.refuses(request, request.toBytes().length, machine.content())) {
            return CompletableFuture.failedFuture(fullBesidesReserve());
        }
        Request.Key key = request instanceof Request.Set set ? new Request.Key(set.map(), set.key()) : null;
        return session().thenCompose(open -> send(
                        request,
                        command -> open instanceof BlockingSession own
                                ? own.submitInOrderOf(key, command)
                                : open.submit(command))
                .thenApply(answer -> answered(open, answer)));
    }

    /** Does the same as {@link #readEntries}, for a caller that has waited for {@link #openedLater}. */
    <T extends @Nullable Object> CompletableFuture<T> readEntriesLater(Supplier<T> reader) {
        CompletableFuture<?> before = timeCheck;
        boolean wasChecked = before.isDone();
        return log.read(Consistency.LINEARIZABLE, reader).thenCompose(value -> {
            CompletableFuture<?> after = timeCheck;
            return wasChecked && after == before
                    ? CompletableFuture.completedFuture(value)
                    : after.thenApply(checked -> reader.get());
        });
    }

    /** Does the same as {@link #readCached}. */
    <T> CompletableFuture<@Nullable T> readCachedLater(String cache, String key, Supplier<@Nullable T> reader) {
        if (cacheAge.isCurrent(cache, key)) {
            return CompletableFuture.completedFuture(reader.get());
        }
        return reader.get() != null || ownIndex.get() > machine.lastIndex()
                ? cacheAge.confirmation().thenApply(confirmed -> confirmed ? reader.get() : null)
                : CompletableFuture.completedFuture(null);
    }

    /** Calls the reader when {@link #awaitOwnChanges} would return. */
    <T extends @Nullable Object> CompletableFuture<T> readOwnChangesLater(Supplier<T> reader) {
        long needed = ownIndex.get();
        return needed > machine.lastIndex()
                        && needed > appliedIndex
                        && needed > log.status().appliedIndex()
                ? session().thenCompose(open -> open.read(reader))
                : CompletableFuture.completedFuture(reader.get());
    }

    // ---- waiting

    /** Creates a future that refuses a wait on the node's threads, like the node's own futures. */
    <T extends @Nullable Object> CompletableFuture<T> newFuture() {
        return session() instanceof Answer<?> own ? own.newIncompleteFuture() : environment.newFuture();
    }

    /** Waits for the outcome of a change for at most this time, and fails like {@link #submit(Request)}. */
    <T> T awaitChange(CompletableFuture<T> outcome, long nanos) {
        return await(outcome, nanos, true);
    }

    private HandoverException late(boolean changes) {
        String late = "group " + log.group() + " has not answered in time (" + log + ")";
        return changes
                ? new OutcomeUnknownException(late + "; the change may take effect")
                : new NotLeaderException(late + "; nothing has changed, try again");
    }

    private <T extends @Nullable Object> T await(CompletableFuture<T> future, long nanos, boolean changes) {
        try {
            return nanos == UNLIMITED ? environment.get(future) : environment.get(future, nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof HandoverException known) {
                throw known;
            }
            throw new IllegalStateException("group " + log.group() + ": " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw late(changes);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("group " + log.group()
                    + ": this thread was interrupted before the answer arrived; a change may take effect");
        }
    }
}
