package dev.handover.testkit.internal.network;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** The way from one host to another. It has random numbers of its own, so other traffic does not change its delays. */
final class Link {

    private final SplittableRandom random;
    private final List<Runnable> whenOpen = new ArrayList<>();
    private final Set<Object> cuts = new HashSet<>();
    private long meanDelayNanos;
    private long busyUntilNanos;

    Link(long seed, long meanDelayNanos) {
        random = new SplittableRandom(seed);
        this.meanDelayNanos = meanDelayNanos;
    }

    long delayNanos() {
        return meanDelayNanos / 2 + random.nextLong(meanDelayNanos + 1);
    }

    /** Takes the link for this time, as soon as it is free. Returns when that is. */
    long occupy(long nowNanos, long durationNanos) {
        long beginNanos = Math.max(nowNanos, busyUntilNanos);
        busyUntilNanos = beginNanos + durationNanos;
        return beginNanos;
    }

    boolean isCut() {
        return !cuts.isEmpty();
    }

    /** Cuts the link, and returns the repair of this cut. */
    Runnable cut() {
        Object cut = new Object();
        cuts.add(cut);
        return () -> {
            if (cuts.remove(cut) && cuts.isEmpty()) {
                open();
            }
        };
    }

    void meanDelay(long nanos) {
        meanDelayNanos = nanos;
    }

    /** Runs the action once, when the link carries packets again. */
    void whenOpen(Runnable action) {
        whenOpen.add(action);
    }

    void open() {
        cuts.clear();
        List<Runnable> due = List.copyOf(whenOpen);
        whenOpen.clear();
        due.forEach(Runnable::run);
    }
}
