package dev.handover.shared;

import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.shared.KeyOrder.Access;
import dev.handover.shared.KeyOrder.Ticket;
import dev.handover.shared.Request.Key;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the asynchronous calls of one shared state: bounds their number and time, orders them by key, and completes
 * their futures on threads where the application may block. Never blocks. Any thread.
 */
final class AsyncCalls {
    static final int MAX_CALLS = 16_384;
    static final long MAX_BYTES = 64L << 20;

    private static final int WAITING_THREADS = 16;
    private static final Duration IDLE = Duration.ofSeconds(1);
    /** A call waits up to one command time-out each for earlier calls, for a feature level, and for its answer. */
    private static final int TIMEOUTS_OF_A_CALL = 3;

    /** What a call needs and does. */
    enum Kind {
        /** Reads this instance's copy, also before it is in sync. */
        LOCAL_READ,
        READ,
        /** Passes one command to the session when it starts. */
        WRITE,
        /** May change something, in any number of steps. */
        UPDATE
    }

    /**
     * One call with its encoded arguments.
     *
     * @param key null if the call is not ordered with others
     * @param bytes the size of the values that the call holds
     * @param start may run on the node's own threads, so it neither blocks nor runs code of the application
     * @param result converts the outcome, and may run a codec
     */
    record Operation<A extends @Nullable Object, T extends @Nullable Object>(
            @Nullable Key key,
            Kind kind,
            long bytes,
            Function<Progress, CompletableFuture<A>> start,
            Function<A, T> result) {}

    /** The time of a call that has started. */
    interface Progress {
        /** Returns the end of its command time-out. */
        long deadlineNanos();

        /** Throws if its caller already has a failure. It must then send no further command. */
        void checkAwaited();
    }

    private final Environment environment;
    private final SharedClient calls;
    private final KeyOrder order = new KeyOrder();
    private final StageThreads threads;
    private final Executor waitingThreads;
    // Guarded by this object.
    private int pendingCalls;
    private long pendingBytes;
    /** The wait until this instance is in sync, which all calls during it share. */
    private volatile @Nullable CompletableFuture<?> opening;

    AsyncCalls(Environment environment, SharedClient calls) {
        this.environment = environment;
        this.calls = calls;
        threads = calls.log() instanceof OwnCopy node
                ? node.stageThreads()
                : new StageThreads(environment, "handover-stage", () -> false); // a wrapper hides the node
        waitingThreads = environment.newPool("handover-async-turn", WAITING_THREADS, IDLE);
    }

    /** Returns the threads for functions and codecs of the application. */
    Executor threads() {
        return threads;
    }

    /** Returns the threads that wait for the turn of a contended key. They cannot delay the results of other calls. */
    Executor waitingThreads() {
        return waitingThreads;
    }

    /** Returns the size of the values in a request. */
    static long bytes(Request request) {
        if (request instanceof Request.Atomic atomic) {
            return atomic.batch().changes().stream()
                    .mapToLong(AsyncCalls::bytes)
                    .sum();
        }
        return request instanceof Request.Set set && set.value() != null ? set.value().length : 0;
    }

    static long bytes(Batch.Change change) {
        return change instanceof Batch.Put put ? put.value().length : 0;
    }

    /** Begins a call. The future also gets the exceptions of {@code arguments}, which runs on this thread. */
    <A extends @Nullable Object, T extends @Nullable Object> CompletableFuture<T> call(
            Supplier<Operation<A, T>> arguments) {
        CompletableFuture<T> result = calls.newFuture();
        Call<A, T> call;
        CompletableFuture<?> ready;
        try {
            call = new Call<>(arguments.get(), result);
            ready = call.operation.kind == Kind.LOCAL_READ ? CompletableFuture.completedFuture(null) : opened();
            admit(call.operation.bytes);
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
            return result;
        }
        call.begin(ready);
        Throwable refusal = call.failure;
        if (refusal != null) { // needs no other thread, which a simulated process no longer has after its end
            result.completeExceptionally(refusal);
        }
        return result;
    }

    private CompletableFuture<?> opened() {
        CompletableFuture<?> present = opening;
        if (present == null || present.isCompletedExceptionally()) {
            present = calls.openedLater();
            opening = present;
        }
        return present;
    }

    private void admit(long bytes) {
        if (threads.isOverloaded()) {
            throw new OverloadedException("group " + calls.log().group() + ": stages block the threads that complete"
                    + " futures; nothing has changed. Move slow stages to an executor of your own");
        }
        synchronized (this) {
            if (pendingCalls < MAX_CALLS && (bytes == 0 || pendingBytes < MAX_BYTES)) {
                pendingCalls++;
                pendingBytes += bytes;
                return;
            }
        }
        throw new OverloadedException("group " + calls.log().group() + " has too many asynchronous calls in progress on"
                + " this instance (at most " + MAX_CALLS + ", with " + (MAX_BYTES >> 20) + " MiB of values); nothing"
                + " has changed. Wait for earlier calls, for example with the concurrency of flatMap");
    }

