package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.Map;
import java.util.TreeMap;

/**
 * The promises on which the read leases of leaders rest (R16). A leader answers reads from its own state, which is only
 * correct while no other leader commits. So until its grants have expired on its own clock, this replica commits
 * nothing as a leader itself and admits no replica.
 *
 * <p>Its own grants are sufficient for this if a leader relies on the grants of <em>all</em> other members of the
 * in-sync set, its successor included. With a spare member, those of one other member count, too (R26). Grants outlive
 * roles and epochs. They end early only when their holder reports that it has stopped leading.
 */
public final class Grants {
    private record Grant(long epoch, long untilNanos, boolean firm) {}

    private final Map<ReplicaId, Grant> given = new TreeMap<>();
    /** An earlier process of this replica may have granted leases. */
    private final boolean mayHaveForgotten;

    private long startedNanos;

    public Grants(RecoveredReplica recovered) {
        mayHaveForgotten = recovered.lineage() != null;
    }

    /** The process has started. */
    public void started(long now) {
        startedNanos = now;
    }

    /**
     * @param firm whether the leader may lend leases to followers on the strength of this grant (R30); the same for all
     *     grants of a process
     */
    public void give(ReplicaId leader, long epoch, long untilNanos, boolean firm) {
        Grant before = given.get(leader);
        long until = before == null ? untilNanos : Math.max(before.untilNanos, untilNanos);
        given.put(leader, new Grant(epoch, until, firm));
    }

    /** Drops the grants that have expired, such as those to leaders that were killed. */
    public void dropExpired(long now) {
        if (given.size() > 1) {
            given.values().removeIf(grant -> now >= grant.untilNanos);
        }
    }

    /**
     * The leader has reported that it no longer answers reads in this epoch or earlier ones.
     *
     * @param byAll whether the leases that it has lent are known to have ended, too
     */
    public void released(ReplicaId leader, long epoch, boolean byAll) {
        Grant grant = given.get(leader);
        if (grant != null && grant.epoch <= epoch) { // it may have become leader again, and the message may be late
            if (byAll || !grant.firm) { // R30: a firm grant may back a loan that still runs
                given.remove(leader);
            }
        }
    }

    /**
     * Returns whether no leader relies on a grant of this replica any longer.
     *
     * @param periodNanos lease period of the group's configuration, for which grants of an earlier process may be valid
     */
    public boolean lapsed(long now, long periodNanos) {
        given.values().removeIf(grant -> now >= grant.untilNanos);
        // R16: a restarted replica waits one whole lease period
        boolean forgottenLapsed = !mayHaveForgotten || now - startedNanos >= periodNanos;
        return given.isEmpty() && forgottenLapsed;
    }

    /** Returns for how much longer a leader may rely on a grant of this replica; 0 if all have {@link #lapsed}. */
    public long remainingNanos(long now, long periodNanos) {
        long remaining = mayHaveForgotten ? periodNanos - (now - startedNanos) : 0;
        for (Grant grant : given.values()) {
            remaining = Math.max(remaining, grant.untilNanos - now);
        }
        return Math.max(0, remaining);
    }
}
