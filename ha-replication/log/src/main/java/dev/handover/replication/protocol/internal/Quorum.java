package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.replication.protocol.internal.GroupView.Answer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the confirmations that a leader needs before it answers: for entries, which are then committed (R5), and for
 * reads (R16). Every member of the in-sync set must confirm, or all but the spare one. The leader is always among them.
 */
final class Quorum {
    private record Uncommitted(long lastIndex, long bytes) {}

    /** An in-sync set that the leader wants to propose, and the number of its members that must hold everything. */
    private record Intent(List<ReplicaId> inSync, int quorum, long untilNanos) {}

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final GroupView group;
    private final ReadConfirmation reads;
    private final WriteThrough through;
    private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
    private long uncommittedBytes;
    /** Index of the entry with which this leadership began. Nothing reaches it before it is appended. */
    private long barrierIndex = Long.MAX_VALUE;

    /** R26: until then, an earlier leader may rely on a lease of another member. */
    private long promisedNanos = Long.MIN_VALUE;

    /** R33: the last entry that this leader has acknowledged to its followers, which may commit it first. */
    private long releasedIndex;

    private @Nullable Intent intent;

    /**
     * As many members as a commit needs hold this leader's barrier. Everything that earlier leaders committed is
     * therefore here, and they can commit nothing more.
     */
    private boolean reconciled;

    /** The barrier is committed, so commands and reads are answered (R9). */
    private boolean serving;

    /** The last result of {@link #members()}, and the values from which it was made. */
    private Set<ReplicaId> members = Set.of();

    private @Nullable Configuration membersOf;
    private @Nullable Configuration membersProposal;

    Quorum(ReplicaState state, ConfigurationAgent agent, GroupView group, ReadConfirmation reads) {
        this.state = state;
        this.agent = agent;
        this.group = group;
        this.reads = reads;
        through = new WriteThrough(state);
    }

    /** The leader appends its barrier at this index. */
    void begins(long index) {
        barrierIndex = index;
    }

    /** R26: a member has promised, and its grants to earlier leaders end at this time. One member is enough. */
    void promised(long untilNanos) {
        promisedNanos = promisedNanos == Long.MIN_VALUE ? untilNanos : Math.min(promisedNanos, untilNanos);
    }

    boolean isReconciled() {
        return reconciled;
    }

    boolean isServing() {
        return serving;
    }

    long barrierIndex() {
        return barrierIndex;
    }

    /** Returns an index beyond which no replica has committed anything in this leadership. */
    long highestCommit() {
        return Math.max(state.commitIndex, releasedIndex);
    }

    /** R33: acknowledges this leader's log to the members, unless its commit lacks more than their answers. */
    boolean acknowledgeTo(List<NodeId> waiting) {
        Configuration present = group.configuration;
        long bits = LeaderAck.bitsOf(present, waiting);
        if (bits == 0 || state.log.durableIndex() <= state.commitIndex || !needsOnlyMembers()) {
            return false;
        }
        releasedIndex = state.log.durableIndex();
        for (ReplicaId member : members()) {
            state.send(member.node(), new LeaderAck(present.epoch(), releasedIndex, bits).toFrame());
        }
        return true;
    }

    private boolean needsOnlyMembers() {
        Configuration present = group.configuration;
        boolean isChanging = agent.proposal() != null || intent != null;
        for (FollowerProgress follower : group.followers.values()) {
            isChanging |= follower.counted;
        }
        return serving
                && !isChanging
                && state.epochIsDurable()
                && !awaitsStore()
                && !through.isMarked()
                && !present.commitsWithoutOne()
                && present.minInSync() <= 1; // with too few members, reads would wait for a commit that cannot come
    }

    /** Returns the size of the commands that are appended and not committed. */
    long uncommittedBytes() {
        return uncommittedBytes;
    }

    void appended(long bytes) {
        uncommitted.add(new Uncommitted(state.log.lastIndex(), bytes));
        uncommittedBytes += bytes;
        through.send();
    }

    boolean writesTwoBatches() {
        return through.takesTwo();
    }

    void writtenThrough(Event.WrittenThrough batch) {
        through.stored(batch);
        advance();
    }

    /**
     * R5, R6: returns the other replicas whose answers count: the in-sync set, old and new while a change is in
     * doubt. Learners that are already counted (R8) are not included.
     */
    Set<ReplicaId> members() {
        Configuration proposal = agent.proposal();
        if (membersOf != group.configuration || membersProposal != proposal) {
            membersOf = group.configuration;
            membersProposal = proposal;
            members = new TreeSet<>(group.configuration.inSync());
            if (proposal != null) {
                members.addAll(proposal.inSync());
            }
            members.remove(state.self);
        }
        return members;
    }

