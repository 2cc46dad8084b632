package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.SnapshotRequest;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in the comparison. A follower reports its results until the leader has compared all of them, and a
 * leader has its {@link Judge} answer. Both obey the ruling about themselves. Only this class dismisses the replica. On
 * the applier thread, except where noted.
 */
public final class AnswerComparison {
    /** The state that is compared. */
    public interface Owner {
        /** Returns whether the state is no longer used. */
        boolean hasEnded();

        /** Returns whether not even a snapshot lets the replica continue. */
        boolean hasStopped();

        /** Notes how the state contradicts a record, with the remedy. An exception then ends the present batch. */
        void contradicts(String how);

        /** Returns that text; null if there is none, or a snapshot has replaced the state since. Any thread. */
        @Nullable
        String contradiction();

        /** Answers the reads that have waited for the first comparison. */
        void answerReads();

        /** Applies, in a later task, the commands that need not wait any longer. */
        void releaseHeld();

        void takeSnapshot();

        /** Stops the replica, because its state is wrong. */
        void dismiss(String reason);
    }

    /** O4: how long a replica that cannot replay a command waits for the beginning of the leader's snapshot. */
    private static final long SNAPSHOT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Under load, a report is sent before the leader has forgotten its own checkpoints. */
    private static final int MAX_UNREPORTED = Results.WINDOW * Checkpoints.KEPT / 4;

    private final ReplicaContext replica;
    private final Owner owner;
    private final Results results;
    private final MachineRelease release;
    private final long barrierMark;
    private final Outcomes outcomes;

    private final Clearance clearance;
    private final ExchangeTimer timer;
    private final UnrecordedCommands unrecorded = new UnrecordedCommands();
    private final long startedNanos;

    // The last applied barrier.
    private long barrierIndex;
    private long barrierEpoch;

    private Set<NodeId> sameBuild = Set.of();
    private @Nullable Judge judge;
    private long judgedTerm;
    private @Nullable NodeId reportedTo;
    private long reportedIndex;
    private long differedNanos;

    /** @param ofApplication whether a difference can stop the replica. Those of the library's are only reported */
    public AnswerComparison(ReplicaContext replica, StateMachine machine, boolean ofApplication, Owner owner) {
        this.replica = replica;
        this.owner = owner;
        results = new Results(replica, machine);
        release = ofApplication
                ? MachineRelease.ofApplication(machine, replica.node().options())
                : MachineRelease.ofLibrary(machine);
        barrierMark = ofApplication && machine.recordsOutcomes() ? release.mark() | RecordsAhead.RECORDS_FIRST : 0;
        outcomes = new Outcomes(replica, results, release, owner::contradicts);

        clearance = new Clearance(replica, outcomes, ofApplication);
        timer = new ExchangeTimer(replica);
        startedNanos = replica.environment().nanoTime();
    }

    /** Returns whether the message belongs to the comparison, and has no answers to commands. */
    public static boolean isIn(Message.Replies replies) {
        return !replies.replies().isEmpty() && replies.replies().get(0).tag() == ComparisonMessage.TAG;
    }

