package dev.handover.replication.internal.state;

import dev.handover.CommandRejectedException;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.ReplicaFaultedException;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.logging.Loggers;
import dev.handover.replication.Command;
import dev.handover.replication.InPlaceStateMachine;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.UndecodableCommand;
import dev.handover.replication.internal.calls.Copies;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.internal.comparison.Outcomes;
import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.internal.context.ReadRequest;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.Message.Reply;
import dev.handover.replication.protocol.Message.Status;
import dev.handover.replication.protocol.PayloadMemory;
import dev.handover.replication.protocol.RebuildAdvice;
import dev.handover.replication.protocol.RecoveredReplica;
import dev.handover.replication.protocol.Sessions;
import dev.handover.replication.protocol.SnapshotPosition;
import dev.handover.replication.recovery.SkippedEntries;
import dev.handover.replication.site.Turns;
import dev.handover.replication.storage.SnapshotInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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

    /** While many entries are applied in a row, the progress is checked after this number of entries plus one. */
    private static final int SAY_MASK = 15;

    private static final Logger LOG = Loggers.of(GroupApplier.class);
    private static final byte[] NOTHING = {};
    private static final byte[] LEFT_OUT = MarkedAnswer.of(new CommandRejectedException(
            "the command was rejected by an earlier leader, whose reason is not known here"));

    private final ReplicaContext replica;
    private final Owner owner;
    private final StateMachine stateMachine;

    /** Whether the state machine is the library's, which neither changes a command nor reuses an answer's array. */
    private final boolean isOwn;

    private final SnapshotTaker snapshots;
    private final SnapshotRestorer restoring;
    private final PendingRestores restores;
    private final LocalReads localReads;
    private final AnswerComparison comparison;
    private final Outcomes outcomes;
    private final HeldEntries held;
    private final GroupOutbox outbox;
    private final RoleCallbacks roles;
    private final String release;
    private Sessions sessions = new Sessions();
    private SnapshotPosition position = SnapshotPosition.NONE;
    /** Progress while the log that existed at the start is applied again; null after that. */
    private SnapshotRestorer.@Nullable Progress catchingUp;

    private final Function<LogEntry, byte[]> apply = this::apply;
    private final EntrySkipper skipper;
    /** The memory from which a command was last read in place, and the buffer for it. */
    private @Nullable PayloadMemory viewed;

    private @Nullable ByteBuffer view;
    private final WaitingReads reads = new WaitingReads();
    private volatile ApplierState state = ApplierState.APPLYING;
    private boolean warnedOfUnchecked;
    /** The entry on which the state machine threw an exception. */
    private volatile @Nullable SnapshotPosition failedOn;

    private volatile long appliedIndex;

    /** The applied index while the state is known to be sound; otherwise -1. */
    private volatile long readableIndex = -1;

    public GroupApplier(ReplicaContext replica, Owner owner, StateMachine stateMachine) {
        this.replica = replica;
        this.owner = owner;
        this.stateMachine = stateMachine;
        isOwn = stateMachine instanceof HostedStateMachine;
        outbox = new GroupOutbox(replica.label(), stateMachine, replica.node()::wallClockMillis);
        snapshots = new SnapshotTaker(replica, stateMachine, this);
        restores = new PendingRestores(replica.node().applier());
        localReads = new LocalReads(replica, owner, this);
        StateMachine inner = stateMachine.unwrap();
        boolean ofApplication = !(inner instanceof HostedStateMachine || inner instanceof NoStateMachine);
        comparison = new AnswerComparison(replica, stateMachine, ofApplication, this);
        outcomes = comparison.outcomes();
        held = new HeldEntries(this, comparison);
        restoring = new SnapshotRestorer(replica, stateMachine, outbox, outcomes.ahead());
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

    /** Restores the newest snapshot. This is the first task, and the progress of the following entries is logged. */
    public void start(RecoveredReplica recovered) {
        OutboxState.appliesHere(replica.node().applier().thread());
        SnapshotPosition newest = recovered.snapshot();
        if (!newest.isNone()) {
            restoreOrFail(() -> restoring.atStart(newest, this::begin, this::applyAgain), newest);
            outcomes.readAgain(); // the log after the snapshot may not be committed
        }
        if (recovered.lastIndex() > newest.index()) {
            catchingUp = new SnapshotRestorer.Progress(
                    replica.environment(),
                    replica.label() + " applies the log again: index",
                    newest.index(),
                    recovered.lastIndex());
        }
        if (!hasFailed()) {
            owner.applied(appliedIndex, 0, new Answers(List.of(), List.of()));
        }
    }

    /** Returns the queue through which {@link #start} and {@link #install} are called. Any thread. */
    public PendingRestores restores() {
        return restores;
    }

    /** O4: replaces a state that contradicts the log by a received snapshot, if that includes all it has applied. */
    public void installIfWrong(SnapshotPosition received) {
        if (state.isWrong() && received.index() >= comparison.results().index()) {
            install(received);
        }
    }

    /** Replaces the state by a snapshot that was received from the leader. */
    public void install(SnapshotPosition installed) {
        if (hasEnded() && !state.isWrong() || installed.index() <= appliedIndex) {
            return;
        }
        restoreOrFail(
                () -> {
                    SnapshotInfo info = restoring.find(installed);
                    if (stateMachine.unwrap() instanceof HostedStateMachine hosted) {
                        hosted.checkRoomFor(info.bytes());
                    }
                    begin(restoring.restore(info, true), installed);
                    replica.publishSnapshotStep(HaEvent.SnapshotStep.INSTALLED, installed.index(), info.bytes(), "");
                },
                installed);
        if (!hasFailed()) {
            owner.applied(installed.index(), 0, new Answers(List.of(), List.of()));
            answerReads();
            held.readAgain();
            releaseHeld();
        }
    }

    private interface Restore {
        void run() throws IOException;
    }

    private void restoreOrFail(Restore restore, SnapshotPosition at) {
        readableIndex = -1;
        try {
            restore.run();
            readableIndex = appliedIndex;
        } catch (ReplicaFaultedException refusal) {
            fail(String.valueOf(refusal.getMessage()), refusal);
        } catch (Throwable e) {
            fail(
                    "the state cannot be restored from the snapshot at index " + at.index() + ": " + e
                            + ". If the state machine is at fault, such as a new release that cannot read what the old one wrote,"
                            + " correct it and restart the process." + restoring.replayAdvice()
                            + " If the snapshot is damaged: "
                            + RebuildAdvice.of(replica.standing().configuration(), replica.self()),
                    e);
        }
    }

    private void begin(Sessions restored, SnapshotPosition at) {
        // O4: a state that was wrong shows that this replica cannot replay what the snapshot replaces.
        OptionalLong needed =
                state.isWrong() ? OptionalLong.empty() : SessionsCodec.neededIndexOf(restored, comparison.mark());
        sessions = restored;
        comparison.results().restored(at.index());
        outcomes.restored(at.index(), SessionsCodec.markOf(restored));
        state = state.restored();
        position = at;
        appliedIndex = at.index();
        snapshots.restored(at.index(), needed.orElse(at.index()));
        skipper.check(position, sessions);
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
            result = sessions.apply(entry, apply);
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

    private void applyAgain(LogEntry entry) {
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
                logProgress(entry.index());
            }
            if (entry.kind() == LogEntry.Kind.BARRIER) {
                record(entry);
                roles.barrierApplied(entry.epoch());
                comparison.recorder().barrierApplied(entry);
            }
            Origin origin = waiting == null ? null : waiting[i];
            if (origin instanceof Submission submission) {
                addAnswer(submission, entry, result, answers, results);
            } else if (origin instanceof Origin.Sent sent && result != null) {
                addAnswer(sent.submission(), entry, result, answers, results);
            } else if (origin instanceof Origin.Forwarded forwarded) {
                if (stateMachine instanceof NoStateMachine && entry.kind() == LogEntry.Kind.COMMAND) {
                    failWithoutStateMachine(forwarded.node(), entry);
                    break;
                }
                addReply(forwarded, entry, result, replies);
            }
        }
        if (last != null) {
            position = new SnapshotPosition(last.index(), last.epoch(), last.timestamp());
            appliedIndex = last.index();
        }
        endBatch(answers, results, replies, bytes);
    }

    /** Shows the new state to readers, and answers all callers. */
    private void endBatch(Answers answers, List<byte[]> results, Map<NodeId, List<Reply>> replies, long bytes) {
        boolean isWhole = !hasFailed();
        readableIndex = isWhole ? appliedIndex : -1;
        comparison.recorder().decided();
        send(replies);
        give(answers, results, bytes, isWhole);
        roles.callOnLeaderIfDue();
        answerReads();
        if (isWhole) {
            logProgress(appliedIndex);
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
        String skip = "ha-admin log skip --group " + replica.group() + " --index " + entry.index() + " "
                + replica.node().toolOptions();
        if (e.getCause() instanceof UndecodableCommand) {
            owner.applicationFailed(
                    "the entry at index " + entry.index() + " of epoch " + entry.epoch()
                            + " is a command of another release: " + e.getMessage()
                            + ". Start a release that can decode it. Only if no replica has applied it: " + skip,
                    e);
            return;
        }
        owner.applicationFailed(
                "the state machine threw " + e + " on the entry at index " + entry.index() + " of epoch "
                        + entry.epoch() + ". This replica's state is no longer known to be that of the others;"
                        + " correct the state machine and restart the process: the log is applied again, from the "
                        + "newest snapshot on."
                        + " A command that cannot be carried out is refused with a CommandRejectedException, "
                        + "which stops nothing."
                        + " If every replica stops at this entry and the state machine cannot be corrected soon, "
                        + "have the group skip it: " + skip,
                e);
    }

    /** Stops instead of giving an empty answer. The caller repeats the command, and the next leader answers it. */
    private void failWithoutStateMachine(NodeId sender, LogEntry entry) {
        state = state.failed();
        String reason = NoStateMachine.cannotAnswer(replica.group(), sender, entry.index());
        owner.applicationFailed(reason, new IllegalStateException(reason));
    }

    /** Adds the answer for a caller on this node. */
    private static void addAnswer(
            Submission submission,
            LogEntry entry,
            byte @Nullable [] result,
            Answers answers,
            List<byte[]> resultsOfGiven) {
        if (result != null && entry.kind() == LogEntry.Kind.COMMAND) {
            answers.given.add(submission);
            resultsOfGiven.add(result);
        } else {
            answers.others.add(new Ended(submission, statusOf(result), entry.index()));
        }
    }

    /** Encodes the id of a session as the result of the command that opened it. */
    public static byte[] resultOfOpening(long sessionId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array();
    }

    /** Adds the answer for a caller on another node. */
    private static void addReply(
            Origin.Forwarded forwarded, LogEntry entry, byte @Nullable [] result, Map<NodeId, List<Reply>> replies) {
        byte[] told = entry.kind() == LogEntry.Kind.OPEN_SESSION
                ? resultOfOpening(entry.index())
                : result == null ? NOTHING : result;
        List<Reply> ofNode = replies.get(forwarded.node());
        if (ofNode == null) {
            ofNode = new ArrayList<>();
            replies.put(forwarded.node(), ofNode);
        }
        ofNode.add(reply(forwarded, statusOf(result), told, entry.index()));
    }

    private void send(Map<NodeId, List<Reply>> replies) {
        for (Map.Entry<NodeId, List<Reply>> ofNode : replies.entrySet()) {
            replica.reply(ofNode.getKey(), ofNode.getValue());
        }
    }

    /**
     * Calls the callbacks of callers on this node, and notifies the event loop unless the state machine has failed.
     * Callbacks may take long, so the event loop is notified first if a session was opened. Otherwise, it is notified
     * last, together with the commands that callbacks submit.
     */
    private void give(Answers answers, List<byte[]> results, long bytes, boolean isWhole) {
        boolean notifyFirst = !answers.others.isEmpty();
        if (isWhole && notifyFirst) {
            owner.applied(appliedIndex, bytes, answers);
        }
        replica.node().applier().give(answers.given, results, appliedIndex);
        if (isWhole && !notifyFirst) {
            owner.applied(appliedIndex, bytes, answers);
        }
    }

    private static Reply reply(Origin.Forwarded to, Status status, byte[] told, long index) {
        if (MarkedAnswer.isMarked(told) && !MarkedAnswer.isUnderstoodBy(to.tag())) {
            return MarkedAnswer.rejection(told) == null
                    ? new Reply(to.tag(), status, MarkedAnswer.answer(told), index)
                    : new Reply(to.tag(), Status.OVERLOADED, NOTHING); // older releases know no other answer for this
        }
        return new Reply(to.tag(), status, told, index);
    }

    private static Status statusOf(byte @Nullable [] result) {
        return result == null ? Status.SESSION_EXPIRED : Status.APPLIED;
    }

    private void logProgress(long index) {
        SnapshotRestorer.Progress progress = catchingUp;
        if (progress != null) {
            if (index >= progress.target()) {
                catchingUp = null;
            } else {
                progress.at(index);
            }
        }
    }

    /**
     * Applies a command to the state machine. A rejection is returned as an answer; all other exceptions are thrown.
     */
    private byte[] apply(LogEntry entry) {
        if (outcomes.isRejected(entry.index())) { // O3: its session keeps this answer, so a repetition is not applied
            observe(entry, null);
            return LEFT_OUT;
        }
        outbox.applies(entry);
        byte[] result;
        try {
            result = stateMachine instanceof InPlaceStateMachine inPlace
                    ? inPlace.apply(entry.index(), entry.epoch(), entry.timestamp(), view(entry))
                    : stateMachine.apply(new Command(
                            entry.index(),
                            entry.epoch(),
                            entry.timestamp(),
                            isOwn ? entry.payload() : Copies.payloadOf(entry)));
        } catch (CommandRejectedException rejection) {
            if (rejection.getCause() instanceof UndecodableCommand) {
                if (entry.sequence() >= UndecodableCommand.FIRST_CHECKED_SEQUENCE) {
                    throw rejection;
                }
                warnOfUnchecked(entry);
            }
            comparison.results().rejected();
            if (comparison.mark() != 0) {
                comparison.results().checkUnchanged();
            }
            outbox.takeBack();
            observe(entry, null);
            return MarkedAnswer.of(rejection);
        } finally {
            replica.node().applier().step();
        }
        if (result == null) { // possible: applications need not check for null
            throw new IllegalStateException("StateMachine.apply returned null; return an empty array for nothing");
        }
        comparison.results().answered(result);
        outbox.keep(comparison.results());
        byte[] own = isOwn ? result : Copies.of(result); // kept for repeated commands
        observe(entry, own);
        return MarkedAnswer.of(own);
    }

    private void warnOfUnchecked(LogEntry entry) {
        if (!warnedOfUnchecked) {
            warnedOfUnchecked = true;
            LOG.warn(
                    "{} cannot decode the command at index {}, and rejects it, because its sender did not check it. If"
                            + " another release of the application has applied it, give up this copy. This is logged once",
                    replica.label(),
                    entry.index());
        }
    }

    private void observe(LogEntry command, byte @Nullable [] answer) {
        AnswerObserver observer = replica.node().answerObserver();
        if (observer != null) {
            observer.applied(replica.group(), command, answer, stateMachine);
        }
    }

    /** Returns the payload as a read-only buffer, from position to limit. It is valid until the next call. */
    private ByteBuffer view(LogEntry entry) {
        PayloadMemory memory = entry.memory();
        if (memory == null) {
            return ByteBuffer.wrap(entry.payload()).asReadOnlyBuffer();
        }
        byte[] array = memory.bytes(); // throws an exception if the memory was released
        ByteBuffer whole = view;
        if (whole == null || viewed != memory) {
            whole = ByteBuffer.wrap(array).asReadOnlyBuffer();
            view = whole;
            viewed = memory;
        }
        int begin = entry.payloadOffset();
        return whole.clear()
                .order(ByteOrder.BIG_ENDIAN)
                .limit(begin + entry.payloadLength())
                .position(begin);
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

    /** Answers the read as soon as everything up to the index is applied. */
    public void read(long index, ReadRequest<?> read) {
        ApplierState now = state;
        if (now.stopReason() != null) {
            read.fail(now.stopReason());
        } else if (index <= appliedIndex && !now.hasFailed() && (index == 0 || comparison.clearance().hasPassed())) {
            read.answer();
        } else {
            reads.add(index, read);
        }
    }

    /** Returns whether code of the application may run when more entries are applied. */
    public boolean hasWaitingCallbacks() {
        return !reads.isEmpty() || localReads.hasWaiters() || snapshots.hasAskers();
    }

    @Override
    public void answerReads() {
        if (!hasFailed() && comparison.clearance().hasPassed()) {
            reads.answerUpTo(appliedIndex);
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
        reads.forgetAnswered();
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
        localReads.stop(reason);
    }
}
