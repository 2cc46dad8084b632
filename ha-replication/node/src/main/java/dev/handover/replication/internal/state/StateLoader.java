package dev.handover.replication.internal.state;

import dev.handover.ReplicaFaultedException;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.outbox.OutboxState;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link GroupApplier} its state from a snapshot: at the start, or when the leader has sent one. Call it
 * through {@link GroupApplier#restores}. On the applier thread.
 */
public final class StateLoader {
    private final ReplicaContext replica;
    private final GroupApplier applier;
    private final SnapshotRestorer restoring;

    /** Progress while the log that existed at the start is applied again; null after that. */
    private SnapshotRestorer.@Nullable Progress catchingUp;

    StateLoader(ReplicaContext replica, GroupApplier applier, SnapshotRestorer restoring) {
        this.replica = replica;
        this.applier = applier;
        this.restoring = restoring;
    }

    /** Restores the newest snapshot. This is the first task, and the progress of the following entries is logged. */
    public void start(RecoveredReplica recovered) {
        OutboxState.appliesHere(replica.node().applier().thread());
        SnapshotPosition newest = recovered.snapshot();
        if (!newest.isNone()) {
            restoreOrFail(() -> restoring.atStart(newest, applier::begin, applier::applyAgain), newest);
            applier.comparison().outcomes().readAgain(); // the log after the snapshot may not be committed
        }
        if (recovered.lastIndex() > newest.index()) {
            catchingUp = new SnapshotRestorer.Progress(
                    replica.environment(),
                    replica.label() + " applies the log again: index",
                    newest.index(),
                    recovered.lastIndex());
        }
        if (!applier.hasFailed()) {
            applier.reportRestored();
        }
    }

    /** O4: replaces a state that contradicts the log by a received snapshot, if that includes all it has applied. */
    public void installIfWrong(SnapshotPosition received) {
        if (applier.state().isWrong()
                && received.index() >= applier.comparison().results().index()) {
            install(received);
        }
    }

    /** Replaces the state by a snapshot that was received from the leader. */
    public void install(SnapshotPosition installed) {
        if (applier.hasEnded() && !applier.state().isWrong() || installed.index() <= applier.appliedIndex()) {
            return;
        }
        restoreOrFail(
                () -> {
                    SnapshotInfo info = restoring.find(installed);
                    if (applier.stateMachine().unwrap() instanceof HostedStateMachine hosted) {
                        hosted.checkRoomFor(info.bytes());
                    }
                    applier.begin(restoring.restore(info, true), installed);
                    replica.publishSnapshotStep(HaEvent.SnapshotStep.INSTALLED, installed.index(), info.bytes(), "");
                },
                installed);
        if (!applier.hasFailed()) {
            applier.reportRestored();
            applier.answerReads();
            applier.held().readAgain();
            applier.releaseHeld();
        }
    }

    private interface Restore {
        void run() throws IOException;
    }

    private void restoreOrFail(Restore restore, SnapshotPosition at) {
        applier.setReadable(false);
        try {
            restore.run();
            applier.setReadable(true);
        } catch (ReplicaFaultedException refusal) {
            applier.fail(String.valueOf(refusal.getMessage()), refusal);
        } catch (Throwable e) {
            applier.fail(
                    "the state cannot be restored from the snapshot at index " + at.index() + ": " + e
                            + ". If the state machine is at fault, such as a new release that cannot read what the old one wrote,"
                            + " correct it and restart the process." + restoring.replayAdvice()
                            + " If the snapshot is damaged: "
                            + RebuildAdvice.of(replica.standing().configuration(), replica.self()),
                    e);
        }
    }

    void logProgress(long index) {
        SnapshotRestorer.Progress progress = catchingUp;
        if (progress != null) {
            if (index >= progress.target()) {
                catchingUp = null;
            } else {
                progress.at(index);
            }
        }
    }
}
