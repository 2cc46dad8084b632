package dev.handover.replication.protocol.internal;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The store lease: the time for which a leader may serve without reading the configuration store again (D1).
 *
 * <p>Disposable instances never return, so new instances must be able to replace all members of a group. They cannot
 * tell dead members from members that are cut off. So they store a notice of their intent, and wait for longer than
 * this lease. Only a read that shows no notice renews the lease, so the old leader has stopped by then.
 *
 * <p>This class only holds the times. The node's {@code StoreLeaseRenewal} reads the store, and {@code Quorum} checks
 * the lease before commits and reads.
 */
public final class StoreLease {
    private boolean required;
    private @Nullable UUID lineage;
    private long readNanos;
    private long startNanos;
    private long untilNanos = Long.MIN_VALUE;
    /** Reads that began up to this time do not count. */
    private long droppedNanos = Long.MIN_VALUE;

    private long firstEpoch;
    private long lastEpoch = Long.MAX_VALUE;

    /** Makes the lease a condition of commits and reads. Other groups need none (R14). */
    public void require() {
        required = true;
    }

    public boolean isRequired() {
        return required;
    }

    /** Replaces the lease by that of a read which has shown this lineage and no notice. */
    public void renew(Event.StoreConfirmed read) {
        lastEpoch = read.lastEpoch();
        if (read.begunNanos() > droppedNanos) {
            lineage = read.lineage();
            firstEpoch = read.firstEpoch();
            readNanos = read.begunNanos();
            startNanos = read.committedNanos();
            untilNanos = startNanos + read.periodNanos();
        }
    }

    /** Returns when the lease ends if it lasts at most this long; {@link Long#MAX_VALUE} if none is required. */
    public long endNanos(long longestNanos) {
        if (!required) {
            return Long.MAX_VALUE;
        }
        return untilNanos == Long.MIN_VALUE ? untilNanos : startNanos + Math.min(longestNanos, untilNanos - startNanos);
    }

    /**
     * Withdraws the lease, because the monotonic clock may have missed a pause (R25). {@link #endNanos} stays, for a
     * job that outlasts the pause and watches the clocks itself (R32).
     */
    public void drop(long nowNanos) {
        droppedNanos = nowNanos;
    }

    /** Returns whether a leader of this lineage and epoch has no lease, however recent the last read is. */
    public boolean isMissing(@Nullable UUID ownLineage, long epoch) {
        if (epoch > lastEpoch) {
            return true; // D7: after a rollback, the lease counts in no later epoch
        }
        if (epoch < firstEpoch) {
            return true; // L4: another replica may have replaced this leader in the same lineage
        }
        // D1: only a recent read of the own lineage gives a lease
        return required && (readNanos <= droppedNanos || lineage == null || !lineage.equals(ownLineage));
    }
}
