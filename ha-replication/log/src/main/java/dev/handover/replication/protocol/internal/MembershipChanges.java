package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.protocol.internal.Effect.MembersOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries out operators' decisions about the members of the group (R22). Normally, a replica that joins becomes a
 * learner and then a member of the in-sync set without any decision (R8). Nodes that were removed stay out until they
 * are admitted again.
 *
 * <p>The list of removed nodes is part of the configuration. The leader changes it like everything else there: one
 * change at a time (R6), with doubts resolved by reading (R10). Every later leader keeps to it.
 */
final class MembershipChanges {
    private static final int MAX_WAITING = 16;

    private record Asked(long id, NodeId node, boolean remove, long deadlineNanos) {}

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final Deque<Asked> waiting = new ArrayDeque<>();
    /** Changes that have ended in this step. */
    private final List<Effect.MembersChanged> ended = new ArrayList<>();

    MembershipChanges(ReplicaState state, ConfigurationAgent agent) {
        this.state = state;
        this.agent = agent;
    }

    /** Returns whether a caller waits for an answer, which may come by the passing of time alone. */
    boolean isUnderWay() {
        return !waiting.isEmpty();
    }

    void ask(Event.ChangeMembers request, @Nullable LeaderRole leading, @Nullable NodeId leader) {
        Asked asked = new Asked(request.id(), request.node(), request.remove(), state.now + request.patienceNanos());
        if (leading == null) {
            addOutcome(
                    asked,
                    MembersOutcome.REFUSED,
                    "this replica does not lead"
                            + (leader == null
                                    ? " and no leader is known; wait for one"
                                    : "; ask " + leader + ", which does"));
            return;
        }
        String refusal = waiting.size() >= MAX_WAITING
                ? MAX_WAITING + " changes of members are under way; wait for them"
                : refusal(asked, leading.configuration());
        if (refusal != null && (waiting.size() >= MAX_WAITING || !awaitsStandby(asked, leading))) {
            addOutcome(asked, MembersOutcome.REFUSED, refusal);
        } else {
            waiting.add(asked);
        }
    }

    /**
     * R29: returns whether a standby gets the place of the member that is to be removed. The removal waits for that.
     */
    private boolean awaitsStandby(Asked asked, LeaderRole leading) {
        Configuration configuration = leading.configuration();
        if (!asked.remove
                || asked.node.equals(state.self.node())
                || without(asked.node, configuration).size()
                        == configuration.inSync().size()) {
            return false;
        }
        leading.selection().removes(asked.node);
        return leading.selection().fillsPlace();
    }

    private @Nullable String refusal(Asked asked, Configuration configuration) {
        if (!asked.remove || configuration.isRemoved(asked.node)) {
            return null;
        } else if (asked.node.equals(state.self.node())) {
            return asked.node + " leads; hand the leadership over first, then ask the new leader";
        } else if (configuration.removed().size() >= Configuration.MAX_REMOVED) {
            return Configuration.MAX_REMOVED
                    + " nodes are remembered as removed; admit again those that do not exist any more";
        }
        int left = without(asked.node, configuration).size();
        // R5: nothing commits below minInSync
        return left < configuration.inSync().size() && left < configuration.minInSync()
                ? "without " + asked.node + " " + left + " would be in sync, fewer than minInSync "
                        + configuration.minInSync()
                        + ", and writes would be refused; bring another replica in sync first"
                : null;
    }

    private static List<ReplicaId> without(NodeId node, Configuration configuration) {
        return configuration.inSync().stream()
                .filter(member -> !member.node().equals(node))
                .toList();
    }

    // ---- after every step

    void advance(@Nullable LeaderRole leading) {
        if (leading != null) {
            leading.selection().removes(null);
        }
        for (int i = waiting.size(); i > 0; i--) {
            Asked asked = waiting.removeFirst();
            if (!ends(asked, leading)) {
                waiting.addLast(asked);
            }
        }
    }

    private boolean ends(Asked asked, @Nullable LeaderRole leading) {
        VersionedConfiguration known = agent.known();
        if (known == null || leading == null) {
            addOutcome(
                    asked,
                    MembersOutcome.UNKNOWN,
                    "this replica leads no more; look whether the configuration says it, and else ask the new leader");
            return true;
        }
        Configuration configuration = known.configuration();
        if (configuration.epoch() == leading.configuration().epoch()
                && configuration.isRemoved(asked.node) == asked.remove) {
            addOutcome(asked, MembersOutcome.DONE, "removed are " + configuration.removed());
            return true;
        }
        if (state.now >= asked.deadlineNanos) {
            boolean open = agent.proposal() != null;
            addOutcome(
                    asked,
                    open ? MembersOutcome.UNKNOWN : MembersOutcome.REFUSED,
                    open
                            ? "the configuration store does not answer; it is resolved when it does"
                            : "another change or this leader's own beginning took too long; nothing was done, ask again");
            return true;
        }
        boolean may = asked.remove ? leading.mayTransfer() : leading.mayAdmit();
        if (!may || configuration.epoch() != leading.configuration().epoch()) { // R6: one change at a time
            return false;
        }
        if (awaitsStandby(asked, leading)) {
            return false;
        }
        String refusal = refusal(asked, configuration); // the configuration may have changed since the request
        if (refusal != null) {
            addOutcome(asked, MembersOutcome.REFUSED, refusal);
            return true;
        }
        List<ReplicaId> inSync = asked.remove ? without(asked.node, configuration) : configuration.inSync();
        // R27: the new quorum holds all that is committed
        if (!inSync.equals(configuration.inSync()) && !leading.mayShrinkTo(inSync)) {
            return false;
        }
        List<NodeId> removed = new ArrayList<>(configuration.removed());
        removed.remove(asked.node);
        if (asked.remove) {
            removed.add(asked.node);
        }
        Configuration next = state.successor(
                        configuration,
                        state.self,
                        inSync,
                        (asked.remove ? "an operator removed " : "an operator admitted again ") + asked.node)
                .withRemoved(removed);
        agent.propose(known.version(), next);
        return false;
    }

    /** The replica ends. Answers all callers, so that none waits forever. */
    void end() {
        while (!waiting.isEmpty()) {
            addOutcome(
                    waiting.removeFirst(),
                    MembersOutcome.UNKNOWN,
                    "this replica has ended; look whether the configuration says it");
        }
    }

    void emitOutcomes() {
        if (!ended.isEmpty()) {
            state.effects.addAll(ended);
            ended.clear();
        }
    }

    private void addOutcome(Asked asked, MembersOutcome outcome, String detail) {
        VersionedConfiguration known = agent.known();
        ended.add(new Effect.MembersChanged(
                asked.id,
                asked.node,
                outcome,
                known == null ? 0 : known.configuration().epoch(),
                detail));
    }
}
