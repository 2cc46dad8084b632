package dev.handover.guard;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * One attempt on the caller's thread, which is never interrupted. When its time limit is exceeded, it may count as a
 * failure at once, so that the breaker learns of calls that hang. It continues and keeps its permit.
 */
final class BlockingCall extends Deadlines.Timed {
    /** The layers that count a late call. */
    interface Counter {
        boolean countsOverdue();

        void overdue();

        /** Changes the number of calls that still run after their time limit. */
        void addOverdue(int calls);
    }

    private static final int IN_TIME = 0;
    private static final int OVERDUE = 1;
    private static final int COUNTED = 2;
    private static final int ENDED = 3;

    private final Counter layers;
    private final Runnable whenOverdue;
    private final AtomicInteger state = new AtomicInteger();

    /** Known after {@link #end}. */
    boolean wasOverdue;

    BlockingCall(Counter layers, Runnable whenOverdue) {
        this.layers = layers;
        this.whenOverdue = whenOverdue;
    }

    /** Returns whether the outcome still has to be counted. Called once, when the call has ended. */
    boolean end() {
        int before = state.getAndSet(ENDED);
        wasOverdue = before != IN_TIME;
        if (wasOverdue) {
            layers.addOverdue(-1);
        }
        return before != COUNTED;
    }

    @Override
    boolean isEnded() {
        return state.get() != IN_TIME;
    }

    @Override
    void expire() {
        boolean counts = layers.countsOverdue();
        if (state.compareAndSet(IN_TIME, counts ? COUNTED : OVERDUE)) {
            layers.addOverdue(1);
            if (counts) {
                layers.overdue();
            }
            whenOverdue.run();
        }
    }
}
