package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers the linearizable reads of one leadership, for this node and for followers (R16). It uses the lease if there
 * is one, and otherwise asks the members for a round of {@link ReadConfirmation}.
 */
final class LeaderReads {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final GroupView group;
    private final Quorum quorum;
    private final LogShipping shipping;
    private final ReadConfirmation reads;
    private boolean draining;

    LeaderReads(
            ReplicaState state,
            ConfigurationAgent agent,
            GroupView group,
            Quorum quorum,
            LogShipping shipping,
            ReadConfirmation reads) {
        this.state = state;
        this.agent = agent;
        this.group = group;
        this.quorum = quorum;
        this.shipping = shipping;
        this.reads = reads;
    }

    void read(List<Long> readIds) {
        for (long readId : readIds) {
            reads.add(null, readId, null);
        }
        serveReads(null);
    }

    /** R16: returns the lease by which this leader may answer reads now, or null if there is none. */
    @Nullable
    Lease lease() {
        // R6, R25: no lease while a change is in doubt, or after a long pause
        return quorum.isServing() && !draining && agent.proposal() == null && !quorum.awaitsStore()
                ? state.leases.current(group.configuration, quorum.grantedNanos())
                : null;
    }

    /** R16: answers reads without a confirmation round if there is a lease. */
    void readLeased(List<Long> readIds) {
        Lease lease = lease();
        if (lease == null) {
            read(readIds);
            return;
        }
        for (long readId : readIds) {
            reads.confirmed(null, readId, quorum.highestCommit(), lease);
        }
    }

    /** R16: answers at once if the request itself is confirmation enough, or there is a lease. */
    void readIndexRequested(ReplicaId from, Message.ReadIndexRequest request) {
        ReplicaId witness = request.confirms() ? from : null;
        boolean confirmed = quorum.isServing() && quorum.confirms(reads.round() + 1, witness)
                || state.leases.isClockTrusted() && lease() != null;
        if (!confirmed) {
            reads.add(from.node(), request.requestId(), witness);
            serveReads(witness);
        }
        shipping.awaitedOn(from.node(), quorum.isServing() ? quorum.highestCommit() : state.log.lastIndex());
        FollowerProgress asker = group.followers.get(from);
        if (asker != null && asker.sentCommit < state.commitIndex) {
            shipping.flush(asker); // it has to apply the log up to the read index
        }
        state.leases.demanded();
        if (asker != null && asker.resting && state.leases.areInDemand()) {
            shipping.heartbeat(asker); // R21: it gets a lease, and does not rest while it reads
        }
        if (confirmed) {
            reads.confirmed(from.node(), request.requestId(), quorum.highestCommit(), null);
        }
    }

    private void serveReads(@Nullable ReplicaId witness) {
        if (quorum.isServing()) { // R16: only after the leader's own barrier is committed
            reads.serve(quorum.highestCommit());
        }
        quorum.recheckReads();
        if (reads.unconfirmed()) {
            askForRound(witness);
        }
    }

    private void askForRound(@Nullable ReplicaId witness) {
        Collection<ReplicaId> asked = quorum.toAsk(witness);
        for (FollowerProgress follower : group.followers.values()) {
            if (quorum.members().contains(follower.id)) {
                follower.busyNanos = state.now;
            }
            if (asked.contains(follower.id)) {
                shipping.heartbeat(follower);
            }
        }
    }

    /** Asks all members if a round is late. */
    void tick() {
        if (reads.isLate()) {
            askForRound(null);
        }
    }

    /** Uses no lease from now on, because the leadership is about to end. */
    void drain() {
        draining = true;
    }
}