    private synchronized void release(long bytes) {
        pendingCalls--;
        pendingBytes -= bytes;
    }

    /** Returns whether no call takes memory. */
    synchronized boolean isIdle() {
        return pendingCalls == 0 && pendingBytes == 0 && order.size() == 0;
    }

    private final class Call<A extends @Nullable Object, T extends @Nullable Object> implements Progress {
        final Operation<A, T> operation;
        private final Thread caller = Thread.currentThread();
        private final CompletableFuture<T> result;
        private final CompletableFuture<Boolean> started = new CompletableFuture<>();
        /** False if the time has ended first. Not the same as the result, which the application may cancel. */
        private final CompletableFuture<Boolean> inTime = new CompletableFuture<>();

        private @Nullable Ticket ticket;
        private volatile long deadlineNanos;
        volatile @Nullable Throwable failure;

        Call(Operation<A, T> operation, CompletableFuture<T> result) {
            this.operation = operation;
            this.result = result;
        }

        void begin(CompletableFuture<?> ready) {
            CompletableFuture<?> timed = ready.whenComplete((open, thrown) -> limitTime());
            if (operation.key == null) {
                start(timed);
                return;
            }
            Access access =
                    switch (operation.kind) {
                        case LOCAL_READ, READ -> Access.READ;
                        case WRITE -> timed.isDone() ? Access.WRITE : Access.ALONE;
                        case UPDATE -> Access.ALONE;
                    };
            Ticket own = new Ticket(operation.key, access, () -> start(timed));
            ticket = own;
            order.enter(own);
            if (!started.isDone()) {
                timed.thenRun(() -> limitWait(own, operation.key));
            }
        }

        private void limitTime() {
            long nanos = Math.min(calls.timeout().toNanos(), Long.MAX_VALUE / 2 / TIMEOUTS_OF_A_CALL);
            deadlineNanos = environment.nanoTime() + nanos;
            environment
                    .timers()
                    .completeOnTimeout(inTime, false, TIMEOUTS_OF_A_CALL * nanos, TimeUnit.NANOSECONDS)
                    .thenAccept(ended -> {
                        if (!ended) {
                            result.completeExceptionally(late());
                        }
                    });
        }

        private void limitWait(Ticket own, Key key) {
            long nanos = calls.timeout().toNanos() / 5 * 4; // as long as a blocking compute waits
            environment
                    .timers()
                    .completeOnTimeout(started, false, nanos, TimeUnit.NANOSECONDS)
                    .thenAccept(hasStarted -> {
                        if (!hasStarted && order.withdraw(own)) {
                            threads.execute(caller, () -> deliver(CompletableFuture.failedFuture(notStarted(key))));
                        }
                    });
        }

        private void start(CompletableFuture<?> timed) {
            started.complete(true);
            CompletableFuture<A> outcome = timed.thenCompose(open -> {
                checkAwaited();
                return operation.start.apply(this);
            });
            outcome.whenComplete((value, thrown) -> {
                failure = thrown == null ? null : SharedClient.cause(thrown);
                if (ticket != null) {
                    order.leave(ticket);
                }
                threads.execute(caller, () -> deliver(outcome));
            });
        }

        private void deliver(CompletableFuture<A> outcome) {
            release(operation.bytes);
            outcome.thenApply(operation.result).whenComplete((value, thrown) -> {
                inTime.complete(true);
                if (thrown == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(SharedClient.cause(thrown));
                }
            });
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }

        @Override
        public void checkAwaited() {
            if (inTime.isDone()) {
                throw late();
            }
        }

        private OverloadedException notStarted(Key key) {
            return new OverloadedException("map '" + key.map() + "': a call for '" + key.key() + "' was not started:"
                    + " earlier calls of this instance for the key have not ended within the command time-out of "
                    + calls.timeout() + " (" + calls.log() + "). Try again, or spread the calls over more keys");
        }

        private HandoverException late() {
            String late = "group " + calls.log().group() + ": an asynchronous call has not ended within "
                    + TIMEOUTS_OF_A_CALL + " times the command time-out of " + calls.timeout() + ". If functions or"
                    + " dependent stages block for long, move that work to an executor of your own";
            return operation.kind == Kind.WRITE || operation.kind == Kind.UPDATE
                    ? new OutcomeUnknownException(late + "; the change may take effect")
                    : new NotLeaderException(late + "; nothing has changed");
        }
    }
}
