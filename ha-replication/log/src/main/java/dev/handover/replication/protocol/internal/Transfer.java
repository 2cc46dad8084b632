package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.event.HaEvent.TransferStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A planned change from one live leader to the next (R18):
 *
 * <ol>
 * <li>The leader waits until the target holds what the log contained when the transfer was requested.
 *   <li>If it records outcomes, it holds new commands from then on, and commits its last record (O2).
 *   <li>It proposes the target as leader of the next epoch, with the same in-sync set, but without itself if its disk
 *   makes no progress and commits would wait for it.
 * <li>It continues to serve until it <em>learns</em> that the proposal is stored.
 * <li>It informs all replicas at once, after everything that it has sent before, and follows.
 * </ol>
 *
 * <p>The target may begin to lead before the old leader knows, exactly as in a failover (R9, R26). Apart from the held
 * commands, neither the compare-and-set nor a doubt about its outcome interrupts the service.
 *
 * <p>The object outlives the leadership: the old leader also reports when the new one serves, so that the pause is
 * measured on one clock.
 */
final class Transfer {
    private enum Phase {
        NONE,
        CATCHING_UP,
        PROPOSED,
        HANDED_OVER
    }

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private Phase phase = Phase.NONE;
    private long id;
    /** Transfers that the core itself has requested have ids below 0. */
    private long ownId;
    /** The node that the caller has named; null for the best one. */
    private @Nullable NodeId wanted;

    private @Nullable ReplicaId target;
    /** The target must hold everything up to here before it is proposed. */
    private long mustHold;

    private long timeoutNanos;
    private long deadlineNanos;
    /** The epoch that the transfer creates. */
    private long epoch;

    private boolean doubtTold;
    /** R15: this replica's disk has no room, so a target without room would not help. */
    private boolean roomOnly;
    /** The best target holds enough, but has much to apply and would answer no request for a while. */
    private boolean awaitsState;
    /** Reason for which the core itself has requested the transfer; empty if a caller has. */
    private String why = "";

    /** O2: new commands wait until then. */
    private long holdUntilNanos;
    /** The applied index when that time was set; negative before commands are held. */
    private long heldIndex;

    private boolean isAfterFault;

    Transfer(ReplicaState state, ConfigurationAgent agent) {
        this.state = state;
        this.agent = agent;
    }

    // ---- asked for

    boolean isUnderWay() {
        return phase != Phase.NONE;
    }

    boolean holdsCommands() {
        return (phase == Phase.CATCHING_UP || phase == Phase.PROPOSED) && heldIndex >= 0 && state.now < holdUntilNanos;
    }

    /** Requests a transfer for the core itself, to that node, or to the best one for null. */
    void askForItself(LeaderRole leading, @Nullable NodeId heir, long timeout, String reason) {
        ask(new Event.Transfer(--ownId, heir, timeout), reason, leading, state.self.node());
    }

    /** Requests a transfer because this replica is impaired. It does not wait for a record (O2). */
    void askAfterFault(LeaderRole leading, long timeout, String reason) {
        askForItself(leading, null, timeout, reason);
        isAfterFault = true;
    }

    void ask(Event.Transfer request, @Nullable LeaderRole leading, @Nullable NodeId leader) {
        ask(request, request.reason(), leading, leader);
    }

    private void ask(Event.Transfer request, String reason, @Nullable LeaderRole leading, @Nullable NodeId leader) {
        String refusal = refusal(request.target(), leading, leader);
        if (refusal != null) {
            emitStep(request.id(), TransferStep.REFUSED, request.target(), refusal);
            return;
        }
        id = request.id();
        wanted = request.target();
        target = null;
        mustHold = state.log.lastIndex();
        timeoutNanos = request.patienceNanos();
        deadlineNanos = state.now + timeoutNanos;
        epoch = state.highestEpoch;
        doubtTold = false;
        why = reason;
        awaitsState = false;
        heldIndex = -1;
        isAfterFault = false;
        roomOnly = !reason.isEmpty() && wanted == null && state.disk.lacksRoom();
        phase = Phase.CATCHING_UP;
        emitStep(
                TransferStep.ASKED,
                (why.isEmpty() ? "" : why + "; ") + "everything up to " + mustHold + " must be there first");
    }

