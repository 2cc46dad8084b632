package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/** Finds the replicas to which a leader could transfer the leadership (R18). */
final class TransferTargets {
    private final ReplicaState state;
    private final GroupView group;
    private final InSyncPolicy policy;
    private final LogShipping shipping;
    private final MemberSelection selection;

    TransferTargets(
            ReplicaState state, GroupView group, InSyncPolicy policy, LogShipping shipping, MemberSelection selection) {
        this.state = state;
        this.group = group;
        this.policy = policy;
        this.shipping = shipping;
        this.selection = selection;
    }

    /** Returns the members of the in-sync set that could lead, as far as is known. */
    List<FollowerProgress> all() {
        List<FollowerProgress> targets = new ArrayList<>();
        for (ReplicaId member : group.configuration.inSync()) {
            FollowerProgress follower = group.followers.get(member);
            if (follower != null
                    && shipping.canReach(follower)
                    && policy.isHeard(follower)
                    && state.now >= follower.silentUntilNanos
                    && policy.whyGone(follower) == null
                    && !state.withoutStore.contains(member.node()) // R31: a leader needs the database
                    && !state.readiness.isStopping(member)) {
                targets.add(follower);
            }
        }
        return targets;
    }

    /** For a leader that is being stopped: returns whether another replica could lead, now or when it has caught up. */
    boolean mayCome() {
        for (FollowerProgress follower : group.followers.values()) {
            if (state.reachable(follower.id)
                    && !follower.refused
                    && !follower.goodbye
                    && !follower.learner
                    && !state.readiness.isStopping(follower.id)) {
                return true;
            }
        }
        return selection.expectsHeir(); // R29: a standby can be admitted as the target
    }

    /** Returns the members that could lead, followed by the standbys, which could after their admission (R29). */
    List<FollowerProgress> allOrStandingBy() {
        List<FollowerProgress> targets = all();
        targets.addAll(selection.standbys());
        return targets;
    }

    List<FollowerProgress> withRoomOrStandingBy() {
        List<FollowerProgress> targets = allOrStandingBy();
        targets.removeIf(FollowerProgress::lacksRoom);
        return targets;
    }

    List<FollowerProgress> readyOrStandingBy() {
        List<FollowerProgress> targets = withRoomOrStandingBy();
        targets.removeIf(target -> !state.readiness.isReady(target.id));
        return targets;
    }

    List<FollowerProgress> withRoom() {
        List<FollowerProgress> targets = all();
        targets.removeIf(FollowerProgress::lacksRoom); // R15: a full disk takes no commands
        return targets;
    }

    /** Returns the targets that have room and could also answer at once. */
    List<FollowerProgress> ready() {
        List<FollowerProgress> targets = withRoom();
        targets.removeIf(target -> !state.readiness.isReady(target.id));
        return targets;
    }
}
