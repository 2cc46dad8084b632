package dev.handover.replication.internal.replica;

import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.Effect;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.ReplicaStatus;
import dev.handover.replication.site.SiteLink;
import java.util.List;

/** The event loop's part in the records of outcomes: when they are urgent, and where a replica finds them. */
final class RecordFlow {
    /** The fetches of the protocol core have positive numbers. */
    private static final long READ_AHEAD = -1;

    private static final int READ_BYTES = 1 << 20;

    private final Replica replica;
    private final ReplicaStatus core;
    private final CoreSteps steps;
    private final GroupApplier applied;
    private boolean isFetching;
    private Event.Obstacle obstacle = Event.Obstacle.NONE;

    RecordFlow(Replica replica, ReplicaStatus core, CoreSteps steps) {
        this.steps = steps;
        this.replica = replica;
        this.core = core;
        applied = replica.appliedState();
    }

    /** Returns whether the event must not reach the protocol core. */
    boolean takes(Event event) {
        if (event instanceof Event.Fetched fetched && fetched.fetchId() == READ_AHEAD) {
            isFetching = false;
            applied.later(() -> applied.held().readAhead(fetched.entries()));
            return true;
        } else if (event instanceof Event.SnapshotReceived received) {
            applied.restores().add(() -> applied.installIfWrong(received.position()));
        }
        // Only records arrive in this way. Their tag is the leadership in which they were written.
        return event instanceof Event.Propose record
                && (record.proposals().get(0).tag() != replica.standing().leadsSinceEpoch()
                        || gate() == SiteLink.Gate.SEALED);
    }

    /** Called after the effects of the core were executed. */
    void flushed(EffectExecutor effects) {
        applied.comparison().hurry(core.lacksRecord() && (core.isLeaving() || gate() == SiteLink.Gate.DRAINING));
        long index = applied.held().awaitedIndex();
        Event.Obstacle now = applied.isKnownToDiffer()
                ? Event.Obstacle.WRONG_STATE
                : index > core.commitIndex() ? Event.Obstacle.AWAITS_RECORD : Event.Obstacle.NONE;
        if (now != obstacle) {
            obstacle = now;
            steps.step(now);
        }
        // O3: the core passes on no further entries while the applier is full, and the record may be among them.
        if (!isFetching && core.isApplierFull() && index >= core.firstIndex() && index <= core.commitIndex()) {
            isFetching = true;
            effects.execute(List.of(new Effect.Fetch(READ_AHEAD, index, core.commitIndex(), READ_BYTES)));
        }
    }

    private SiteLink.Gate gate() {
        ReplicaSite site = replica.site();
        return site == null ? SiteLink.Gate.OPEN : site.gate();
    }
}
