package dev.handover.archive.internal.maintenance;

import dev.handover.archive.internal.store.BlockedException;
import dev.handover.event.HaEvent.ArchiveStep;

/**
 * Reports at once that this node cannot archive a group until an operator acts, and reports when it can archive again.
 * Any thread.
 */
public final class Blockade {
    private final Upkeep.Teller teller;
    private String reason = "";

    public Blockade(Upkeep.Teller teller) {
        this.teller = teller;
    }

    /** Handles a failed access to the archive. */
    public void failed(Exception e, long index) {
        if (e instanceof BlockedException && isNew(String.valueOf(e.getMessage()))) {
            teller.tell(ArchiveStep.BLOCKED, index, String.valueOf(e.getMessage()));
        }
    }

    /** Handles a successful access to the archive. */
    public void succeeded(long index) {
        if (isNew("")) {
            teller.tell(ArchiveStep.UNBLOCKED, index, "this node can archive the group again");
        }
    }

    private synchronized boolean isNew(String now) {
        boolean isNew = !reason.equals(now);
        reason = now;
        return isNew;
    }
}
