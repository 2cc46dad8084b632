package dev.handover.replication.internal.state;

import dev.handover.Configuration;
import dev.handover.OutcomeUnknownException;
import dev.handover.ReplicaClosedException;
import dev.handover.event.HaEvent.SnapshotStep;
import dev.handover.logging.internal.Loggers;
import dev.handover.logging.internal.Passwords;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes snapshots of a group. They begin on the applier thread between two commands, and are written on a separate
 * thread. A failure affects only that snapshot: the replica continues, and the log is kept.
 */
public final class SnapshotTaker {
    private static final Logger LOG = Loggers.of(SnapshotTaker.class);
    private static final int KEPT = 2;
    /** Number of command timeouts without progress after which the callers of a snapshot get an exception. */
    static final int TIMEOUT_FACTOR = 60;

    /** A caller that waits for a snapshot. */
    private record Asker(CompletableFuture<Long> future, long askedNanos) {}

    private final ReplicaContext replica;
    private final StateMachine machine;
    private final GroupApplier applied;
    private final long everyBytes;
    private final long everyNanos;
    private final long marginBytes;
    private final long timeoutNanos;

    // Used only on the applier thread.
    private long bytesSince;
    private long begunNanos;
    private long newestIndex;
    private @Nullable Writing running;
    private List<CompletableFuture<Long>> waiting = new ArrayList<>();
    /** All unanswered callers: those that wait for the next snapshot, and those of the snapshot that is being taken. */
    private final List<Asker> askers = new ArrayList<>();

    private boolean none;

    private volatile boolean stopped;
    private volatile long neededIndex;

    SnapshotTaker(ReplicaContext replica, StateMachine machine, GroupApplier applied) {
        this.replica = replica;
        begunNanos = replica.environment().nanoTime();
        this.applied = applied;
        this.machine = machine;
        everyBytes = replica.node().options().snapshots().bytes();
        everyNanos = replica.node().options().snapshots().interval().toNanos();
        marginBytes = replica.node().options().snapshots().marginBytes();
        timeoutNanos = replica.node().options().timeouts().command().toNanos();
    }

    // ---- the applier thread

    /** Notes that this many bytes of log were applied. */
    void applied(long bytes) {
        bytesSince += bytes;
        beginIfDue();
    }

    /**
     * Notes that the state was restored from a snapshot. A snapshot of the previous state that is being taken is
     * dropped, because it would contain parts of both.
     *
     * @param needed the index from which this build is known to be able to replay the log
     */
    void restored(long index, long needed) {
        Writing writing = running;
        if (writing != null) {
            writing.overtaken = true;
        }
        newestIndex = Math.max(newestIndex, index);
        neededIndex = Math.max(neededIndex, needed);
        bytesSince = 0;
        begunNanos = replica.environment().nanoTime();
    }

    /**
     * O8: returns the index before which this build may not be able to replay the commands. It is that of the last
     * snapshot that came from another build, has replaced a wrong state, or was requested by a caller. Snapshots pass
     * it on within a build. Any thread.
     */
    public long neededIndex() {
        return neededIndex;
    }

    boolean hasAskers() {
        return !askers.isEmpty();
    }

    /** Begins a snapshot if it is due. */
    public void beginIfDue() {
        boolean due = bytesSince >= everyBytes
                || (bytesSince > 0 && replica.environment().nanoTime() - begunNanos >= everyNanos);
        if (running == null && !none && !stopped && (due || !waiting.isEmpty())) {
            begin();
        }
        if (!askers.isEmpty()) {
            answerWhoWaitsInVain(replica.environment().nanoTime());
        }
    }

    /**
     * Answers callers that would wait in vain: a snapshot cannot begin before something is applied, and the application
     * may be blocked while it writes its state.
     */
    private void answerWhoWaitsInVain(long nowNanos) {
        askers.removeIf(asker -> asker.future.isDone());
        Writing writing = running;
        Writing stalled = writing != null && writing.hasStalled(nowNanos) ? writing : null;
        for (Asker asker : List.copyOf(askers)) {
            boolean waits = waiting.contains(asker.future);
            if (stalled != null) {
                asker.future.completeExceptionally(new OutcomeUnknownException(replica.label()
                        + " the snapshot at index " + stalled.position.index() + " has made no progress for "
                        + Duration.ofNanos(TIMEOUT_FACTOR * timeoutNanos) + ": is "
                        + stalled.state.getClass().getName()
                        + " blocked? It is completed if the state machine goes on"));
            } else if (waits && writing == null && nowNanos - asker.askedNanos >= timeoutNanos) {
                asker.future.completeExceptionally(replica.notLeader(
                        " has applied nothing yet, so there is nothing to take a snapshot of; wait for awaitInSync"));
            } else if (!waits && writing == null) {
                asker.future.completeExceptionally(new IllegalStateException(
                        replica.label() + " a snapshot could not be begun; the log of this node says why"));
            }
        }
        waiting.removeIf(CompletableFuture::isDone);
    }

