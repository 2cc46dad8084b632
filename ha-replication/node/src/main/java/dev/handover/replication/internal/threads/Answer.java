package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future of a node. Waiting for it, or for a stage of it, on the thread that would complete it fails at
 * once instead of blocking the node.
 */
public class Answer<T> extends CompletableFuture<T> {
    /** The object that completes futures, on its own threads. */
    public interface Source extends Environment.Holder {
        /**
         * Returns if the calling thread may wait for an answer.
         *
         * @throws IllegalStateException if the calling thread is one that completes answers
         */
        void checkMayWait();
    }

    private final Source source;

    public Answer(Source source) {
        this.source = source;
    }

    /** Returns a future that has already failed. */
    public static <T> Answer<T> failed(Source source, Throwable reason) {
        Answer<T> answer = new Answer<>(source);
        answer.completeExceptionally(reason);
        return answer;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new Answer<>(source);
    }

    @Override
    public T join() {
        if (!isDone()) {
            source.checkMayWait();
            source.environment().beforeJoin(this);
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (!isDone()) {
            source.checkMayWait();
            source.environment().beforeGet(this, Environment.FOREVER);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout <= 0 || isDone()) {
            return super.get(timeout, unit);
        }
        source.checkMayWait();
        return super.get(source.environment().beforeGet(this, unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    }
}
