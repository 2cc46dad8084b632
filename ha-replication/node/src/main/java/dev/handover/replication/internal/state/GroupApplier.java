package dev.handover.replication.internal.state;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.ReplicaFaultedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.internal.comparison.Outcomes;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.site.internal.Turns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies committed entries to the state machine and the sessions of a group, and answers them. Everything runs on
 * the applier thread, except for the methods that say otherwise.
 */
public final class GroupApplier implements AnswerComparison.Owner, HeldEntries.Owner {
    /** The replica whose state this is. */
    public interface Owner extends LocalReads.Owner {
        /**
         * Notes that everything up to the index is applied, with this many bytes since the last call, and that these
         * callers have their answers.
         */
        void applied(long index, long bytes, Answers answers);

        /** Notes that the state machine begins with this entry. */
        void appliesNow(long index);

        void applicationFailed(String reason, Throwable cause);

        /** Stops the replica, whose state differs from that of the others, which continue. */
        void dismissed(String reason);
    }

    /** A command of this node whose session was unknown, or the opening of a session with its index. */
    public record Ended(Submission submission, Status status, long index) {}

    /** The callers on this node that a batch has answered. Those in the first list already have their results. */
    public record Answers(List<Submission> given, List<Ended> others) {
        static final Answers NONE = new Answers(List.of(), List.of());

        public boolean isEmpty() {
            return given.isEmpty() && others.isEmpty();
        }
    }

    /**
     * A task of the event loop for the applier. Frequent tasks and those of a failover share one class, so that a
     * failover does not load one.
     *
     * @param entries committed entries to be applied. Null means that this replica leads since {@code leadsSince}, or
     *     does not lead if that is 0
     */
    public record Task(
            GroupApplier applier,
            @Nullable List<LogEntry> entries,
            @Nullable Origin @Nullable [] waiting,
            long leadsSince)
            implements Runnable {
        @Override
        public void run() {
            try {
                if (entries != null) {
                    applier.committed(entries, waiting);
                } else {
                    applier.roles.leadership(leadsSince);
                }
            } catch (RuntimeException | Error e) {
                applier.defect(e);
            }
        }
    }

    /** What a batch up to this index tells callers on this node, those on others, and the outbox's sender. */
    private record Told(
            Answers answers, List<byte[]> results, Map<NodeId, List<Reply>> replies, long index, long lastMessageId) {}

    /** While many entries are applied in a row, the progress is checked after this number of entries plus one. */
    private static final int SAY_MASK = 15;

    private static final Logger LOG = Loggers.of(GroupApplier.class);

    private final ReplicaContext replica;
    private final Owner owner;
    private final StateMachine stateMachine;

    private final SnapshotTaker snapshots;
    private final StateLoader loader;
    private final PendingRestores restores;
    private final LocalReads localReads;
    private final AnswerComparison comparison;
    private final Outcomes outcomes;
    private final HeldEntries held;
    private final HeldAnswers heldAnswers;
    private final GroupOutbox outbox;
    private final RoleCallbacks roles;
    private final String release;
    private Sessions sessions = new Sessions();
    private SnapshotPosition position = SnapshotPosition.NONE;

    private final CommandRunner commands;
    private final EntrySkipper skipper;

    private final WaitingReads reads = new WaitingReads();
    private final WaitingReads readsAfter = new WaitingReads();
    private volatile ApplierState state = ApplierState.APPLYING;
    /** The entry on which the state machine threw an exception. */
    private volatile @Nullable SnapshotPosition failedOn;

    private volatile long appliedIndex;

    /** The applied index while the state is known to be sound; otherwise -1. */
    private volatile long readableIndex = -1;

    public GroupApplier(ReplicaContext replica, Owner owner, StateMachine stateMachine) {
        this.replica = replica;
        this.owner = owner;
        this.stateMachine = stateMachine;
        outbox = new GroupOutbox(replica.label(), stateMachine, replica.node()::wallClockMillis);
        snapshots = new SnapshotTaker(replica, stateMachine, this);
        restores = new PendingRestores(replica.node().applier());
        localReads = new LocalReads(replica, owner, this);
        StateMachine inner = stateMachine.unwrap();
        boolean ofApplication = !(inner instanceof HostedStateMachine || inner instanceof NoStateMachine);
        comparison = new AnswerComparison(replica, stateMachine, ofApplication, this);
        outcomes = comparison.outcomes();
        held = new HeldEntries(this, comparison);
        heldAnswers = new HeldAnswers(outcomes);
        loader = new StateLoader(replica, this, new SnapshotRestorer(replica, stateMachine, outbox, outcomes.ahead()));
        commands = new CommandRunner(replica, stateMachine, outbox, comparison);
        skipper = new EntrySkipper(replica);
        roles = new RoleCallbacks(this, stateMachine, outbox);
        release = stateMachine.implementationVersion();
    }

