package dev.handover.takeover.bluegreen;

import dev.handover.event.HaEvent.SwitchStep;
import java.time.Instant;
import java.util.List;

/**
 * A step of a switch. It may gain components.
 *
 * @param number counts the steps of the service, from 1
 * @param at wall clock of the instance that made the step; for information only
 * @param step the step that began
 * @param from live colour before the switch
 * @param to colour that the switch makes live
 * @param live live colour from this step on
 * @param generation generation of the live colour
 * @param detail the instance that made the step, and the reason
 * @param fromVersion version of {@code from}, as {@code NAME@BUILD}; empty if it is not known
 * @param toVersion the same for {@code to}
 */
public record HistoryLine(
        long number,
        Instant at,
        SwitchStep step,
        String from,
        String to,
        String live,
        long generation,
        String detail,
        String fromVersion,
        String toVersion) {

    /** Returns the detail without the instance. */
    String reason() {
        return detail.substring(detail.indexOf(' ') + 1);
    }

    /** Returns the findings on which the last switch was committed; empty if there are none. */
    static String comparison(List<HistoryLine> history) {
        String found = "";
        for (int place = 1; place < history.size(); place++) {
            SwitchStep before = history.get(place - 1).step();
            if (before.isLast()) {
                found = "";
            } else if (before == SwitchStep.BAKE && history.get(place).step() == SwitchStep.COMMIT) {
                found = history.get(place).reason();
            }
        }
        return found;
    }

    String encode() {
        return at.toEpochMilli() + "|" + step + "|" + from + "|" + to + "|" + live + "|" + generation + "|" + detail;
    }

    static HistoryLine decode(long number, String text, String fromVersion, String toVersion) {
        String[] parts = text.split("\\|", 7);
        if (parts.length != 7) {
            throw new IllegalArgumentException("history line " + number + " '" + text + "' has not 7 parts");
        }
        return new HistoryLine(
                number,
                Instant.ofEpochMilli(Long.parseLong(parts[0])),
                SwitchStep.valueOf(parts[1]),
                parts[2],
                parts[3],
                parts[4],
                Long.parseLong(parts[5]),
                parts[6],
                fromVersion,
                toVersion);
    }
}
