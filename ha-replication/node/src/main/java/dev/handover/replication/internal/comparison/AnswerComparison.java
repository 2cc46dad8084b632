package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.SnapshotRequest;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.Message;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in the comparison. It decides when {@link Outcomes} are recorded and which commands wait for their
 * record. A follower also reports its results until the leader has compared all of them, and a leader judges. Both obey
 * the ruling about themselves. On the applier thread, except where noted.
 */
public final class AnswerComparison {
    /** The state that is compared. */
    public interface Owner {
        /** Returns whether the state is no longer used. */
        boolean hasEnded();

        /** Returns whether not even a snapshot lets the replica continue. */
        boolean hasStopped();

        /** Answers the reads that have waited for the first comparison. */
        void answerReads();

        /** Applies, in a later task, the commands that need not wait any longer. */
        void releaseHeld();

        void takeSnapshot();

        /** Stops the replica, because its state is wrong. */
        void dismiss(String reason);
    }

    /** Announces that a node answers reports. No replica waits for a leader of an earlier release, which lacks it. */
    public static final String ATTRIBUTE = "handover.compares";

    /** The value of that attribute on a node that also reads records. */
    public static final String WITH_RECORDS = "2";

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** O1: with the delay of two ticks, a command is recorded within a quarter of a second. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(240);

    /** O4: how long a replica that cannot replay a command waits for the beginning of the leader's snapshot. */
    private static final long SNAPSHOT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Under load, a report is sent before the leader has forgotten its own checkpoints. */
    private static final int MAX_UNREPORTED = Results.WINDOW * Checkpoints.KEPT / 4;

    private final ReplicaContext replica;
    private final Owner owner;
    private final Results results;
    private final MachineRelease release;
    private final long mark;
    private final Outcomes outcomes;
    private final long startedNanos;

    /** Time between two reports or records. It ends before an idle group rests. */
    private final long intervalNanos;

    private long barrierIndex;
    private long barrierEpoch;
    private @Nullable Judge judge;
    private long judgedTerm;
    private @Nullable NodeId reportedTo;
    private long reportedIndex;
    private long snapshotIndex;
    private @Nullable Runnable waitingSnapshot;
    private Set<NodeId> sameBuild = Set.of();
    private long comparedIndex;
    private long differedNanos;

    private volatile boolean isLeaving;
    private volatile boolean leadsOtherBuild;
    private volatile long checkedIndex;
    private volatile boolean hasPassed;
    private volatile List<NodeId> keepers = List.of();
    private volatile boolean isHurried;

    /** The applied index and the standing for which nothing remains to be done. */
    private volatile long settledIndex;

    private volatile @Nullable Standing settledStanding;

    // On the event loop.
    private boolean wasSettled = true;
    private long exchangedNanos;

    /** @param ofApplication whether a difference can stop the replica. Those of the library's are only reported */
    public AnswerComparison(ReplicaContext replica, StateMachine machine, boolean ofApplication, Owner owner) {
        this.replica = replica;
        this.owner = owner;
        results = new Results(replica, machine);
        release = ofApplication
                ? MachineRelease.ofApplication(machine, replica.node().options())
                : MachineRelease.ofLibrary(machine);
        mark = release.mark();
        outcomes = new Outcomes(replica, results, release);
        hasPassed = !ofApplication;
        startedNanos = replica.environment().nanoTime();
        intervalNanos = Math.min(
                MAX_INTERVAL_NANOS,
                replica.node().options().timeouts().failure().toNanos() / 2);
    }

    /** Returns whether the message belongs to the comparison, and has no answers to commands. */
    public static boolean isIn(Message.Replies replies) {
        return !replies.replies().isEmpty() && replies.replies().get(0).tag() == ComparisonMessage.TAG;
    }

    static boolean takesPart(@Nullable Member member) {
        return member != null && member.attributes().containsKey(ATTRIBUTE);
    }

    static boolean readsRecords(@Nullable Member member) {
        return member != null && WITH_RECORDS.equals(member.attributes().get(ATTRIBUTE));
    }

