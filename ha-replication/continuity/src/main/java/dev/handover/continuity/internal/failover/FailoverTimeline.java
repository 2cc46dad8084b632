package dev.handover.continuity.internal.failover;

import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.availability.ProbeResults;
import dev.handover.event.HaEvent.TakeOver;
import dev.handover.event.HaEvent.TakeOverStep;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What this node has seen of one change of the leader: the reason and the times, from its own steps. */
public final class FailoverTimeline {
    private static final Pattern SILENCE = Pattern.compile("nothing was heard from the leader for [0-9]+ ms");
    private static final String GONE = "its process is gone";
    private static final String STOPS = " stops";
    /** A connection that broke longer before the suspicion is unrelated to it. */
    private static final long BROKEN_BEFORE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A leader that is not suspected again within this time has outlived the suspicion. */
    private static final long OUTLIVED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EpochStart led;
    private final @Nullable TakeOver firstSuspicion;
    private final @Nullable TakeOver lastSuspicion;
    private final @Nullable TakeOver won;
    private final @Nullable TakeOver serving;

    /**
     * Selects the steps that belong to this leadership.
     *
     * @param steps steps of this node in the group, in order
     * @param afterNanos when the previous leadership was seen; null if this process did not see it
     * @param keptLeader whether one leader has led from the first epoch to the second one
     */
    FailoverTimeline(
            EpochStart led, List<TakeOver> steps, @Nullable Long afterNanos, BiPredicate<Long, Long> keptLeader) {
        this.led = led;
        TakeOver first = null;
        TakeOver last = null;
        TakeOver leading = null;
        TakeOver ready = null;
        for (int i = 0; i < steps.size(); i++) {
            TakeOver step = steps.get(i);
            boolean wins = step.step() == TakeOverStep.WON;
            if (leading != null) {
                if (wins || step.step() == TakeOverStep.SERVING) {
                    ready = wins ? null : step;
                    break;
                }
            } else if (wins && step.epoch() == led.identity().epoch()) {
                leading = step;
            } else if (afterNanos != null && step.nanos() - afterNanos < 0 || step.nanos() - led.seenNanos() > 0) {
                continue;
            } else if (step.step() == TakeOverStep.SUSPECTED) {
                first = first == null ? step : first;
                last = step;
            } else if (step.step() == TakeOverStep.LOST
                    && last != null
                    && (step.epoch() <= last.epoch()
                            || keptLeader.test(last.epoch(), step.epoch()) && isCalmAfter(steps, i))) {
                first = null; // the suspicion was wrong
                last = null;
            }
        }
        firstSuspicion = first;
        lastSuspicion = last;
        won = leading;
        serving = ready;
    }

    /** A later epoch alone does not show that its leader lives: it may have been stored just before the failure. */
    private boolean isCalmAfter(List<TakeOver> steps, int index) {
        long untilNanos = led.seenNanos();
        if (index + 1 < steps.size()) {
            TakeOver next = steps.get(index + 1);
            untilNanos += Math.min(0, next.nanos() - noticedAfterNanos(next, null) - untilNanos);
        }
        return untilNanos - steps.get(index).nanos() > OUTLIVED_NANOS;
    }

    /** Returns whether this node is the new leader. */
    boolean isOwn() {
        return won != null;
    }

    Failure failure() {
        if (led.isHandOver()) {
            return Failure.HAND_OVER;
        }
        return failure(detail());
    }

    /** Returns the failure that the detail of a suspicion describes. */
    public static Failure failure(String observed) {
        if (observed.endsWith(GONE)) {
            return Failure.KILLED;
        } else if (observed.endsWith(STOPS)) {
            return Failure.STOPPED;
        }
        return SILENCE.matcher(observed).matches() ? Failure.SILENT : Failure.UNOBSERVED;
    }

    /** Returns what was observed, in words; otherwise the reason of the epoch. */
    String detail() {
        return led.isHandOver() || lastSuspicion == null ? led.reason() : lastSuspicion.detail();
    }

    /** Returns the measurements; null if this process has not seen the old leader, or not seen its loss. */
    @Nullable
    Measured measured(NodeId from, PeerConnections peers, @Nullable ProbeResults reads) {
        TakeOver begin = led.isHandOver() ? won : firstSuspicion;
        if (begin == null || !peers.hasMet(from)) {
            return null;
        }
        long beginNanos = begin.nanos() - noticedAfterNanos(begin, peers.lostNanos(from));
        Long served = reads == null ? null : reads.servedAgainNanos(won == null ? begin.nanos() : won.nanos());
        return new Measured(
                led.isHandOver() ? null : micros(beginNanos, begin.nanos()),
                won == null ? null : micros(beginNanos, won.nanos()),
                micros(beginNanos, serving == null ? led.seenNanos() : serving.nanos()),
                led.knownIndex(),
                Math.max(0, led.knownIndex() - (led.index() - 1)),
                served == null ? null : micros(beginNanos, served));
    }

    private long noticedAfterNanos(TakeOver begin, @Nullable Long brokenNanos) {
        long before = brokenNanos == null ? 0 : begin.nanos() - brokenNanos;
        boolean isRelated = !led.isHandOver() && before < BROKEN_BEFORE_NANOS;
        return Math.max(begin.silence().toNanos(), isRelated ? before : 0);
    }

    private static long micros(long fromNanos, long toNanos) {
        return TimeUnit.NANOSECONDS.toMicros(Math.max(0, toNanos - fromNanos));
    }
}