    /**
     * R25: returns whether this leader must wait for the store, which has not answered since the process stood still.
     * This is necessary if no other replica is in sync. Another member would refuse this leader if the group had got
     * another history meanwhile. The leader of a disposable group also waits while it has no store lease (D1).
     */
    boolean awaitsStore() {
        return agent.isDoubted() && members().isEmpty()
                || state.storeLease.isMissing(state.lineage, state.highestEpoch)
                || state.now >= storeLeaseEndNanos();
    }

    /** D1, L1: returns when this leader's store lease ends; {@link Long#MAX_VALUE} if it needs none. */
    long storeLeaseEndNanos() {
        return state.storeLease.endNanos(through.hasShortLease() ? state.durability.loneLeaseNanos() : Long.MAX_VALUE);
    }

    /** Returns what enough members have answered: of the old and of the new in-sync set while a change is in doubt. */
    private long reached(Answer answer, @Nullable ReplicaId witness) {
        Configuration present = group.configuration;
        Configuration proposal = agent.proposal();
        long reached = group.reached(present.inSync(), present.commitQuorum(), answer, witness);
        if (proposal != null) { // R6: a change in doubt needs the old and the new quorum
            reached = Math.min(reached, group.reached(proposal.inSync(), proposal.commitQuorum(), answer, witness));
        }
        return reached;
    }

    /** R16: returns the time of the last request for a lease that as many members have granted as a commit needs. */
    long grantedNanos() {
        return group.reached(group.configuration.inSync(), group.configuration.commitQuorum(), Answer.GRANT);
    }

    /** R30: answers a follower's request for a lease, while this leader has one. */
    void lendTo(FollowerProgress follower, long requestId) {
        Configuration present = group.configuration;
        boolean keepsUp = follower.match >= (follower.leaseTarget < 0 ? state.commitIndex : follower.leaseTarget);
        follower.leaseTarget = Math.min(state.log.durableIndex(), Math.max(0, reached(Answer.INDEX, null)));
        if (keepsUp && present.isInSync(follower.id)) {
            long firmNanos = group.reached(present.inSync(), present.commitQuorum(), Answer.FIRM_GRANT);
            state.leases.lend(present, firmNanos, follower, requestId);
        } else {
            state.lent.recall(follower.id);
        }
    }

    /** R30: returns the index up to which all followers with a lease have the log. */
    private long heldByLeaseHolders() {
        long held = Long.MAX_VALUE;
        if (!state.lent.haveEnded(state.now)) {
            for (ReplicaId holder : state.lent.holders()) {
                FollowerProgress follower = group.followers.get(holder);
                held = Math.min(held, follower == null ? 0 : follower.match);
            }
        }
        return held;
    }

    /** R16: returns whether no earlier leader can still rely on a lease. */
    private boolean leasesHaveEnded() {
        return state.grants.lapsed(state.now, group.configuration.leaseNanos())
                && state.now >= promisedNanos
                && state.pledges.haveEnded() // R32: the previous leader's job has ended
                && state.lent.haveEnded(state.now); // R30: no follower reads under an earlier loan
    }

    /**
     * R27: returns whether this in-sync set may be proposed: enough of its members hold everything that is committed,
     * and the barrier. Until they do, commits wait for them, as long as the caller continues to ask. Otherwise the
     * commit index could stay ahead of them for ever.
     */
    boolean mayChangeTo(List<ReplicaId> inSync, int spare) {
        Configuration present = group.configuration;
        if (!present.commitsWithoutOne() && present.inSync().containsAll(inSync)) {
            return true; // each member holds everything
        }
        if (!reconciled && !leasesHaveEnded()) { // R27: the member that has granted a lease may be left out
            return false;
        }
        int quorum = present.commitQuorum(inSync.size(), spare);
        long held = Math.min(state.log.durableIndex(), group.reached(inSync, quorum, Answer.INDEX));
        // R27: the new quorum holds all that is committed
        boolean enough = held >= Math.max(highestCommit(), barrierIndex);
        intent = enough ? null : new Intent(inSync, quorum, state.now + 2 * state.options.heartbeatNanos());
        return enough;
    }

