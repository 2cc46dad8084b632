package dev.handover.continuity.internal.incident;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.Trouble.Kind;
import dev.handover.continuity.internal.incident.TroubleTracker.Reportable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the observations of one node into the incidents of the cluster. Troubles with the same cause become one
 * incident.
 */
public final class IncidentMerge {
    private static final int MAX_INCIDENTS = 100;
    private static final int MAX_CLUES_OF_A_NODE = 8;

    /** Troubles that begin within this time have the same cause. */
    private static final Duration TOGETHER = Duration.ofSeconds(60);
    /** How long before an incident its causes may lie. */
    private static final Duration BEFORE = Duration.ofSeconds(30);
    /** Tolerance for differences between the nodes' clocks. */
    private static final Duration CLOCKS = Duration.ofSeconds(5);
    /** Age of an incident after which no clues are added. */
    private static final Duration OLD = Duration.ofMinutes(10);

    /** An incident to which troubles and clues are added. */
    private static final class Growing {
        final String id;
        final List<Trouble> troubles;
        final List<Clue> clues;

        Growing(String id, List<Trouble> troubles, List<Clue> clues) {
            this.id = id;
            this.troubles = new ArrayList<>(troubles);
            this.clues = new ArrayList<>(clues);
        }

        Incident incident() {
            return IncidentMerge.incident(id, troubles, clues);
        }
    }

    private final List<Growing> all = new ArrayList<>();

    private IncidentMerge(List<Incident> known) {
        known.forEach(incident -> all.add(new Growing(incident.id(), incident.troubles(), incident.clues())));
    }

    /**
     * Returns the incidents with the observations of this node.
     *
     * @param told what is or was wrong
     * @param noticed what may have caused it
     * @param ended nodes that can no longer report the end of what they have seen, with the time since when
     */
    static List<Incident> merge(
            List<Incident> known,
            List<Reportable> reportable,
            ClueCollector noticed,
            Map<NodeId, Instant> ended,
            Instant now) {
        IncidentMerge merge = new IncidentMerge(known);
        ended.forEach(merge::end);
        reportable.forEach(merge::add);
        merge.all.forEach(incident -> addClues(incident, noticed, now));
        List<Incident> incidents = new ArrayList<>();
        merge.all.forEach(incident -> incidents.add(incident.incident()));
        incidents.sort(Comparator.comparing(Incident::opened));
        while (incidents.size() > MAX_INCIDENTS) {
            incidents.remove(0);
        }
        return incidents;
    }

    /** Returns an incident with these troubles and clues. There must be at least one trouble. */
    public static Incident incident(String id, List<Trouble> troubles, List<Clue> clues) {
        List<Trouble> sorted =
                troubles.stream().sorted(Comparator.comparing(Trouble::from)).toList();
        boolean open = sorted.stream().anyMatch(trouble -> trouble.to() == null);
        Instant end = sorted.get(0).from();
        for (Trouble trouble : sorted) {
            Instant to = trouble.to();
            end = to != null && to.isAfter(end) ? to : end;
        }
        return new Incident(
                id, sorted.get(0).from(), open ? null : end, sorted, RootCauseAnalysis.likeliestFirst(clues, sorted));
    }

    private void end(NodeId node, Instant at) {
        end(trouble -> trouble.node().equals(node), at);
    }

    private void end(Predicate<Trouble> which, Instant at) {
        for (Growing incident : all) {
            incident.troubles.replaceAll(
                    trouble -> trouble.to() == null && trouble.from().isBefore(at) && which.test(trouble)
                            ? ended(trouble, at)
                            : trouble);
        }
    }

    /**
     * Returns the incidents after ending those troubles that are known to be over although their nodes cannot report
     * it.
     */
    static List<Incident> without(Predicate<Trouble> over, List<Incident> known, Instant now) {
        IncidentMerge merge = new IncidentMerge(known);
        merge.end(over, now);
        return merge.all.stream().map(Growing::incident).toList();
    }

    private void add(Reportable reportable) {
        Trouble trouble = reportable.trouble();
        for (Growing incident : all) {
            for (int i = 0; i < incident.troubles.size(); i++) {
                if (isSame(incident.troubles.get(i), trouble)) {
                    incident.troubles.set(i, trouble);
                    return;
                }
            }
        }
        Growing joined = joined(trouble);
        if (joined != null) {
            joined.troubles.add(trouble);
        } else if (!reportable.joinsOnly()) {
            String id = trouble.node() + "-" + trouble.from().toEpochMilli();
            all.add(new Growing(id, List.of(trouble), List.of()));
        }
    }

    /** Returns whether both describe the same trouble. One may have ended meanwhile. */
    private static boolean isSame(Trouble one, Trouble other) {
        return one.kind() == other.kind()
                && one.node().equals(other.node())
                && one.from().equals(other.from())
                && one.subject().equals(other.subject())
                && Objects.equals(one.about(), other.about());
    }

    /** Returns the same trouble with an end. */
    public static Trouble ended(Trouble trouble, Instant end) {
        return new Trouble(
                trouble.kind(),
                trouble.node(),
                trouble.subject(),
                trouble.subjects(),
                trouble.from(),
                end.isBefore(trouble.from()) ? trouble.from() : end,
                trouble.about(),
                trouble.detail());
    }

    /** Returns the newest incident to which the trouble belongs; null if there is none. */
    private @Nullable Growing joined(Trouble trouble) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (belongs(trouble, all.get(i).incident())) {
                return all.get(i);
            }
        }
        return null;
    }

    private static boolean belongs(Trouble trouble, Incident incident) {
        boolean together = false;
        for (Trouble other : incident.troubles()) {
            Instant to = other.to();
            if (other.kind() == trouble.kind() && to != null && to.plus(CLOCKS).isBefore(trouble.from())) {
                return false; // it was over, and has begun again
            }
            boolean withoutStore = other.kind() == Kind.STORE
                    && to == null
                    && (trouble.kind() == Kind.LEADER_LOST || trouble.kind() == Kind.REDUNDANCY)
                    && !trouble.from().isBefore(other.from());
            together |= withoutStore
                    || Duration.between(other.from(), trouble.from()).abs().compareTo(TOGETHER) <= 0;
        }
        return together;
    }

    private static void addClues(Growing growing, ClueCollector noticed, Instant now) {
        Incident incident = growing.incident();
        if (incident.opened().plus(OLD).isBefore(now)) {
            return;
        }
        Instant lastBegin =
                incident.troubles().get(incident.troubles().size() - 1).from();
        List<Clue> found = noticed.between(incident.opened().minus(BEFORE), lastBegin.plus(CLOCKS));
        long own = growing.clues.stream()
                .filter(clue -> found.stream().anyMatch(each -> each.node().equals(clue.node())))
                .count();
        for (Clue clue : RootCauseAnalysis.likeliestFirst(found, incident.troubles())) {
            if (own < MAX_CLUES_OF_A_NODE && !growing.clues.contains(clue)) {
                growing.clues.add(clue);
                own++;
            }
        }
    }
}
