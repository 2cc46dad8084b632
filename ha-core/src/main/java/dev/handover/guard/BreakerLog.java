package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.ratelimiter.RequestNotPermitted;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs that a circuit breaker is open, at most once in ten seconds, and then that it has closed. Calls check the state,
 * because a listener would make the breaker create an event for each call. Also logs that hanging calls fill the
 * bulkhead, at most once a minute. Any thread.
 */
final class BreakerLog {
    private static final Logger LOG = Loggers.of(Guard.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A refusal that the breaker has counted, after this number of calls of the service. */
    private record Refusal(Class<?> type, long calls) {}

    private final String name;
    private final Time time;
    private final LongSupplier calls;
    private final BooleanSupplier isSwitched;
    private final AtomicLong nextFullNanos;
    private volatile @Nullable Refusal lastRefusal;
    private volatile boolean loggedOpen;
    private volatile long nextNanos;

    BreakerLog(String name, Time time, LongSupplier calls, BooleanSupplier isSwitched) {
        this.calls = calls;
        this.isSwitched = isSwitched;
        this.name = name;
        this.time = time;
        nextNanos = time.nanos();
        nextFullNanos = new AtomicLong(nextNanos);
    }

    void fullOfHangingCalls(GuardFullException refusal) {
        long due = nextFullNanos.get();
        long now = time.nanos();
        if (now - due >= 0 && nextFullNanos.compareAndSet(due, now + TimeUnit.MINUTES.toNanos(1))) {
            LOG.warn("{}", refusal.getMessage());
        }
    }

    /** Notes that the application's breaker takes a refusal by its rate limiter or bulkhead for a failure. */
    void countsAsFailure(Throwable refusal) {
        lastRefusal = new Refusal(refusal.getClass(), calls.getAsLong());
    }

    void check(CircuitBreaker breaker) {
        if (isDue(breaker.getState())) {
            log(breaker);
        }
    }

    private boolean isDue(CircuitBreaker.State state) {
        return switch (state) {
            // A call can end after a switch has opened the breaker. The switch has its own warning.
            case OPEN, FORCED_OPEN -> !loggedOpen && time.nanos() - nextNanos >= 0 && !isSwitched.getAsBoolean();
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
                        + " failed and " + recent.getNumberOfSlowCalls() + " were slow" + advice(recent);
        LOG.warn("guard '{}': the circuit breaker is open, so calls are refused. {}", name, cause);
    }

    private String advice(CircuitBreaker.Metrics recent) {
        Refusal last = lastRefusal;
        if (last == null || calls.getAsLong() - last.calls >= recent.getNumberOfBufferedCalls()) {
            return "; check the called service";
        }
        return ". The failures include refusals by your "
                + (last.type == RequestNotPermitted.class ? "rate limiter" : "bulkhead")
                + ", which never reached the service. Raise that limit, or let the breaker ignore "
                + last.type.getName();
    }
}
