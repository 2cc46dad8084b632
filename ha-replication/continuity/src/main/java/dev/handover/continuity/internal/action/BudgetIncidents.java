package dev.handover.continuity.internal.action;

import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.incident.IncidentMerge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Joins the troubles of a budget that has burnt without a break. An instance that is restarted, or begins to burn
 * later, opens an incident of its own. For the actions, that is neither new nor a trouble that has come back. Pure.
 */
final class BudgetIncidents {
    private static final Duration RESTART = Duration.ofMinutes(2);
    /** Bounds the time for which the trouble of a dead instance can hide a new one. */
    private static final Duration LONGEST = Duration.ofHours(6);

    private BudgetIncidents() {}

    /**
     * Returns the incidents, without clues, with each such trouble moved to the one in which the burn began.
     *
     * @param incidents oldest first
     */
    static List<Incident> joined(List<Incident> incidents) {
        Map<String, List<Trouble>> troubles = new LinkedHashMap<>();
        for (Incident incident : incidents) {
            for (Trouble trouble : incident.troubles()) {
                String id = trouble.kind() == Trouble.Kind.BUDGET ? origin(trouble, troubles, incident) : incident.id();
                troubles.computeIfAbsent(id, key -> new ArrayList<>()).add(trouble);
            }
        }
        return troubles.entrySet().stream()
                .map(each -> IncidentMerge.incident(each.getKey(), each.getValue(), List.of()))
                .toList();
    }

    private static String origin(Trouble next, Map<String, List<Trouble>> earlier, Incident own) {
        for (Map.Entry<String, List<Trouble>> incident : earlier.entrySet()) {
            List<Trouble> same = incident.getValue().stream()
                    .filter(each -> each.kind() == next.kind() && each.subject().equals(next.subject()))
                    .toList();
            if (same.stream().anyMatch(each -> lasts(each, next.from()))
                    && same.get(0).from().plus(LONGEST).isAfter(next.from())) {
                return incident.getKey();
            }
        }
        return own.id();
    }

    private static boolean lasts(Trouble trouble, Instant until) {
        Instant to = trouble.to();
        return to == null || to.plus(RESTART).isAfter(until);
    }
}
