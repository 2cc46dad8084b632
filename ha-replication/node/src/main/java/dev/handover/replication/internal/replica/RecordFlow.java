package dev.handover.replication.internal.replica;

import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Proposed;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.site.internal.SiteLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The event loop's part in the records of outcomes: when a leader appends them, and where a replica finds them.
 *
 * <p>A record that has a commit of its own delays the next command by that commit. So if the last batch has followed
 * its record more quickly than a commit takes, the next record waits for the next batch, and both share one commit.
 * Otherwise, it is appended at once, because reads on another build wait for it.
 */
final class RecordFlow implements Consumer<List<Proposed>> {
    // A record waits for as long as the last commit took, within these limits.
    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The fetches of the protocol core have positive numbers. */
    private static final long READ_AHEAD = -1;

    private static final int READ_BYTES = 1 << 20;

    private final Replica replica;
    private final ReplicaStatus core;
    private final CoreSteps steps;
    private final GroupApplier applied;
    private final NodeLoop loop;
    private List<Proposed> waiting = List.of();
    private long batchNanos;

    /** A batch before this time would have waited for the commit of the last record. */
    private long commitEndNanos;

    private long dueNanos;
    private boolean expectsBatch;
    private boolean isFetching;
    private Event.Obstacle obstacle = Event.Obstacle.NONE;

    RecordFlow(Replica replica, ReplicaStatus core, CoreSteps steps) {
        this.steps = steps;
        this.replica = replica;
        this.core = core;
        applied = replica.appliedState();
        loop = replica.node().loop();
    }

    /** Returns whether the event must not reach the protocol core. */
    boolean takes(Event event) {
        if (event instanceof Event.Fetched fetched && fetched.fetchId() == READ_AHEAD) {
            isFetching = false;
            applied.later(() -> applied.held().readAhead(fetched.entries()));
            return true;
        } else if (event instanceof Event.SnapshotReceived received) {
            applied.restores().add(() -> applied.loader().installIfWrong(received.position()));
        } else if (event instanceof Event.ProposeRecords propose) { // they may wait for the next batch
            add(propose.records());
            return true;
        }
        return false;
    }

    private void add(List<? extends Proposed> records) {
        loop.readClock();
        long commitNanos = Math.min(loop.nowNanos() - batchNanos, MAX_WAIT_NANOS);
        commitEndNanos = loop.nowNanos() + commitNanos;
        if (waiting.isEmpty()) {
            waiting = new ArrayList<>();
            dueNanos = loop.nowNanos() + Math.max(commitNanos, MIN_WAIT_NANOS);
        }
        waiting.addAll(records);
        replica.touch();
    }

    /** Proposes a batch of commands, together with the records that wait. */
    @Override
    public void accept(List<Proposed> commands) {
        batchNanos = loop.nowNanos();
        expectsBatch = batchNanos - commitEndNanos < 0;
        steps.ask(new Event.Propose(commands, takeWaiting()));
    }

    /**
     * Proposes the records that should not wait any longer.
     *
     * @param gathers whether commands wait for a later batch
     */
    void proposeIfDue(boolean gathers) {
        if (waiting.isEmpty()) {
            return;
        }
        boolean mayWait =
                applied.comparison().recorder().recordsEachBatch() && !core.isLeaving() && gate() == SiteLink.Gate.OPEN;
        if (mayWait && (expectsBatch || gathers) && loop.nowNanos() - dueNanos < 0) {
            loop.touchAt(replica.driver(), dueNanos);
        } else {
            steps.ask(new Event.ProposeRecords(takeWaiting()));
        }
    }

    /** Drops the records of an earlier leadership, which their tags show. The next leader records what is missing. */
    private List<Proposed> takeWaiting() {
        List<Proposed> records = waiting;
        if (!records.isEmpty()) {
            waiting = List.of();
            long term = replica.standing().leadsSinceEpoch();
            records.removeIf(record -> record.tag() != term || gate() == SiteLink.Gate.SEALED);
        }
        return records;
    }

    /** Called after the effects of the core were executed. */
    void flushed(EffectExecutor effects) {
        applied.comparison()
                .recorder()
                .hurry(core.lacksRecord() && (core.isLeaving() || gate() == SiteLink.Gate.DRAINING));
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
