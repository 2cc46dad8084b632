package dev.handover.guard;

import dev.handover.guard.internal.ReactiveAttempt;
import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.retry.Retry;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** An asynchronous call with its attempts, which run one at a time. */
final class AsyncCall<T extends @Nullable Object> {
    private static final Logger LOG = Loggers.of(Guard.class);
    private static final CompletableFuture<Boolean> NO_THREAD = CompletableFuture.completedFuture(true);

    private final Layers layers;
    private final boolean idempotent;
    private final boolean control;
    private final boolean pastBreaker;
    private final Supplier<? extends CompletionStage<T>> call;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Retry.@Nullable AsyncContext<T> context;
    /** Null if no attempt can begin on another thread. */
    private final @Nullable CallerContext caller;

    private volatile @Nullable Attempt current;
    private volatile boolean beaten;

    /** Creates a call; {@code retry} is null for a call without retries. */
    AsyncCall(
            Layers layers,
            @Nullable Retry retry,
            boolean idempotent,
            boolean control,
            boolean pastBreaker,
            Supplier<? extends CompletionStage<T>> call) {
        this.layers = layers;
        this.idempotent = idempotent;
        this.control = control;
        this.pastBreaker = pastBreaker;
        this.call = call;
        context = retry == null ? null : retry.asyncContext();
        caller = retry == null && layers.shared.rateLimiter() == null
                ? null
                : CallerContext.capture(layers.shared.propagators());
    }

    CompletableFuture<T> start() {
        if (context != null) {
            layers.retries.called();
        }
        attempt(null);
        if (!result.isDone()) {
            result.whenComplete((value, failure) -> abandon());
        }
        return result;
    }

    /** Starts a call that the observer can cancel while its first attempt begins. */
    void start(Consumer<CompletableFuture<T>> observer) {
        result.whenComplete((value, failure) -> abandon());
        observer.accept(result);
        start();
    }

    /** Cancels the call because another one has answered first, which is no failure of this one. */
    void cancelAsBeaten() {
        beaten = true;
        result.cancel(true);
    }

    /** Ends the current attempt, because the result was completed or cancelled from outside. */
    private void abandon() {
        Attempt known = current;
        if (known != null) {
            known.abandon();
        }
    }

    private void attempt() {
        attempt(caller);
    }

    /** Begins an attempt; {@code restored} is null on the caller's own thread. */
    private void attempt(@Nullable CallerContext restored) {
        if (result.isDone()) {
            return;
        }
        long stamp = layers.shared.stamp();
        long wait;
        try {
            wait = layers.admit(pastBreaker, stamp);
        } catch (RuntimeException | Error e) {
            refused(e);
            return;
        }
        if (wait > 0) {
            layers.time.after(wait, () -> enter(stamp, caller));
        } else {
            enter(stamp, restored);
        }
    }

    private void refused(Throwable refusal) {
        if (layers.shared.refused(refusal)) {
            failed(refusal, idempotent);
        } else {
            result.completeExceptionally(refusal);
        }
    }

    private void enter(long stamp, @Nullable CallerContext restored) {
        if (result.isDone()) {
            layers.abandoned(null);
            return;
        }
        Attempt attempt;
        try {
            attempt = new Attempt(layers.enter(control, pastBreaker, stamp), layers.time.nanos(), stamp);
        } catch (RuntimeException | Error e) { // a refusal, or the application's rate limit has failed
            refused(e);
            return;
        }
        current = attempt;
        attempt.begin(restored);
        if (result.isDone()) {
            attempt.abandon(); // completed while the attempt began
        }
    }

    @SuppressWarnings("NullAway") // null only if T is nullable
    private void answered(@Nullable T value, boolean hasValue) {
        long wait = context == null || !hasValue ? -1 : layers.retryResultIn(context, value, idempotent);
        if (wait >= 0) {
            layers.time.after(wait, this::attempt);
            return;
        }
        try {
            if (context != null) {
                layers.completed(context);
            }
            result.complete(value);
        } catch (RuntimeException e) { // thrown if the retry settings demand it
            result.completeExceptionally(e);
        }
    }

