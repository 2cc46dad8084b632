package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.internal.writethrough.RowWriter;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Moves a group to the larger part of a split network, if its leader is in the smaller part and both reach the database
 * (D11). The leader removes the other members, and so begins to store each entry in the database. It then no longer
 * removes the notice by which the larger part asks to replace it. Its lease ends, and the others continue without a
 * loss, as if it were dead. Any thread.
 */
final class MinorityStepDown {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** A shorter time without a connection to the leader is a failover or a reconnection. */
    private static final long CUT_OFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Longer than a poll, so that the reports are corrected if the others lose each other, too. */
    private static final long OUTNUMBERED_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** The wait after an attempt, and the time that an attempt has beyond the wait of D4. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_DOUBLINGS = 5;

    /** One attempt to pass the group on. */
    private static final class Attempt {
        final long endNanos;
        boolean hasLeftNotice;

        Attempt(long endNanos) {
            this.endNanos = endNanos;
        }
    }

    private final Replica replica;
    /** Null unless the archive is in the database. */
    private final @Nullable RowWriter writer;

    // Guarded by this.
    private boolean hasTakenPart;
    private long reachedLeaderNanos;
    /** When the last read without a notice began. No replica has learned of the present notice before. */
    private long noNoticeNanos;
    /** Since when reads have shown a larger part; null if the last one has not. */
    private @Nullable Long outnumberedNanos;
    /** The last notice at that time. A partner may remove each later one before this replica has seen it. */
    private long noticeNumber;

    private @Nullable Attempt attempt;
    private long nextAttemptNanos;
    private int failures;

    MinorityStepDown(Replica replica, @Nullable RowWriter writer) {
        this.replica = replica;
        this.writer = writer;
        nextAttemptNanos = replica.environment().nanoTime();
        noNoticeNanos = nextAttemptNanos;
    }

    /**
     * Returns whether this replica has lost its place and its connection to the leader. One that never took part does
     * not count, so that new instances with a wrong address or secret cannot take the group. Call it regularly.
     */
    synchronized boolean isCutOff() {
        Standing standing = replica.standing();
        Configuration known = standing.configuration();
        long nanos = replica.environment().nanoTime();
        boolean isMember = standing.isInSync(replica.self());
        hasTakenPart |= isMember || standing.role() == Role.STANDBY;
        if (!hasTakenPart
                || isMember
                || known == null
                || replica.endReason() != null
                || replica.node().connected().contains(known.leader().node())) {
            reachedLeaderNanos = nanos;
        }
        return nanos - reachedLeaderNanos >= CUT_OFF_NANOS;
    }

    /** Takes the result of a read; null if the register is empty. */
    synchronized void read(@Nullable State now, long begunNanos) {
        if (now != null && now.group().notice() == null) {
            noNoticeNanos = begunNanos;
        }
        long nanos = replica.environment().nanoTime();
        List<NodeId> larger = now != null && couldPassOn(now) ? NetworkParts.largerThanThatOf(replica) : List.of();
        if (now == null || larger.isEmpty()) {
            outnumberedNanos = null;
            if (attempt != null) {
                failures = 0;
                end(nanos);
            }
        } else if (attempt != null) {
            if (nanos - attempt.endNanos >= 0 || attempt.hasLeftNotice && isLossNear(now)) {
                failures++;
                end(nanos);
                LOG.warn(
                        "{} keeps the group, because {} have not taken it over. See their logs, and"
                                + " restore connectivity",
                        replica.label(),
                        larger);
            }
        } else if (outnumberedNanos == null) {
            outnumberedNanos = nanos;
            noticeNumber = now.group().number();
        } else if (now.group().number() != noticeNumber // a new notice shows that one of them runs, and may lead
                && nanos - outnumberedNanos >= OUTNUMBERED_NANOS
                && nanos - nextAttemptNanos >= 0) {
            attempt = new Attempt(nanos + longWaitNanos(now) + RETRY_NANOS);
            replica.post(new Event.GiveWay(true));
            LOG.warn(
                    "{} is cut off from {}, which reach each other, and passes the group to them"
                            + " through {}. Restore connectivity",
                    replica.label(),
                    larger,
                    replica.node().store().name());
        }
    }

    private boolean couldPassOn(State now) {
        NodeOptions options = replica.node().options();
        return replica.standing().role().leads()
                && !now.group().isFrozen()
                && (options.hasStoreLease() || !options.topology().keepsState()); // otherwise, jobs stay with the state
    }

    private void end(long nanos) {
        attempt = null;
        outnumberedNanos = null;
        nextAttemptNanos = nanos + (RETRY_NANOS << Math.min(failures, MAX_DOUBLINGS));
        replica.post(new Event.GiveWay(false));
    }

    /** Returns whether this member leaves the notice of the last read in place, instead of removing it (D3). */
    synchronized boolean leavesNotice(State now) {
        Attempt present = attempt;
        Configuration stored = now.configuration();
        if (present == null
                || stored == null
                || stored.inSync().size() > 1
                || isLossNear(now)
                || !isAllStored(stored)) {
            return false;
        }
        present.hasLeftNotice = true;
        return true;
    }

    /** D11: the mark and all entries before it are in the database. Later ones commit only when they are, too (L1). */
    private boolean isAllStored(Configuration stored) {
        return !replica.guarantees().hasState() || writer != null && writer.hasStored(stored, 0);
    }

    /** D11: a successor that does not get all entries would begin a new history after the wait of D4. */
    private boolean isLossNear(State now) {
        return replica.guarantees().hasState()
                && replica.environment().nanoTime() - noNoticeNanos >= longWaitNanos(now) / 2;
    }

    private long longWaitNanos(State now) {
        return replica.guarantees().longWaitNanos(now.group().leaseNanos(), 0);
    }
}
