package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.context.GroupExtension.Intake;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.context.SnapshotBoard;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.FollowerStatus;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The status that a replica publishes, and the callers that wait for it to reach a state. The waiting callers belong to
 * the event loop, the rest to any thread.
 */
public final class StatusBoard {
    /** Finds out whether a leader serves and, if requested, whether this replica has applied what it has committed. */
    public interface Asker {
        ReadRequest<Boolean> ask(boolean needsState, long deadlineNanos);
    }

    /** A caller that waits until this replica is in sync, or until there is a leader. */
    public static final class Waiter extends Task {
        public final CompletableFuture<GroupStatus> future;
        private final StatusBoard board;
        private final boolean inSync;
        /** Whether it needs the state of an in-sync replica, which a learner can have, too. */
        private final boolean applied;

        private final Duration timeout;
        private final long deadlineNanos;
        private @Nullable ReadRequest<Boolean> question;

        public Waiter(StatusBoard board, boolean inSync, boolean applied, Duration timeout) {
            this.board = board;
            this.applied = applied;
            this.inSync = inSync;
            this.timeout = timeout;
            this.deadlineNanos = board.replica.environment().nanoTime() + NodeOptions.nanosOfWait(timeout);
            future = new Answer<>(board.replica.node().applier());
        }

        @Override
        public void run() {
            board.arrived(this);
        }
    }

    private final ReplicaContext replica;
    private final Completions completions;
    private final Asker asker;
    private final List<Waiter> waiters = new ArrayList<>();
    private final SnapshotBoard snapshots = new SnapshotBoard();
    private volatile @Nullable String lost;
    private volatile Standing standing = new Standing(Role.RECOVERING, 0, null, null, null);
    /** The last epoch in which a term began without a change of the leader; 0 for none. */
    private final AtomicLong renewedEpoch = new AtomicLong();

    private final RedundancyMonitor redundancy;
    private final RedundancyLog redundancyLog;
    private volatile List<FollowerStatus> followers = List.of();
    private long followersNanos = Long.MIN_VALUE / 2;
    private final LostCopies lostCopies;
    private final AwaitedNodes awaitedNodes;
    private final ClockSkewDetector clock;
    private final StallDetector stall;
    private final Departures departures;
    private final LeaderAbsence absence;
    private volatile long storeLeaseEndNanos = Long.MAX_VALUE;
    private volatile long lastIndex;
    private volatile long commitIndex;

    public StatusBoard(ReplicaContext replica, Completions completions, Asker asker) {
        this.replica = replica;
        this.completions = completions;
        this.asker = asker;
        lostCopies = new LostCopies(replica);
        awaitedNodes = new AwaitedNodes(replica);
        clock = new ClockSkewDetector(replica.label(), replica.environment().nanoTime());
        stall = new StallDetector(replica);
        departures = new Departures(replica.node().options().isDisposable(), replica::runsOn);
        absence = new LeaderAbsence(replica, departures);
        redundancy = new RedundancyMonitor(
                replica.self().node(),
                replica.node().options().protocol().learner(),
                replica.node().options().topology().copies().limit());
        redundancyLog =
                new RedundancyLog(replica.label(), replica.node().events()::execute, (level, text) -> replica.node()
                        .groupLines()
                        .level(replica.group(), level, text));
    }

    public SnapshotBoard snapshots() {
        return snapshots;
    }

    /** Returns the index of the last entry in the log. Any thread. */
    public long lastIndex() {
        return lastIndex;
    }

    public Standing standing() {
        Standing now = standing;
        String why = lost;
        return why == null || now.fault() != null
                ? now
                : new Standing(Role.FAULTED, now.epoch(), null, now.configuration(), why);
    }

    /**
     * Publishes the replica as faulted for this reason, until it has a fault of its own. Needs no memory. Any thread.
     */
    public void lost(String why) {
        lost = why;
    }

    void standing(Standing next) {
        standing = next;
        checkForLostCopies();
    }

    /** Checks whether the group can have a leader at all. On the event loop, after each change that may affect that. */
    public void checkForLostCopies() {
        lostCopies.stopIfAllLost(standing, lastIndex);
    }

    /**
     * Returns why the group cannot have a leader before another node is started; empty if it does not wait for one. Any
     * thread.
     */
    public String awaited() {
        String missing = lostCopies.warning();
        return missing.isEmpty() ? awaitedNodes.explained() : missing;
    }

    /** Returns sentences about the addresses that this node cannot reach, to end such a text. Any thread. */
    public String dialled() {
        return awaitedNodes.dialled();
    }

    public ClockSkewDetector clock() {
        return clock;
    }

    public RedundancyMonitor redundancy() {
        return redundancy;
    }

    Departures departures() {
        return departures;
    }

    RedundancyLog redundancyLog() {
        return redundancyLog;
    }

