package dev.handover.spring.internal.bluegreen;

import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of this instance, and whether a load balancer should send it any. A balancer notices the new colour
 * only at its next checks, so the old one stays in service for that long. Any thread.
 */
public final class Traffic {
    /** An instance hangs if several requests run, and none has ended for this long. */
    private static final Duration HANG = Duration.ofSeconds(10);

    private static final int SEVERAL = 3;

    private final TrafficMonitor monitor;
    private final long delayNanos;
    private final LongSupplier nanoTime;
    private final AtomicInteger running = new AtomicInteger();
    private final OverdueRequests overdue;
    private final RouteNames routes = new RouteNames();
    private volatile long progressNanos;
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

    /** Requests that never end are never recorded, so the comparison of versions would not see them. */
    Optional<String> hang() {
        int count = running.get();
        return count >= SEVERAL
                        && nanoTime.getAsLong() - progressNanos > HANG.toNanos()
                        && overdue.byRoute().values().stream().anyMatch(unanswered -> unanswered > 0)
                ? Optional.of(count + " requests are running, and none has ended for " + HANG.toSeconds()
                        + " s. If they are long polls, make them asynchronous or flush their headers first")
                : Optional.empty();
    }

    OverdueRequests overdue() {
        return overdue;
    }

    /** Counts a request until {@link #leave}, and returns the time of its beginning. */
    long enter() {
        long now = nanoTime.getAsLong();
        if (running.get() < SEVERAL) {
            progressNanos = now;
        }
        running.incrementAndGet();
        return now;
    }

    void leave() {
        progressNanos = nanoTime.getAsLong();
        running.decrementAndGet();
    }

    void record(long beganNanos, String method, @Nullable Object pattern, int status) {
        monitor.recordResponse(routes.of(method, pattern, status), nanoTime.getAsLong() - beganNanos, status);
    }
}
