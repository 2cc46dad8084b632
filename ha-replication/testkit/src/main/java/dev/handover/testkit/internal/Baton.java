package dev.handover.testkit.internal;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The right of one thread of the system to run. Passing it on makes all earlier changes visible to the receiver. */
final class Baton {

    private static final long CHECK_MILLIS = 500;

    private volatile Thread owner;
    private volatile boolean given;
    private volatile boolean awaiting;

    /** The monitor that the owner releases while it waits. */
    private @Nullable Object monitor;

    Baton(Thread owner) {
        this.owner = owner;
    }

    Thread owner() {
        return owner;
    }

    void owner(Thread thread) {
        owner = thread;
    }

    /** Returns whether the owner has ended, or waits for something outside of the simulation. */
    boolean isAbandoned() {
        Thread.State state = owner.getState();
        return state != Thread.State.RUNNABLE && state != Thread.State.BLOCKED && !awaiting;
    }

    /** Prepares the next wait. Called by the owner before it lets another thread run. */
    void releases(@Nullable Object held) {
        monitor = held;
    }

    /** Lets the owner run. The caller must not touch the simulation afterwards. */
    void give() {
        Object held = monitor;
        if (held == null) {
            given = true;
            LockSupport.unpark(owner);
        } else {
            synchronized (held) {
                given = true;
                held.notifyAll();
            }
        }
    }

    /** Waits for {@link #give}, and returns whether the system has interrupted the owner meanwhile. */
    boolean await(Runnable meanwhile) {
        boolean interrupted = false;
        Object held = monitor;
        awaiting = true;
        while (!given) {
            if (held == null) {
                LockSupport.parkNanos(this, CHECK_MILLIS * 1_000_000);
                interrupted |= Thread.interrupted();
            } else {
                try {
                    held.wait(CHECK_MILLIS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (!given) {
                meanwhile.run();
            }
        }
        given = false;
        awaiting = false;
        monitor = null;
        return interrupted;
    }
}