    public Results results() {
        return results;
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    public Clearance clearance() {
        return clearance;
    }

    /** Returns the mark of this replica's build; 0 for a state machine of the library. Any thread. */
    public long mark() {
        return release.mark();
    }

    /** Returns the mark of this replica's barriers; 0 if it records no outcomes as the leader. Any thread. */
    public long barrierMark() {
        return barrierMark;
    }

    /** O3: returns the index up to which commands may be applied. Only the leader does not wait for the record. */
    public long applicableIndex() {
        RecordsAhead ahead = outcomes.ahead();
        long term = replica.standing().leadsSinceEpoch();
        return term != 0 && ahead.leaderEpoch() >= term ? Long.MAX_VALUE : ahead.decidedIndex();
    }

    /** O3: returns whether this replica has completed its replay, and follows a leader of its build. */
    public boolean followsOwnBuild() {
        return clearance.hasPassed() && outcomes.ahead().leaderMark() == barrierMark;
    }

    public void barrierApplied(LogEntry barrier) {
        barrierIndex = barrier.index();
        barrierEpoch = barrier.epoch();
    }

    /** O1: has a leader record what it has applied. Called after each batch. */
    public void record() {
        long term = servedTerm();
        if (term != 0) {
            outcomes.record(term);
        }
    }

    /** Returns 0 unless this replica leads, has applied all that was committed before, and has a sound state. */
    private long servedTerm() {
        long term = replica.standing().leadsSinceEpoch();
        return barrierEpoch < term || owner.hasEnded() ? 0 : term;
    }

    /**
     * O6: lets a snapshot be completed when its entries are checked. Other replicas would otherwise continue from a
     * state that contradicts the log.
     */
    public void afterCheck(long index, Runnable snapshot) {
        clearance.holdSnapshot(index, snapshot);
        if (!clearance.releaseSnapshot(false)) {
            timer.unsettle();
        }
    }

    /** Called after a batch was applied and answered. */
    public void applied() {
        clearance.releaseSnapshot(false);
        if (results.index() - reportedIndex >= MAX_UNREPORTED
                || !clearance.hasPassed() && reportedIndex < barrierIndex) {
            exchange();
        }
    }

    /** Called when the state has contradicted a record. */
    public void differs() {
        differedNanos = replica.environment().nanoTime();
        timer.unsettle();
        exchange();
    }

    /**
     * O4: a replica that is starting may begin after the command, if the leader's snapshot includes it. Otherwise, it
     * stops. The request also shows the leader that this replica cannot follow.
     */
    private void awaitSnapshot(String difference) {
        Standing standing = replica.standing();
        NodeId leader = standing.leader();
        boolean follows = leader != null && !standing.role().leads() && !standing.followsOtherSite();
        if (leader != null && follows) {
            replica.send(leader, SnapshotRequest.including(results.index()));
        }
        if (replica.snapshotBoard().status().receiving() != null) {
            differedNanos = replica.environment().nanoTime();
        }
        if (clearance.hasPassed() || !follows || replica.environment().nanoTime() - differedNanos >= SNAPSHOT_NANOS) {
            owner.dismiss(difference);
            settle(standing);
        }
    }

    /** Returns whether no tick is needed. On the event loop. */
    public boolean isSettled(long appliedIndex) {
        return timer.isSettled(appliedIndex);
    }

    /** On the event loop. */
    public void tick(long nowNanos, long appliedIndex) {
        if (owner.contradiction() != null && replica.standing().role().leads()) {
            timer.setHurried(true); // O5: it must hand over at once
        }
        if (timer.tick(nowNanos, appliedIndex, clearance.hasPassed())) {
            replica.node().applier().run(this::exchange);
        }
    }

    private void exchange() {
        String difference = owner.contradiction();
        if (difference != null && !owner.hasStopped()) {
            awaitSnapshot(difference);
            return;
        }
        Standing standing = replica.standing();
        NodeId leader = standing.leader();
        reportedIndex = results.index();
        if (!Objects.equals(leader, reportedTo)) {
            reportedTo = leader;
            clearance.leaderChanged();
        }
        Judge judging = judge();
        if (judging != null) {
            obey(judging.review(report()), standing);
        } else if (owner.hasEnded()
                || leader == null
                || leader.equals(replica.self().node())) {
            settle(standing);
        } else if (standing.followsOtherSite() || givesNoRulings(leader)) {
            obey(new Ruling(startedNanos, results.index(), true, "", "", List.of()), standing);
        } else {
            if (!results.isReplaying()) {
                results.checkpoint();
            }
            replica.send(leader, report().encode());
        }
    }

    /** O5: a leader that is not announced has probably ended, so it does not let a replay count as checked. */
    private boolean givesNoRulings(NodeId leader) {
        return replica.node().memberOf(leader) == null && clearance.hasPassed();
    }

    private @Nullable Judge judge() {
        long term = servedTerm();
        if (term == 0) {
            judge = null;

        } else if (judge == null || judgedTerm != term) {
            unrecorded.beginsToJudge(outcomes.neverRecordedIndex());
            Parties parties = new Parties(replica, results, report(), barrierIndex);
            judge = new Judge(replica, results, parties, unrecorded, clearance.keepers());
            judgedTerm = term;
        }
        return judge;
    }

    private Report report() {
        long first = Math.max(Math.min(clearance.confirmedIndex(), results.index()) + 1, results.firstRemembered());
        return new Report(
                startedNanos,
                Objects.hashCode(replica.lineage()),
                replica.environment().nanoTime() - startedNanos,
                release,
                replica.node().wantedVersions().of(replica.group()),
                results.restoredIndex(),
                results.index(),
                first,
                results.rejections(first, first + ComparisonMessage.MAX_ENTRIES - 1),
                results.checkpoints().from(first - 1));
    }

    /** Any thread. */
    public void received(NodeId node, Message.Replies replies) {
        replica.node().applier().run(() -> {
            ComparisonMessage message =
                    ComparisonMessage.decode(replies.replies().get(0));
            Standing standing = replica.standing();
            Judge judging = judge();
            if (message instanceof Report report && judging != null) {
                Report own = report();
                if (report.history() == own.history()) {
                    judging.reported(node, report, own);
                    obey(judging.review(own), standing);
                }
            } else if (message instanceof Ruling ruling
                    && ruling.process() == startedNanos
                    && node.equals(standing.leader())
                    && !owner.hasEnded()) {
                boolean hasMore = ruling.confirmedIndex() - clearance.confirmedIndex() >= ComparisonMessage.MAX_ENTRIES;
                obey(ruling, standing);
                if (hasMore) {
                    exchange();
                }
            }
        });
    }

    private void obey(Ruling ruling, Standing standing) {
        if (!ruling.dismissal().isEmpty()) {
            owner.dismiss(ruling.dismissal());
            return;
        } else if (judge != null && release.isOfApplication()) {
            noteBuilds(judge.parties().followersOfSameRelease());
        }
        if (ruling.passes()) {
            unrecorded.compared(judge != null ? barrierIndex : ruling.confirmedIndex());
        }
        timer.setHurried(!ruling.passes());
        if (!ruling.difference().isEmpty()) {
            replica.node().wantedVersions().noteDifference(replica.group(), ruling.difference());
        }
        if (clearance.adopt(ruling)) {
            owner.answerReads();
            owner.releaseHeld();
        }
        if (outcomes.hasChangedThePast() && ruling.passes() && ruling.keepers().isEmpty()) {
            outcomes.snapshotRequested(); // O8: the remaining build must be able to start without that setting
            owner.takeSnapshot();
        }
        if (clearance.releaseSnapshot(false)
                && ruling.passes()
                && !outcomes.hasChangedThePast()
                && (judge != null
                        ? outcomes.checkedIndex() >= results.index()
                        : clearance.confirmedIndex() >= results.index() && reportedIndex == results.index())) {
            settle(standing);
        }
    }

    /** O7: informs the protocol core which followers run the build of this leader. */
    private void noteBuilds(Set<NodeId> same) {
        if (!same.equals(sameBuild)) {
            sameBuild = same;
            replica.post(new Event.RecordsOutcomes(barrierMark, same));
        }
    }

    private void settle(Standing standing) {
        if (clearance.releaseSnapshot(false)) {
            timer.settle(results.index(), standing);
        }
    }
}
