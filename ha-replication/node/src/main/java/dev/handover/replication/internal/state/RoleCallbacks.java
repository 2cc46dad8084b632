package dev.handover.replication.internal.state;

import dev.handover.replication.StateMachine;

/** Notifies the state machine and its outbox when a leadership begins and ends. On the applier thread. */
final class RoleCallbacks {
    private final GroupApplier applier;
    private final StateMachine stateMachine;
    private final GroupOutbox outbox;
    private long appliedBarrierEpoch;
    private long wantedLeadership;
    private long toldLeadership;

    RoleCallbacks(GroupApplier applier, StateMachine stateMachine, GroupOutbox outbox) {
        this.applier = applier;
        this.stateMachine = stateMachine;
        this.outbox = outbox;
    }

    void barrierApplied(long epoch) {
        appliedBarrierEpoch = epoch;
    }

    /**
     * Notifies the state machine of a change of the leadership.
     *
     * @param epoch the epoch since which this replica leads, and whose first entry is committed; 0 if it does not lead
     */
    void leadership(long epoch) {
        if (epoch != wantedLeadership && toldLeadership != 0) {
            long before = toldLeadership;
            toldLeadership = 0;
            outbox.leads(false);
            callRoleListener(false, before);
        }
        wantedLeadership = epoch;
        callOnLeaderIfDue();
    }

    /** Calls {@code onLeader} once the barrier of the leadership is applied. */
    void callOnLeaderIfDue() {
        long epoch = wantedLeadership;
        if (epoch != 0 && toldLeadership != epoch && appliedBarrierEpoch >= epoch) {
            toldLeadership = epoch;
            callRoleListener(true, epoch);
            outbox.leads(!applier.hasFailed());
        }
    }

    private void callRoleListener(boolean leads, long epoch) {
        if (applier.hasFailed()) {
            return;
        }
        try {
            if (leads) {
                stateMachine.onLeader(epoch);
            } else {
                stateMachine.onFollower(epoch);
            }
        } catch (Throwable e) {
            applier.fail(
                    "StateMachine." + (leads ? "onLeader" : "onFollower") + "(" + epoch + ") threw " + e
                            + " after index " + applier.appliedIndex()
                            + ". Correct the state machine and restart the process",
                    e);
        }
    }
}
