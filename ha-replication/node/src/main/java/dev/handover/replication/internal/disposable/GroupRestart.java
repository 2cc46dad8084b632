package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.disposable.NoticeWaits.Wait;
import dev.handover.replication.internal.disposable.Restarter.Begins;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.internal.store.StoreContact;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.register.internal.DisposableGroup.Claim;
import dev.handover.replication.register.internal.DisposableGroup.Notice;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Decides when this replica may replace the members of a group that has no leader. They may only be cut off, so it
 * first stores a notice in the group's register, which keeps them from renewing their lease (D2). If no member removes
 * the notice for longer than that lease, none can still serve, and a {@link Restarter} makes this replica the leader
 * (D4). Of several waiting replicas, the one with the most recent copy goes first.
 *
 * <p>The wait is short if the last leader had the short lease, as one that is alone has (L4). There is
 * no wait if it stopped in order and closed the group (D5). Begin with {@link #advanceRestart}. Any thread.
 */
final class GroupRestart {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    /** Time without a leader before a notice. A failover takes less. */
    private static final long LEADERLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The same while a member's node is connected, whose replica may have stopped itself. */
    private static final long LEADERLESS_CONNECTED_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Head start of the most recent copy. */
    private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The same if the database has all entries. It only saves work. */
    private static final long LONE_CLAIM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A notice that lasts this long is logged. Members remove others within a poll. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** The same for the only member, which reads more often. */
    private static final long LONE_LASTING_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
    /** The usual interval of checks would add a third to the short wait. */
    private static final long LONE_CHECK_MILLIS = 50;

    /**
     * Members that lack the database stay listed for 18 s. Those that are listed for this long have noticed a rollback,
     * and have stored their entries again.
     */
    private static final long MENDED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Replica replica;
    private final Environment environment;
    private final GroupRegister register;
    private final Restarter attempt;
    private final Executor worker;
    private final EarlyNotices otherGroups;
    private final NoticeWaits waits;

    // Guarded by this.
    private @Nullable State state;
    /** That of the present notice, with the present version. Null before the first read. */
    private @Nullable Wait noticeWait;

    private final StoreContact contact = new StoreContact();
    private final Stranding stranding;

    /** Since when listed members lead after a rollback. Null if there was none, or they have mended the table. */
    private @Nullable Long rolledBackNanos;

    private Instant leaderlessSince;
    private long leaderSeenNanos;
    private long nextNoticeNanos;
    private long nextAttemptNanos;
    private boolean isCheckPlanned;
    private boolean isAttempting;
    private boolean hasLoadedArchive;
    /** The latest kind of attempt that has found no mark, or not all entries. */
    private Begins tried = Begins.NOT_YET;

    private boolean hasLoggedWait;
    private String problem = "";

    GroupRestart(
            Replica replica,
            GroupRegister register,
            Restarter attempt,
            Executor worker,
            EarlyNotices otherGroups,
            NoticeWaits waits,
            UnreachedNodes unreached) {
        stranding = new Stranding(replica, unreached);
        this.waits = waits;
        this.otherGroups = otherGroups;
        this.replica = replica;
        this.register = register;
        this.attempt = attempt;
        this.worker = worker;
        environment = replica.environment();
        leaderlessSince = environment.now();
        leaderSeenNanos = environment.nanoTime();
        nextNoticeNanos = leaderSeenNanos;
        nextAttemptNanos = leaderSeenNanos;
    }

    /** Takes the result of a read; null if the register is empty. */
    synchronized void read(@Nullable State now) {
        State before = state;
        state = now;
        noticeWait = waits.read(replica.group(), now);
        long nanos = environment.nanoTime();
        stranding.read(before, now, nanos);
        boolean isOver = now != null && presentWait().leftNanos(waitNanos(now, steadyKind(now)), nanos) <= 0;
        contact.answered(nanos, isOver && presentWait().hasNotice());
        if (now != null && (before == null || !now.isSameWait(before))) {
            hasLoadedArchive = false;
            tried = Begins.NOT_YET;
            problem = "";
            if (before != null && before.group().notice() != null && now.group().notice() == null) {
                // A member lives, and needs reads without a notice for its lease.
                nextNoticeNanos = environment.nanoTime()
                        + (attempt.mayHaveShortLease(now)
                                ? replica.guarantees().durability().loneLeaseNanos()
                                : now.group().leaseNanos() / 3);
                hasLoggedWait = false;
            }
        }
        advanceRestart();
    }

    synchronized void advanceRestart() {
        State now = state;
        Standing standing = replica.standing();
        Configuration known = standing.configuration();
        long nanos = environment.nanoTime();
        boolean isFrozen = now != null && now.group().isFrozen();
        boolean isLed = standing.leader() != null && (known == null || isAnyAnnounced(known));
        if (isLed && !isFrozen) {
            leaderSeenNanos = nanos;
            leaderlessSince = environment.now();
        }
        if (rolledBackNanos != null) {
            if (!isLed || isFrozen || !contact.isSteady(nanos)) {
                rolledBackNanos = nanos;
            } else if (nanos - rolledBackNanos >= MENDED_NANOS) {
                rolledBackNanos = null;
            }
        }
        if (now != null
                && !isLed
                && attempt.mayHaveShortLease(now)
                && replica.endReason() == null
                && !isCheckPlanned
                && replica.guarantees().hasState()) {
            isCheckPlanned = true;
            environment.timers().after(LONE_CHECK_MILLIS, TimeUnit.MILLISECONDS, this::checkAgain);
        }
        if (now == null || known == null || !mayLead(known) || !isFrozen && !isOutsider(now, known)) {
            return;
        } else if (holdNanos(now, nanos) > 0) { // D14: it neither offers its copy nor loads the state
            return;
        }
        Notice notice = now.group().notice();
        if (notice != null && (isFrozen || replica.guarantees().isReplaceable(known))) {
            awaitEnd(now, notice, known, nanos);
        } else if (now.group().isClosed()) {
            startAttempt(now, Begins.ALWAYS, nanos);
        } else if (!isLed && replica.guarantees().isReplaceable(known) && isNoticeDue(now, known, nanos)) {
            nextNoticeNanos = nanos + RETRY_NANOS;
            // D2: a notice prevents further store leases
            register.offer(RestartRules.notice(now, environment.random().nextLong()));
        }
    }

    private long holdNanos(State now, long nanos) {
        boolean isVacant = now.group().notice() != null || now.group().isClosed();
        return isVacant ? stranding.holdNanos(now, presentWait().learnedNanos, nanos) : 0;
    }

    private synchronized void checkAgain() {
        isCheckPlanned = false;
        advanceRestart();
    }

    /** D2: members that have all lost the database serve only until their leases end, and admit no other replica. */
    private boolean isAnyAnnounced(Configuration known) {
        for (Member announced : replica.node().members()) {
            for (ReplicaId member : known.inSync()) {
                if (member.node().equals(announced.node()) && !isSuccessor(announced, member)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * D4: a restored notice may have been removed in the changes that are lost, so the wait begins again.
     *
     * @param isCertain false after a new connection to a store that shows no rollbacks (E4)
     */
    synchronized void rolledBack(boolean isCertain) {
        state = null;
        if (isCertain) {
            rolledBackNanos = environment.nanoTime();
        }
    }

    /** D7: a restored mark may be outdated, and restored rows may end before the last acknowledged entry. */
    private boolean trustsRows() {
        return rolledBackNanos == null;
    }

    /** Returns by how much the wait of D4 is longer than with the default lease; zero if there is no such wait. */
    synchronized Duration delay() {
        State now = state;
        long longer = now == null || now.group().notice() == null
                ? 0
                : now.group().leaseNanos() - Topology.DEFAULT_STORE_LEASE.toNanos();
        double drift = replica.node().options().protocol().leases().drift();
        return Duration.ofNanos((long) (Math.max(0, longer) * (1 + drift)));
    }

    /** Returns whether no member has objected for seconds, and this replica has the state that will continue. */
    synchronized boolean isPending() {
        return state != null && state.group().notice() != null && hasLoggedWait && hasLoadedArchive;
    }

    private boolean mayLead(Configuration known) {
        return replica.endReason() == null
                && !replica.node().options().protocol().learner()
                && !known.isRemoved(replica.self().node());
    }

    /** Returns whether this replica follows the stored history, and cannot take over by a failover. */
    private boolean isOutsider(State now, Configuration known) {
        Configuration stored = now.configuration();
        return stored != null && stored.nonce().equals(known.nonce()) && !now.isMember(replica.self());
    }

    private boolean isNoticeDue(State now, Configuration known, long nanos) {
        if (nanos - nextNoticeNanos < 0
                || nanos - leaderSeenNanos < LEADERLESS_NANOS && !attempt.mayHaveShortLease(now)) {
            return false;
        }
        // A sleeping process stays connected. If it is the only member, there is no failover to wait for.
        boolean isAlone = attempt.mayHaveShortLease(now) && known.inSync().size() == 1;
        return nanos - leaderSeenNanos >= (isAlone ? LEADERLESS_NANOS : LEADERLESS_CONNECTED_NANOS)
                || known.inSync().stream().noneMatch(this::isConnected);
    }

    /** A node with an id can be connected after a restart, and have another replica. */
    private boolean isConnected(ReplicaId member) {
        return replica.node().connected().contains(member.node())
                && replica.node().members().stream().noneMatch(announced -> isSuccessor(announced, member));
    }

    private boolean isSuccessor(Member announced, ReplicaId member) {
        UUID log = announced.logs().get(replica.group());
        return announced.node().equals(member.node()) && log != null && !log.equals(member.logId());
    }

    private void awaitEnd(State now, Notice notice, Configuration known, long nanos) {
        Claim own = new Claim(
                replica.self(),
                known.epoch(),
                known.isInSync(replica.self()),
                replica.board().commitIndex(),
                replica.board().lastIndex());
        Claim best = notice.claim();
        boolean hasState = replica.guarantees().hasState();
        boolean isFirst = !hasState || best != null && best.replica().equals(replica.self()); // E3: any copy will do
        Set<NodeId> announced =
                replica.node().members().stream().map(Member::node).collect(Collectors.toSet());
        if (hasState
                && !isAttempting
                && nanos - nextAttemptNanos >= 0
                && RestartRules.replaces(own, notice, announced)) {
            register.offer(RestartRules.claim(own, announced));
        }
        long waited = nanos - presentWait().learnedNanos;
        boolean isLone = trustsRows() && attempt.mayHaveShortLease(now);
        boolean lasts = waited >= (isLone ? LONE_LASTING_NANOS : LASTING_NANOS);
        if (!hasLoggedWait && lasts) {
            hasLoggedWait = true;
            // The absence of a leader, or the rollback, is the warning.
            Loggers.log(
                    LOG,
                    replica.node().groupLines().level(replica.group(), Level.INFO, "waits for its restart"),
                    "{} {}",
                    replica.label(),
                    awaited());
            otherGroups.store();
        }
        boolean defers = !NetworkParts.largerThanThatOf(replica).isEmpty(); // D11: the larger part goes first
        long turnNanos = defers && !hasState ? 2 * CLAIM_NANOS : isFirst ? 0 : CLAIM_NANOS;
        long loneTurnNanos = defers ? CLAIM_NANOS : isFirst ? 0 : LONE_CLAIM_NANOS;
        // D4: every store lease of the old history has ended. D13: its members have had the time to object
        if (presentWait().leftNanos(waitNanos(now, Begins.ALWAYS), nanos) + turnNanos <= 0 && contact.isSteady(nanos)) {
            startAttempt(now, trustsRows() ? Begins.ALWAYS : Begins.AFTER_ROLLBACK, nanos);
        } else if (trustsRows()
                && attempt.isWrittenThrough(now)
                && presentWait().leftNanos(waitNanos(now, Begins.IF_COMPLETE), nanos) + loneTurnNanos <= 0
                && contact.isSteady(nanos)) {
            // L5: the long lease has ended
            startAttempt(now, Begins.IF_COMPLETE, nanos);
        } else if (isLone
                && presentWait().leftNanos(waitNanos(now, Begins.IF_SHORT_LEASE), nanos) + loneTurnNanos <= 0) {
            // L4: the short lease has ended
            startAttempt(now, Begins.IF_SHORT_LEASE, nanos);
        } else if (isFirst && !hasLoadedArchive && lasts) {
            startAttempt(now, Begins.NOT_YET, nanos);
        }
    }

    private Wait presentWait() {
        return Objects.requireNonNull(noticeWait, "noticeWait");
    }

    /** Returns the kind of attempt that is expected to succeed after the store lease. */
    private Begins steadyKind(State now) {
        return trustsRows() && attempt.isWrittenThrough(now) && tried != Begins.IF_COMPLETE
                ? Begins.IF_COMPLETE
                : Begins.ALWAYS;
    }

    private long waitNanos(State now, Begins begins) {
        Configuration stored = now.configuration();
        long readLeaseNanos = stored == null ? 0 : stored.leaseNanos();
        Guarantees guarantees = replica.guarantees();
        return switch (begins) {
            case IF_SHORT_LEASE -> guarantees.shortWaitNanos(readLeaseNanos);
            case IF_COMPLETE -> guarantees.completeWaitNanos(now.group().leaseNanos(), readLeaseNanos);
            case NOT_YET, ALWAYS, AFTER_ROLLBACK ->
                guarantees.longWaitNanos(now.group().leaseNanos(), readLeaseNanos);
        };
    }

    /** Has the replica take what the archive has, and then begin if that is due. */
    private void startAttempt(State seen, Begins begins, long nanos) {
        if (isAttempting || nanos - nextAttemptNanos < 0) {
            return;
        }
        isAttempting = true;
        try {
            attempt.start(seen, begins, leaderlessSince, () -> isWanted(seen), worker)
                    .whenCompleteAsync(
                            (wasMarked, failure) ->
                                    attemptEnded(seen, begins, failure != null || wasMarked, problemOf(failure)),
                            environment.timers());
        } catch (RejectedExecutionException e) {
            LOG.debug("{} does not restart the group, because the node is being closed", replica.label(), e);
        }
    }

    private String problemOf(@Nullable Throwable failure) {
        if (failure == null) {
            return "";
        }
        LOG.debug("{} has not restarted the group", replica.label(), failure);
        Throwable cause = RegisterGroups.cause(failure);
        return cause instanceof IOException ? String.valueOf(cause.getMessage()) : cause.toString();
    }

    private synchronized boolean isWanted(State seen) {
        return state != null && state.isSameWait(seen) && replica.endReason() == null;
    }

    private synchronized void attemptEnded(State seen, Begins begins, boolean wasMarked, String failure) {
        isAttempting = false;
        if (!isWanted(seen)) {
            return;
        }
        hasLoadedArchive = failure.isEmpty();
        tried = wasMarked || tried == Begins.IF_COMPLETE ? tried : begins;
        nextAttemptNanos = environment.nanoTime() + (hasLoadedArchive && wasMarked ? LEADERLESS_NANOS : RETRY_NANOS);
        if (!failure.isEmpty() && !failure.equals(problem)) {
            LOG.error(
                    "{} the group cannot continue{}, and tries again: {}",
                    replica.label(),
                    from("its archive"),
                    failure);
        }
        problem = failure;
    }

    private String from(String place) {
        return replica.guarantees().hasState() ? " from " + place : "";
    }

    /** Returns why the group has no leader, and when it will have one; empty if it does not wait for a restart. */
    synchronized String awaited() {
        State now = state;
        long held = now == null ? 0 : holdNanos(now, environment.nanoTime());
        if (held > 0) {
            return "This instance has never reached the in-sync replicas, although they were running. It gives way to"
                    + " instances that start later. If there is none, and the replicas have ended, the group continues"
                    + " here in about " + (TimeUnit.NANOSECONDS.toSeconds(held) + 1) + " s";
        } else if (!problem.isEmpty()) {
            return "The group cannot continue" + from("its archive") + ": " + problem;
        } else if (now != null && now.group().isClosed()) {
            return "The last instance has stopped in order, and the group is being "
                    + (replica.guarantees().hasState() ? "loaded from its archive" : "continued");
        } else if (now == null || now.group().notice() == null) {
            return "";
        }
        boolean isShort = trustsRows()
                && attempt.mayHaveShortLease(now)
                && tried == Begins.NOT_YET
                && !RestartAttempt.isRestored(now);
        Begins begins =
                isShort ? Begins.IF_SHORT_LEASE : RestartAttempt.isRestored(now) ? Begins.ALWAYS : steadyKind(now);
        long left = Math.max(0, presentWait().leftNanos(waitNanos(now, begins), environment.nanoTime()));
        if (isShort) {
            Configuration stored = now.configuration();
            boolean hasPartners = stored != null && stored.inSync().size() > 1;
            return (hasPartners ? "No in-sync replica answers" : "The only in-sync replica does not answer")
                    + ". The group continues by itself" + from("the database") + " in about "
                    + (TimeUnit.NANOSECONDS.toSeconds(left) + 1) + " s";
        }
        return (now.group().isFrozen()
                        ? (replica.guarantees().hasState() ? "The database" : "The configuration store")
                                + " has lost changes of the group's configuration"
                        : RestartAttempt.isRestored(now)
                                ? "ha-admin has restored the group from its archive"
                                : "No in-sync replica answers; all were killed, or are cut off")
                + ". The group continues by itself"
                + from(begins == Begins.ALWAYS ? "its most recent copy" : "the database") + " in about "
                + (TimeUnit.NANOSECONDS.toSeconds(left) + 1) + " s, when no earlier leader can still serve";
    }
}
