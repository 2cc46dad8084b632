package dev.handover.archive.internal.maintenance;

import dev.handover.archive.internal.store.BlockedException;
import dev.handover.event.HaEvent.ArchiveStep;

/**
 * Reports at once that this node cannot archive a group until an operator acts, and reports when it can archive again.
 * Any thread.
 */
public final class BlockedReporter {
    private final MaintenanceScheduler.Reporter reporter;
    private String reason = "";

    public BlockedReporter(MaintenanceScheduler.Reporter reporter) {
        this.reporter = reporter;
    }

    /** Handles a failed access to the archive. */
    public void failed(Exception e, long index) {
        if (e instanceof BlockedException && isNew(String.valueOf(e.getMessage()))) {
            reporter.report(ArchiveStep.BLOCKED, index, String.valueOf(e.getMessage()));
        }
    }

    /** Handles a successful access to the archive. */
    public void succeeded(long index) {
        if (isNew("")) {
            reporter.report(ArchiveStep.UNBLOCKED, index, "this node can archive the group again");
        }
    }

    private synchronized boolean isNew(String now) {
        boolean isNew = !reason.equals(now);
        reason = now;
        return isNew;
    }
}
