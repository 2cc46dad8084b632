package dev.handover.guard;

import dev.handover.guard.internal.BreakerSwitch;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a guard's circuit breaker is open, because too many calls have failed or were slow, or because an
 * operator has opened it. The call was not made. {@link #retryAfter()} is the time until the breaker permits calls
 * again. For an operator's switch it is between 1 and 30 s, because a switch can be ended early.
 */
public final class GuardOpenException extends GuardRefusedException {
    private static final long serialVersionUID = 1L;

    GuardOpenException(String guard, String state, Duration retryAfter) {
        super(
                guard,
                retryAfter,
                "guard '" + guard + "' refuses calls: its circuit breaker is " + state + "; try again in "
                        + retryAfter.toMillis() + " ms");
    }

    /** The message does not name the user, because it can reach the application's clients. */
    GuardOpenException(String guard, BreakerSwitch decision) {
        this(guard, "switched open by an operator", retryAfter(decision.until()));
        bySwitch = true;
    }

    private static Duration retryAfter(@Nullable Instant until) {
        long millis = until == null ? Long.MAX_VALUE : until.toEpochMilli() - System.currentTimeMillis();
        return Duration.ofMillis(Math.max(1_000, Math.min(30_000, millis)));
    }
}
