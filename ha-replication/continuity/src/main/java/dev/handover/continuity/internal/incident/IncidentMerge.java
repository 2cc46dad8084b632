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

    /** Troubles can have the same cause if they begin within this time. */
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
        reportable.forEach(one -> merge.add(one, noticed));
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

    private void add(Reportable reportable, ClueCollector noticed) {
        Trouble trouble = reportable.trouble();
        for (Growing incident : all) {
            for (int i = 0; i < incident.troubles.size(); i++) {
                if (isSame(incident.troubles.get(i), trouble)) {
                    incident.troubles.set(i, trouble);
                    return;
                }
            }
        }
        Growing joined = joined(trouble, noticed);
        if (joined != null) {
            joined.troubles.add(trouble);
        } else if (!reportable.joinsOnly()) {
            String id = trouble.node() + "-" + trouble.from().toEpochMilli();
            Growing opened = new Growing(id, List.of(trouble), List.of());
            if (trouble.kind() == Kind.STORE) {
                all.forEach(earlier -> moveSameOutage(earlier, opened, trouble));
            }
            all.add(opened);
        }
    }

    /** An absent node may have been the first to report an outage of the store, which was then taken for its own. */
    private static void moveSameOutage(Growing from, Growing to, Trouble outage) {
        List<Trouble> same = from.troubles.stream()
                .filter(other -> other.kind() == Kind.STORE && beginWithin(CLOCKS, other, outage))
                .toList();
        if (same.size() < from.troubles.size()) {
            from.troubles.removeAll(same);
            to.troubles.addAll(same);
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
    private @Nullable Growing joined(Trouble trouble, ClueCollector noticed) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (belongs(trouble, all.get(i).incident(), noticed)) {
                return all.get(i);
            }
        }
        return null;
    }

    private static boolean belongs(Trouble trouble, Incident incident, ClueCollector noticed) {
        List<Clue> clues = new ArrayList<>(incident.clues());
        clues.addAll(noticed.between(incident.opened().minus(BEFORE), trouble.from()));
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
                    || beginWithin(TOGETHER, other, trouble) && isRelated(trouble, other, incident.troubles(), clues);
        }
        return together;
    }

    /** Returns whether a new trouble and one of an incident can have the same cause. */
    private static boolean isRelated(Trouble trouble, Trouble other, List<Trouble> troubles, List<Clue> clues) {
        if (other.kind() == Kind.STORE && isResultOfAbsence(other, troubles, clues)) {
            return false; // the absence decides
        }
        Trouble first = other.from().isAfter(trouble.from()) ? trouble : other;
        Trouble second = first == other ? trouble : other;
        if (isConsequence(first) || isConsequence(second) || beginWithin(CLOCKS, first, second)) {
            return true;
        }
        Instant end = first.to();
        boolean overlap = end == null || !end.isBefore(second.from());
        if (second.kind() != Kind.STORE || first.kind() == Kind.STORE) {
            return overlap || first.about() != null && first.about().equals(second.about());
        }
        // An outage of the store does not follow from a missing replica, but a failover waits for it.
        return overlap && first.kind() == Kind.LEADER_LOST
                || second.node().equals(first.about()) && RootCauseAnalysis.isCutOff(second, troubles, clues);
    }

    /** Returns whether troubles of this kind appear some time after their causes, which may be over by then. */
    private static boolean isConsequence(Trouble trouble) {
        return switch (trouble.kind()) {
            case BREAKER, BUDGET, ROLLED_BACK, RESTARTED -> true;
            case LEADER_LOST, COLOUR_LOST, REDUNDANCY, STORE, REPLICA_STOPPED, DISK_FULL -> false;
        };
    }

    /** Returns whether a node has lost the store because it was cut off or paused, as one of the troubles shows. */
    private static boolean isResultOfAbsence(Trouble store, List<Trouble> troubles, List<Clue> clues) {
        return troubles.stream().anyMatch(other -> store.node().equals(other.about()))
                && RootCauseAnalysis.isCutOff(store, troubles, clues);
    }

    private static boolean beginWithin(Duration time, Trouble one, Trouble other) {
        return Duration.between(one.from(), other.from()).abs().compareTo(time) <= 0;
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
