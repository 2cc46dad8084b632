package dev.handover.continuity;

import dev.handover.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a drill, as it is recorded. A component that was not measured is null. Later releases may add
 * components.
 *
 * @param number number of the record with which the drill began
 * @param at when it began
 * @param recovery how long the group had no leader that served
 * @param lostEntries acknowledged entries of the log that were lost
 * @param longestGap longest time between two successful reads, as a caller on the old leader's node saw it
 * @param detail the result in words
 */
public record DrillReport(
        DrillKind kind,
        GroupId group,
        long number,
        Instant at,
        Outcome outcome,
        @Nullable Duration recovery,
        @Nullable Long lostEntries,
        @Nullable Duration longestGap,
        String detail) {

    /** How a drill ended. Later releases may add constants. */
    public enum Outcome {
        /** The group survived without loss, within the target. Only this outcome is a proof. */
        PASSED,
        /**
         * The recovery took longer than the target, entries were lost, or the drill did not have its intended effect.
         */
        MISSED,
        /** Callers' reads failed for too long, or drills were stopped meanwhile. */
        ABORTED,
        /** The node that ran the drill ended before the drill did. */
        INTERRUPTED,
        /** The end is not recorded yet: the drill is still running, or its node has ended. */
        UNFINISHED;

        /** Returns the short name, as in records. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
