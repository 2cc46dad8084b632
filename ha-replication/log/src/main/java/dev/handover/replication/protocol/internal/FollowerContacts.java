package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.FollowerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Notes in each {@link FollowerProgress} what the replica reports about itself, and when it was heard, and shows that
 * in the status. Messages that can commit entries or change the configuration go to {@code LeaderRole} instead.
 */
final class FollowerContacts {
    private final ReplicaState state;
    private final GroupView group;
    private final InSyncPolicy policy;
    private final MemberSelection selection;
    private final LogShipping shipping;
    private final Quorum quorum;
    private final JobTenure tenure;
    private final Quiescence quiescence;
    private final LeaderReads reads;

    FollowerContacts(
            ReplicaState state,
            GroupView group,
            InSyncPolicy policy,
            MemberSelection selection,
            LogShipping shipping,
            Quorum quorum,
            JobTenure tenure,
            Quiescence quiescence,
            LeaderReads reads) {
        this.state = state;
        this.group = group;
        this.policy = policy;
        this.selection = selection;
        this.shipping = shipping;
        this.quorum = quorum;
        this.tenure = tenure;
        this.quiescence = quiescence;
        this.reads = reads;
    }

    /** Notes a message of the replica, and returns it; null if it has not joined. */
    @Nullable
    FollowerProgress noteContact(ReplicaId from) {
        FollowerProgress follower = group.followers.get(from);
        if (follower != null) {
            policy.clearIsolationSuspicion();
            follower.onMessage(state.now, state.options);
        }
        return follower;
    }

    /** A replica reports its position: a member that has returned, or a learner. */
    void join(ReplicaId from, Message.Join join) {
        if (group.configuration.isRemoved(from.node())) { // R22: a removed node gets no entries
            return;
        }
        FollowerProgress follower = group.followers.computeIfAbsent(
                from, id -> new FollowerProgress(id, state.log.lastIndex() + 1, state.now));
        policy.clearIsolationSuspicion();
        follower.wake(state.now, state.now); // R21: a resting replica would not send this
        follower.lastHeardNanos = state.now;
        follower.refused = false;
        follower.goodbye = false;
        follower.featureLevel = join.featureLevel();
        follower.learner = join.learner();
        selection.applyLimit();
        tenure.requestFrom(follower);
        shipping.joined(follower, join);
    }

    /** R28: the replica knows commits without the slowest member, and wants them. */
    void wantsSpare(ReplicaId from, Message.WantsSpare message) {
        FollowerProgress follower = noteContact(from);
        if (follower != null && message.epoch() == group.configuration.epoch()) {
            follower.wantsSpare = true;
        }
    }

    /** R15: the replica has no room on its disk and should not lead. */
    void lacksRoom(ReplicaId from, Message.LacksRoom message) {
        FollowerProgress follower = noteContact(from);
        if (follower != null && message.epoch() == group.configuration.epoch()) {
            follower.lacksRoom(true);
        }
    }

    void leaseGranted(ReplicaId from, Message.LeaseGranted answer) {
        FollowerProgress follower = noteContact(from);
        if (follower != null && answer.epoch() == group.configuration.epoch()) { // R16: exact epoch, exact identity
            follower.granted(answer.sentNanos());
        } else if (follower != null && Pledges.lengthOf(answer) > 0) {
            tenure.pledged(follower, answer.sentNanos(), Pledges.lengthOf(answer));
        }
    }

    void resting(ReplicaId from, Message.Resting answer) {
        FollowerProgress follower = noteContact(from);
        if (follower != null && answer.epoch() == group.configuration.epoch()) {
            follower.lacksRoom(false); // otherwise it would not rest
            quiescence.answered(follower, answer);
        }
    }

    /** Ends the rest of the followers on that node, unless their pledges cover its silence. */
    void unvouched(NodeId node, long heardNanos) {
        for (FollowerProgress follower : group.followers.values()) {
            if (follower.id.node().equals(node)) {
                quiescence.unvouched(follower, heardNanos);
            }
        }
    }

    void disconnected(NodeId node) {
        tenure.disconnected(node); // R32: a pledge may end with its connection
        unvouched(node, state.now);
        group.followers
                .values()
                .removeIf(f -> f.id.node().equals(node) && !quorum.members().contains(f.id));
    }

    List<FollowerStatus> followerStatus() {
        List<FollowerStatus> all = new ArrayList<>(group.followers.size());
        for (FollowerProgress follower : group.followers.values()) {
            all.add(new FollowerStatus(
                    follower.id,
                    group.configuration.isInSync(follower.id),
                    state.reachable(follower.id),
                    follower.match,
                    state.now - follower.lastHeardNanos,
                    selection.isUpToDate(follower)));
        }
        return all;
    }

    /** R30: a follower has given a firm grant, and asks for a lease of its own. */
    void leaseWanted(ReplicaId from, Message.LeaseWanted wish) {
        FollowerProgress follower = noteContact(from);
        if (follower != null && wish.epoch() == group.configuration.epoch()) {
            follower.firmNanos = Math.max(follower.firmNanos, wish.sentNanos());
            // R21: without ticks, a follower does not notice when its clocks jump
            if (state.options.leases().followers() && !follower.resting && reads.lease() != null) {
                quorum.lendTo(follower, wish.requestId());
            }
        }
    }

    /**
     * Returns the nodes for which commits wait at present, with the reason: members that have gone and are not removed
     * yet, or this node because of its disk.
     */
    Map<NodeId, String> awaited(boolean isRecovering) {
        Map<NodeId, String> awaited = new TreeMap<>();
        for (ReplicaId member : quorum.members()) {
            FollowerProgress follower = group.followers.get(member);
            String why = follower == null ? "not connected" : policy.whyAwaited(follower);
            if (why != null) {
                awaited.put(member.node(), why);
            }
        }
        if (isRecovering // R26: no removal would help
                || awaited.size() == 1
                        && !quorum.needs(awaited.keySet().iterator().next())) {
            awaited.clear();
        }
        if (state.disk.standsStill()) {
            awaited.put(state.self.node(), "its disk completes no write");
        }
        return awaited;
    }

    /** Returns the nodes whose followers rest. */
    List<NodeId> restsWith() {
        return quiescence.with(group.followers.values());
    }
}
