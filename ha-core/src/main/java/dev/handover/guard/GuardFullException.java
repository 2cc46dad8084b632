package dev.handover.guard;

import java.time.Duration;

/**
 * Thrown when a guard's bulkhead has no free permit, its rate limit allows no call at the moment, or the executor
 * accepts no further call. The call was not made.
 */
public final class GuardFullException extends GuardRefusedException {
    private static final long serialVersionUID = 1L;
    private static final Duration A_MOMENT = Duration.ofMillis(50);

    private boolean beyondRate;

    GuardFullException(String guard, int limit, int hanging, Duration retryAfter) {
        super(
                guard,
                retryAfter,
                "guard '" + guard + "' is full: "
                        + (hanging > 0
                                ? hanging + " calls still run after their time limit; check the called service, and"
                                        + " give its client a time-out"
                                : limit + " calls are in progress; try again in " + retryAfter.toMillis()
                                        + " ms, send less, or set handover.guards." + guard
                                        + ".bulkhead.max-concurrent-calls"));
    }

    /** The rate limit has refused the call. */
    GuardFullException(String guard) {
        super(
                guard,
                A_MOMENT,
                "guard '" + guard + "' has refused a call beyond its rate limit; try again later, or send less");
        beyondRate = true;
    }

    GuardFullException(String guard, Duration retryAfter, Throwable rejected) {
        super(
                guard,
                retryAfter,
                "guard '" + guard + "' was refused a thread by the executor (" + rejected.getMessage()
                        + "); try again in " + retryAfter.toMillis() + " ms, or send less");
        initCause(rejected);
    }

    boolean isBeyondRate() {
        return beyondRate;
    }
}