    /** Requests a snapshot for the application, with everything that is applied now. */
    void ask(CompletableFuture<Long> asker) {
        if (stopped) {
            asker.completeExceptionally(closed());
        } else if (none) {
            asker.completeExceptionally(unsupported());
        } else if (running == null && newestIndex == applied.appliedIndex() && newestIndex > 0 && hasRequestInIt()) {
            neededIndex = newestIndex;
            asker.complete(newestIndex);
        } else {
            waiting.add(asker);
            askers.add(new Asker(asker, replica.environment().nanoTime()));
            beginIfDue();
        }
    }

    /** O8: returns whether the newest snapshot shows a joining instance that it was requested, or need not show it. */
    private boolean hasRequestInIt() {
        return neededIndex == newestIndex
                || applied.comparison().mark() == 0
                || !replica.node().options().isDisposable();
    }

    private void begin() {
        SnapshotPosition position = applied.position();
        UUID lineage = replica.lineage();
        if (position.isNone() || lineage == null || applied.hasFailed()) {
            return;
        }
        bytesSince = 0;
        begunNanos = replica.environment().nanoTime();
        List<CompletableFuture<Long>> askers = waiting;
        waiting = new ArrayList<>();
        StateSnapshot state;
        try {
            state = machine.snapshot();
        } catch (Throwable e) {
            failed(position, askers, e);
            return;
        }
        if (state == null) {
            none = true;
            LOG.warn(
                    "{} {} takes no snapshots (StateMachine.snapshot returns null): the log is kept whole, grows for ever, and is applied from its beginning at every start",
                    replica.label(),
                    machine.getClass().getName());
            askers.forEach(asker -> asker.completeExceptionally(unsupported()));
            return;
        }
        List<Sessions.Kept> sessions = applied.sessionsNow(askers.isEmpty() ? neededIndex : position.index());
        Writing writing =
                new Writing(position, lineage, sessions, applied.outbox().content(), state, askers);
        running = writing;
        replica.snapshotBoard().taking(true);
        replica.node().snapshotThread().run(writing::open);
    }

    private void ended(Writing writing, @Nullable SnapshotInfo info, @Nullable Throwable failure) {
        running = null;
        replica.snapshotBoard().taking(false);
        try {
            writing.state.close();
        } catch (Throwable e) {
            LOG.warn("{} StateSnapshot.close threw; the snapshot itself is not concerned", replica.label(), e);
        }
        if (info != null) {
            newestIndex = Math.max(newestIndex, info.position().index());
            replica.snapshotBoard()
                    .complete(info, Duration.ofNanos(replica.environment().nanoTime() - writing.begunNanos));
            publishStep(SnapshotStep.TAKEN, info.position().index(), info.bytes(), "");
            neededIndex = writing.askers.isEmpty() ? neededIndex : newestIndex;
            writing.askers.forEach(asker -> asker.complete(info.position().index()));
        } else if (failure != null) {
            failed(writing.position, writing.askers, failure);
        }
        if (!stopped) {
            beginIfDue();
        }
    }

    private void failed(SnapshotPosition position, List<CompletableFuture<Long>> askers, Throwable e) {
        if (stopped) {
            askers.forEach(asker -> asker.completeExceptionally(closed()));
            return;
        }
        LOG.warn("{} a snapshot at index {} failed", replica.label(), position.index(), e);
        publishStep(
                SnapshotStep.TAKING_FAILED,
                position.index(),
                0,
                Passwords.masked(e.toString())
                        + ". The log is kept, and the next one is tried after as much log or time as usual");
        askers.forEach(asker -> asker.completeExceptionally(e));
    }

    private void publishStep(SnapshotStep step, long index, long bytes, String detail) {
        replica.publishSnapshotStep(step, index, bytes, detail);
    }

    /** Begins no more snapshots, and abandons the present one. */
    void stop() {
        stopped = true;
        waiting.clear();
        askers.forEach(asker -> asker.future.completeExceptionally(closed()));
        askers.clear();
    }

    private ReplicaClosedException closed() {
        return new ReplicaClosedException(replica.label() + " was closed before a snapshot was taken");
    }

