package dev.handover.guard;

import dev.handover.logging.Loggers;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Logs that a circuit breaker is open, at most once in ten seconds, and then that it has closed. Calls check the state,
 * because a listener would make the breaker create an event for each call. Any thread.
 */
final class BreakerLog {
    private static final Logger LOG = Loggers.of(Guard.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final Time time;
    private volatile boolean loggedOpen;
    private volatile long nextNanos;

    BreakerLog(String name, Time time) {
        this.name = name;
        this.time = time;
        nextNanos = time.nanos();
    }

    void check(CircuitBreaker breaker) {
        if (isDue(breaker.getState())) {
            log(breaker);
        }
    }

    private boolean isDue(CircuitBreaker.State state) {
        return switch (state) {
            case OPEN, FORCED_OPEN -> !loggedOpen && time.nanos() - nextNanos >= 0;
            case HALF_OPEN -> false;
            default -> loggedOpen;
        };
    }

    private synchronized void log(CircuitBreaker breaker) {
        if (!isDue(breaker.getState())) {
            return;
        }
        if (loggedOpen) {
            loggedOpen = false;
            LOG.info("guard '{}': the circuit breaker permits calls again", name);
            return;
        }
        loggedOpen = true;
        nextNanos = time.nanos() + INTERVAL_NANOS;
        CircuitBreaker.Metrics recent = breaker.getMetrics();
        String cause = recent.getNumberOfBufferedCalls() == 0
                ? "It was opened by hand"
                : "Of the last " + recent.getNumberOfBufferedCalls() + " calls, " + recent.getNumberOfFailedCalls()
                        + " failed and " + recent.getNumberOfSlowCalls() + " were slow; check the called service";
        LOG.warn("guard '{}': the circuit breaker is open, so calls are refused. {}", name, cause);
    }
}
