package dev.handover.guard;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One attempt on the caller's thread, which is never interrupted. When its time limit is exceeded, it may count as a
 * failure at once, so that the breaker learns of calls that hang. It continues and keeps its permit.
 */
final class BlockingCall extends Deadlines.Timed {
    /** The layers that count a late call. */
    interface Counter {
        boolean countsOverdue();

        void overdue();
    }

    private final Counter layers;
    private final Runnable whenOverdue;
    private final AtomicBoolean counted = new AtomicBoolean();

    BlockingCall(Counter layers, Runnable whenOverdue) {
        this.layers = layers;
        this.whenOverdue = whenOverdue;
    }

    /** Returns whether the outcome still has to be counted. Called once, when the call has ended. */
    boolean end() {
        return counted.compareAndSet(false, true);
    }

    @Override
    boolean isEnded() {
        return counted.get();
    }

    @Override
    void expire() {
        if (!layers.countsOverdue()) {
            if (!isEnded()) {
                whenOverdue.run();
            }
        } else if (counted.compareAndSet(false, true)) {
            layers.overdue();
            whenOverdue.run();
        }
    }
}
