package dev.handover.continuity.internal.availability;

import dev.handover.continuity.Availability;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Results of the reads of a group: when callers were not served, and for how long. Times in which this process slept or
 * could not read are left out. Any thread.
 */
public final class ProbeResults {
    /** Returned instead of a length if callers still wait. */
    public static final long WAITS = -1;
    /** Returned instead of a length if the period was not measured from its beginning. */
    public static final long UNKNOWN = -2;

    private static final int MAX_KEPT = 64;
    /** An answer that takes longer than this is a gap, even if the leader was not suspected. */
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Time limit for the first answer. */
    private static final long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A period in which callers got no answer, by the monotonic clock. */
    private record Gap(long fromNanos, long toNanos) {}

    /** If there was no answer for longer than this although nothing was wrong, no reads were sent. */
    private static final long ASLEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long callers may wait. */
    private final long toleratedNanos;

    private final AvailabilityMeter meter;
    private final Deque<Gap> gaps = new ArrayDeque<>();
    private int underWay;
    /** Since when no read that was sent afterwards has been answered; null if no read is waiting. */
    private @Nullable Long waitingNanos;
    /** Since when the leader may be lost; null if it is not suspected. */
    private @Nullable Long suspectedNanos;
    /**
     * Time of the first answer. It is null before that, because a replica that has not caught up yet cannot judge the
     * group.
     */
    private @Nullable Long measuredSinceNanos;

    /** How long callers waited for the first answer, if it was late. */
    private long firstGapNanos;

    private long answeredNanos;

    /**
     * Creates the results.
     *
     * @param meter continues its measurement; guarded by this object from now on
     */
    ProbeResults(long toleratedNanos, AvailabilityMeter meter) {
        this.toleratedNanos = toleratedNanos;
        this.meter = meter;
    }

    /** Records that the leader may be lost, and returns whether it was not suspected before. */
    synchronized boolean suspect(long sinceNanos, long silentNanos) {
        boolean isNew = suspectedNanos == null;
        if (isNew) {
            suspectedNanos = sinceNanos;
        }
        long unanswered = measuredSinceNanos == null ? 0 : Math.max(0, sinceNanos - answeredNanos);
        long lostNanos = sinceNanos - Math.min(silentNanos, unanswered);
        if (waitingNanos == null || waitingNanos - lostNanos > 0) {
            waitingNanos = lostNanos;
        }
        return isNew;
    }

    synchronized boolean isSuspected() {
        return suspectedNanos != null;
    }

    /** Registers another read, and returns whether it may be sent. */
    synchronized boolean ask(long nowNanos, int maxUnderWay) {
        if (underWay >= maxUnderWay) {
            return false;
        }
        underWay++;
        if (waitingNanos == null) {
            waitingNanos = nowNanos;
        }
        return true;
    }

    /**
     * Records an answer.
     *
     * @param nowMillis the same time as {@code nowNanos}, by the wall clock
     */
    synchronized void answered(long askedNanos, long nowNanos, long nowMillis) {
        underWay--;
        Long suspected = suspectedNanos;
        if (suspected != null && askedNanos - suspected < 0) {
            return; // the old leader may have confirmed this read
        }
        Long since = waitingNanos;
        boolean isGap = since != null && (suspected != null || nowNanos - since > LATE_NANOS);
        if (since != null && measuredSinceNanos != null) {
            measured(isGap ? since : nowNanos, nowNanos, nowMillis);
        }
        suspectedNanos = null;
        waitingNanos = null;
        answeredNanos = nowNanos;
        if (measuredSinceNanos == null) {
            measuredSinceNanos = nowNanos;
            firstGapNanos = isGap && since != null ? nowNanos - since : 0;
        }
    }

    /** Adds the gap, and before it the time since the last answer, in which callers were served. */
    private void measured(long gapFromNanos, long nowNanos, long nowMillis) {
        long gapMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - gapFromNanos);
        long servedNanos = gapFromNanos - answeredNanos;
        if (servedNanos > 0 && servedNanos < ASLEEP_NANOS) {
            long servedMillis = TimeUnit.NANOSECONDS.toMillis(servedNanos);
            meter.add(nowMillis - gapMillis - servedMillis, nowMillis - gapMillis, true, false);
        }
        if (nowNanos - gapFromNanos > 0) {
            meter.add(nowMillis - gapMillis, nowMillis, false, nowNanos - gapFromNanos > toleratedNanos);
            gaps.addLast(new Gap(gapFromNanos, nowNanos));
            if (gaps.size() > MAX_KEPT) {
                gaps.removeFirst();
            }
        }
    }

    /** Returns whether no caller has waited longer than tolerated since the given time; empty if nothing is read. */
    synchronized Optional<Boolean> servedSince(long sinceNanos, long nowNanos) {
        Long waiting = waitingNanos;
        if (measuredSinceNanos == null) {
            return Optional.empty();
        }
        return Optional.of((waiting == null || nowNanos - waiting <= toleratedNanos)
                && gaps.stream()
                        .noneMatch(gap ->
                                gap.toNanos() - sinceNanos > 0 && gap.toNanos() - gap.fromNanos() > toleratedNanos));
    }

    public synchronized Optional<Availability> availability() {
        return meter.now();
    }

    /** Adds the measurement to the fields to be stored. */
    synchronized void write(Map<String, @Nullable Object> fields) {
        meter.write(fields);
    }

    synchronized boolean hasMeasured() {
        return meter.now().isPresent();
    }

    synchronized long interruptedMillis() {
        return meter.interruptedMillis();
    }

    /** Records a failed read. Callers on this node continue to wait. */
    synchronized void failed() {
        underWay--;
    }

    /** Records that this node cannot read, because it has left the group or its replica has stopped. */
    synchronized void cannotAsk() {
        underWay--;
        measuredSinceNanos = null;
        waitingNanos = null;
        suspectedNanos = null;
    }

    /**
     * Returns when callers were served again after the first gap that ended after the given time; null if there is
     * none.
     */
    public synchronized @Nullable Long servedAgainNanos(long afterNanos) {
        for (Gap gap : gaps) {
            if (gap.toNanos() - afterNanos >= 0) {
                return gap.toNanos();
            }
        }
        return null;
    }

    /**
     * Returns the longest gap since the given time; 0 if there was none. Returns {@link #WAITS} or {@link #UNKNOWN} if
     * it has no length yet.
     *
     * @param endNanos the end of the period in question; answers that begin only afterwards say nothing about it
     */
    public synchronized long longestGapNanos(long sinceNanos, long endNanos, long nowNanos) {
        Long waiting = waitingNanos;
        Long measuredSince = measuredSinceNanos;
        if (measuredSince == null || waiting != null && nowNanos - waiting > LATE_NANOS) {
            return WAITS;
        } else if (measuredSince - sinceNanos > BEGIN_NANOS || measuredSince - endNanos > 0) {
            return UNKNOWN;
        }
        long longest = measuredSince - sinceNanos > 0 ? firstGapNanos : 0;
        for (Gap gap : gaps) {
            if (gap.toNanos() - sinceNanos > 0) {
                longest = Math.max(longest, gap.toNanos() - gap.fromNanos());
            }
        }
        return longest;
    }
}
