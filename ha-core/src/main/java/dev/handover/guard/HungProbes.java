package dev.handover.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import org.jspecify.annotations.Nullable;

/**
 * Opens a half-open breaker again if its probes hang. A half-open breaker waits for its probes. If they hang on threads
 * that are not interrupted, it would refuse all calls for ever. After it has opened again, it permits new probes after
 * its usual wait.
 */
final class HungProbes {
    private final Time time;
    /**
     * Metrics of the half-open state in which a call was first refused. Each half-open state has a metrics object of
     * its own.
     */
    private CircuitBreaker.@Nullable Metrics state;

    private long since;

    HungProbes(Time time) {
        this.time = time;
    }

    /** Records that a call has ended without an outcome, so another one can be a probe. */
    synchronized void returned() {
        state = null;
    }

    /**
     * Records a refused call. If the same probes are still in progress after the duration of a slow call, they are
     * given up.
     */
    synchronized void refused(CircuitBreaker breaker) {
        CircuitBreaker.Metrics now = breaker.getMetrics();
        if (breaker.getState() != CircuitBreaker.State.HALF_OPEN) {
            state = null;
        } else if (state != now) {
            state = now;
            since = time.nanos();
        } else if (time.nanos() - since
                > breaker.getCircuitBreakerConfig()
                        .getSlowCallDurationThreshold()
                        .toNanos()) {
            state = null;
            breaker.transitionToOpenState();
        }
    }
}
