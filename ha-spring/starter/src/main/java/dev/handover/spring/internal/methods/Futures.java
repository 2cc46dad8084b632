package dev.handover.spring.internal.methods;

import dev.handover.internal.Timers;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Converts futures into ones that notify their callers. Some futures, such as those of an executor, have no callbacks,
 * so they are polled. Polling needs no thread for each future, and its interval grows with the time that the future
 * takes.
 */
public final class Futures {
    private static final long SHORTEST_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Futures() {}

    /**
     * Returns a future that completes when the given one is done, at most 20 ms later. Cancelling it cancels the given
     * one.
     */
    @SuppressWarnings("unchecked")
    static CompletableFuture<@Nullable Object> completable(Future<?> future) {
        if (future instanceof CompletionStage<?> stage) {
            return ((CompletionStage<@Nullable Object>) stage).toCompletableFuture();
        }
        Watched watched = new Watched(future);
        watched.poll();
        return watched;
    }

    /** Returns the cause with which a future or stage failed, without the wrapping exception. */
    public static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean wrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapper && cause != null ? cause : failure;
    }

    private static final class Watched extends CompletableFuture<@Nullable Object> {
        private final Future<?> future;
        private final long begin = System.nanoTime();

        Watched(Future<?> future) {
            this.future = future;
        }

        private void poll() {
            if (future.isDone()) {
                take();
            } else if (!isDone()) {
                long wait = Math.max(SHORTEST_NANOS, Math.min(LONGEST_NANOS, (System.nanoTime() - begin) / 16));
                Timers.SHARED.after(wait, TimeUnit.NANOSECONDS, this::poll);
            }
        }

        private void take() {
            try {
                complete(future.get());
            } catch (ExecutionException e) {
                completeExceptionally(unwrapped(e));
            } catch (CancellationException e) {
                super.cancel(false);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                completeExceptionally(e);
            }
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            future.cancel(mayInterrupt);
            return super.cancel(mayInterrupt);
        }
    }
}
