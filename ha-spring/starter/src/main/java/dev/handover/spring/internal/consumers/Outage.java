package dev.handover.spring.internal.consumers;

import java.time.Duration;

/** The time in which a listener has a fault. */
record Outage(String listener, Fault fault, long sinceNanos) {
    /** Leaves time for a few attempts. */
    private static final Duration ERROR = Duration.ofSeconds(5);
    /** Outlasts a rebalance that waits for a member that was killed. */
    private static final Duration WAIT = Duration.ofSeconds(60);

    boolean hasLasted() {
        return System.nanoTime() - sinceNanos >= (fault.isError() ? ERROR : WAIT).toNanos();
    }

    @Override
    public String toString() {
        return "the listener " + listener + " " + fault + "; check its broker and the log";
    }
}
