package dev.handover.testkit.internal.network;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The way from one host to another. It has random numbers of its own, so other traffic does not change its delays. */
final class Link {

    private final SplittableRandom random;
    private final List<Runnable> whenOpen = new ArrayList<>();
    private long meanDelayNanos;
    private boolean cut;

    Link(long seed, long meanDelayNanos) {
        random = new SplittableRandom(seed);
        this.meanDelayNanos = meanDelayNanos;
    }

    long delayNanos() {
        return meanDelayNanos / 2 + random.nextLong(meanDelayNanos + 1);
    }

    boolean isCut() {
        return cut;
    }

    void cut() {
        cut = true;
    }

    void meanDelay(long nanos) {
        meanDelayNanos = nanos;
    }

    /** Runs the action once, when the link carries packets again. */
    void whenOpen(Runnable action) {
        whenOpen.add(action);
    }

    void open() {
        cut = false;
        List<Runnable> due = List.copyOf(whenOpen);
        whenOpen.clear();
        due.forEach(Runnable::run);
    }
}
