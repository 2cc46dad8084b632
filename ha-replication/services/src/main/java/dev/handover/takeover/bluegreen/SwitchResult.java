package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.util.UUID;

/**
 * The result of a switch. It may gain components.
 *
 * @param id identifies the switch
 * @param outcome {@link SwitchStep#COMMITTED}, {@link SwitchStep#ROLLED_BACK}, {@link SwitchStep#ABORTED} or {@link
 *     SwitchStep#REHEARSED}
 * @param live live colour
 * @param generation generation of the live colour
 * @param reason in words
 * @param comparison the findings on which the version was committed: what was compared, and what did not run. Empty if
 *     it was not committed, or not judged
 */
public record SwitchResult(
        UUID id, SwitchStep outcome, String live, long generation, String reason, String comparison) {}