    private @Nullable String refusal(@Nullable NodeId node, @Nullable LeaderRole leading, @Nullable NodeId leader) {
        if (leading == null) {
            return "this replica does not lead"
                    + (leader == null ? " and no leader is known; wait for one" : "; ask " + leader + ", which does");
        }
        if (phase != Phase.NONE) {
            return "a transfer" + (wanted == null ? "" : " to " + wanted) + " is under way; wait for its end";
        }
        if (state.self.node().equals(node)) {
            return node + " leads already";
        }
        Configuration configuration = leading.configuration();
        List<FollowerProgress> heirs = leading.transferTargets().allOrStandingBy();
        if (node == null) {
            return !heirs.isEmpty()
                    ? null
                    : configuration.inSync().size() == 1
                            ? "this replica is the last one in sync: nobody else could go on. Start another one first and wait until it is in sync"
                            : "nobody else of the in-sync set " + configuration.inSync() + " can be reached";
        }
        for (FollowerProgress heir : heirs) {
            if (heir.id.node().equals(node)) {
                return null;
            }
        }
        return configuration.inSync().stream().anyMatch(member -> member.node().equals(node))
                ? node + " is in sync, but cannot be reached or is stopping; choose another node"
                : node + " is not in the in-sync set " + configuration.inSync()
                        + "; choose one that is, or wait until it has caught up";
    }

    // ---- after every step

    /**
     * Continues as far as possible.
     *
     * @param leader leader of the highest epoch, if this replica knows it
     */
    void advance(@Nullable LeaderRole leading, @Nullable NodeId leader) {
        switch (phase) {
            case NONE -> {}
            case CATCHING_UP -> catchUp(leading);
            case PROPOSED -> proposed(leading, leader);
            case HANDED_OVER -> handedOver(leader);
        }
        if (leading != null) {
            // R29: the in-sync set does not shrink during a transfer
            leading.selection().transfers(isUnderWay(), wanted);
        }
    }

    private void catchUp(@Nullable LeaderRole leading) {
        if (leading == null) {
            overtaken();
            return;
        }
        if (state.now >= deadlineNanos) {
            end(
                    TransferStep.GIVEN_UP,
                    "within " + timeoutNanos / 1_000_000 + " ms "
                            + (awaitsState
                                    ? "nobody who was asked for has applied what is committed, and would answer at once"
                                    : leading.mayTransfer()
                                            ? "nobody who was asked for has come to hold everything up to " + mustHold
                                            : "this leader's own beginning or another change of the configuration was not done")
                            + "; this leader goes on as before");
            return;
        }
        if (!leading.mayTransfer()) { // R6: one change at a time
            return;
        }
        FollowerProgress best = null;
        for (FollowerProgress heir : leading.transferTargets().all()) {
            boolean asked = wanted == null
                    ? !roomOnly || !heir.lacksRoom()
                    : heir.id.node().equals(wanted);
            // R18: the target holds what the log had at the request
            if (asked && heir.match >= mustHold && (best == null || isBetter(heir, best))) {
                best = heir;
            }
        }
        awaitsState = best != null && !state.readiness.isReady(best.id);
        if (best != null && (!awaitsState || state.disk.standsStill())) { // R7: late answers are better than none
            if (hasLastRecord(leading, best)) {
                propose(leading.configuration(), best.id);
            }
        }
    }

    /**
     * O2: holds new commands, and returns whether the heir knows all outcomes that this replica has applied, so that
     * its own cannot contradict them. The wait ends
     * when nothing is applied for a failure timeout, and a transfer after a fault does not wait at all.
     */
    private boolean hasLastRecord(LeaderRole leading, FollowerProgress heir) {
        if (!state.records() || isAfterFault || state.disk.standsStill()) {
            return true;
        } else if (heldIndex != state.apply.appliedIndex()) {

            heldIndex = state.apply.appliedIndex();
            holdUntilNanos = state.now + state.options.failureTimeoutNanos();
        }

        return !holdsCommands() || leading.appends().isRecordedOn(heir);
    }

    private boolean hasSameBuild(FollowerProgress heir) {
        return state.outcomes.sameBuild().contains(heir.id.node());
    }

    /**
     * Compares two targets that both hold enough. These criteria count, in this order: whether a target could answer at
     * once, whether it has room (R15), its rank (R23), its build (O7), and how much it holds.
     */
    private boolean isBetter(FollowerProgress one, FollowerProgress other) {
        boolean ready = state.readiness.isReady(one.id);
        if (ready != state.readiness.isReady(other.id)) {
            return ready;
        }
        if (one.lacksRoom() != other.lacksRoom()) {
            return other.lacksRoom();
        }
        int difference = Integer.compare(state.preference.rank(one.id.node()), state.preference.rank(other.id.node()));
        difference = difference != 0 ? difference : Boolean.compare(hasSameBuild(one), hasSameBuild(other));
        return difference != 0 ? difference > 0 : one.match > other.match;
    }

