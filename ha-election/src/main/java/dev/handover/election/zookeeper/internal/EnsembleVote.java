package dev.handover.election.zookeeper.internal;

import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;

/**
 * The current vote of a member of an ensemble.
 *
 * @param zxid the last transaction of the proposed leader at the time of the vote
 * @param peerEpoch the epoch of the proposed leader; above 0 once there has been one
 */
record EnsembleVote(ServerState state, long leader, long zxid, long electionEpoch, long peerEpoch) {
    /**
     * Returns whether the member knows no transaction. It has then never been part of a serving ensemble, or has lost
     * its data.
     */
    boolean isBlank() {
        return state == ServerState.LOOKING && zxid <= 0 && peerEpoch <= 0;
    }

    /** Returns whether the member is this leader, or follows it. */
    boolean obeys(long thisLeader) {
        return leader == thisLeader && (state == ServerState.LEADING || state == ServerState.FOLLOWING);
    }
}
