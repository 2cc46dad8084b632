package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Closes a node, or one of its groups, on a separate thread that is never interrupted. Applications often close nodes
 * on threads that are being interrupted, which must not disturb the order of the steps.
 */
public final class ClosingThread {
    private ClosingThread() {}

    /**
     * Runs the task, and waits for it if requested. The interrupted flag of the caller is preserved.
     *
     * @param waits false if the calling thread must not be blocked until the end
     */
    public static void run(Environment environment, String name, boolean waits, Runnable closing) {
        if (!waits) {
            ManagedThread closer = environment.newThread(name, closing);
            if (!Thread.currentThread().isDaemon()) {
                closer.keepsProcessAlive();
            }
            closer.start();
            return;
        }
        CompletableFuture<@Nullable Throwable> ended = new CompletableFuture<>();
        Runnable task = () -> ended.complete(failureOf(closing));
        try {
            environment.newThread(name, task).start();
        } catch (OutOfMemoryError e) { // no more threads can be created
            task.run();
        }
        Throwable failure = environment.join(ended); // each step of closing has a time limit
        if (failure != null) {
            throw failure instanceof RuntimeException cause ? cause : new IllegalStateException(failure);
        }
    }

    private static @Nullable Throwable failureOf(Runnable closing) {
        try {
            closing.run();
            return null;
        } catch (Throwable e) {
            return e;
        }
    }
}
