package dev.handover.replication.internal.threads;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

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
    public static void run(String name, boolean waits, Runnable closing) {
        if (!waits) {
            new Thread(closing, name).start();
            return;
        }
        FutureTask<?> task = new FutureTask<>(closing, null);
        Thread closer = new Thread(task, name);
        closer.setDaemon(true); // the calling thread waits for it
        try {
            closer.start();
        } catch (OutOfMemoryError e) { // no more threads can be created
            task.run();
        }
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    task.get();
                    return;
                } catch (InterruptedException e) {
                    interrupted = true; // continue to wait: each step of closing has a time limit
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof RuntimeException cause
                            ? cause
                            : new IllegalStateException(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