    /**
     * Updates the status of the followers, once per heartbeat interval, because only people read it. Returns whether
     * this leader has become unable or able to commit, or a lasting absence of a leader has begun or ended.
     */
    public boolean followers(ReplicaStatus core, long nowNanos, long intervalNanos) {
        if (nowNanos - followersNanos >= intervalNanos) {
            followersNanos = nowNanos;
            followersAtRest(core);
            if (!absence.isExpected()) {
                awaitedNodes.warnIfOverdue(nowNanos);
                if (!replica.guarantees().hasStoreLease() || absence.explanation() == null) { // one is enough
                    redundancyLog.warnIfOverdue(redundancy.now(), nowNanos);
                }
            }
            if (core.role().leads()) {
                clock.leads(core.timeAheadMillis());
            }
            boolean changed = absence.update(nowNanos);
            boolean refuses = core.role().leads() && replica.extensions().intake(nowNanos) == Intake.CLOSED;
            String backlog = refuses ? replica.extensions().backlog() : "";
            return stall.update(core.awaited(), core.awaitsStore(), backlog, nowNanos) || changed;
        }
        return false;
    }

    /** Updates the status of the followers in a group that rests, and so gets no ticks. */
    public void followersAtRest(ReplicaStatus core) {
        followers = core.followers();
        storeLeaseEndNanos = core.storeLeaseEndNanos();
    }

    /** Returns the facts that decide what callers can do if something fails. Any thread. */
    public Reserves reserves() {
        Guarantees guarantees = replica.guarantees();
        Configuration configuration = standing.configuration();
        long end = storeLeaseEndNanos;
        long now = replica.environment().nanoTime();
        return new Reserves(
                guarantees.hasState(),
                guarantees.hasState()
                        && guarantees.hasStoreLease()
                        && replica.node().options().topology().store() == Topology.Store.DATABASE
                        && guarantees.syncs(
                                configuration == null
                                        ? 1
                                        : configuration.inSync().size()),
                end == Long.MAX_VALUE ? null : Duration.ofNanos(Math.max(end, now) - now),
                redundancy.lost());
    }

    /** Returns whether this leader refuses commands for lack of the archive, and still answers reads. Any thread. */
    public boolean refusesOnlyCommands() {
        return stall.refusesOnlyCommands() && standing().role() == Role.LEADER;
    }

    /** Returns the last published commit index. Any thread. */
    public long commitIndex() {
        return commitIndex;
    }

    public void indexes(long last, long commit) {
        if (last != lastIndex) {
            lastIndex = last;
        }
        if (commit != commitIndex) {
            commitIndex = commit;
        }
    }

    /** Begins a new term in an epoch that this replica leads. Returns false if that was done before. Any thread. */
    boolean beginTerm(long epoch) {
        return renewedEpoch.getAndAccumulate(epoch, Math::max) < epoch;
    }

    public GroupStatus status(long appliedIndex) {
        long renewed = renewedEpoch.get(); // first, so that it is not above the epoch of the standing
        Standing now = standing();
        return new GroupStatus(
                replica.self(),
                now.role(),
                now.epoch(),
                now.leader(),
                now.configuration(),
                lastIndex,
                Math.max(commitIndex, appliedIndex),
                appliedIndex,
                redundancy.now(),
                now.role().leads() ? followers : List.of(),
                snapshots.status(),
                now.fault(),
                clock.differenceMillis(),
                now.role() == Role.FAULTED ? null : stall.stalled(),
                now.role().leads() ? Math.max(now.leadsSinceEpoch(), renewed) : 0,
                now.role() == Role.FAULTED ? null : absence.explanation());
    }

    private void arrived(Waiter waiter) {
        waiters.add(waiter);
        HandoverException reason = replica.endReason();
        if (reason != null) {
            end(reason);
        }
        replica.touch();
    }

    /** Returns whether no caller waits, and no stall or absence of a leader has to be watched for its end. */
    public boolean isEmpty() {
        return waiters.isEmpty() && stall.stalled() == null && !absence.hasBegun();
    }

    /**
     * Answers the callers that can be answered. Only a linearizable read shows whether a leader serves, and what was
     * committed.
     */
    public void check(long nowNanos) {
        for (Iterator<Waiter> i = waiters.iterator(); i.hasNext(); ) {
            Waiter waiter = i.next();
            ReadRequest<Boolean> question = waiter.question;
            if (question != null
                    && question.future.isDone()
                    && !question.future.isCompletedExceptionally()
                    && stands(waiter)) {
                completions.complete(waiter.future, replica.status());
                i.remove();
            } else if (waiter.future.isDone()) {
                i.remove();
            } else if (nowNanos - waiter.deadlineNanos >= 0) {
                completions.fail(
                        waiter.future,
                        replica.notLeader(
                                (waiter.inSync ? " is not in sync after " : " knows no leader that serves after ")
                                        + waiter.timeout));
                i.remove();
            } else if (stands(waiter) && (question == null || question.future.isDone())) {
                waiter.question = asker.ask(waiter.applied, waiter.deadlineNanos);
            }
        }
    }

    private boolean stands(Waiter waiter) {
        Standing now = standing;
        if (!waiter.inSync || now.followsOtherSite()) { // none is in sync there; the read shows that it has caught up
            return now.leader() != null;
        }
        return now.role() == Role.STANDBY
                || now.isInSync(replica.self()) && (now.role() == Role.FOLLOWER || now.role() == Role.LEADER);
    }

    public void end(HandoverException reason) {
        for (Waiter waiter : waiters) {
            completions.fail(waiter.future, reason);
        }
        waiters.clear();
    }
}
