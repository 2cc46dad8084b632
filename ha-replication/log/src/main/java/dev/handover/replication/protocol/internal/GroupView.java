package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The group as its leader sees it: the configuration under which it leads, and what it knows about the other replicas.
 */
final class GroupView {
    /** Result of {@link #reached} if too few members have answered. */
    static final long NOTHING = Long.MIN_VALUE;

    /** What a member has answered in the present epoch. */
    enum Answer {
        /** The index up to which it holds the log durably (R4). */
        INDEX,
        /** The round of reads that it has confirmed (R16). */
        ROUND,
        /** The time of the last request for a lease that it has granted (R16). */
        GRANT,
        /** The same for grants on which the leases of followers may rest (R30). */
        FIRM_GRANT
    }

    final Map<ReplicaId, FollowerProgress> followers = new TreeMap<>();
    Configuration configuration;
    private final ReplicaState state;
    /** Reused by {@link #reached}, which runs for each acknowledgement. */
    private long[] answers = new long[4];

    GroupView(ReplicaState state, Configuration configuration) {
        this.state = state;
        this.configuration = configuration;
    }

    /**
     * Returns the greatest value that enough members have answered; {@link Long#MAX_VALUE} if this leader alone is
     * enough.
     *
     * @param quorum number of members that are needed, this leader included
     */
    long reached(List<ReplicaId> members, int quorum, Answer answer) {
        return reached(members, quorum, answer, null);
    }

    /** Does the same, but counts one replica as if it had answered everything. */
    long reached(List<ReplicaId> members, int quorum, Answer answer, @Nullable ReplicaId witness) {
        if (quorum <= 1) {
            return Long.MAX_VALUE;
        }
        if (answers.length < members.size()) {
            answers = new long[members.size()];
        }
        int others = 0;
        for (int i = 0; i < members.size(); i++) {
            ReplicaId member = members.get(i);
            if (!member.equals(state.self)) {
                answers[others++] = member.equals(witness) ? Long.MAX_VALUE : answerOf(followers.get(member), answer);
            }
        }
        Arrays.sort(answers, 0, others);
        int spared = members.size() - quorum;
        return answers[spared]; // R5: a quorum has reached at least this
    }

    private static long answerOf(@Nullable FollowerProgress follower, Answer answer) {
        if (follower == null) {
            return NOTHING;
        } else if (answer == Answer.GRANT) {
            return follower.granted ? follower.grantedNanos : NOTHING;
        } else if (answer == Answer.FIRM_GRANT) {
            return follower.firmNanos;
        }
        return answer == Answer.INDEX ? follower.match : follower.ackedRound;
    }

    /**
     * Follows a change of the configuration: adds new members, and forgets replicas that have left the in-sync set and
     * are unreachable or removed.
     */
    void followConfiguration() {
        for (ReplicaId member : configuration.inSync()) {
            if (!member.equals(state.self)) {
                followers.computeIfAbsent(
                        member, id -> new FollowerProgress(id, Math.max(1, state.log.lastIndex()), state.now));
            }
        }
        // R22: a removed node gets no entries
        followers
                .keySet()
                .removeIf(id ->
                        !configuration.isInSync(id) && (!state.reachable(id) || configuration.isRemoved(id.node())));
    }
}
