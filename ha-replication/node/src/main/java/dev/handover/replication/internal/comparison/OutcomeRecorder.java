package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Decides when a leader has {@link Outcomes} write a record (O1, O2), beyond the regular interval. On the applier
 * thread, except where noted.
 */
public final class OutcomeRecorder {
    private final ReplicaContext replica;
    private final Outcomes outcomes;
    private final long mark;
    private final BooleanSupplier hasEnded;
    private long barrierIndex;
    private long barrierEpoch;
    private Set<NodeId> sameBuild = Set.of();
    private volatile boolean isLeaving;
    private volatile boolean leadsOtherBuild;

    OutcomeRecorder(ReplicaContext replica, Outcomes outcomes, long mark, BooleanSupplier hasEnded) {
        this.replica = replica;
        this.outcomes = outcomes;
        this.mark = mark;
        this.hasEnded = hasEnded;
    }

    /** Returns the index of the last applied barrier. */
    long barrierIndex() {
        return barrierIndex;
    }

    public void barrierApplied(LogEntry barrier) {
        barrierIndex = barrier.index();
        barrierEpoch = barrier.epoch();
    }

    /** O1: returns whether a replica may wait for each record. The build of another site is not known. Any thread. */
    public boolean recordsEachBatch() {
        return leadsOtherBuild || replica.node().options().topology().otherSite() != null;
    }

    /** Called before the callers of a batch get their answers, so that its record precedes their next commands. */
    public void decided() {
        if (mark != 0 && (isLeaving || recordsEachBatch() || outcomes.checkedIndex() < barrierIndex)) {
            record();
        }
    }

    /** O2: sets whether each batch is recorded at once, because this leader is about to leave. On the event loop. */
    public void hurry(boolean leaves) {
        if (leaves != isLeaving) {
            isLeaving = leaves;
            replica.node().applier().run(this::record);
        }
    }

    void record() {
        long term = servedTerm();
        if (term != 0) {
            outcomes.record(term);
        }
    }

    /** Returns 0 unless this replica leads, and has applied all that was committed before. */
    long servedTerm() {
        long term = replica.standing().leadsSinceEpoch();
        return barrierEpoch < term || hasEnded.getAsBoolean() ? 0 : term;
    }

    /** O7: notes which followers run the build of this leader, and informs the protocol core. */
    void noteBuilds(Parties parties) {
        leadsOtherBuild = !parties.followers(false).isEmpty();
        Set<NodeId> same = parties.followers(true);
        if (!same.equals(sameBuild)) {
            sameBuild = same;
            replica.post(new Event.RecordsOutcomes(mark, same));
        }
    }

    void leadsNoLonger() {
        leadsOtherBuild = false;
    }
}
