package dev.handover.replication.internal.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Answers of the event loop to callers. They are collected here and given on the applier thread, because callers'
 * callbacks must not block the event loop. Belongs to the event loop.
 */
public final class Completions {
    private List<Runnable> waiting = new ArrayList<>();

    /** Number of the waiting answers that only wake a thread. */
    private int light;

    public <T> void complete(CompletableFuture<T> future, T result) {
        if (!future.isDone()) {
            waiting.add(() -> future.complete(result));
        }
    }

    public void end(Submission submission, byte @Nullable [] result, @Nullable Throwable failure) {
        if (!submission.isEnded()) {
            waiting.add(() -> submission.end(result, failure));
            light += submission.blocks ? 1 : 0;
        }
    }

    public void fail(CompletableFuture<?> future, Throwable reason) {
        if (!future.isDone()) {
            waiting.add(() -> future.completeExceptionally(reason));
        }
    }

    public void flush(Applier applier) {
        if (waiting.isEmpty()) {
            return;
        }
        List<Runnable> now = waiting;
        waiting = new ArrayList<>();
        if (light == now.size()) {
            applier.wakeCallers(now);
        } else {
            applier.answer(now);
        }
        light = 0;
    }
}
