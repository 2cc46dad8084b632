package dev.handover.guard;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A call on a thread of an executor. If it is given up before it has begun, it is never carried out. */
final class ExecutorCall<T extends @Nullable Object> extends CompletableFuture<T> {
    /** Completes when the call occupies no thread and never will. A cancellation does not mean that. */
    final CompletableFuture<Boolean> returned = new CompletableFuture<>();

    /** The guard's answers when the call was queued; -1 if other calls were overdue then. Set before it is shared. */
    long answersBefore;

    private final Callable<? extends T> call;
    private final boolean interrupting;
    private final Time time;
    private final long limitNanos;
    private final long queuedNanos;
    /** Set by the thread that carries out the call or by the one that gives it up, whichever comes first. */
    private final AtomicBoolean taken = new AtomicBoolean();

    private volatile @Nullable Future<?> task;

    /** Creates a call that must begin within the limit; {@link Long#MAX_VALUE} for no limit. */
    ExecutorCall(Callable<? extends T> call, boolean interrupting, Time time, long limitNanos) {
        this.call = call;
        this.interrupting = interrupting;
        this.time = time;
        this.limitNanos = limitNanos;
        queuedNanos = time.nanos();
    }

    /** Submits the call to the executor. */
    ExecutorCall<T> in(ExecutorService executor) {
        Future<?> queued = executor.submit(() -> {
            if (time.nanos() - queuedNanos < limitNanos && taken.compareAndSet(false, true)) {
                run();
            }
            return null; // if it is too late, the guard drops the call soon
        });
        task = queued;
        if (isCancelled()) {
            queued.cancel(interrupting); // cancelled before the task was known
        }
        return this;
    }

    private void run() {
        try {
            T value = call.call();
            returned.complete(true);
            complete(value);
        } catch (Throwable e) {
            returned.complete(true);
            completeExceptionally(e);
            if (e instanceof Error error) {
                throw error; // the executor's thread must see it, too
            }
        }
    }

    /**
     * Gives the call up if it has not begun.
     *
     * @return whether it will certainly not be carried out
     */
    boolean drop() {
        if (!taken.compareAndSet(false, true)) {
            return false;
        }
        returned.complete(true);
        Future<?> queued = task;
        if (queued != null) {
            queued.cancel(false); // so that the queue can remove it
        }
        return super.cancel(false);
    }

    /** Drops the call, or interrupts its thread if the guard uses interrupts. */
    @Override
    public boolean cancel(boolean mayInterrupt) {
        if (drop()) {
            return true;
        }
        Future<?> begun = task;
        if (begun != null && interrupting) {
            begun.cancel(mayInterrupt);
        }
        return super.cancel(mayInterrupt);
    }
}
