package dev.handover.election.zookeeper.internal;

/**
 * Closes resources on a thread that is already interrupted. Otherwise, code that waits for an answer would give up at
 * once and leave the resources open.
 */
public final class Uninterrupted {
    private Uninterrupted() {}

    /** Clears the thread's interrupt, runs the task, and restores the interrupt. The task must be bounded in time. */
    public static void run(Runnable task) {
        boolean interrupted = Thread.interrupted();
        try {
            task.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
