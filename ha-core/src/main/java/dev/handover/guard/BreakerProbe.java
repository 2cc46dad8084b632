package dev.handover.guard;

import dev.handover.guard.ServiceStatus.State;
import dev.handover.guard.internal.BreakerState;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Derives the state of a service from its circuit breaker. An open breaker closes only after calls, and an instance
 * that is out of service gets none. So when the breaker's wait is over, either the application's probe is called, or
 * the service no longer counts as down.
 */
final class BreakerProbe {
    /** Not down, because that would take all instances out of service at once. */
    static final ServiceStatus SWITCHED_OPEN =
            new ServiceStatus(State.UNKNOWN, "an operator has opened its circuit breaker");

    private static final Logger LOG = Loggers.of(BreakerProbe.class);
    private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WITHOUT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String name;
    private final Time time;
    private final @Nullable CircuitBreaker breaker;
    private final @Nullable Supplier<? extends CompletionStage<?>> question;
    private boolean asking;
    private long nextNanos;

    BreakerProbe(
            String name,
            Time time,
            @Nullable CircuitBreaker breaker,
            @Nullable Supplier<? extends CompletionStage<?>> question) {
        this.name = name;
        this.time = time;
        this.breaker = breaker;
        this.question = question;
        nextNanos = time.nanos();
    }

    /** Returns the state, and starts a probe if one is due. {@code limitNanos} is the guard's time limit. */
    ServiceStatus status(GuardStatus guard, long limitNanos) {
        BreakerState state = BreakerState.of(guard.breaker());
        if (state == BreakerState.SWITCHED_OPEN) {
            return SWITCHED_OPEN;
        } else if (breaker == null) {
            return new ServiceStatus(State.UNKNOWN, "its guard has no circuit breaker");
        }
        return switch (state) {
            case CLOSED -> closed(breaker, guard);
            case FORCED_OPEN -> new ServiceStatus(State.DOWN, "its circuit breaker was opened by hand");
            case OPEN, HALF_OPEN ->
                guard.openFor().isZero()
                        ? afterWait(breaker, limitNanos)
                        : new ServiceStatus(State.DOWN, "its circuit breaker is open");
            default -> new ServiceStatus(State.UNKNOWN, "its circuit breaker is disabled, so it lets calls pass");
        };
    }

    private static ServiceStatus closed(CircuitBreaker known, GuardStatus guard) {
        CircuitBreaker.Metrics recent = known.getMetrics();
        int failed = recent.getNumberOfFailedCalls();
        int calls = recent.getNumberOfBufferedCalls();
        if (guard.succeeded() + guard.failed() == 0) {
            return new ServiceStatus(State.UNKNOWN, "it was not called yet");
        }
        return failed > 0 && 2 * failed >= calls
                ? new ServiceStatus(State.DEGRADED, failed + " of the last " + calls + " calls failed")
                : new ServiceStatus(State.UP, "its circuit breaker is closed");
    }

    private ServiceStatus afterWait(CircuitBreaker known, long limitNanos) {
        Supplier<? extends CompletionStage<?>> probe = question;
        if (probe == null) {
            return new ServiceStatus(State.UNKNOWN, "it was down; the next calls find out whether it is back");
        }
        if (begin()) {
            long timeout = limitNanos == Long.MAX_VALUE ? WITHOUT_LIMIT_NANOS : limitNanos;
            Timers.SHARED.execute(() -> ask(probe, known, timeout));
        }
        return new ServiceStatus(State.DOWN, "its circuit breaker is open, and no probe has succeeded since");
    }

    private synchronized boolean begin() {
        if (asking || time.nanos() - nextNanos < 0) {
            return false;
        }
        asking = true;
        nextNanos = time.nanos() + EVERY_NANOS;
        return true;
    }

    private synchronized void end() {
        asking = false;
    }

    /** The time limit begins when the function has returned, so a function that blocks occupies only one thread. */
    private void ask(Supplier<? extends CompletionStage<?>> probe, CircuitBreaker known, long timeoutNanos) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.whenComplete((well, failure) -> {
            try {
                if (failure != null) {
                    LOG.debug("guard '{}': the probe failed", name, failure);
                } else {
                    close(known);
                }
            } finally {
                end();
            }
        });
        try {
            CompletionStage<?> stage = probe.get();
            stage.whenComplete((answer, failure) -> {
                if (failure == null) {
                    answered.complete(true);
                } else {
                    answered.completeExceptionally(failure);
                }
            });
            Timers.SHARED
                    .orTimeout(answered, timeoutNanos, TimeUnit.NANOSECONDS)
                    .whenComplete((well, failure) -> {
                        if (failure != null && stage instanceof CompletableFuture<?> future) {
                            future.cancel(true);
                        }
                    });
        } catch (Throwable e) { // thrown by the application's probe
            answered.completeExceptionally(e);
        }
    }

    private void close(CircuitBreaker known) {
        CircuitBreaker.State state = known.getState();
        if (state == CircuitBreaker.State.OPEN || state == CircuitBreaker.State.HALF_OPEN) {
            known.transitionToClosedState();
            LOG.info("guard '{}': the probe succeeded, and the circuit breaker is closed", name);
        }
    }
}
