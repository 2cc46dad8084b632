package dev.handover.continuity.internal.audit;

import dev.handover.continuity.DrillKind;
import dev.handover.continuity.Failure;

/**
 * What a kind of drill does and needs.
 *
 * @param effect the effect, in words
 * @param copies number of replicas that must be in sync before the drill begins
 * @param tested the failure that the drill tests
 */
public record DrillScenario(String effect, int copies, Failure tested) {

    public static DrillScenario of(DrillKind kind) {
        return switch (kind) {
            case HAND_OVER ->
                new DrillScenario(
                        "transfers the leadership to another node while callers are served", 2, Failure.HAND_OVER);
            case ISOLATE ->
                new DrillScenario(
                        "cuts the leader's connections to the other nodes for some seconds", 3, Failure.SILENT);
            case EXIT -> new DrillScenario("ends the leader's process as if it was killed", 3, Failure.KILLED);
        };
    }
}
