package dev.handover.continuity;

import dev.handover.NodeId;
import dev.handover.continuity.internal.action.ActionRun;
import java.time.Instant;
import java.util.Locale;

/**
 * One run of a {@link TroubleAction}. Later releases may add components.
 *
 * @param action name under which it was registered
 * @param subject the guard or error budget concerned; empty for other troubles
 * @param incident {@link Incident#id} of the incident
 * @param node node that ran it
 * @param at when it began
 * @param detail the reason for the outcome, in words; may be empty
 */
public record ActionReport(
        String action,
        Trouble.Kind trouble,
        String subject,
        String incident,
        NodeId node,
        Instant at,
        Outcome outcome,
        String detail) {
    /** What has become of a run. Later releases may add constants. */
    public enum Outcome {
        /** It has not returned. */
        RUNNING,
        /** It has returned, and its effect is not known yet. */
        WAITING,
        /** The trouble was over within five minutes. */
        HELPED,
        /** The trouble lasted for five more minutes, or came back within 15. */
        NO_EFFECT,
        /** It threw an exception or took longer than a minute, or its node ended. */
        FAILED,
        /** A person stopped all automatic actions while it ran, or its node was closed. */
        STOPPED,
        /** An action of {@link Continuity#tell} has returned. */
        TOLD;

        /** Returns the short name, as in stored records and JSON. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns the run in one line. */
    @Override
    public String toString() {
        return at + " " + ActionRun.title(this) + " on node " + node + ": " + outcome.id()
                + (detail.isEmpty() ? "" : ", " + detail);
    }
}
