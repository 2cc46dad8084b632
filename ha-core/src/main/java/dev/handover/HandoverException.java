package dev.handover;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Superclass of the exceptions that callers of Handover have to handle. {@link #retry()} says whether the same call may
 * be made again, and {@link #retryAfter()} how long to wait first. {@code docs/guides/commands-and-reads.md} lists all
 * of them.
 */
public abstract class HandoverException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Says whether the caller may make the same call again. */
    public enum Retry {
        /** Nothing was done. The call may be made again, after {@link HandoverException#retryAfter()}. */
        SAFE,
        /** The call may have taken effect, or may still do so. Repeat it only if doing it twice does no harm. */
        MAY_APPLY_TWICE,
        /** This instance would refuse the call again. The message says what to do instead. */
        NEVER
    }

    private static final Duration A_MOMENT = Duration.ofMillis(100);

    private final Retry retry;
    private final @Nullable Duration retryAfter;

    /** Creates an exception with the default {@link #retryAfter()}. */
    protected HandoverException(Retry retry, String message) {
        super(message);
        this.retry = retry;
        retryAfter = null;
    }

    /** Creates an exception with a cause and the default {@link #retryAfter()}. */
    protected HandoverException(Retry retry, String message, Throwable cause) {
        super(message, cause);
        this.retry = retry;
        retryAfter = null;
    }

    /** Creates an exception that knows when a new attempt makes sense. */
    protected HandoverException(Retry retry, Duration retryAfter, String message) {
        super(message);
        this.retry = retry;
        this.retryAfter = retryAfter;
    }

    /** Returns whether the same call may be made again. */
    public final Retry retry() {
        return retry;
    }

    /**
     * Returns how long to wait before a new attempt makes sense. This is an estimate, and 100 ms where nothing better
     * is known. {@link #retry()} says whether the call may be repeated at all.
     *
     * @return null if a new attempt would fail as well ({@link Retry#NEVER})
     */
    public @Nullable Duration retryAfter() {
        return retry == Retry.NEVER ? null : retryAfter == null ? A_MOMENT : retryAfter;
    }
}
