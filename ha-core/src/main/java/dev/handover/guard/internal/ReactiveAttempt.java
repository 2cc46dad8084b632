package dev.handover.guard.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a publisher, which begins when the guard's time limit is already running. It completes with the
 * single value, or with null. The guard cancels it to end the subscription.
 */
public abstract class ReactiveAttempt extends CompletableFuture<@Nullable Object> {
    /** Elements of a stream that were requested and have not arrived. */
    public final AtomicLong demand = new AtomicLong();

    /** Runs when a subscriber begins to wait again, after it had no demand or has processed an element. */
    public volatile Runnable onWait = () -> {};

    public volatile boolean delivering;

    /** Creates an attempt that has not subscribed yet. */
    protected ReactiveAttempt() {}

    /** Returns whether the publisher may have many elements. Such an attempt is always cancelled at a time-out. */
    public boolean isStream() {
        return false;
    }

    /** Records a request of a stream's subscriber. While it wants no element, the service is not late. */
    public final void requested(long elements) {
        if (demand.get() == 0) {
            onWait.run();
        }
        demand.updateAndGet(open -> open + elements < open ? Long.MAX_VALUE : open + elements);
    }

    /** Records whether the subscriber is processing an element. That time is no wait for the service. */
    public final void setDelivering(boolean value) {
        onWait.run(); // first, so that the timer never sees the old beginning of a wait
        delivering = value;
    }

    /** Subscribes. A stream runs the task before it passes on each element. */
    public abstract void subscribe(Runnable onElement);
}