    /** Returns the state machine with which the group was joined. Any thread. */
    public StateMachine stateMachine() {
        return stateMachine;
    }

    /** Returns the release of the state machine; empty if it has none. Any thread. */
    public String release() {
        return release;
    }

    public SnapshotTaker snapshots() {
        return snapshots;
    }

    public AnswerComparison comparison() {
        return comparison;
    }

    public HeldEntries held() {
        return held;
    }

    /** Runs a task that may apply entries on the applier. Any thread. */
    public void later(Runnable task) {
        replica.node().applier().run(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                defect(e);
            }
        });
    }

    @Override
    public void releaseHeld() {
        later(held::release);
    }

    @Override
    public void takeSnapshot() {
        snapshots.ask(new CompletableFuture<>()); // a failure is logged and published
    }

    public LocalReads localReads() {
        return localReads;
    }

    public GroupOutbox outbox() {
        return outbox;
    }

    /** Returns the position up to which everything is applied. */
    public SnapshotPosition position() {
        return position;
    }

    /** Returns a copy of the sessions, for a snapshot. */
    List<Sessions.Kept> sessionsNow(long neededIndex) {
        return SessionsCodec.withMarks(sessions.kept(), outcomes.termMark(), comparison.mark(), neededIndex);
    }

    boolean hasFailed() {
        return state.hasFailed();
    }

    /** Returns the queue through which the {@link #loader} is called. Any thread. */
    public PendingRestores restores() {
        return restores;
    }

    public StateLoader loader() {
        return loader;
    }

    ApplierState state() {
        return state;
    }

    void setReadable(boolean isReadable) {
        readableIndex = isReadable ? appliedIndex : -1;
    }

    void reportRestored() {
        owner.applied(appliedIndex, 0, Answers.NONE);
    }

    /** Continues from a snapshot that the state machine has restored. */
    void begin(Sessions restored, SnapshotPosition at) {
        // O4: a state that was wrong shows that this replica cannot replay what the snapshot replaces.
        OptionalLong needed =
                state.isWrong() ? OptionalLong.empty() : SessionsCodec.neededIndexOf(restored, comparison.mark());
        dropHeldAnswers();
        sessions = restored;
        comparison.results().restored(at.index());
        outcomes.restored(at.index(), SessionsCodec.markOf(restored));
        state = state.restored();
        position = at;
        appliedIndex = at.index();
        snapshots.restored(at.index(), needed.orElse(at.index()));
        skipper.check(position, sessions);
    }

    private void dropHeldAnswers() {
        heldAnswers.drop(() -> replica.notLeader(" the leadership was lost during the read; try again"));
    }

    /**
     * Sets the entries that an operator has had the group skip. Called before the first configuration is known, and
     * after every change of the entries. Any thread.
     */
    public void skip(SkippedEntries entries) {
        replica.node().applier().run(() -> {
            if (hasEnded()) {
                return;
            }
            try {
                skipper.update(entries, position, sessions);
            } catch (IllegalStateException e) {
                readableIndex = -1;
                fail(String.valueOf(e.getMessage()), e);
            }
        });
    }

    private byte @Nullable [] take(LogEntry entry) {
        comparison.results().before(entry);
        byte[] result;
        if (skipper.isSkipped(entry)) {
            result = skipper.skip(entry, sessions);
        } else {
            result = sessions.apply(entry, commands);
            outbox.applied(entry);
        }
        outcomes.applied(entry);
        return result;
    }

    /** Returns the entry on which the state machine threw an exception; null if there is none. Any thread. */
    public @Nullable SnapshotPosition failedOn() {
        return failedOn;
    }

    /** Records the new leader for the list of failovers. Errors must not affect the group. */
    private void record(LogEntry barrier) {
        if (Turns.of(barrier.epoch()) != Turns.of(replica.standing().epoch())) {
            return; // the other site has recorded its own failovers
        }
        try {
            replica.extensions().led(barrier, appliedIndex);
        } catch (RuntimeException | Error e) {
            LOG.warn("{} epoch {} cannot be recorded as a failover", replica.label(), barrier.epoch(), e);
        }
    }

    void applyAgain(LogEntry entry) {
        take(entry);
        if (entry.kind() == LogEntry.Kind.BARRIER) {
            record(entry);
        }
        position = new SnapshotPosition(entry.index(), entry.epoch(), entry.timestamp());
        appliedIndex = entry.index();
    }

    /** Returns the index up to which everything is applied. Any thread. */
    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns whether everything up to the index is applied, and the state may be read. Any thread. */
    public boolean isReadable(long index) {
        return index <= readableIndex;
    }

    private void committed(List<LogEntry> entries, @Nullable Origin @Nullable [] waiting) {
        if (hasEnded() && !state.isWrong()) {
            return;
        } else if (comparison.mark() == 0) {
            apply(entries, waiting, 0, entries.size());
        } else {
            held.add(entries, waiting);
        }
    }

    /** Applies committed entries and answers the callers that wait for them. */
    @Override
    public void apply(List<LogEntry> entries, @Nullable Origin @Nullable [] waiting, int from, int to) {
        if (replica.environment() != Environment.SYSTEM) { // a simulation may run each batch on another thread
            OutboxState.appliesHere(replica.node().applier().thread());
        }
        int callers = waiting == null ? 0 : waiting.length;
        Answers answers = new Answers(new ArrayList<>(callers), new ArrayList<>());
        List<byte[]> results = new ArrayList<>(callers); // results of the commands in answers.given
        Map<NodeId, List<Reply>> replies = new LinkedHashMap<>();
        LogEntry last = null;
        long bytes = 0;
        for (int i = from; i < to; i++) {
            LogEntry entry = entries.get(i);
            owner.appliesNow(entry.index());
            byte @Nullable [] result;
            try {
                result = take(entry);
            } catch (Throwable e) { // after any exception, the state may differ from that of the other replicas
                failOn(entry, e);
                break;
            }
            last = entry;
            bytes += entry.size();
            if ((i & SAY_MASK) == SAY_MASK) {
                loader.logProgress(entry.index());
            }
            if (entry.kind() == LogEntry.Kind.BARRIER) {
                record(entry);
                roles.barrierApplied(entry.epoch());
                comparison.barrierApplied(entry);
            }
            Origin origin = waiting == null ? null : waiting[i];
            if (outcomes.isOverruledBy(entry)) {
                dropHeldAnswers();
            } else if (origin instanceof Submission submission) {
                BatchAnswers.addAnswer(submission, entry, result, answers, results);
            } else if (origin instanceof Origin.Sent sent && result != null) {
                BatchAnswers.addAnswer(sent.submission(), entry, result, answers, results);
            } else if (origin instanceof Origin.Forwarded forwarded) {
                if (stateMachine instanceof NoStateMachine && entry.kind() == LogEntry.Kind.COMMAND) {
                    failWithoutStateMachine(forwarded.node(), entry);
                    break;
                }
                BatchAnswers.addReply(forwarded, entry, result, replies);
            }
        }
        if (last != null) {
            position = new SnapshotPosition(last.index(), last.epoch(), last.timestamp());
            appliedIndex = last.index();
        }
        endBatch(answers, results, replies, bytes);
    }

    /** Shows the new state to readers, and answers the callers whose outcomes are recorded (O1). */
    private void endBatch(Answers answers, List<byte[]> results, Map<NodeId, List<Reply>> replies, long bytes) {
        boolean isWhole = !hasFailed();
        setReadable(isWhole);
        comparison.record();
        heldAnswers.release();
        Told told = new Told(answers, results, replies, appliedIndex, outbox.lastId());
        if (!heldAnswers.isClosed()) {
            give(told, bytes);
        } else if (isWhole) {
            heldAnswers.hold(() -> give(told, 0));
            owner.applied(appliedIndex, bytes, Answers.NONE);
        }
        roles.callOnLeaderIfDue();
        answerReads();
        if (isWhole) {
            loader.logProgress(appliedIndex);
            snapshots.applied(bytes);
            comparison.applied();
        } else if (state.isWrong()) {
            comparison.differs();
        }
    }

    /** Stops applying, because the state machine threw an exception on this entry, or has contradicted a record. */
    private void failOn(LogEntry entry, Throwable e) {
        state = state.failed();
        if (state.isWrong()) {
            return;
        }
        failedOn = new SnapshotPosition(entry.index(), entry.epoch(), entry.timestamp());
        owner.applicationFailed(commands.describeFailure(entry, e), e);
    }

    /** Stops instead of giving an empty answer. The caller repeats the command, and the next leader answers it. */
    private void failWithoutStateMachine(NodeId sender, LogEntry entry) {
        state = state.failed();
        String reason = NoStateMachine.cannotAnswer(replica.group(), sender, entry.index());
        owner.applicationFailed(reason, new IllegalStateException(reason));
    }

    /**
     * Calls the callbacks of callers on this node, and notifies the event loop unless the state machine has failed.
     * Callbacks may take long, so the event loop is notified first if a session was opened. Otherwise, it is notified
     * last, together with the commands that callbacks submit.
     */
    private void give(Told told, long bytes) {
        BatchAnswers.send(replica, told.replies);
        outbox.release(told.lastMessageId);
        Answers answers = told.answers;
        boolean isWhole = !hasFailed();
        boolean notifyFirst = !answers.others.isEmpty();
        if (isWhole && notifyFirst) {
            owner.applied(appliedIndex, bytes, answers);
        }
        replica.node().applier().give(answers.given, told.results, told.index);
        if (isWhole && !notifyFirst) {
            owner.applied(appliedIndex, bytes, answers);
        }
    }

    @Override
    public boolean hasEnded() {
        return state.hasEnded();
    }

    @Override
    public boolean hasStopped() {
        return state.stopReason() != null;
    }

    @Override
    public void contradicts(String how) {
        state = state.contradicted(how);
    }

    @Override
    public @Nullable String contradiction() {
        return state.contradiction();
    }

    @Override
    public void dismiss(String reason) {
        state = state.dismissed();
        owner.dismissed(reason);
        stop(new ReplicaFaultedException(replica.label() + " has stopped itself: " + reason));
        state = state.failed();
    }

    /** Returns whether the state contradicts a record, or the states of the other replicas. Any thread. */
    public boolean isKnownToDiffer() {
        ApplierState now = state;
        return now.isDismissed() || now.contradiction() != null;
    }

    /** Returns whether other replicas may later depend on the snapshots of this one. Any thread. */
    public boolean hasTrustedState() {
        return !state.isDismissed() && !comparison.clearance().isOnTrial();
    }

    /** Stops applying, and has the replica stop itself. */
    void fail(String reason, Throwable cause) {
        state = state.failed();
        owner.applicationFailed(reason, cause);
    }

    /**
     * Stops applying after an error in this class. Entries may have been left out, and later ones must not be applied.
     */
    private void defect(Throwable e) {
        fail(
                "applying failed after index " + appliedIndex + " with " + e
                        + ". This replica's state is no longer known to be that of the others; restart the process",
                e);
    }

    /** Answers a confirmed read as soon as the state is current up to its index. A local read has the index 0. */
    public void read(long index, ReadRequest<?> read) {
        read.gate = index == 0 ? null : heldAnswers;
        answerOrKeep(index, currentIndex(), read, reads);
    }

    /** Answers the read as soon as everything up to the index is applied. */
    void readAfter(long index, ReadRequest<?> read) {
        read.gate = heldAnswers;
        answerOrKeep(index, appliedIndex, read, readsAfter);
    }

    private void answerOrKeep(long index, long reachedIndex, ReadRequest<?> read, WaitingReads waiting) {
        ApplierState now = state;
        if (now.stopReason() != null) {
            read.fail(now.stopReason());
        } else if (index <= reachedIndex
                && !now.hasFailed()
                && (index == 0 || comparison.clearance().hasPassed())) {
            read.answer();
        } else {
            waiting.add(index, read);
        }
    }

    /**
     * Returns the index up to which the state has every outcome that a caller may know. It includes the commands that
     * wait for their record, so a follower's reads do not (O3).
     */
    long currentIndex() {
        boolean lacksNothingTold = outcomes.ahead().exposedIndex() <= appliedIndex;
        return lacksNothingTold ? Math.max(appliedIndex, held.awaitedIndex() - 1) : appliedIndex;
    }

    ReadRequest.Gate readGate() {
        return heldAnswers;
    }

    /** Returns whether code of the application may run when more entries are applied. */
    public boolean hasWaitingCallbacks() {
        return !reads.isEmpty() || localReads.hasWaiters() || snapshots.hasAskers();
    }

    @Override
    public void answerReads() {
        if (!hasFailed() && comparison.clearance().hasPassed()) {
            reads.answerUpTo(currentIndex());
            readsAfter.answerUpTo(appliedIndex);
        }
        localReads.applied();
    }

    /** Returns why nothing is applied or answered any longer; null while it is. */
    @Nullable
    HandoverException stopped() {
        return state.stopReason();
    }

    /** Removes waiting reads that were answered otherwise. */
    void forgetAnswered() {
        readsAfter.forgetAnswered();
    }

    /** Stops applying and answering. */
    public void stop(HandoverException reason) {
        roles.leadership(0);
        state = state.stopped(reason);
        readableIndex = -1;
        outbox.end();
        snapshots.stop();
        comparison.clearance().releaseSnapshot(true);
        reads.fail(reason);
        readsAfter.fail(reason);
        heldAnswers.drop(() -> reason);
        localReads.stop(reason);
    }
}
