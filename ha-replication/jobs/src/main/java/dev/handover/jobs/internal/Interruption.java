package dev.handover.jobs.internal;

import dev.handover.internal.Environment;

/** Interrupts the thread of one call at most once, and never after the call has ended. Any thread. */
public final class Interruption {
    private final Thread thread = Thread.currentThread();
    private final Environment environment;
    private boolean happened;
    private boolean ended;

    public Interruption(Environment environment) {
        this.environment = environment;
    }

    public synchronized void interrupt() {
        if (!ended && !happened) {
            happened = true;
            environment.interrupt(thread);
        }
    }

    public synchronized boolean hasHappened() {
        return happened;
    }

    /**
     * Ends the call, on its own thread.
     *
     * @param clears whether the thread's next work must not see this interrupt
     */
    public synchronized void end(boolean clears) {
        if (happened && clears && !ended) {
            Thread.interrupted();
        }
        ended = true;
    }
}