    public Results results() {
        return results;
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    /** Returns the mark of this replica's barriers; 0 if it records no outcomes. Any thread. */
    public long mark() {
        return mark;
    }

    /**
     * O3: returns the index up to which commands may be applied. Only the leader, and followers of its build that have
     * completed their replay, do not wait for the record.
     */
    public long applicableIndex() {
        RecordsAhead ahead = outcomes.ahead();
        long term = replica.standing().leadsSinceEpoch();
        boolean decides = term != 0 && ahead.leaderEpoch() >= term || hasPassed && ahead.leaderMark() == mark;
        return decides ? Long.MAX_VALUE : ahead.decidedIndex();
    }

    /** O2: sets whether each batch is recorded at once, because this leader is about to leave. On the event loop. */
    public void hurry(boolean leaves) {
        if (leaves != isLeaving) {
            isLeaving = leaves;
            replica.node().applier().run(this::record);
        }
    }

    private void record() {
        long term = servedTerm();
        if (term != 0) {
            outcomes.record(term);
        }
    }

    /** Returns 0 unless this replica leads, and has applied all that was committed before. */
    private long servedTerm() {
        long term = replica.standing().leadsSinceEpoch();
        return barrierEpoch < term || owner.hasEnded() ? 0 : term;
    }

    /** Returns whether what the replica has replayed at its start was compared, so that it may serve. Any thread. */
    public boolean hasPassed() {
        return hasPassed;
    }

    /** Returns up to which entry the present leader has checked this follower. Any thread. */
    public long checkedIndex() {
        return checkedIndex;
    }

    /** Returns the replicas of the established release; empty if only one release runs. Any thread. */
    public List<NodeId> keepers() {
        return keepers;
    }

    /** Returns whether a replica runs whose state counts before this one's. Any thread. */
    public boolean isOnTrial() {
        NodeId leader = replica.standing().leader();
        List<NodeId> trusted = hasPassed || leader == null ? keepers : List.of(leader);
        return !trusted.contains(replica.self().node())
                && trusted.stream().anyMatch(replica.node().connected()::contains);
    }

    /**
     * O6: lets a snapshot be completed when its entries are checked. Other replicas would otherwise continue from a
     * state that contradicts the log.
     */
    public void afterCheck(long index, Runnable snapshot) {
        snapshotIndex = index;
        waitingSnapshot = snapshot;
        record();
        if (!releaseSnapshot(false)) {
            settledStanding = null;
            replica.node().loop().tryRun(replica::touch);
        }
    }

    /**
     * Returns whether no snapshot waits any longer.
     *
     * @param isAbandoned whether a waiting snapshot will be discarded, and so need not be checked
     */
    public boolean releaseSnapshot(boolean isAbandoned) {
        Runnable snapshot = waitingSnapshot;
        if (snapshot != null && (isAbandoned || isChecked(snapshotIndex))) {
            waitingSnapshot = null;
            snapshot.run();
        }
        return waitingSnapshot == null;
    }

    /** Commands without a record are checked only by the leader's ruling. */
    private boolean isChecked(long index) {
        return outcomes.checkedIndex() >= index
                && (!isOnTrial() || hasPassed && checkedIndex >= Math.min(index, outcomes.neverRecordedIndex()));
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

    /** Called after a batch was applied and answered. */
    public void applied() {
        releaseSnapshot(false);
        if (results.index() - reportedIndex >= MAX_UNREPORTED || !hasPassed && reportedIndex < barrierIndex) {
            exchange();
        }
    }

    /** Called when the state has contradicted a record. */
    public void differs() {
        differedNanos = replica.environment().nanoTime();
        settledStanding = null;
        replica.node().loop().tryRun(replica::touch);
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
        if (hasPassed || !follows || replica.environment().nanoTime() - differedNanos >= SNAPSHOT_NANOS) {
            owner.dismiss(difference);
            settle(standing);
        }
    }

    /** Returns whether no tick is needed. On the event loop. */
    @SuppressWarnings("ReferenceEquality") // each change makes a new standing
    public boolean isSettled(long appliedIndex) {
        return !replica.guarantees().hasState()
                || settledIndex == appliedIndex && replica.standing() == settledStanding;
    }

    /** On the event loop. */
    public void tick(long nowNanos, long appliedIndex) {
        boolean isSettled = isSettled(appliedIndex);
        if (outcomes.difference() != null && replica.standing().role().leads()) {
            isHurried = true; // O5: it must hand over at once
        }
        if (wasSettled) { // waits first, so that a failover has the processors
            exchangedNanos = nowNanos;
            isHurried = !hasPassed;
        } else if (!isSettled && nowNanos - exchangedNanos >= (isHurried ? MIN_PAUSE_NANOS : intervalNanos)) {
            exchangedNanos = nowNanos;
            isHurried = false;
            replica.node().applier().run(this::exchangeAndRecord);
        }
        wasSettled = isSettled;
    }

    private void exchangeAndRecord() {
        exchange();
        record(); // not if it was dismissed, because its outcomes would then stop the replicas that are right
    }

    private void exchange() {
        String difference = outcomes.difference();
        if (difference != null && !owner.hasStopped()) {
            awaitSnapshot(difference);
            return;
        }
        Standing standing = replica.standing();
        NodeId leader = standing.leader();
        reportedIndex = results.index();
        if (!Objects.equals(leader, reportedTo)) {
            reportedTo = leader;
            checkedIndex = 0;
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
        Member member = replica.node().memberOf(leader);
        return member == null ? hasPassed : !takesPart(member);
    }

    private @Nullable Judge judge() {
        long term = servedTerm();
        if (term == 0) {
            judge = null;
            leadsOtherBuild = false;
        } else if (judge == null || judgedTerm != term) {
            judge = new Judge(replica, results, report(), barrierIndex, outcomes.neverRecordedIndex(), keepers);
            judgedTerm = term;
        }
        return judge;
    }

    private Report report() {
        long first = Math.max(Math.min(checkedIndex, results.index()) + 1, results.firstRemembered());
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
                    judging.reported(node, report, own, comparedIndex);
                    obey(judging.review(own), standing);
                }
            } else if (message instanceof Ruling ruling
                    && ruling.process() == startedNanos
                    && node.equals(standing.leader())
                    && !owner.hasEnded()) {
                boolean hasMore = ruling.checkedIndex() - checkedIndex >= ComparisonMessage.MAX_ENTRIES;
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
        } else if (judge != null && mark != 0) {
            noteBuilds(judge);
        }
        checkedIndex = ruling.checkedIndex();
        if (ruling.passes()) {
            comparedIndex = Math.max(comparedIndex, judge != null ? barrierIndex : checkedIndex);
        }
        keepers = ruling.keepers();
        isHurried = !ruling.passes();
        if (!ruling.difference().isEmpty()) {
            replica.node().wantedVersions().noteDifference(replica.group(), ruling.difference());
        }
        if (ruling.passes() && !hasPassed) {
            hasPassed = true;
            owner.answerReads();
            owner.releaseHeld();
        }
        if (outcomes.hasChangedThePast() && ruling.passes() && keepers.isEmpty()) {
            outcomes.snapshotRequested(); // O8: the remaining build must be able to start without that setting
            owner.takeSnapshot();
        }
        if (releaseSnapshot(false)
                && ruling.passes()
                && !outcomes.hasChangedThePast()
                && (judge != null
                        ? outcomes.checkedIndex() >= results.index()
                        : checkedIndex >= results.index() && reportedIndex == results.index())) {
            settle(standing);
        }
    }

    private void noteBuilds(Judge judging) {
        leadsOtherBuild = !judging.followers(false).isEmpty();
        Set<NodeId> same = judging.followers(true);
        if (!same.equals(sameBuild)) {
            sameBuild = same;
            replica.post(new Event.RecordsOutcomes(mark, same));
        }
    }

    private void settle(Standing standing) {
        if (releaseSnapshot(false)) {
            settledIndex = results.index();
            settledStanding = standing;
        }
    }
}
