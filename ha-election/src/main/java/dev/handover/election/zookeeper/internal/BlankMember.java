package dev.handover.election.zookeeper.internal;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a member of an ensemble does that has no data. It cannot know whether it never had any, or has lost it
 * together with acknowledged writes that only a minority still has. Therefore it votes only if the others show that
 * nothing can be lost:
 *
 * <ul>
 *   <li>a majority, including this member, has no data, and no member with data is known: this is the first start of
 *   the ensemble;
 *   <li>all members answer, and those with data are too few to elect a leader. Only as many members without data vote
 *   as are missing for a majority. Each majority then contains all members with data.
 * </ul>
 *
 * Otherwise it follows the leader that the others elect, copies its data, and votes from then on.
 */
final class BlankMember {
    /** What to do now. */
    enum Advice {
        WAIT,
        FOLLOW,
        VOTE
    }

    private final int self;
    private final int members;
    private boolean dataSeen;

    BlankMember(int self, int members) {
        this.self = self;
        this.members = members;
    }

    /**
     * Returns what to do.
     *
     * @param answers the votes of the other members that answer
     * @param awaitsAll whether to wait for members that do not answer before an ensemble starts for the first time
     */
    Advice advise(Map<Integer, EnsembleVote> answers, boolean awaitsAll) {
        int majority = members / 2 + 1;
        if (leader(answers.values()) != null) {
            return Advice.FOLLOW;
        }
        TreeMap<Integer, EnsembleVote> blank = new TreeMap<>(answers);
        blank.values().removeIf(ballot -> !ballot.isBlank());
        int withData = answers.size() - blank.size();
        dataSeen |= withData > 0;
        boolean allAnswer = answers.size() == members - 1;
        if (dataSeen) {
            int missing = majority - withData;
            return withData > 0 && allAnswer && blank.headMap(self).size() < missing ? Advice.VOTE : Advice.WAIT;
        }
        return blank.size() + 1 >= majority && (allAnswer || !awaitsAll) ? Advice.VOTE : Advice.WAIT;
    }

    /** Returns whether another member with data has been seen. */
    boolean hasSeenData() {
        return dataSeen;
    }

    /** Returns the vote of the leader that a majority follows; null if there is none. */
    @Nullable
    EnsembleVote leader(Collection<EnsembleVote> answers) {
        for (EnsembleVote ballot : answers) {
            long obedient = answers.stream()
                    .filter(other -> other.obeys(ballot.leader()))
                    .count();
            if (obedient > members / 2) {
                return ballot;
            }
        }
        return null;
    }
}
