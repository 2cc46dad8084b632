package dev.handover.takeover.bluegreen;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Answers a load balancer. It notices the new colour only at its next checks, so the old one stays in service for that
 * long. Updated on the loop, and read on any thread.
 */
final class BalancerCheck {
    private final long delayNanos;
    private final LongSupplier nanoTime;
    private volatile long retiredNanos;
    private volatile boolean live;
    private volatile boolean ready;
    private volatile boolean asked;

    BalancerCheck(Duration delay, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        delayNanos = delay.toNanos();
        retiredNanos = nanoTime.getAsLong() - 2 * delayNanos;
    }

    void update(boolean isLive, boolean isReady) {
        if (live && !isLive) {
            retiredNanos = nanoTime.getAsLong();
        }
        live = isLive;
        ready = isReady;
    }

    boolean takesTraffic() {
        asked = true;
        return ready && (live || nanoTime.getAsLong() - retiredNanos < delayNanos);
    }

    /** Returns whether the balancer, if there is one, has noticed that this instance takes no traffic. */
    boolean hasMovedOn() {
        return !asked || (!live && nanoTime.getAsLong() - retiredNanos >= 2 * delayNanos);
    }
}
