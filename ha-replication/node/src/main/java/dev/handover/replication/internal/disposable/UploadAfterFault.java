package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.Effect.Faulted.Cause;
import dev.handover.replication.register.internal.RestartRules;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Archives the last commits of a member that has stopped itself. A command that stops one replica stops all of them, so
 * no other uploader is left, and the next instance continues from the archive. Any thread.
 */
final class UploadAfterFault {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final Duration ATTEMPT = Duration.ofSeconds(10);

    private final Replica replica;
    private final GroupRegister register;
    private final ArchiveExtension archive;
    private final Executor worker;
    private final AtomicBoolean working = new AtomicBoolean();
    private volatile RestartRules.@Nullable State state;
    private volatile long archivedTo;

    UploadAfterFault(Replica replica, GroupRegister register, ArchiveExtension archive, Executor worker) {
        this.replica = replica;
        this.register = register;
        this.archive = archive;
        this.worker = worker;
    }

    /** Takes the result of a read; null if the register is empty. */
    void read(RestartRules.@Nullable State now) {
        state = now;
        if (now != null && now.group().notice() != null && isDue() && isLogIntact()) {
            register.offer(RestartRules.object(replica.self())); // D3: a new history would lack these commits
        }
        advance();
    }

    /** Begins an upload if one is due. */
    void advance() {
        if (isDue() && working.compareAndSet(false, true)) {
            try {
                worker.execute(() -> {
                    try {
                        upload(ATTEMPT);
                    } finally {
                        working.set(false);
                    }
                });
            } catch (RejectedExecutionException e) {
                LOG.debug("{} begins no upload, because the node is being closed", replica.label(), e);
            }
        }
    }

    /** Makes a last attempt before the node ends. Blocks. */
    void finish(ClosingDeadline deadline) {
        if (isDue() && isLogIntact()) {
            upload(Duration.ofNanos(deadline.leftNanos()));
        }
    }

    private boolean isLogIntact() {
        return replica.shutdown().faultCause() == Cause.APPLICATION;
    }

    /** A replica that is no longer a member has nothing that the others lack, or it has another history. */
    private boolean isDue() {
        RestartRules.State now = state;
        Configuration stored = now == null ? null : now.configuration();
        return replica.standing().fault() != null
                && stored != null
                && stored.isInSync(replica.self())
                && stored.lineage().equals(replica.lineage())
                && archivedTo < replica.board().commitIndex();
    }

    private void upload(Duration time) {
        long index = replica.board().commitIndex();
        if (archive.complete(replica.group(), index, time)) {
            archivedTo = index;
        }
    }
}
