package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader transfers the leadership without a request: if its disk or state machine makes no progress, or
 * its disk is full (R7, R15), if a preferred node could lead (R23), or if it is being stopped (R18).
 */
final class TransferTriggers {
    private static final String NO_ROOM = "the own disk has no room";

    private final ReplicaState state;
    private final Transfer transfer;
    private long nextGivingUpNanos;
    private long nextHandOverNanos;

    TransferTriggers(ReplicaState state, Transfer transfer) {
        this.state = state;
        this.transfer = transfer;
    }

    void tick(LeaderRole leadership) {
        if (state.isStopping()) {
            handOver(leadership);
        } else {
            considerGivingUp(leadership);
        }
        considerPreferred(leadership);
    }

    /**
     * R7, R15: a leader whose disk stalls or is full, or whose state machine makes no progress, transfers the
     * leadership before another replica has to take over.
     */
    private void considerGivingUp(LeaderRole leadership) {
        String why = transfer.isUnderWay() || state.now < nextGivingUpNanos ? null : whyGiveUp(leadership);
        if (why != null) {
            long timeout = state.options.failureTimeoutNanos();
            nextGivingUpNanos = state.now + 4 * timeout;
            if (why.equals(state.applier.whyGiveUp())) {
                state.applier.gaveUp();
            }
            if (why.equals(NO_ROOM)) { // this leader still commits
                transfer.askForItself(leadership, null, timeout, why);
            } else {
                transfer.askAfterFault(leadership, timeout, why);
            }
        }
    }

    /**
     * R7: returns why another replica should lead that could do so, or null if there is no reason or no such replica.
     */
    private @Nullable String whyGiveUp(LeaderRole leadership) {
        TransferTargets targets = leadership.transferTargets();
        if (!leadership.isServing()) {
            return null;
        } else if (state.pledges.patienceNanos() > 0 && !state.disk.lacksRoom()) {
            return null; // R32: a job needs neither the disk nor the state machine
        } else if (state.disk.standsStill() && !targets.all().isEmpty()) {
            return "the own disk stands still";
        }
        // R15: this replica will stop when its last segment is full, so enough others must be there to continue without
        // it
        Configuration configuration = leadership.configuration();
        boolean full = state.disk.lacksRoomForNanos() > state.options.maxStallNanos()
                && configuration.inSync().size() > configuration.minInSync()
                && !targets.withRoom().isEmpty();
        if (!full && state.applier.whyGiveUp() != null) {
            return targets.ready().isEmpty() ? null : state.applier.whyGiveUp();
        }
        return full ? NO_ROOM : null;
    }

    /** R23: transfers the leadership to a preferred replica that could have led for long enough. */
    private void considerPreferred(LeaderRole leadership) {
        NodeId heir = leadership.isServing() && state.preference.isUneven()
                ? state.preference.due(leadership.transferTargets().readyOrStandingBy())
                : null;
        if (heir != null
                && !transfer.isUnderWay()
                && leadership.mayTransfer()
                && state.preferredMoves.begin(transfer::isUnderWay, state.now, 3 * state.options.drainTimeoutNanos())) {
            state.preference.transferAsked();
            transfer.askForItself(leadership, heir, state.options.drainTimeoutNanos(), heir + " is preferred");
        }
    }

    /** R18: transfers the leadership of a replica that is being stopped. */
    void handOver(LeaderRole leadership) {
        if (!leadership.isDraining()
                && !transfer.isUnderWay()
                && state.now >= nextHandOverNanos
                && !leadership.transferTargets().all().isEmpty()) {
            nextHandOverNanos = state.now + state.options.casRetryNanos();
            transfer.askForItself(leadership, null, state.options.drainTimeoutNanos(), "it is being stopped");
        }
    }
}
