package dev.handover.continuity;

import dev.handover.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What is known about one failure: whether the application has survived it, when last, and how. A value that was never
 * observed or measured is null. Later releases may add components.
 *
 * <p>The recovery time is measured as follows:
 *
 * <ul>
 *   <li>A failover begins with the old leader's last sign of life, or with the end of its connection if it was killed
 *       while idle. A leadership transfer begins when the new leader learns that it leads. Both end when a read is
 *       answered, or without a target when the new leader serves. If the live colour of a blue-green service has no
 *       instance then, a failover ends when an instance takes traffic again, and is recorded only then. It counts as
 *       not measured if the other colour restarts meanwhile, or if that instance needs more than 5 minutes to start.
 *   <li>The loss of all disposable instances counts as a killed leader. It begins at the leader's last heartbeat in the
 *       database, which is up to 5 s early, or in a restored backup. Without that row, it begins at the successor's
 *       start.
 *   <li>The interval of a job does not count. The timeline, the mean time to recovery and the budget of minutes use the
 *       same measure.
 *   <li>With a target, a node reads up to 64 groups each second in turn. After it suspects a leader, it reads every
 *       three milliseconds until it gets an answer.
 *   <li>A rebuilt replica is measured from its first connection until it is in sync.
 *   <li>An outage of the configuration store counts from three seconds on. Up to 16 groups are then read once a second,
 *       also without a target. The result is the longest time in which no read was answered.
 *   <li>The loss of a site has no recovery time, only the greatest possible loss.
 * </ul>
 *
 * <p>Lost entries are those that the observing node had applied, and that the new leader's log lacks. Entries that a
 * rehearsal misses are shown, but do not make the state {@code MISSED}, because an archive is always a little behind.
 *
 * <p>Each failover is a separate event, so callers may have waited longer if several followed each other. If the new
 * leader is killed within half a second, another node records the failover, and some values are unknown.
 *
 * @param target longest interruption that {@link Targets} allow; null if none is set
 * @param last when the failure was last survived and measured; if it was never measured, when it was last survived. A
 *     drill does not hide an earlier real failure that was {@link State#MISSED}, until that one is older than
 *     {@link Targets#maxAge}
 * @param group group that had the failure; if several groups had it within a minute, the one that took longest
 * @param recovery length of the interruption, as described above
 * @param lostEntries acknowledged entries of the log that were lost
 * @param drill whether it was caused to test the application
 */
public record Proof(
        Failure failure,
        @Nullable Duration target,
        @Nullable Instant last,
        @Nullable GroupId group,
        @Nullable Duration recovery,
        @Nullable Long lostEntries,
        boolean drill,
        State state) {
    /** The result of the last measurement. Later releases may add constants. */
    public enum State {
        /** The failure never happened while it was measured. */
        UNPROVEN,
        /** Survived without loss; no target is set. */
        MEASURED,
        /** Survived without loss, within the target. */
        PROVEN,
        /** The recovery took longer than the target, or acknowledged entries were lost. */
        MISSED,
        /** Survived without loss, but longer ago than {@link Targets#maxAge}. */
        TOO_OLD,
        /** The failure was never tested, and does not happen on its own. */
        OPEN;

        /** Returns the state in words. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Returns the state in words, with a mark if the failure was caused on purpose: {@code proven (drill)}. */
    public String stateInWords() {
        return state + (drill ? failure == Failure.RESTORED ? " (rehearsal)" : " (drill)" : "");
    }

    /**
     * Returns what was measured, in words, such as {@code 38 ms, 0 lost}; empty if nothing was. In state
     * {@link State#OPEN}, returns what is missing.
     */
    public String measured() {
        if (state == State.OPEN) {
            return "no rehearsal";
        }
        if (recovery == null || lostEntries == null) {
            return "";
        }
        String time = Math.max(1, Math.round(recovery.toNanos() / 1e6)) + " ms";
        boolean isOutage = failure == Failure.STORE_AWAY; // the groups continued; the outage itself was longer
        return (isOutage ? "longest wait of callers " : "") + time + ", " + lostEntries + " lost";
    }
}
