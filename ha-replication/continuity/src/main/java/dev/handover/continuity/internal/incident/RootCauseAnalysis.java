package dev.handover.continuity.internal.incident;

import dev.handover.NodeId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.continuity.Trouble;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what led to the troubles of an incident. Two independent things can go wrong within seconds, so each trouble
 * has its own cause, unless it follows from a cause that was already found.
 */
public final class RootCauseAnalysis {
    /** Nodes notice the end of a process within this time. It includes differences between their clocks. */
    private static final Duration SOON = Duration.ofSeconds(5);

    /** Tolerated difference between the clocks of two nodes. */
    private static final Duration CLOCKS = Duration.ofSeconds(1);

    private final List<Trouble> troubles;
    private final List<Clue> clues;
    private final List<Clue> found = new ArrayList<>();
    private final Set<@Nullable NodeId> missing = new HashSet<>();

    private RootCauseAnalysis(List<Trouble> troubles, List<Clue> clues) {
        this.troubles = troubles;
        this.clues = clues;
    }

    /**
     * Returns the causes in the order in which the troubles began.
     *
     * @param clues the likeliest cause first
     */
    public static List<Clue> of(List<Trouble> troubles, List<Clue> clues) {
        RootCauseAnalysis causes = new RootCauseAnalysis(troubles, clues);
        troubles.forEach(causes::add);
        return causes.found.isEmpty() ? clues.stream().limit(1).toList() : List.copyOf(causes.found);
    }

    /** Returns whether a node lost the store because it was cut off or paused, according to these observations. */
    static boolean isCutOff(Trouble store, List<Trouble> troubles, List<Clue> clues) {
        return new RootCauseAnalysis(troubles, clues).isCutOff(store);
    }

    private void add(Trouble trouble) {
        Clue cause =
                switch (trouble.kind()) {
                    case LEADER_LOST, COLOUR_LOST, REDUNDANCY ->
                        missing.add(trouble.about()) ? ofMissing(trouble) : null;
                    case STORE -> isCutOff(trouble) ? null : itself(Cause.STORE, trouble);
                    case REPLICA_STOPPED -> itself(Cause.FAULT, trouble);
                    case RESTARTED -> itself(Cause.PROCESS_ENDED, trouble);
                    case DISK_FULL -> itself(Cause.DISK, trouble);
                    case BREAKER -> itself(Cause.SERVICE, trouble);
                    case BUDGET -> null; // it is always the result of something else
                    case ROLLED_BACK -> itself(Cause.DEPLOYMENT, trouble);
                };
        if (cause != null && found.stream().noneMatch(known -> isSame(known, cause))) {
            found.add(cause);
        }
    }

    /**
     * Returns whether two clues describe one cause. All nodes lose the same store, and the breakers of one service open
     * on every node.
     */
    private static boolean isSame(Clue one, Clue other) {
        return one.cause() == other.cause()
                && (one.cause() == Cause.STORE
                        || one.about().equals(other.about()) && one.cause() != Cause.SERVICE
                        || one.evidence().equals(other.evidence()));
    }

    private static Clue itself(Cause cause, Trouble trouble) {
        String detail = cause == Cause.SERVICE ? trouble.subject() + ": " + trouble.detail() : trouble.detail();
        return new Clue(cause, trouble.node(), trouble.from(), trouble.node(), detail);
    }

    /**
     * Returns the likeliest cause for a node that is missing. If its process has ended, earlier problems of that
     * process were not the cause.
     */
    private @Nullable Clue ofMissing(Trouble trouble) {
        Clue likeliest = null;
        for (Clue clue : clues) {
            if (Objects.equals(clue.about(), trouble.about()) && isBefore(clue, trouble)) {
                boolean hasEnded = clue.cause() == Cause.PROCESS_ENDED
                        && clue.at().plus(SOON).isAfter(trouble.from());
                if (hasEnded) {
                    return clue;
                }
                likeliest = likeliest == null ? clue : likeliest;
            }
        }
        return likeliest;
    }

    private static boolean isBefore(Clue clue, Trouble trouble) {
        return !clue.at().minus(SOON).isAfter(trouble.from());
    }

    /**
     * Returns whether the node lost the store because it was cut off or paused at that time. Then the store may have
     * been available.
     */
    private boolean isCutOff(Trouble store) {
        List<Clue> signs = clues.stream()
                .filter(clue -> clue.about().equals(store.node()) && isBefore(clue, store))
                .filter(clue -> clue.cause() == Cause.PAUSE
                        || clue.cause() == Cause.PROCESS_ENDED
                        || clue.cause() == Cause.CONNECTION && !wasPaused(clue.node()))
                .toList();
        List<Trouble> absences = troubles.stream()
                .filter(other -> other.kind() == Trouble.Kind.REDUNDANCY
                        && store.node().equals(other.about())
                        && !other.from().minus(SOON).isAfter(store.from()))
                .toList();
        if (signs.isEmpty()) {
            return false;
        } else if (!absences.isEmpty()) {
            return absences.stream().anyMatch(absence -> !endsBefore(absence, store));
        } else if (troubles.stream().anyMatch(other -> isSameOutage(store, other))) {
            return false;
        }
        return !wasPaused(store.node())
                || signs.stream()
                        .anyMatch(clue -> ClueCollector.endOf(clue).plus(SOON).isAfter(store.from()));
    }

    /** A node that was paused has lost its connections, which says nothing about its peers. */
    private boolean wasPaused(NodeId node) {
        return clues.stream()
                .anyMatch(clue -> clue.cause() == Cause.PAUSE && clue.about().equals(node));
    }

    private static boolean isSameOutage(Trouble store, Trouble other) {
        return other.kind() == Trouble.Kind.STORE
                && !other.node().equals(store.node())
                && !endsBefore(other, store)
                && !endsBefore(store, other);
    }

    private static boolean endsBefore(Trouble first, Trouble second) {
        Instant to = first.to();
        return to != null && to.isBefore(second.from());
    }

    /**
     * Sorts clues by likelihood. Causes that precede the troubles come first, then those on nodes that the troubles are
     * about, and then the kind of cause decides.
     */
    static List<Clue> likeliestFirst(List<Clue> clues, List<Trouble> troubles) {
        Set<@Nullable NodeId> suspects = new HashSet<>();
        troubles.forEach(trouble -> suspects.add(trouble.about()));
        Instant begun = troubles.stream()
                .map(Trouble::from)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        return clues.stream()
                .sorted(Comparator.comparing(
                                (Clue clue) -> clue.at().minus(CLOCKS).isAfter(begun))
                        .thenComparing(clue -> !suspects.contains(clue.about()))
                        .thenComparing(Clue::cause)
                        .thenComparing(Clue::at)
                        .thenComparing(clue -> clue.node().value()))
                .toList();
    }
}
