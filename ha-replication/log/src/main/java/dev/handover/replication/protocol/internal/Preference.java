package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines which replica should preferably lead (R23), from a rank for each node and the health of this replica. This
 * only causes waits of limited length and requests for a transfer (R18). The right to lead does not depend on it.
 */
final class Preference {
    /**
     * A preferred replica must have been in sync for this number of failure timeouts before it is given the leadership.
     */
    private static final int WAIT_TIMEOUTS = 10;

    /** This wait is doubled at most this number of times. */
    private static final int MAX_DOUBLINGS = 6;

    /** A transfer is forgotten after this number of waits. */
    private static final int MEMORY = 16;

    /** Two pauses within this number of failure timeouts are considered a problem, not an accident. */
    private static final int PAUSE_MEMORY = 16;

    /** Number of candidates of equal rank that can propose one after the other within one failure timeout. */
    private static final int TURNS = 20;

    /** A replica that was unwell is considered so for this number of further failure timeouts. */
    private static final int CONVALESCENCE = 4;

    private final ReplicaState state;
    private final TreeMap<NodeId, Integer> ranks = new TreeMap<>();
    private boolean uneven;
    private boolean transfers;

    private @Nullable ReplicaId better;
    private long betterSinceNanos;
    private int doublings;
    private long askedNanos;
    private long lookedNanos;

    private boolean pausedBefore;
    private long pausedNanos;
    private boolean wasUnwell;
    private long unwellUntilNanos;

    Preference(ReplicaState state) {
        this.state = state;
    }

    void ranks(Event.Ranks event) {
        ranks.clear();
        ranks.putAll(event.ranks());
        transfers = event.transfers();
        uneven = ranks.values().stream().distinct().count() > 1;
    }

    /** Returns whether a leader may have to transfer the leadership to a preferred node. */
    boolean isUneven() {
        return transfers && uneven;
    }

    /** Returns the rank of a node; 0 if it is unknown. */
    int rank(NodeId node) {
        return ranks.getOrDefault(node, 0);
    }

    private int ownRank() {
        return rank(state.self.node());
    }

    // ---- a candidate

    /**
     * Returns how long after its suspicion a candidate lets others propose first.
     *
     * <p>Candidates of equal rank that get the same proof at the same moment propose one after the other. The order is
     * that of the ids after the leader's; after the greatest id comes the least. A second proposal at the same time
     * could not succeed. It would only load the store and all processors while the replicas wait for the first one.
     *
     * @param gone whether the leader is proven dead, and not only silent
     * @param lags whether this replica's log lacks committed entries
     */
    long candidateWait(Configuration configuration, boolean gone, boolean lags) {
        boolean others = false;
        boolean preferred = false;
        int before = 0;
        boolean met = false;
        List<ReplicaId> inSync = configuration.inSync();
        int leader = inSync.indexOf(configuration.leader());
        for (int i = 1; i < inSync.size(); i++) {
            ReplicaId member = inSync.get((leader + i) % inSync.size());
            if (member.equals(state.self)) {
                met = true;
            } else if (state.contact.reaches(member)) {
                others = true;
                preferred |= rank(member.node()) > ownRank();
                before += !met && rank(member.node()) == ownRank() ? 1 : 0;
            }
        }
        long timeout = state.options.failureTimeoutNanos();
        if (state.isStopping()) {
            return 2 * timeout; // R18: longer than the wait of any member that stays
        }
        boolean betterOff = (isUnwell() || !gone && state.contact.isInMinority(configuration)) && (others || !gone);
        // R15: a replica that has room, or could answer at once, should rather lead
        boolean letsGoFirst = preferred || others && (state.disk.lacksRoom() || state.applier.isBehind() || lags);
        return (letsGoFirst ? timeout / 4 : 0) + (gone ? before * (timeout / TURNS) : 0) + (betterOff ? timeout : 0);
    }

    // ---- a leader

    /** Returns the best of these replicas if it should rather lead than this one, or null. */
    @Nullable
    FollowerProgress better(Collection<FollowerProgress> heirs) {
        if (!isUneven()) {
            return null;
        }
        FollowerProgress best = null;
        for (FollowerProgress heir : heirs) {
            int rank = rank(heir.id.node());
            if (rank > ownRank() && (best == null || rank > rank(best.id.node()))) {
                best = heir;
            }
        }
        return best;
    }

    /**
     * Returns the node to which the leadership should be transferred now, or null. This is a preferred node that could
     * have led for long enough.
     */
    @Nullable
    NodeId due(Collection<FollowerProgress> heirs) {
        FollowerProgress best = better(heirs);
        boolean anew = state.now - lookedNanos > state.options.failureTimeoutNanos(); // it did not lead in the meantime
        lookedNanos = state.now;
        if (best == null) {
            better = null;
            return null;
        }
        if (state.now - askedNanos >= MEMORY * waitNanos()) {
            doublings = 0;
        }
        if (anew || !best.id.equals(better)) {
            better = best.id;
            betterSinceNanos = state.now;
        }
        return state.now - betterSinceNanos >= waitNanos() ? best.id.node() : null;
    }

    private long waitNanos() {
        return (WAIT_TIMEOUTS * state.options.failureTimeoutNanos()) << doublings;
    }

    /** A transfer was requested. If the leadership returns soon, the next wait is twice as long. */
    void transferAsked() {
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        askedNanos = state.now;
        betterSinceNanos = state.now;
    }

    // ---- health

    /** Returns whether this replica's disk or process stood still recently, or its node is isolated from all others. */
    private boolean isUnwell() {
        return wasUnwell && state.now < unwellUntilNanos || isCutOff();
    }

    /** Returns whether several other nodes announce themselves, and this node is connected to none of them. */
    boolean isCutOff() {
        int others = ranks.size() - (ranks.containsKey(state.self.node()) ? 1 : 0);
        return others > 1 && !reachesAny();
    }

    private boolean reachesAny() {
        for (NodeId node : ranks.keySet()) {
            if (state.connected.contains(node)) {
                return true;
            }
        }
        return false;
    }

    /** Time has passed. {@code paused} is true if the process stood still meanwhile. */
    void tick(boolean paused) {
        long timeout = state.options.failureTimeoutNanos();
        if (paused) {
            if (pausedBefore && state.now - pausedNanos < PAUSE_MEMORY * timeout) {
                unwell();
            }
            pausedBefore = true;
            pausedNanos = state.now;
        }
        if (state.disk.stoodStillNanos() > timeout / 2) {
            unwell();
        }
    }

    private void unwell() {
        wasUnwell = true;
        unwellUntilNanos = state.now + CONVALESCENCE * state.options.failureTimeoutNanos();
    }
}
