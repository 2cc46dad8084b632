package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/**
 * The order in which the members have answered the last round of reads that all of them were asked for. Later rounds
 * go only to the first of them (R16). No result depends on this order.
 */
public final class FastestMembers {
    private final List<ReplicaId> order = new ArrayList<>();
    private long round;
    private long askedNanos = Long.MIN_VALUE / 2;

    /** All members are asked for this round. */
    public void allAsked(long newRound, long now) {
        order.clear();
        round = newRound;
        askedNanos = now;
    }

    /** Returns the last round for which all members were asked. */
    public long round() {
        return round;
    }

    /** Returns when all members were last asked. */
    public long askedNanos() {
        return askedNanos;
    }

    /** A member has answered a round that it had not answered before. */
    public void answered(ReplicaId member, long answeredRound) {
        if (answeredRound >= round && !order.contains(member)) {
            order.add(member);
        }
    }

    /** Returns the members that have answered, the fastest first. */
    public List<ReplicaId> order() {
        return order;
    }
}
