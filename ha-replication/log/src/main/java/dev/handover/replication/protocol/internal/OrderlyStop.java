package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Stops a replica without making callers wait for it (R18). A leader transfers its leadership, or else commits
 * everything first. A follower acknowledges entries until it has left the in-sync set (R7).
 */
final class OrderlyStop {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final RoleChanges roles;
    private final TransferTriggers triggers;
    private long deadlineNanos;
    private long nextGoodbyeNanos;
    /** R29: until then, a leader of a limited in-sync set waits for an heir, and a member for its removal. */
    private long heirDeadlineNanos;

    OrderlyStop(
            ReplicaState state,
            ConfigurationAgent agent,
            FollowerRole following,
            RoleChanges roles,
            TransferTriggers triggers) {
        this.state = state;
        this.agent = agent;
        this.following = following;
        this.roles = roles;
        this.triggers = triggers;
    }

    /** R18: from the beginning of a stop on, this replica leads only if no other one can. */
    void prepare() {
        if (!state.isStopping()) {
            awaitHeir();
            state.readiness.stops();
            announce();
            LeaderRole leading = roles.leading();
            if (leading != null) {
                triggers.handOver(leading);
            }
        }
    }

    /** L6: lets the other replicas know that this one will end. */
    void announce() {
        state.readiness.announceStop();
        if (following.restsUnder() != null) {
            following.wake(state.now); // R21: so that the leader is informed repeatedly
            roles.settle();
        }
    }

    private void awaitHeir() {
        heirDeadlineNanos = state.now + ReplicaLimit.HAND_OVER_DRAIN_TIMEOUTS * state.options.drainTimeoutNanos();
    }

    void begin() {
        if (!state.isStopping()) {
            awaitHeir();
        }
        if (!state.stopping) {
            state.stopping = true;
            deadlineNanos = state.now + state.options.drainTimeoutNanos();
        }
        LeaderRole leading = roles.leading();
        if (leading != null) {
            drainUnlessSuccessorIsExpected(leading);
        }
    }

    /**
     * R29: standbys cannot take over by themselves, and a disposable leader never returns. The leader therefore serves
     * until it has handed over, if that can be expected.
     */
    private void drainUnlessSuccessorIsExpected(LeaderRole leading) {
        if (state.now < heirDeadlineNanos
                && !leading.isDraining()
                && leading.selection().expectsHeir()) {
            deadlineNanos = state.now + state.options.drainTimeoutNanos(); // for leaving the set afterwards
        } else {
            leading.drain();
        }
    }

    /** Continues the stop as far as possible. Returns how it ended, or null until then. */
    @Nullable
    String advance() {
        if (!state.stopping) {
            return null;
        }
        if (state.storeLease.isRequired() && agent.proposal() != null && state.now < deadlineNanos) {
            return null; // D5: the leader that the proposal names must learn of it, or none could close the group
        }
        LeaderRole leading = roles.leading();
        if (leading != null) {
            drainUnlessSuccessorIsExpected(leading);
        }
        String how = leading == null ? left() : leading.drained();
        if (how == null) {
            return null;
        }
        state.pledges.release(state.connected); // R32: the node has waited for the job before the stop
        if (leading != null) {
            leading.sayGoodbye();
            leading.end();
        } else {
            NodeId leader = roles.knownLeader();
            if (leader != null && state.connected.contains(leader) && state.epochIsDurable()) {
                state.send(leader, new Message.Goodbye(state.highestEpoch));
            }
        }
        return how;
    }

    /**
     * R18: a disposable group commits nothing without this member until the store has its removal, which takes as long
     * as an outage of the store. A newer epoch shows that the leader is not waiting for the store.
     */
    private long leaveDeadlineNanos(Configuration known) {
        return state.storeLease.isRequired() && known.epoch() == state.highestEpoch
                ? Math.max(deadlineNanos, heirDeadlineNanos)
                : deadlineNanos;
    }

    /**
     * Returns how a follower ended, or null while commits wait for it. The follower informs the leader and continues to
     * acknowledge entries until the leader has removed it from the in-sync set. Commits therefore do not wait for the
     * compare-and-set (R7).
     */
    private @Nullable String left() {
        Configuration configuration = agent.configuration();
        NodeId leader = roles.knownLeader();
        if (!state.started || configuration == null || state.now >= leaveDeadlineNanos(configuration)) {
            return "did not lead";
        }
        // In an epoch whose configuration is not read yet, a standby may be a member (R29), and a new leader may need
        // this replica's promise (R26).
        boolean unread = configuration.epoch() < state.highestEpoch && !following.suspects();
        boolean counted = configuration.isInSync(state.self) || unread && state.limit.isSet();
        if (!counted || (leader == null ? !unread : !state.connected.contains(leader))) {
            return counted && isNeededForFailover(configuration) ? null : "did not lead";
        } else if (leader == null || !state.epochIsDurable()) { // R2: no message before its epoch is durable
            return null;
        }
        // repeated, because the first one may have arrived while another change was in progress
        if (state.now >= nextGoodbyeNanos) {
            nextGoodbyeNanos = state.now + state.options.heartbeatNanos();
            state.send(leader, new Message.Goodbye(state.highestEpoch));
        }
        return null;
    }

    /** R26: returns whether a member that stays can replace the lost leader only with the promise of this one. */
    private boolean isNeededForFailover(Configuration configuration) {
        return configuration.commitsWithoutOne()
                && configuration.inSync().stream()
                        .anyMatch(member -> !member.equals(state.self)
                                && !member.equals(configuration.leader())
                                && state.reachable(member)
                                && !state.readiness.hasAnnouncedStop(member));
    }
}
