package dev.handover.guard;

import dev.handover.HandoverException;
import java.time.Duration;

/**
 * Superclass of the exceptions of a guard that refuses a call. The call was not made, so it is safe to repeat it. If
 * the guard itself repeats an idempotent call, an earlier attempt may have failed before the refusal; repeating such a
 * call is safe, too.
 */
public abstract class GuardRefusedException extends HandoverException {
    private static final long serialVersionUID = 1L;

    private final String guard;
    private final Duration retryAfter;
    /** Whether an operator's switch has caused this refusal. Only constructors set it. */
    boolean bySwitch;

    GuardRefusedException(String guard, Duration retryAfter, String message) {
        super(Retry.SAFE, message);
        this.guard = guard;
        this.retryAfter = retryAfter;
    }

    /** Returns the name of the guard, or of the group of endpoints. */
    public final String guard() {
        return guard;
    }

    /** Returns how long to wait before the next attempt. This may be an estimate. Never null. */
    @Override
    public final Duration retryAfter() {
        return retryAfter;
    }

    /** Records no stack trace, because refusals are frequent under overload. */
    @Override
    public final synchronized Throwable fillInStackTrace() {
        return this;
    }
}
