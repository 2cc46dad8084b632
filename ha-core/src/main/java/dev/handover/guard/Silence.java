package dev.handover.guard;

import java.util.concurrent.atomic.AtomicLong;

/** Measures how long a service has answered nothing, from the first call that a caller gave up. Any thread. */
final class Silence {
    private static final long NONE = Long.MIN_VALUE;

    private final AtomicLong since = new AtomicLong(NONE);

    /** Records a call that is given up now, and returns the length of the silence in nanoseconds. */
    long givenUp(long now) {
        return now - since.updateAndGet(first -> first == NONE ? now : first);
    }

    void end() {
        if (since.get() != NONE) { // spares the usual answer a write
            since.set(NONE);
        }
    }
}
