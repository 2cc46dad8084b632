package dev.handover.internal;

/** A thread of an {@link Environment}. May be used by any thread. */
public interface ManagedThread {

    /** The result of the last turn of a thread. */
    long END = -1;

    /** The work that a thread does each time it wakes. */
    @FunctionalInterface
    interface Turn {

        /**
         * Does what is due. A turn may come earlier than it was asked for. An interrupt between turns is dropped.
         *
         * @return the nanoseconds until the next turn unless the thread is woken, {@link Environment#FOREVER} to wait
         *     for that only, or {@link #END}. Other negative numbers count as 0
         */
        long run();
    }

    /** Returns the name of the thread. */
    String name();

    /** Lets the thread keep the process alive. Call it before the start. */
    void keepsProcessAlive();

    /**
     * Starts the thread.
     *
     * @throws OutOfMemoryError if the system allows no further thread
     */
    void start();

    /** Ends the present or next sleep between two turns, or {@link Environment#park}. Allocates no memory. */
    void wake();

    /** Interrupts the thread. */
    void interrupt();

    /** Returns whether the caller runs on this thread. */
    boolean isCurrent();

    /** Returns whether the thread was started and has not ended. */
    boolean isAlive();

    /** Waits for the end of the thread for at most this time, and returns whether it has ended. */
    boolean join(long nanos) throws InterruptedException;

    /** Returns where the thread is; empty if that is not known. */
    StackTraceElement[] stackTrace();

    /** Returns whether the thread has called {@link System#exit}, see {@link dev.handover.io.internal.SystemExit}. */
    boolean isInSystemExit();
}
