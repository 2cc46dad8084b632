package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.replication.internal.requests.Batching;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Proposed;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.site.internal.SiteLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The event loop's part in the records of outcomes: when a leader appends them, and where a replica finds them.
 *
 * <p>A record is batched like a command, so under load it shares the commit of the next batch. No limit on commands
 * holds it back, because its callers wait for it (O1).
 */
final class RecordFlow implements Consumer<List<Proposed>> {

    /** The fetches of the protocol core have positive numbers. */
    private static final long READ_AHEAD = -1;

    private static final int READ_BYTES = 1 << 20;

    private final Replica replica;
    private final ReplicaStatus core;
    private final CoreSteps steps;
    private final GroupApplier applied;
    private final Batching batching;
    private List<Proposed> waiting = List.of();

    /** The applied index at which this follower waits for a record, and since when. */
    private long waitsAtIndex;

    private long waitsSinceNanos;
    private boolean isFetching;
    private Event.Obstacle obstacle = Event.Obstacle.NONE;

    RecordFlow(Replica replica, ReplicaStatus core, CoreSteps steps) {
        this.steps = steps;
        this.replica = replica;
        this.core = core;
        applied = replica.appliedState();
        batching = replica.calls().requests().batching();
    }

    /** Returns whether the event must not reach the protocol core. */
    boolean takes(Event event) {
        if (event instanceof Event.Fetched fetched && fetched.fetchId() == READ_AHEAD) {
            isFetching = false;
            applied.later(() -> applied.held().readAhead(fetched.entries()));
            return true;
        } else if (event instanceof Event.SnapshotReceived received) {
            applied.restores().add(() -> applied.loader().installIfWrong(received.position()));
        } else if (event instanceof Event.ProposeRecords propose) {
            add(propose.records());
            return true;
        }
        return false;
    }

    private void add(List<? extends Proposed> records) {
        replica.node().loop().readClock();
        if (waiting.isEmpty()) {
            waiting = new ArrayList<>();
            batching.recordArrived(writesThrough());
        }
        waiting.addAll(records);
        replica.touch();
    }

    private boolean writesThrough() {
        Configuration known = replica.standing().configuration();
        Guarantees guarantees = replica.guarantees();
        return known != null
                && guarantees.hasStoreLease()
                && guarantees.syncs(known.inSync().size());
    }

    /** Proposes a batch of commands, together with the records that wait. */
    @Override
    public void accept(List<Proposed> commands) {
        steps.ask(new Event.Propose(commands, takeWaiting()));
    }

    /** Proposes the records that no commands have taken with them. */
    void proposeAlone() {
        if (!waiting.isEmpty()) {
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
            batching.recordSent(core.lastIndex() + records.size(), replica.nowNanos());
        }
        return records;
    }

    /** Called after the effects of the core were executed. */
    void flushed(EffectExecutor effects) {

        long index = applied.held().awaitedIndex();
        Event.Obstacle now = applied.isKnownToDiffer()
                ? Event.Obstacle.WRONG_STATE
                : index > core.commitIndex() ? Event.Obstacle.AWAITS_RECORD : Event.Obstacle.NONE;
        if (now != obstacle) {
            obstacle = now;
            steps.step(now);
        }
        watchOverdue();
        // O3: the core passes on no further entries while the applier is full, and the record may be among them.
        if (!isFetching && core.isApplierFull() && index >= core.firstIndex() && index <= core.commitIndex()) {
            isFetching = true;
            effects.execute(List.of(new Effect.Fetch(READ_AHEAD, index, core.commitIndex(), READ_BYTES)));
        }
    }

    /** Returns whether no tick is needed to end a wait for a record. */
    boolean isQuiet() {
        return applied.held().awaitedIndex() == 0 && obstacle != Event.Obstacle.AWAITS_RECORD;
    }

    /**
     * O3: a record is overdue if the leader that has committed the command is still heard, and has not even sent it.
     * One that only lacks its commit is awaited. So is that of a successor, or of the other site.
     */
    private void watchOverdue() {
        boolean isDue = obstacle == Event.Obstacle.AWAITS_RECORD
                && core.commitEpoch() == core.epoch()
                && !replica.standing().followsOtherSite();
        long index = isDue ? applied.appliedIndex() : -1;
        long patienceNanos = replica.node().options().protocol().failureTimeoutNanos() / 2;
        if (index != waitsAtIndex || index < 0) {
            waitsAtIndex = index;
            waitsSinceNanos = replica.nowNanos();
        } else if (core.leaderHeardNanos() - waitsSinceNanos > patienceNanos
                && core.lastIndex() == core.commitIndex()) {
            waitsSinceNanos = replica.nowNanos();
            applied.later(applied.held()::applyOverdue);
        }
    }

    private SiteLink.Gate gate() {
        ReplicaSite site = replica.site();
        return site == null ? SiteLink.Gate.OPEN : site.gate();
    }
}