    /**
     * Repeats or ends the call after a failure. {@code repeatable} says that the call is idempotent, or that this
     * attempt never began.
     */
    private void failed(Throwable failure, boolean repeatable) {
        long wait = context == null ? -1 : layers.retryIn(context, failure, repeatable);
        if (wait < 0) {
            result.completeExceptionally(failure);
        } else {
            layers.time.after(wait, this::attempt);
        }
    }

    /** One attempt. It ends exactly once: with its stage, at the time limit, or when its result is no longer needed. */
    private final class Attempt extends Deadlines.Timed {
        private final @Nullable Bulkhead held;
        /** A permit of the application's bulkhead, which a call that was given up keeps until its stage completes. */
        private final @Nullable Bulkhead lasting;

        private final long begin;
        private final long stamp;
        private final AtomicBoolean ended = new AtomicBoolean();
        private volatile @Nullable CompletionStage<T> stage;
        private volatile boolean emitted;
        /** When the wait for the next element of a stream began. */
        private volatile long waitingSince;

        private volatile long firstElementNanos;
        /** Whether the first element was counted as a success, because the breaker waited for its probes. */
        private volatile boolean counted;
        /** Completes when the thread has returned that runs the call or subscribes; null if none is known. */
        private volatile @Nullable CompletableFuture<Boolean> returned;

        Attempt(@Nullable Bulkhead permit, long begin, long stamp) {
            lasting = permit == layers.shared.bulkhead() ? permit : null;
            held = lasting == null ? permit : null;
            this.begin = begin;
            waitingSince = begin;
            this.stamp = stamp;
        }

        private void begin(@Nullable CallerContext restored) {
            CompletionStage<T> begun;
            try {
                begun = Objects.requireNonNull(
                        restored == null ? call.get() : restored.get(call), "the call gave no stage");
            } catch (GuardFullException e) { // the executor has refused the task
                layers.leave(lasting, -1);
                if (end()) {
                    layers.abandoned(held);
                    result.completeExceptionally(e);
                }
                return;
            } catch (Throwable e) {
                completed(null, e);
                return;
            }
            if (begun instanceof ExecutorCall<T> queued) {
                queued.answersBefore = layers.late.overdue() > 0 ? -1 : layers.answers();
                returned = queued.returned;
            }
            stage = begun;
            begun.whenComplete(this::completed);
            if (layers.deadlines != null && !isEnded()) {
                layers.deadlines.enter(this);
            }
            if (isEnded()) {
                cancelStage(); // another thread ended the attempt before it could see the stage
            } else if (begun instanceof ReactiveAttempt reactive) {
                subscribe(reactive, restored);
            }
        }

        private void subscribe(ReactiveAttempt reactive, @Nullable CallerContext restored) {
            CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
            returned = subscribed;
            reactive.onWait = () ->
                    waitingSince = layers.hasDefaultLimit || reactive.delivering ? layers.time.nanos() : waitingSince;
            try {
                if (restored == null) {
                    reactive.subscribe(() -> element(reactive));
                } else {
                    restored.get(() -> {
                        reactive.subscribe(() -> element(reactive));
                        return reactive;
                    });
                }
            } catch (Throwable e) {
                reactive.completeExceptionally(e);
            }
            subscribed.complete(true);
        }

        private void element(ReactiveAttempt stream) {
            waitingSince = layers.time.nanos();
            stream.demand.decrementAndGet();
            layers.silence.end();
            if (!emitted) {
                firstElementNanos = waitingSince - begin;
                counted = layers.isProbing() && !isEnded();
                emitted = true;
                if (counted) {
                    layers.succeeded(null, firstElementNanos, stamp, null);
                }
            }
        }

        /** Returns the time until the answer, which for a stream is its first element. */
        private long latency() {
            return emitted ? firstElementNanos : layers.time.nanos() - begin;
        }

        private void succeeded(@Nullable T value) {
            if (counted) {
                layers.leave(held, latency());
            } else {
                layers.succeeded(held, latency(), stamp, value);
            }
        }

        /** Returns how much longer a stream may wait for an element; 0 if the time limit covers the whole call. */
        private long leftForElement(ReactiveAttempt stream) {
            boolean perElement = layers.hasDefaultLimit || layers.shared.limiter() != null;
            boolean paused = stream.delivering || (layers.hasDefaultLimit && emitted && stream.demand.get() == 0);
            return perElement ? layers.limitNanos() - (paused ? 0 : layers.time.nanos() - waitingSince) : 0;
        }

