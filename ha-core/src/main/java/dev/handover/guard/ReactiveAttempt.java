package dev.handover.guard;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a publisher, which begins when the guard's time limit is already running. It completes with the
 * single value, or with null. The guard cancels it to end the subscription.
 *
 * <p>Internal: no release promises this class.
 *
 * @hidden
 */
public abstract class ReactiveAttempt extends CompletableFuture<@Nullable Object> {
    /** Creates an attempt that has not subscribed yet. */
    protected ReactiveAttempt() {}

    /** Returns whether the publisher may have many elements. Such an attempt is always cancelled at a time-out. */
    protected boolean isStream() {
        return false;
    }

    /** Subscribes. A stream runs the task before it passes on each element. */
    protected abstract void subscribe(Runnable onElement);
}
