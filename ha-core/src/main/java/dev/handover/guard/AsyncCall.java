package dev.handover.guard;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.retry.Retry;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An asynchronous call with its attempts, which run one at a time. */
final class AsyncCall<T extends @Nullable Object> {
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
        private volatile long lastElementNanos;

        Attempt(@Nullable Bulkhead permit, long begin, long stamp) {
            lasting = permit == layers.shared.bulkhead() ? permit : null;
            held = lasting == null ? permit : null;
            this.begin = begin;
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
            try {
                if (restored == null) {
                    reactive.subscribe(this::element);
                } else {
                    restored.get(() -> {
                        reactive.subscribe(this::element);
                        return reactive;
                    });
                }
            } catch (Throwable e) {
                reactive.completeExceptionally(e);
            }
        }

        private void element() {
            lastElementNanos = layers.time.nanos();
            emitted = true;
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
            layers.leave(lasting, -1);
            if (!end()) {
                return;
            }
            long nanos = layers.time.nanos() - begin;
            if (failure == null) {
                layers.succeeded(held, nanos, stamp, value);
                answered(value, value != null || !(stage instanceof ReactiveAttempt));
            } else {
                Throwable cause = Guard.unwrapped(failure);
                layers.failed(held, nanos, stamp, cause);
                retryOrFail(cause);
            }
        }

        @Override
        void expire() {
            if (emitted && layers.shared.limiter() != null && !isEnded()) { // it limits the wait for each element
                long left = lastElementNanos + layers.limitNanos() - layers.time.nanos();
                if (left > 0) {
                    layers.time.after(left, this::expire);
                    return;
                }
            }

            if (end()) {
                if (stage instanceof ExecutorCall<T> queued && queued.drop()) {
                    failed(layers.notBegun(held), true);
                    return;
                }
                GuardTimeoutException failure = layers.timedOut(held, layers.time.nanos() - begin, stamp);
                if (layers.interrupts()
                        || (stage instanceof ReactiveAttempt reactive
                                && (reactive.isStream() || layers.shared.limiter() != null))) {
                    cancelStage();
                }
                retryOrFail(failure);
            }
        }

        private void abandon() {
            if (end()) {
                if (emitted) {
                    layers.succeeded(held, layers.time.nanos() - begin, stamp, null);
                } else {
                    layers.abandoned(held);
                }
                cancelStage();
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
                future.cancel(true);
            }
        }
    }
}