        /** A stream is not repeated after an element, because its subscriber would get elements twice. */
        private void retryOrFail(Throwable failure) {
            if (emitted) {
                result.completeExceptionally(failure);
            } else {
                failed(failure, idempotent);
            }
        }

        private void completed(@Nullable T value, @Nullable Throwable failure) {
            if (lasting != null && stage instanceof ExecutorCall<T> running) {
                running.returned.thenRun(() -> layers.leave(lasting, -1));
            } else {
                layers.leave(lasting, -1);
            }
            if (!end()) {
                return;
            }
            if (failure == null) {
                succeeded(value);
                answered(value, value != null || !(stage instanceof ReactiveAttempt));
            } else {
                Throwable cause = Guard.unwrapped(failure);
                layers.failed(held, latency(), stamp, cause);
                retryOrFail(cause);
            }
        }

        @Override
        void expire() {
            if (stage instanceof ReactiveAttempt stream && !isEnded()) {
                long left = leftForElement(stream);
                if (left > 0) {
                    layers.time.after(left, this::expire);
                    return;
                }
            }

            if (end()) {
                long nanos = layers.time.nanos() - begin;
                if (drop()) {
                    failed(layers.notBegun(held, nanos, waitedForHangingCalls()), true);
                    return;
                }
                boolean isStream = stage instanceof ReactiveAttempt reactive && reactive.isStream();
                GuardTimeoutException failure = layers.timedOut(held, latency(), stamp, isStream);
                if (layers.interrupts()
                        || isStream
                        || (stage instanceof ReactiveAttempt && layers.shared.limiter() != null)) {
                    cancelStage();
                }
                release(nanos);
                retryOrFail(failure);
            }
        }

        private void abandon() {
            if (!end()) {
                return;
            }
            long nanos = layers.time.nanos() - begin;
            if (emitted) {
                succeeded(null);
                cancelStage();
                return;
            }
            // Resilience4j's operators do not count a cancelled subscription, so the application's breaker must not.
            boolean counts = !beaten && !(stage instanceof ReactiveAttempt && layers.shared.breaker() != null);
            boolean causedByService = !drop() || waitedForHangingCalls();
            layers.givenUp(nanos, counts && causedByService && layers.isHang(result.isCancelled()));
            cancelStage();
            release(nanos);
        }

        /** Removes the call from its executor's queue. Returns false if it is in none. */
        private boolean drop() {
            return stage instanceof ExecutorCall<T> queued && queued.drop();
        }

        /** In a burst against a healthy service, no call is overdue at first, and answers arrive during the wait. */
        private boolean waitedForHangingCalls() {
            return stage instanceof ExecutorCall<T> queued
                    && (queued.answersBefore < 0 || queued.answersBefore == layers.answers());
        }

        /**
         * Returns the permit of an attempt that was given up after this time, unless it blocks a thread. A stage alone
         * withholds nothing, because its reply may be lost for good.
         */
        private void release(long nanos) {
            CompletionStage<T> known = stage;
            CompletableFuture<Boolean> thread = Objects.requireNonNullElse(returned, NO_THREAD);
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            if (known != null) {
                known.whenComplete((value, failure) -> thread.thenAccept(end::complete));
            }
            if (known == null || end.isDone()) {
                layers.leave(held, -1);
            } else if (thread.isDone() && lasting == null) {
                layers.leave(held, -1);
                layers.late.withoutThread.incrementAndGet();
                end.thenRun(layers.late.withoutThread::decrementAndGet);
            } else {
                long left = layers.limiter == null ? Long.MAX_VALUE : layers.limitNanos() - nanos;
                layers.late.add(held, lasting != null, layers.permits(), lasting == null ? thread : end, left);
            }
        }

        private boolean end() {
            return ended.compareAndSet(false, true);
        }

        @Override
        boolean isEnded() {
            return ended.get();
        }

        private void cancelStage() {
            CompletionStage<T> known = stage;
            if (known instanceof CompletableFuture<T> future) { // other stages cannot be cancelled
                try {
                    future.cancel(true);
                } catch (UnsupportedOperationException e) { // a minimal stage, such as that of completedStage
                    LOG.trace("guard '{}': the stage of a call cannot be cancelled", layers.name, e);
                }
            }
        }
    }
}
