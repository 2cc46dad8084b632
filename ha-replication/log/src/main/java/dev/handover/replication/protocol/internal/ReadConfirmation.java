package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the linearizable reads of a leader (R16), like ReadIndex in D. Ongaro, "Consensus: Bridging Theory and
 * Practice", section 6.4. A read that arrives starts a round. When enough members have answered a message of that
 * round or a later one, no other replica can have led when the read arrived. The commit index of that moment is
 * therefore recent enough.
 *
 * <p>A round goes only to as many members as are needed. All are asked when an answer is late, and once for each
 * heartbeat interval, which shows the fastest ones.
 */
final class ReadConfirmation {
    private static final int LIMIT = 1 << 16;

    /** A read that has waited for this time is confirmed with the help of all members. */
    private static final long LATE_NANOS = 1_000_000;

    /**
     * A read that is not confirmed yet.
     *
     * @param from null for a read of this node. Otherwise {@code id} is the request id of the asking node
     * @param witness the asking replica, if its request confirms the read
     */
    private record Waiting(
            @Nullable NodeId from, long id, @Nullable ReplicaId witness, long round, long index, long sinceNanos) {}

    /** A read that is confirmed, by a round or by this lease. */
    private record Confirmed(@Nullable NodeId from, long id, long index, @Nullable Lease lease) {}

    private final ReplicaState state;
    /** Reads without a round yet. They wait here until the barrier is committed. */
    private final Deque<Waiting> early = new ArrayDeque<>();

    private final Deque<Waiting> unconfirmed = new ArrayDeque<>();

    /** R33: reads whose index is not committed here yet. They fail with the leadership, as the entry may be lost. */
    private final Deque<Confirmed> ahead = new ArrayDeque<>();

    private final FastestMembers fastest = new FastestMembers();
    private long round;

    ReadConfirmation(ReplicaState state) {
        this.state = state;
    }

    /** Returns the round of the newest read. Every message to the followers contains it. */
    long round() {
        return round;
    }

    boolean isEmpty() {
        return early.isEmpty() && unconfirmed.isEmpty() && ahead.isEmpty();
    }

    boolean unconfirmed() {
        return !unconfirmed.isEmpty();
    }

    void add(@Nullable NodeId from, long id, @Nullable ReplicaId witness) {
        Waiting read = new Waiting(from, id, witness, 0, 0, 0);
        if (early.size() + unconfirmed.size() >= LIMIT) {
            fail(from, id, Effect.Rejection.OVERLOADED);
        } else {
            early.add(read);
        }
    }

    /** The barrier is committed. Reads that have arrived since the last call get the next round. */
    void serve(long readIndex) {
        if (early.isEmpty()) {
            return;
        }
        round++;
        for (Waiting read : early) {
            unconfirmed.add(new Waiting(read.from, read.id, read.witness, round, readIndex, state.now));
        }
        early.clear();
    }

    long oldestRound() {
        return unconfirmed.getFirst().round;
    }

    @Nullable
    ReplicaId oldestWitness() {
        return unconfirmed.getFirst().witness;
    }

    void confirmOldest() {
        Waiting read = unconfirmed.removeFirst();
        confirmed(read.from, read.id, read.index, null);
    }

    /** Answers a confirmed read as soon as its index is committed here. */
    void confirmed(@Nullable NodeId from, long id, long index, @Nullable Lease lease) {
        if (index > state.commitIndex && ahead.size() >= LIMIT) {
            fail(from, id, Effect.Rejection.OVERLOADED);
        } else if (index > state.commitIndex) {
            ahead.add(new Confirmed(from, id, index, lease));
        } else if (from != null) {
            state.send(from, new Message.ReadIndexReply(id, index));
        } else {
            state.effects.add(
                    lease == null ? new Effect.ReadReady(id, index) : new Effect.ReadLeased(id, index, lease));
        }
    }

    /** The commit index may have grown. */
    void committed() {
        while (!ahead.isEmpty() && ahead.getFirst().index <= state.commitIndex) {
            Confirmed read = ahead.removeFirst();
            confirmed(read.from, read.id, read.index, read.lease);
        }
    }

    /** A replica has answered a message of this round. */
    void answered(FollowerProgress follower, long answeredRound) {
        if (answeredRound > follower.ackedRound) {
            follower.ackedRound = answeredRound;
            fastest.answered(follower.id, answeredRound);
        }
    }

    List<ReplicaId> fastest() {
        return fastest.order();
    }

    void allAsked() {
        fastest.allAsked(round, state.now);
    }

    boolean isTimeToAskAll() {
        return state.now - fastest.askedNanos() >= state.options.heartbeatNanos() || isLate();
    }

    /** Returns whether a read waits too long for a round that not all members may have got. */
    boolean isLate() {
        Waiting oldest = unconfirmed.peekFirst();
        return oldest != null && oldest.round > fastest.round() && state.now - oldest.sinceNanos >= LATE_NANOS;
    }

    void fail(Effect.Rejection reason) {
        for (Waiting read : early) {
            fail(read.from, read.id, reason);
        }
        for (Waiting read : unconfirmed) {
            fail(read.from, read.id, reason);
        }
        early.clear();
        unconfirmed.clear();
        for (Confirmed read : ahead) {
            fail(read.from, read.id, reason);
        }
        ahead.clear();
    }

    private void fail(@Nullable NodeId from, long id, Effect.Rejection reason) {
        if (from == null) {
            state.effects.add(new Effect.ReadFailed(id, reason));
        } else {
            state.send(from, new Message.ReadIndexReply(id, -1));
        }
    }
}