    private UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException(replica.label() + " "
                + machine.getClass().getName() + " takes no snapshots: override StateMachine.snapshot and restore");
    }

    // ---- the snapshot thread

    private final class Writing {
        private final SnapshotPosition position;
        private final UUID lineage;
        private final List<Sessions.Kept> sessions;
        private final OutboxState.Content outbox;
        private final StateSnapshot state;
        private final List<CompletableFuture<Long>> askers;
        private final long begunNanos = replica.environment().nanoTime();
        private volatile SnapshotContent.@Nullable Section written;
        // Used only on the applier thread.
        private long progress;
        private long progressNanos = begunNanos;
        private @Nullable SnapshotSink sink;
        private volatile boolean overtaken;

        Writing(
                SnapshotPosition position,
                UUID lineage,
                List<Sessions.Kept> sessions,
                OutboxState.Content outbox,
                StateSnapshot state,
                List<CompletableFuture<Long>> askers) {
            this.position = position;
            this.lineage = lineage;
            this.sessions = sessions;
            this.outbox = outbox;
            this.state = state;
            this.askers = askers;
        }

        /** Returns whether nothing was written for a long time. Must be called regularly. */
        boolean hasStalled(long nowNanos) {
            SnapshotContent.Section out = written;
            long now = out == null ? 0 : out.chunks();
            if (now != progress) {
                progress = now;
                progressNanos = nowNanos;
            }
            return nowNanos - progressNanos >= TIMEOUT_FACTOR * timeoutNanos;
        }

        void open() {
            try {
                Configuration configuration = replica.standing().configuration();
                int level = FeatureLevels.ofSnapshot(
                        configuration, replica.node().options().protocol().featureLevel());
                SnapshotSink target = replica.store().snapshots().create(position, lineage, configuration, level);
                sink = target;
                SnapshotContent.Section out = SnapshotContent.begin(target, sessions, outbox);
                written = out;
                if (state instanceof StateSnapshot.Handle handle) {
                    handle.write(out);
                    Thread.interrupted(); // a flag that the application has left set would close the file
                    complete(target, out);
                } else if (state instanceof StateSnapshot.Pieces pieces) {
                    askForPiece(target, out, pieces);
                }
            } catch (Throwable e) { // may be an exception of the application

                fail(e);
            }
        }

        private void askForPiece(SnapshotSink target, SnapshotContent.Section out, StateSnapshot.Pieces pieces) {
            replica.node().applier().run(() -> {
                ByteArrayOutputStream piece = new ByteArrayOutputStream();
                boolean more;
                try {
                    checkWanted();
                    more = pieces.writeNext(piece);
                } catch (Throwable e) {
                    replica.node().snapshotThread().run(() -> fail(e));
                    return;
                }
                replica.node().snapshotThread().run(() -> write(target, out, pieces, piece, more));
            });
        }

        private void write(
                SnapshotSink target,
                SnapshotContent.Section out,
                StateSnapshot.Pieces pieces,
                ByteArrayOutputStream piece,
                boolean more) {
            try {
                piece.writeTo(out);
                if (more) {
                    askForPiece(target, out, pieces);
                } else {
                    complete(target, out);
                }
            } catch (IOException | RuntimeException | Error e) {
                fail(e);
            }
        }

        private void complete(SnapshotSink target, SnapshotContent.Section out) throws IOException {
            out.close();
            checkWanted();
            replica.node().applier().run(() -> applied.comparison()
                    .afterCheck(position.index(), () -> commitWhenDurable(target)));
        }

        private void commitWhenDurable(SnapshotSink target) {
            // R2: everything on which the state depends must be durable first, which is the adopted epoch and the log
            // itself.
            replica.node().disk().afterWrites(replica.logWrites(), durable -> replica.node()
                    .snapshotThread()
                    .run(() -> commit(target, durable)));
        }

        private void commit(SnapshotSink target, boolean durable) {
            try {
                checkWanted();
                if (!durable) {
                    throw new IOException("the log's disk has failed");
                }
                SnapshotInfo info = target.commit();
                target.close();
                replica.store().snapshots().prune(KEPT);
                long index = info.position().index();
                replica.post(
                        new Event.SnapshotTaken(info.position(), replica.store().firstWithin(index, marginBytes)));
                replica.node().applier().run(() -> ended(this, info, null));
            } catch (IOException | RuntimeException | Error e) {
                fail(e);
            }
        }

        private void checkWanted() {
            if (stopped) {
                throw closed();
            }
            if (overtaken) {
                throw new IllegalStateException("the state was replaced by another replica's snapshot meanwhile");
            }
        }

        private void fail(Throwable e) {
            SnapshotSink target = sink;
            if (target != null) {
                try {
                    target.abort();
                    target.close();
                } catch (IOException | RuntimeException again) {
                    e.addSuppressed(again);
                }
            }
            replica.node().applier().run(() -> ended(this, null, e));
        }
    }
}
