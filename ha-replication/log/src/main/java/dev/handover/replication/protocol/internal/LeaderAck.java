package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.Collection;
import java.util.List;

/**
 * The leader's acknowledgement to its followers (R33). It travels in the frame of a {@link Message.Ack}, as in
 * the last release. Only the sender distinguishes the two, so the codec cannot.
 *
 * @param durableIndex the leader's log is durable up to here
 * @param waiting the followers on which callers wait, with one bit for each position in the in-sync set
 */
record LeaderAck(long epoch, long durableIndex, long waiting) {

    /** Reads a frame that the leader of its epoch has sent. */
    static LeaderAck of(Message.Ack frame) {
        return new LeaderAck(frame.epoch(), frame.durableIndex(), frame.round());
    }

    Message.Ack toFrame() {
        return new Message.Ack(epoch, durableIndex, waiting);
    }

    /** Returns the bits of the followers on these nodes. */
    static long bitsOf(Configuration configuration, Collection<NodeId> nodes) {
        List<ReplicaId> members = configuration.inSync();
        long bits = 0;
        for (int i = 0; i < Math.min(members.size(), Integer.SIZE); i++) {
            if (nodes.contains(members.get(i).node()) && !members.get(i).equals(configuration.leader())) {
                bits |= 1L << i;
            }
        }
        return bits;
    }
}