    /** Returns whether commits need the member on this node even if all others answer. */
    boolean needs(NodeId node) {
        Configuration proposal = agent.proposal();
        return needs(group.configuration, node) || proposal != null && needs(proposal, node);
    }

    private static boolean needs(Configuration configuration, NodeId node) {
        return !configuration.commitsWithoutOne()
                && configuration.inSync().stream()
                        .anyMatch(member -> member.node().equals(node));
    }

    /** Returns whether commits wait for members of an in-sync set that is not proposed yet. */
    boolean hasIntent() {
        return intent != null;
    }

    void advance() {
        if (state.storeLease.isRequired() && barrierIndex != Long.MAX_VALUE) {
            through.follow(group.configuration, serving ? highestCommit() : barrierIndex - 1);
        }
        if (awaitsStore()) {
            return;
        }
        long held = Math.min(state.log.durableIndex(), reached(Answer.INDEX, null));
        if (held < barrierIndex) { // R5: earlier entries commit only with the barrier
            return;
        }
        if (!reconciled && !leasesHaveEnded()) { // R16: no commit while an earlier leader may serve reads
            return;
        }
        reconciled = true;
        Intent wanted = intent;
        if (wanted != null && state.now >= wanted.untilNanos) {
            intent = null;
        } else if (wanted != null) {
            // R27: commits wait for the intended quorum
            held = Math.min(held, group.reached(wanted.inSync, wanted.quorum, Answer.INDEX));
        }
        for (FollowerProgress follower : group.followers.values()) {
            if (follower.counted) {
                held = Math.min(held, follower.match); // R8: a learner counts before it is proposed
            }
        }
        held = Math.min(held, heldByLeaseHolders()); // R30: a lease holder has every committed entry
        held = Math.min(held, through.commitLimit()); // L1: with write-through, the table has all commits
        // R5: a commit needs minInSync members and the barrier
        if (group.configuration.inSync().size() < group.configuration.minInSync() || held < barrierIndex) {
            return;
        }
        state.advanceCommit(held);
        reads.committed();
        while (!uncommitted.isEmpty() && uncommitted.getFirst().lastIndex <= state.commitIndex) {
            uncommittedBytes -= uncommitted.removeFirst().bytes;
        }
        state.log.forgetUpTo(state.apply.handedIndex());
        if (!serving) {
            serving = true;
            if (state.role == Role.RECONCILING) {
                state.become(Role.LEADER, group.configuration.reason());
            }
            state.effects.add(new Effect.TakeOver(
                    TakeOverStep.SERVING, group.configuration.epoch(), "barrier " + barrierIndex + " committed"));
            reads.serve(state.commitIndex); // R9: answers only after the barrier
            confirmReads();
        }
    }

    /**
     * Checks the reads that wait. What they wait for may have changed without any answer: a member was removed, a
     * proposal was dropped, or the barrier cannot be committed.
     */
    void recheckReads() {
        if (serving) {
            confirmReads();
        } else if (reconciled && group.configuration.inSync().size() < group.configuration.minInSync()) {
            reads.fail(Effect.Rejection.TOO_FEW_IN_SYNC);
        }
    }

    /** R16: enough members must have answered, in this epoch, to a message that was sent after the read arrived. */
    void confirmReads() {
        while (reads.unconfirmed() && confirms(reads.oldestRound(), reads.oldestWitness())) {
            reads.confirmOldest();
        }
    }

    /**
     * R16: returns whether enough members have answered this round.
     *
     * @param witness a replica whose own request confirms the read; null if there is none
     */
    boolean confirms(long round, @Nullable ReplicaId witness) {
        long confirmed = reached(Answer.ROUND, witness);
        return confirmed >= round && !awaitsStore();
    }

    /** Returns the fastest members that are enough to confirm a read, or all members if those are not known. */
    Collection<ReplicaId> toAsk(@Nullable ReplicaId witness) {
        Configuration present = group.configuration;
        if (agent.proposal() != null || reads.isTimeToAskAll()) {
            reads.allAsked();
            return members();
        }
        int needed = present.commitQuorum() - (witness != null && present.isInSync(witness) ? 2 : 1);
        List<ReplicaId> asked = new ArrayList<>();
        for (ReplicaId member : present.commitsWithoutOne() ? reads.fastest() : members()) {
            if (asked.size() < needed
                    && !member.equals(witness)
                    && present.isInSync(member)
                    && state.reachable(member)) {
                asked.add(member);
            }
        }
        return asked.size() < needed ? members() : asked;
    }
}
