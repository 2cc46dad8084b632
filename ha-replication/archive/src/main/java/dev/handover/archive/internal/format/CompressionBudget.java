package dev.handover.archive.internal.format;

import dev.handover.internal.Environment;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Processor time for compressing new log objects, shared by the groups of a node. It is a twentieth of one processor,
 * which leaves the rest to commands. Blocks that exceed the budget are archived uncompressed. Any thread.
 */
public final class CompressionBudget {
    /** For objects that are not urgent. */
    public static final CompressionBudget UNLIMITED = new CompressionBudget(() -> 0, Long.MAX_VALUE / 2, false);

    /**
     * For objects that arrive so fast that only a small part of them could be compressed, at the expense of commands.
     */
    static final CompressionBudget NONE = new CompressionBudget(() -> 0, Long.MIN_VALUE / 2, false);

    private static final int SHARE = 20;
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final boolean unlimited;
    private final boolean countsOnlyPoorBlocks;
    private long leftNanos;
    private long sinceNanos;

    public CompressionBudget(Environment environment) {
        this(environment::nanoTime, MAX_NANOS, false);
    }

    /**
     * Returns a budget that is used up only by blocks that shrink by less than a third. Such data is then compressed
     * only as long as a slow store leaves the time for it.
     */
    public static CompressionBudget forPoorBlocks(Environment environment) {
        return new CompressionBudget(environment::nanoTime, MAX_NANOS, true);
    }

    CompressionBudget(LongSupplier clock, long leftNanos, boolean countsOnlyPoorBlocks) {
        this.countsOnlyPoorBlocks = countsOnlyPoorBlocks;
        this.clock = clock;
        sinceNanos = clock.getAsLong();
        this.leftNanos = leftNanos;
        unlimited = leftNanos > MAX_NANOS;
    }

    /** Returns whether processor time is left now. */
    synchronized boolean isLeft() {
        if (unlimited) {
            return true;
        }
        long now = clock.getAsLong();
        leftNanos = Math.min(MAX_NANOS, leftNanos + (now - sinceNanos) / SHARE);
        sinceNanos = now;
        return leftNanos > 0;
    }

    /** Returns whether blocks that shrink well are compressed even without time left. */
    boolean countsOnlyPoorBlocks() {
        return countsOnlyPoorBlocks;
    }

    /** Returns the value for {@link #spendSince} of work that begins now. */
    long begin() {
        return clock.getAsLong();
    }

    /** Deducts the time that has passed since {@link #begin}. */
    synchronized void spendSince(long begin, boolean isPoor) {
        if (isPoor || !countsOnlyPoorBlocks) {
            leftNanos -= clock.getAsLong() - begin;
        }
        if (countsOnlyPoorBlocks) { // a pause of the process must not end the compression for a slow store
            leftNanos = Math.max(leftNanos, -MAX_NANOS);
        }
    }
}
