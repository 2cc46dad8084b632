package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.writethrough.RowWriter;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RestartRules;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets the next instance continue at once after the last one has stopped in order (D5). A leader without a successor
 * archives all its entries, and then records in the store that the group is <i>closed</i>. That proves that nothing is
 * missing and that no leader serves, so no lease has to be awaited. Blocks.
 */
final class GroupClosing {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    /** Time for the event loop. */
    private static final long MOMENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long START_UPLOAD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Replica replica;
    private final Environment environment;
    private final PolledRegisters registers;
    private final RestartAttempt attempt;
    private final ArchiveExtension archive;
    private final UploadProgress progress;
    private final RowWriter writer;
    private @Nullable CompletableFuture<?> startUpload;

    GroupClosing(
            Replica replica,
            PolledRegisters registers,
            RestartAttempt attempt,
            ArchiveExtension archive,
            RowWriter writer) {
        this.writer = writer;
        this.replica = replica;
        this.registers = registers;
        this.attempt = attempt;
        this.archive = archive;
        progress = archive.progress(replica.group());
        environment = replica.environment();
    }

    /** Has no effect unless the event loop was told to stop the replica. */
    void closeIfLast(ClosingDeadline deadline) {
        try {
            if (onLoop(() -> replica.endReason() != null && replica.standing().fault() == null)) {
                environment.get(
                        replica.shutdown().stopped(), deadline.leftNanos(), TimeUnit.NANOSECONDS); // D5: stop first
                close(deadline);
            }
        } catch (ExecutionException | TimeoutException e) {
            warn("it was not confirmed in time (" + IoErrors.reason(e) + ")");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            warn("the thread was interrupted");
        }
    }

    private void close(ClosingDeadline deadline) throws InterruptedException, ExecutionException, TimeoutException {
        RestartAttempt.Reopened reopened = attempt.end();
        long index = onLoop(replica.driver()::servedIndexAtEnd);
        Configuration last = replica.standing().configuration();
        if (index > 0 && last != null) {
            long committed = onLoop(replica.driver()::commitIndex); // R33: a follower may be ahead
            boolean archived = completeArchive(last, committed, deadline); // D5: a closed group is archived
            if (archived) {
                beginStartUpload(deadline);
            }
            if (archived && committed == index) {
                mark(last, index, deadline);
            } else if (writer.hasStored(last, index) || progress.isCompletedByRows() || restorableTo(last) >= index) {
                LOG.info("{} has not closed the group, but the database has all changes", replica.label());
            } else {
                reportLoss(last, index, "unless another instance still runs, ");
            }
        } else if (reopened != null && replica.board().commitIndex() <= reopened.index()) {
            mark(reopened.configuration(), reopened.index(), deadline); // it has stopped before it could serve
        } else if (last != null && isOrphaned(last)) {
            reportLoss(last, replica.board().commitIndex(), "the group has no leader. If it gets none, ");
        }
    }

    /** Returns whether the archive has the entries up to this one. Continues for as long as uploads advance. */
    private boolean completeArchive(Configuration last, long index, ClosingDeadline deadline)
            throws InterruptedException {
        boolean isComplete;
        do {
            // The uploads that are under way go first, because a second one would only take half of their bandwidth.
            while (archive.restorableTo(replica.group(), last.lineage()) < index
                    && (deadline.advanced(progress.advancedNanos()) || deadline.idleNanos() < STALLED_NANOS)) {
                environment.sleep(CHECK_NANOS);
            }
            isComplete = archive.complete(replica.group(), index, Duration.ofNanos(deadline.leftNanos()));
        } while (deadline.advanced(progress.advancedNanos()) && !isComplete);
        return isComplete;
    }

    /**
     * O8: lets the replica's build start alone. The next instance continues as soon as the group is closed, so this
     * waits for the upload. It does not wait long, because a kill would leave the group open.
     */
    private void beginStartUpload(ClosingDeadline deadline) throws InterruptedException {
        CompletableFuture<?> upload = archive.completeStart(replica.group());
        startUpload = upload;
        while (upload != null && !upload.isDone() && deadline.ageNanos() < START_UPLOAD_NANOS) {
            environment.sleep(CHECK_NANOS);
        }
    }

    /** Waits for the rest of that upload, for as long as it advances. Call it after all groups are closed. */
    void awaitStartUpload(ClosingDeadline deadline) {
        CompletableFuture<?> upload = startUpload;
        if (upload == null) {
            return;
        }
        try {
            while (!upload.isDone() && (deadline.advanced(progress.advancedNanos()) || !deadline.isOver())) {
                environment.sleep(CHECK_NANOS);
            }
            environment.get(upload, deadline.leftNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "{} has not archived its last snapshot, so the next instance replays older commands: {}",
                    replica.label(),
                    IoErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether this member ends with entries that neither a leader nor the archive is known to keep. */
    private boolean isOrphaned(Configuration last) {
        return last.isInSync(replica.self())
                && replica.standing().leader() == null
                && restorableTo(last) < replica.board().commitIndex()
                && !progress.isCompletedByRows()
                && !archiveProblem().isEmpty();
    }

    private long restorableTo(Configuration last) {
        return progress.recoverableTo(last.lineage());
    }

    private String archiveProblem() {
        return archive.status(replica.group()).map(ArchiveStatus::problem).orElse("");
    }

    private void reportLoss(Configuration last, long index, String condition) {
        long archived = restorableTo(last);
        String problem = archiveProblem();
        LOG.error(
                "{} stops with acknowledged changes that the archive {} lacks: {}{} lost. Cause: {}. The next instance"
                        + " waits for the store lease, and continues with what is archived",
                replica.label(),
                archive.location(),
                condition,
                archived == 0 ? "the whole state can be" : "the entries " + (archived + 1) + " to " + index + " are",
                problem.isEmpty() ? "the upload was not completed in time" : problem);
    }

    private void mark(Configuration last, long index, ClosingDeadline deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Boolean> closed =
                registers.change(GroupRecord.name(replica.group()), RestartRules.close(last, index));
        if (environment.get(closed, deadline.leftNanos(), TimeUnit.NANOSECONDS)) {
            LOG.debug("{} has closed the group at entry {}; the next instance continues there", replica.label(), index);
        } else {
            LOG.info("{} has not closed the group, because its configuration has changed meanwhile", replica.label());
        }
    }

    private <T> T onLoop(Supplier<T> question) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        replica.node().loop().run(() -> answer.complete(question.get()));
        return environment.get(answer, MOMENT_NANOS, TimeUnit.NANOSECONDS);
    }

    private void warn(String problem) {
        LOG.warn(
                "{} cannot close the group: {}. If no other instance runs, the next one waits for the store lease, and"
                        + " continues with what is archived",
                replica.label(),
                problem);
    }
}
