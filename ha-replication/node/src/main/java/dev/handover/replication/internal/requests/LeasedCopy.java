package dev.handover.replication.internal.requests;

import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Lease;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a caller's thread find out whether it may read this replica's state without asking anything (R16, R30). While a
 * lease holds, every committed entry is in this log. A key is therefore current when the last entry of this log that
 * may change it is applied. On the event loop, except where noted.
 */
public final class LeasedCopy {
    /** @param offset difference between the clocks when the lease was requested */
    private record Published(Lease lease, long offset) {}

    private final GroupApplier state;
    private final LastChanges changes;
    private final LeaseClock clock;
    private final LongSupplier droppedLease;
    private volatile @Nullable Published published;
    private volatile boolean used;

    LeasedCopy(GroupApplier state, LastChanges changes, LeaseClock clock, LongSupplier droppedLease) {
        this.state = state;
        this.changes = changes;
        this.clock = clock;
        this.droppedLease = droppedLease;
    }

    /** Notes the changes of the log among these effects. Call it before they are executed. */
    public void note(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Write write) {
                changes.written(write);
            }
        }
    }

    /** Returns whether a caller has asked {@link #isCurrent} since the last call. */
    public boolean takeUse() {
        boolean was = used;
        used = false;
        return was;
    }

    /** Sets the core's lease, after all its effects were executed. */
    public void publish(@Nullable Lease lease) {
        Published before = published;
        if (lease == null) {
            published = null;
        } else if (before == null || !before.lease.equals(lease)) {
            published = clock.hasJumped() ? null : new Published(lease, clock.leastOffset());
        }
    }

    /**
     * Implements {@link OwnCopy#isCurrent}. A pause after the check does no harm, because the state only becomes newer.
     * Any thread.
     */
    public boolean isCurrent(int key) {
        if (!used) { // readers on many cores would otherwise contend for this field
            used = true;
        }
        Published now = published;
        return now != null
                && state.isReadable(changes.indexOf(key))
                && now.lease.holds(droppedLease.getAsLong(), clock.nowNanos(now.offset));
    }
}
