package dev.handover.replication.internal.threads;

import org.jspecify.annotations.Nullable;

/**
 * A task that is posted to a {@link Mailbox}: to one at a time, and only once. It is itself the element of the queue,
 * so posting allocates no memory.
 */
public abstract class Task {
    /** Next task in the mailbox, to which this field belongs. */
    @Nullable
    Task next;

    /** Runs the task on the consumer. */
    public abstract void run();

    /**
     * Returns whether the task is short and runs no code of the application, so that another thread of the node may run
     * it. Called while no task of the mailbox runs.
     */
    public boolean isLight() {
        return false;
    }

    /**
     * Handles whatever cannot wait while this task or an earlier one blocks the consumer. Called repeatedly by one
     * other thread, possibly while {@link #run} runs.
     *
     * @param forGood whether the consumer has ended or is about to, so that nothing may wait any longer
     */
    public void heldUp(boolean forGood) {}
}
