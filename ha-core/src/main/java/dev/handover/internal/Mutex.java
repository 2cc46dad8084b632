package dev.handover.internal;

import org.jspecify.annotations.Nullable;

/**
 * A reentrant lock that a thread may hold while it waits, because other threads wait for it through the {@link
 * Environment}. It is slower than a monitor, and not fair.
 */
public final class Mutex {

    private final Environment environment;
    // Guarded by this.
    private @Nullable Thread owner;
    private int holds;

    /** Creates a lock for the threads of this environment. */
    public Mutex(Environment environment) {
        this.environment = environment;
    }

    /** Waits for the lock. An interrupt stays pending. Release it in the same task or turn. */
    public synchronized void lock() {
        Thread caller = Thread.currentThread();
        boolean interrupted = false;
        while (owner != null && owner != caller) {
            try {
                environment.waitOn(this, Environment.FOREVER);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        owner = caller;
        holds++;
        if (interrupted) {
            caller.interrupt();
        }
    }

    /**
     * Undoes one {@link #lock}.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     */
    public synchronized void unlock() {
        if (owner != Thread.currentThread()) {
            throw new IllegalMonitorStateException("the calling thread does not hold this lock");
        }
        if (--holds == 0) {
            owner = null;
            environment.wakeAll(this);
        }
    }
}
