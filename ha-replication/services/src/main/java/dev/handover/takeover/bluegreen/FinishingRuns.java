package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.replication.internal.colours.ColourClaims;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The runs that an instance finishes after its colour has ceased to be live.
 *
 * @param groups the elections that stay with it meanwhile. A rejected version interrupts its runs, and keeps none
 * @param jobs the ids of the jobs that run; {@code ha-admin} reads them, too
 * @param delayed the jobs and listeners that the new colour could not begin in time, because they need such an election
 */
record FinishingRuns(List<String> groups, List<String> jobs, List<String> delayed) {
    static final FinishingRuns NONE = new FinishingRuns(List.of(), List.of(), List.of());

    /** Follows the runs of this instance. Used on the loop. */
    static final class Tracker {
        /** Until when each name counts as delayed. */
        private final Map<String, Long> delayedUntilNanos = new TreeMap<>();

        /** The last time without such a run. */
        private long idleNanos;

        FinishingRuns update(List<ColourClaims.Finishing> runs, Predicate<Object> isKept, long nowNanos) {
            if (runs.isEmpty()) {
                idleNanos = nowNanos;
            }
            // After the wait, the new colour gets the same time again for its first success.
            runs.stream()
                    .flatMap(run -> run.dependents().stream())
                    .forEach(name -> delayedUntilNanos.put(name, nowNanos + (nowNanos - idleNanos)));
            delayedUntilNanos.values().removeIf(untilNanos -> untilNanos - nowNanos < 0);
            return new FinishingRuns(
                    names(runs.stream()
                            .map(ColourClaims.Finishing::election)
                            .filter(GroupId.class::isInstance)
                            .filter(isKept)),
                    names(runs.stream().map(ColourClaims.Finishing::job)),
                    names(delayedUntilNanos.keySet().stream()));
        }

        private static List<String> names(Stream<?> all) {
            return all.map(FinishingRuns::nameOf).distinct().sorted().toList();
        }
    }

    /** A report separates names by commas. */
    private static String nameOf(Object named) {
        return named.toString().replace(',', ';');
    }

    boolean keeps(GroupId group) {
        return groups.contains(nameOf(group));
    }

    /** Returns whether this signal, such as {@code job billing}, is among the delayed ones. */
    boolean delays(String signal) {
        return !Signals.isRequest(signal) && delayed.contains(nameOf(signal.substring(signal.indexOf(' ') + 1)));
    }

    void encode(Fields into) {
        if (!equals(NONE)) {
            into.putAll("finishing.groups", groups)
                    .putAll("finishing.jobs", jobs)
                    .putAll("finishing.delayed", delayed);
        }
    }

    static FinishingRuns decode(Fields from) {
        return new FinishingRuns(
                from.parts("finishing.groups"), from.parts("finishing.jobs"), from.parts("finishing.delayed"));
    }
}
