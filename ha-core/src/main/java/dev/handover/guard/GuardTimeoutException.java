package dev.handover.guard;

import dev.handover.HandoverException;
import java.time.Duration;

/**
 * Thrown when a call exceeded the time limit of its guard and was given up. The call may have been carried out, or may
 * still be. If it never began, {@link #retry()} is {@link dev.handover.HandoverException.Retry#SAFE}.
 */
public final class GuardTimeoutException extends HandoverException {
    private static final long serialVersionUID = 1L;

    private final String guard;
    private final Duration limit;

    GuardTimeoutException(String guard, Duration limit) {
        this(
                guard,
                limit,
                Retry.MAY_APPLY_TWICE,
                "a call through guard '" + guard + "' was given up after " + limit.toMillis()
                        + " ms; it may have been carried out");
    }

    /** Returns the exception for a stream that has exceeded the default time limit. */
    static GuardTimeoutException silentStream(String guard, Duration limit) {
        String message = "a stream through guard '" + guard + "' was given up after " + limit.toMillis()
                + " ms without an element; check the called service. If such pauses are normal, set handover.guards."
                + guard
                + ".time-limit=0, and use timeout(...) inside the method";
        return new GuardTimeoutException(guard, limit, Retry.MAY_APPLY_TWICE, message);
    }

    /** Returns the exception for a call that was given up while it waited for a thread. */
    static GuardTimeoutException notBegun(String guard, Duration limit) {
        return new GuardTimeoutException(
                guard,
                limit,
                Retry.SAFE,
                "a call through guard '" + guard + "' found no free thread in the executor for " + limit.toMillis()
                        + " ms; it was not carried out, and will not be");
    }

    /** Returns the failure that the breaker records for a call that is still running on its caller's thread. */
    static GuardTimeoutException stillRunning(String guard, Duration limit) {
        return new GuardTimeoutException(
                guard,
                limit,
                Retry.MAY_APPLY_TWICE,
                "a call through guard '" + guard + "' is still running after " + limit.toMillis()
                        + " ms; it counts as a failure");
    }

    /** Returns the failure that the breaker records if a caller, a queue or the bulkhead notices a hang first. */
    static GuardTimeoutException hanging(String guard, Duration limit) {
        return new GuardTimeoutException(
                guard, limit, Retry.MAY_APPLY_TWICE, "calls through guard '" + guard + "' get no answer in time");
    }

    private GuardTimeoutException(String guard, Duration limit, Retry retry, String message) {
        super(retry, message);
        this.guard = guard;
        this.limit = limit;
    }

    /** Returns the name of the guard. */
    public String guard() {
        return guard;
    }

    /** Returns the time limit that was exceeded. */
    public Duration limit() {
        return limit;
    }
}
