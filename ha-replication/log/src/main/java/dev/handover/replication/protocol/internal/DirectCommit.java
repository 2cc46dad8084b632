package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lets a follower with a lease commit what all members have acknowledged to it (R33), after A. Katsarakis et al.,
 * "Hermes", 2020. This saves its callers the way of the acknowledgements through the leader.
 *
 * <p>The leader acknowledges too, but only while its own commit lacks nothing except the members' answers. Its {@link
 * LeaderAck} names the followers that wait, by one bit for each position in the in-sync set. The others send them a
 * copy of their acknowledgements. The leader's commit follows
 * in any case.
 */
final class DirectCommit {

    private final ReplicaState state;

    /** What the other members have acknowledged to this follower in {@link #epoch}. */
    private final Map<ReplicaId, Long> acknowledged = new TreeMap<>();

    private long epoch;

    /** The members that get a copy when this log is durable up to {@link #owedIndex}. */
    private long owedTo;

    private long owedIndex;

    DirectCommit(ReplicaState state) {
        this.state = state;
    }

    /** Notes the acknowledgement of another replica, if it is from the epoch of this configuration. */
    void received(Configuration known, ReplicaId from, Message.Ack ack) {
        if (ack.epoch() != known.epoch() || !known.isInSync(from)) { // R33: exact epoch, exact identity
            return;
        }
        if (epoch != known.epoch()) {
            epoch = known.epoch();
            acknowledged.clear();
            owedTo = 0;
        }
        acknowledged.put(from, Math.max(ack.durableIndex(), acknowledged.getOrDefault(from, 0L)));
        if (from.equals(known.leader())) {
            owedTo |= LeaderAck.of(ack).waiting();
            owedIndex = ack.durableIndex();
        }
    }

    /**
     * Sends the copies that are due, and commits what all members hold.
     *
     * @param heldIndex up to here, this log is durable and equal to that of the adopted epoch's leader
     */
    void advance(Configuration known, long heldIndex) {
        if (epoch != state.highestEpoch || epoch != known.epoch() || !state.epochIsDurable()) {
            return;
        }
        long copyTo = heldIndex >= owedIndex ? owedTo : 0;
        owedTo &= ~copyTo;
        long heldByAll = heldIndex;
        List<ReplicaId> members = known.inSync();
        for (int i = 0; i < members.size(); i++, copyTo >>>= 1) {
            ReplicaId member = members.get(i);
            if (!member.equals(state.self)) {
                heldByAll = Math.min(heldByAll, acknowledged.getOrDefault(member, 0L));
                if ((copyTo & 1) != 0) {
                    state.send(member.node(), new Message.Ack(epoch, heldIndex, 0));
                }
            }
        }
        // R33: the lease ends before another history can begin without these entries (D8)
        if (heldByAll > state.commitIndex && state.leases.borrowed() != null) {
            state.advanceCommit(heldByAll);
        }
    }
}
