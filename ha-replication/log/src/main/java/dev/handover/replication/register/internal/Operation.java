package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One change or read, and how far its present attempt has come. */
final class Operation<T> {
    enum Phase {
        /** Waits until the next attempt, or for a list of voters. */
        WAITING,
        /** Reads without a ballot (V7). */
        READING,
        /** Asks for the newest value, and for promises. */
        ASKING,
        /** Has the new value accepted. */
        WRITING
    }

    final long number;
    final String name;
    final RegisterChange<T> change;
    /** Whether the change keeps every value, so that one round is enough if a majority agrees. */
    final boolean reads;

    final long deadline;

    Phase phase = Phase.WAITING;
    long dueNanos;
    int attempts;
    /** Whether a voter has refused the present attempt or an earlier one for a higher ballot. */
    boolean outbid;
    /** Number of the requests of this attempt; answers to earlier ones are ignored. */
    long request;

    Ballot ballot = Ballot.NONE;
    final Set<NodeId> agreed = new HashSet<>();
    final Set<NodeId> refused = new HashSet<>();
    final List<Register> seen = new ArrayList<>();

    /** What is written in this attempt. */
    Register next = Register.NONE;

    @Nullable
    Decision<T> decision;

    /** What the change has proposed so far: the result for each version of the register. */
    final TreeMap<Integer, T> proposed = new TreeMap<>();

    Operation(long number, String name, RegisterChange<T> change, boolean reads, long deadline, long now) {
        this.number = number;
        this.name = name;
        this.change = change;
        this.reads = reads;
        this.deadline = deadline;
        dueNanos = now;
    }

    /** Begins an attempt. */
    void begin(Phase first, long newRequest, Ballot newBallot) {
        phase = first;
        request = newRequest;
        ballot = newBallot;
        agreed.clear();
        refused.clear();
        seen.clear();
    }

    /** Returns the value of the highest ballot of which a voter has told in this attempt. */
    Register newest() {
        Register newest = Register.NONE;
        for (Register one : seen) {
            if (one.ballot().isAbove(newest.ballot())) {
                newest = one;
            }
        }
        return newest;
    }

    /** Returns the value that this many voters have in the same ballot of the list; null if there is none. */
    @Nullable
    Register common(int voters, long list) {
        for (Register one : seen) {
            boolean present = one.ballot().equals(Ballot.NONE) || one.ballot().list() == list;
            if (present
                    && seen.stream()
                                    .filter(other -> other.ballot().equals(one.ballot()))
                                    .count()
                            >= voters) {
                return one;
            }
        }
        return null;
    }
}
