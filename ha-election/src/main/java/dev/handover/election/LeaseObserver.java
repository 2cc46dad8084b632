package dev.handover.election;

import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records when a candidate has first seen the last renewal of a leader's {@link ElectionLease}, by its own clock. This
 * determines until when the candidate must not lead. Used only on the election's thread.
 */
final class LeaseObserver {
    private final UUID self;
    private ElectionLease.@Nullable Seen last;
    private boolean deleted;
    private long sinceNanos;

    LeaseObserver(UUID self) {
        this.self = self;
    }

    /**
     * Receives the state that was read.
     *
     * @param own the znode of this candidate; null if it has not entered
     * @param nowNanos time after the answer
     */
    void observe(View seen, View.@Nullable Entered own, long nowNanos) {
        ElectionLease.Seen lease = seen.lease();
        ElectionLease.Seen before = last;
        if (lease == null) {
            if (before != null && !deleted) {
                deleted = true; // with the whole election; the lease may have been renewed until then
                sinceNanos = nowNanos;
            }
            return;
        }
        if (before == null || !lease.isSameRenewal(before)) {
            last = lease;
            deleted = false;
            sinceNanos = nowNanos;
        }
        if (own != null && own.candidate().since() > lease.changed()) {
            // This candidate has entered after the last renewal, and both have a time by ZooKeeper's clock. A quarter
            // of the duration is subtracted, because the clocks of ZooKeeper's servers may differ.
            long ageMillis =
                    own.enteredMillis() - lease.changedMillis() - lease.lease().millis() / 4;
            long since = nowNanos - TimeUnit.MILLISECONDS.toNanos(Math.max(ageMillis, 0));
            if (since - sinceNanos < 0) {
                sinceNanos = since;
            }
        }
    }

    /**
     * Returns from when on this candidate may follow a leader whose znode is gone: from the beginning of the vacancy,
     * or from the end of the lease if that is later.
     */
    long freeNanos(View seen, long vacantNanos) {
        ElectionLease.Seen lease = last;
        LastChange change = seen.change();
        if (lease == null
                || lease.lease().millis() == 0
                || lease.lease().instance().equals(self)
                || change != null && change.epoch() > lease.lease().epoch()) { // previews 1 to 4 stored no leases
            return vacantNanos;
        }
        long endNanos = sinceNanos + TimeUnit.MILLISECONDS.toNanos(lease.lease().millis());
        return endNanos - vacantNanos > 0 ? endNanos : vacantNanos;
    }
}
