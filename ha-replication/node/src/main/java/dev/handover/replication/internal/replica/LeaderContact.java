package dev.handover.replication.internal.replica;

import dev.handover.Role;
import dev.handover.replication.protocol.FollowerStatus;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when a leader last had its store lease and had heard all members. This sends no message, so it does not end
 * the rest of an idle group (R21). It is weaker than a read, and only decides when tasks are interrupted. Any thread.
 */
public final class LeaderContact {
    private final Replica replica;
    private final ReplicaStatus core;
    private volatile @Nullable Long contactNanos;

    public LeaderContact(Replica replica) {
        this.replica = replica;
        core = replica.driver().core();
    }

    /** Returns the age of the last finding, and asks the event loop for another. It grows if the loop hangs. */
    public long ageNanos() {
        Long last = contactNanos;
        boolean runs = replica.node().loop().tryRun(this::check);
        return runs && last != null ? replica.environment().nanoTime() - last : Long.MAX_VALUE;
    }

    private void check() {
        if (core.role() != Role.LEADER || replica.endReason() != null) {
            return;
        } else if (replica.driver().isResting()) {
            replica.driver().tick(); // without the present time, the core would miss the end of its store lease
        }
        long silentNanos = 0;
        for (FollowerStatus follower : core.followers()) {
            if (follower.inSync() && !core.restsWith().contains(follower.id().node())) { // silence ends a rest
                silentNanos = Math.max(silentNanos, follower.silentNanos());
            }
        }
        if (!core.awaitsStore()) {
            contactNanos = replica.nowNanos() - silentNanos;
        }
    }
}
