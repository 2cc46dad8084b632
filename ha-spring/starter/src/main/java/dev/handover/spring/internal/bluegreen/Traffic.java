package dev.handover.spring.internal.bluegreen;

import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of this instance, and whether a load balancer should send it any. A balancer notices the new colour
 * only at its next checks, so the old one stays in service for that long. Any thread.
 */
public final class Traffic {
    private final TrafficMonitor monitor;
    private final long delayNanos;
    private final LongSupplier nanoTime;
    private final AtomicInteger running = new AtomicInteger();
    private final OverdueRequests overdue;
    private final RouteNames routes = new RouteNames();
    private volatile long retiredNanos;
    private volatile boolean live;

    Traffic(TrafficMonitor monitor, Duration balancerDelay, LongSupplier nanoTime) {
        this.monitor = monitor;
        this.nanoTime = nanoTime;
        overdue = new OverdueRequests(nanoTime);
        delayNanos = balancerDelay.toNanos();
        retiredNanos = nanoTime.getAsLong() - 2 * delayNanos;
    }

    /** Called by one thread at a time. */
    void live(boolean now) {
        if (live && !now) {
            retiredNanos = nanoTime.getAsLong();
        }
        live = now;
    }

    boolean isLive() {
        return live;
    }

    /** Returns whether the colour is live, or was so recently that the balancer may know no other. */
    public boolean isWanted() {
        return live || nanoTime.getAsLong() - retiredNanos < delayNanos;
    }

    /** Returns whether the balancer has noticed that no request is wanted, and the last one has ended. */
    boolean hasEnded() {
        return !live && nanoTime.getAsLong() - retiredNanos >= 2 * delayNanos && running.get() == 0;
    }

    OverdueRequests overdue() {
        return overdue;
    }

    /** Counts a request until {@link #leave}, and returns the time of its beginning. */
    long enter() {
        long now = nanoTime.getAsLong();
        running.incrementAndGet();
        return now;
    }

    void leave() {
        running.decrementAndGet();
    }

    void record(long beganNanos, String method, @Nullable Object pattern, int status) {
        monitor.recordResponse(routes.of(method, pattern, status), nanoTime.getAsLong() - beganNanos, status);
    }
}
