package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an instance knows about its service, as it last saw the record. It may gain components.
 *
 * @param colour colour of this instance
 * @param version version of this instance
 * @param live live colour; null while this instance has not seen the record
 * @param generation generation of the live colour, a fencing token for what only the live version may do; 0 if unknown.
 *     It jumps above all earlier ones shortly after each restart of all disposable instances
 * @param step present or final step of the last switch; null before the first
 * @param from live colour at the beginning of the last switch; null before the first
 * @param to colour that the last switch makes live; null before the first
 * @param reason why that step began, or what the switch waits for; empty before the first
 * @param approvals steps of an open switch that still need an approval
 * @param history what happened, the newest last
 * @param wanted colour of the version that was last committed, or chosen by an operator; null if unknown
 * @param wantedVersion that version as {@code NAME@BUILD}; empty if unknown
 * @param standIn cause and remedy while another version serves in its place; otherwise empty
 * @param wayBack what {@link BlueGreen#rollBack} would do
 */
public record SwitchStatus(
        String colour,
        String version,
        @Nullable String live,
        long generation,
        @Nullable SwitchStep step,
        @Nullable String from,
        @Nullable String to,
        String reason,
        Set<SwitchStep> approvals,
        List<HistoryLine> history,
        @Nullable String wanted,
        String wantedVersion,
        String standIn,
        WayBack wayBack) {
    /**
     * The way back to the previous version.
     *
     * @param colour its colour; null if there is no such version
     * @param version as {@code NAME@BUILD}; empty if there is none
     * @param obstacle cause and remedy if the way is closed; otherwise empty
     */
    public record WayBack(@Nullable String colour, String version, String obstacle) {
        static final WayBack UNKNOWN = new WayBack(null, "", "the live colour is not known yet");

        /** Returns whether an operator can go back now. */
        public boolean isOpen() {
            return obstacle.isEmpty();
        }
    }

    /** Returns whether this instance has the live colour, as far as it knows. */
    public boolean isLive() {
        return colour.equals(live);
    }

    /** Returns whether there is an open switch that can still be aborted. */
    public boolean mayAbort() {
        return isSwitching() && step != SwitchStep.COMMIT && step != SwitchStep.DRAIN && step != SwitchStep.ROLL_BACK;
    }

    /** Returns whether there is an open switch. */
    public boolean isSwitching() {
        return step != null && !step.isLast();
    }
}
