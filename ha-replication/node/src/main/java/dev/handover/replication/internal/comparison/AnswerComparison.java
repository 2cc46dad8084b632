package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.Message;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in the comparison. A follower reports its results until the leader has checked all of them, and a
 * leader judges. Both obey the ruling about themselves. On the applier thread, except where noted.
 */
public final class AnswerComparison {
    /** The state that is compared. */
    public interface Owner {
        /** Returns whether the state is no longer used. */
        boolean hasEnded();

        /** Answers the reads that have waited for the first comparison. */
        void answerReads();

        /** Stops the replica, because its state is wrong. */
        void dismiss(String reason);
    }

    /** Announces that a node answers reports. No replica waits for a leader of an earlier release, which lacks it. */
    public static final String ATTRIBUTE = "handover.compares";

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Under load, a report is sent before the leader has forgotten its own checkpoints. */
    private static final int MAX_UNREPORTED = Results.WINDOW * Checkpoints.KEPT / 4;

    private final ReplicaContext replica;
    private final Owner owner;
    private final Results results;
    private final MachineRelease release;
    private final long startedNanos;

    /** Time between two reports. It ends before an idle group rests. */
    private final long intervalNanos;

    private long barrierIndex;
    private long barrierEpoch;
    private @Nullable Judge judge;
    private long judgedTerm;
    private @Nullable NodeId reportedTo;
    private long reportedIndex;
    private long snapshotIndex;
    private @Nullable Runnable waitingSnapshot;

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
        hasPassed = !ofApplication;
        startedNanos = replica.environment().nanoTime();
        intervalNanos = replica.node().options().timeouts().failure().toNanos() / 2;
    }

    /** Returns whether the message belongs to the comparison, and has no answers to commands. */
    public static boolean isIn(Message.Replies replies) {
        return !replies.replies().isEmpty() && replies.replies().get(0).tag() == ComparisonMessage.TAG;
    }

    static boolean takesPart(@Nullable Member member) {
        return member != null && member.attributes().containsKey(ATTRIBUTE);
    }

    public Results results() {
        return results;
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
     * Lets a snapshot be completed when its entries are checked, or the replica has ended. The previous release would
     * otherwise restart from a state that it has never had.
     */
    public void afterCheck(long index, Runnable snapshot) {
        snapshotIndex = index;
        waitingSnapshot = snapshot;
        if (!releaseSnapshot()) {
            settledStanding = null;
            replica.node().loop().tryRun(replica::touch);
        }
    }

    /** Returns whether no snapshot waits any longer. */
    public boolean releaseSnapshot() {
        Runnable snapshot = waitingSnapshot;
        if (snapshot != null && (owner.hasEnded() || !isOnTrial() || hasPassed && checkedIndex >= snapshotIndex)) {
            waitingSnapshot = null;
            snapshot.run();
        }
        return waitingSnapshot == null;
    }

    public void barrierApplied(LogEntry barrier) {
        barrierIndex = barrier.index();
        barrierEpoch = barrier.epoch();
    }

    /** Called after a batch was applied. */
    public void applied() {
        if (results.index() - reportedIndex >= MAX_UNREPORTED || !hasPassed && reportedIndex < barrierIndex) {
            exchange();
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
        if (wasSettled) { // waits first, so that a failover has the processors
            exchangedNanos = nowNanos;
            isHurried = !hasPassed;
        } else if (!isSettled && nowNanos - exchangedNanos >= (isHurried ? MIN_PAUSE_NANOS : intervalNanos)) {
            exchangedNanos = nowNanos;
            isHurried = false;
            replica.node().applier().run(this::exchange);
        }
        wasSettled = isSettled;
    }

    private void exchange() {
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
        } else if (standing.followsOtherSite() || !takesPart(replica.node().memberOf(leader))) {
            obey(new Ruling(startedNanos, results.index(), true, "", "", List.of()), standing);
        } else {
            if (!results.isReplaying()) {
                results.checkpoint();
            }
            replica.send(leader, report().encode());
        }
    }

    /** Returns null unless this replica leads, and has applied all that was committed before. */
    private @Nullable Judge judge() {
        long term = replica.standing().leadsSinceEpoch();
        if (term == 0 || barrierEpoch < term || owner.hasEnded()) {
            judge = null;
        } else if (judge == null || judgedTerm != term) {
            judge = new Judge(replica, results, report(), barrierIndex, keepers);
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
                    judging.reported(node, report, own);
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
        }
        checkedIndex = ruling.checkedIndex();
        keepers = ruling.keepers();
        isHurried = !ruling.passes();
        if (!ruling.difference().isEmpty()) {
            replica.node().wantedVersions().noteDifference(replica.group(), ruling.difference());
        }
        if (ruling.passes() && !hasPassed) {
            hasPassed = true;
            owner.answerReads();
        }
        if (releaseSnapshot()
                && ruling.passes()
                && (judge != null || checkedIndex >= results.index() && reportedIndex == results.index())) {
            settle(standing);
        }
    }

    private void settle(Standing standing) {
        if (releaseSnapshot()) {
            settledIndex = results.index();
            settledStanding = standing;
        }
    }
}