    private void propose(Configuration configuration, ReplicaId heir) {
        VersionedConfiguration known = agent.known();
        if (known == null || known.configuration().epoch() != configuration.epoch()) {
            return; // another replica leads already, which will soon be noticed
        }
        target = heir;
        phase = Phase.PROPOSED;

        Configuration next = state.successor(
                configuration,
                heir,
                remaining(configuration),
                "transfer from " + state.self + (why.isEmpty() ? "" : ": " + why));
        epoch = next.epoch();
        emitStep(TransferStep.PROPOSED, "the target holds everything up to " + mustHold);
        agent.propose(known.version(), next);
    }

    /**
     * R7: omits this replica if its disk makes no progress. The new leader would otherwise wait for that disk, and then
     * remove the replica. With a spare member it does not wait, and the in-sync set must stay whole (R26): this
     * proposal may be dropped in doubt and stored later.
     */
    private List<ReplicaId> remaining(Configuration configuration) {
        List<ReplicaId> inSync = configuration.inSync();
        return state.disk.standsStill()
                        && !configuration.commitsWithoutOne()
                        && inSync.size() > configuration.minInSync()
                ? inSync.stream().filter(member -> !member.equals(state.self)).toList()
                : inSync;
    }

    private void proposed(@Nullable LeaderRole leading, @Nullable NodeId leader) {
        boolean mayHaveWon = agent.proposal() != null && state.highestEpoch == epoch && state.now < deadlineNanos;
        if (leading == null) {
            if (state.highestEpoch > epoch && isTarget(leader)) {
                handOver("the target leads epoch " + state.highestEpoch + " already");
                handedOver(leader);
            } else if (!mayHaveWon) {
                // Otherwise the new leader may have been heard before the store's answer, which will show whose epoch
                // it is.
                overtaken();
            }
        } else if (agent.proposal() == null) {
            end(
                    TransferStep.GIVEN_UP,
                    doubtTold
                            ? "the proposal was let go after a doubt; should it be stored yet, the target leads, else this leader goes on as before"
                            : "the configuration store did not take the proposal; this leader goes on as before");
        } else if (agent.inDoubt() && !doubtTold) {
            doubtTold = true;
            emitStep(
                    TransferStep.IN_DOUBT,
                    "the configuration store's answer was lost; this leader serves until it knows");
        }
    }

    /**
     * R10: returns whether a proposal with an unknown outcome should be repeated. One that does not belong to a
     * transfer always is.
     */
    boolean wantsAgain() {
        ReplicaId heir = target;
        return phase != Phase.PROPOSED || heir == null || (state.now < deadlineNanos && state.reachable(heir));
    }

    /**
     * This replica's proposal that names another leader is stored. All replicas are informed, after everything that was
     * sent before. Then this replica follows.
     */
    void won(VersionedConfiguration stored) {
        for (NodeId peer : state.connected) {
            state.send(peer, new Message.Transferred(stored));
        }
        if (phase == Phase.PROPOSED && stored.configuration().epoch() == epoch) {
            handOver("in sync " + stored.configuration().inSync());
        }
    }

    private void handOver(String detail) {
        phase = Phase.HANDED_OVER;
        deadlineNanos = state.now + timeoutNanos;
        emitStep(TransferStep.TRANSFERRED, detail);
    }

    /**
     * Waits until the target serves. The target may have changed the configuration since, and so the epoch: a replica
     * that has joined may be in sync before this one learns that the barrier is committed.
     */
    private void handedOver(@Nullable NodeId leader) {
        boolean later = state.highestEpoch > epoch;
        if (later && leader != null && !isTarget(leader)) {
            overtaken();
        } else if ((!later || isTarget(leader)) && state.log.epochAt(state.commitIndex) >= epoch) {
            end(TransferStep.SERVING, "its barrier has committed");
        } else if (state.now >= deadlineNanos) {
            end(
                    TransferStep.UNHEARD,
                    "the target leads by the configuration, but was not heard to serve within "
                            + timeoutNanos / 1_000_000 + " ms; if it is gone, another one takes over");
        }
    }

    private boolean isTarget(@Nullable NodeId node) {
        return target != null && target.node().equals(node);
    }

    private void overtaken() {
        VersionedConfiguration known = agent.known();
        end(
                TransferStep.OVERTAKEN,
                known == null || known.configuration().epoch() < state.highestEpoch
                        ? "epoch " + state.highestEpoch + " has begun"
                        : "epoch " + known.configuration().epoch() + " is led by "
                                + known.configuration().leader());
    }

    private void end(TransferStep step, String detail) {
        phase = Phase.NONE;
        emitStep(step, detail);
    }

    private void emitStep(TransferStep step, String detail) {
        ReplicaId heir = target;
        emitStep(id, step, heir == null ? wanted : heir.node(), detail);
    }

    private void emitStep(long request, TransferStep step, @Nullable NodeId node, String detail) {
        state.effects.add(new Effect.Transfer(
                request, step, node, step == TransferStep.REFUSED ? state.highestEpoch : epoch, detail));
    }
}
