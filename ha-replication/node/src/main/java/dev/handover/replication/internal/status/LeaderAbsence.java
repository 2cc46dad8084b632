package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.internal.values.StoreProblem;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Detects that a replica has had no serving leader for longer than a failover takes, so that the group's leader tasks
 * run nowhere. The event loop writes, any thread reads.
 */
final class LeaderAbsence {
    private static final Logger LOG = Loggers.of(LeaderAbsence.class);
    /** Covers a failover of the configuration store, which the group's failover may have to wait for. */
    private static final long STORE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Covers the detection of a silent leader, and the waits of a candidate (R23). */
    private static final int FAILURE_TIMEOUTS = 4;
    /** A disposable group that still waits for its restart after this time will do so for a lease. */
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** The text is made this often. Hundreds of elections may wait at once. */
    private static final long EXPLANATION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ReplicaContext replica;
    private final Departures departures;
    private final long reportAfterNanos;
    private boolean absent;
    private long sinceNanos;
    private long explainedNanos;
    private volatile @Nullable String explanation;

    LeaderAbsence(ReplicaContext replica, Departures departures) {
        this.replica = replica;
        this.departures = departures;
        reportAfterNanos = STORE_NANOS
                + FAILURE_TIMEOUTS
                        * replica.node().options().timeouts().failure().toNanos();
    }

    /** Returns the cause and the remedy; null if there is a leader, or if there was one a moment ago. */
    @Nullable
    String explanation() {
        return explanation;
    }

    /** Returns whether the last update has found no leader. On the event loop. */
    boolean hasBegun() {
        return absent;
    }

    /** Returns whether this node and the last leader both stop in order, so that no further leader is to come. */
    boolean isExpected() {
        Configuration configuration = replica.standing().configuration();
        return configuration != null
                && departures.isStopping(replica.self().node())
                && departures.isStopping(configuration.leader().node());
    }

    /** Returns whether {@link #explanation} has begun or ended. */
    boolean update(long nowNanos) {
        Standing now = replica.standing();
        boolean reported = explanation != null;
        if (!lacksLeader(now)) {
            absent = false;
            explanation = null;
            if (reported && now.fault() == null) {
                Loggers.log(
                        LOG,
                        level(Level.INFO, "has a leader again"),
                        "{} the group has a leader again: {}",
                        replica.label(),
                        now.leader());
            }
            return reported;
        }
        if (!absent) {
            absent = true;
            sinceNanos = nowNanos;
        }
        long lacked = nowNanos - sinceNanos;
        boolean restarts =
                lacked >= RESTART_NANOS && !replica.extensions().awaited().isEmpty();
        if (lacked < reportAfterNanos + waitForFormerLeaderNanos(now) && !restarts && !reported) {
            return false;
        }
        if (reported && nowNanos - explainedNanos < EXPLANATION_NANOS) {
            return false;
        }
        explainedNanos = nowNanos;
        explanation = "Group " + replica.group() + " has no leader that this node reaches, so its leader tasks may run"
                + " nowhere. " + cause();
        if (!reported) {
            if (isExpected()) {
                LOG.info("{} the leader has stopped in order before this node, which stops too", replica.label());
            } else {
                Loggers.log(LOG, level(Level.WARN, "has no leader"), "{} {}", replica.label(), explanation);
            }
        }
        return !reported;
    }

    /** R32: a new leader of a job waits for the former one's work, which is no outage. */
    private long waitForFormerLeaderNanos(Standing now) {
        return now.role() == Role.RECONCILING && !replica.guarantees().hasState() && replica.storeProblem() == null
                ? replica.node().options().timeouts().jobPatience().toNanos()
                : 0;
    }

    private Level level(Level usual, String text) {
        return replica.node().groupLines().level(replica.group(), usual, text);
    }

    private boolean lacksLeader(Standing now) {
        NodeId self = replica.self().node();
        Configuration configuration = now.configuration();
        if (now.role() == Role.FAULTED
                || now.followsOtherSite()
                || configuration != null && configuration.isRemoved(self)) {
            return false; // such a replica does not know, and its state is reported otherwise
        }
        if (now.role().leads()) {
            return now.role() == Role.RECONCILING;
        }
        NodeId leader = now.leader();
        return leader == null || !replica.node().connected().contains(leader);
    }

    private String cause() {
        StoreProblem store = replica.storeProblem();
        if (store != null) {
            return "A new leader needs the configuration store, which " + store.cause() + ". The group waits until "
                    + store.until();
        }
        String awaited = replica.awaited();
        if (awaited.isEmpty() && replica.standing().configuration() == null) {
            return "It has not begun on this node (" + replica.situation() + ")";
        }
        return awaited.isEmpty()
                ? "Check with 'ha-admin status " + replica.node().toolOptions()
                        + "' that the in-sync replicas run, have not stopped themselves, and reach each other"
                : awaited;
    }
}
