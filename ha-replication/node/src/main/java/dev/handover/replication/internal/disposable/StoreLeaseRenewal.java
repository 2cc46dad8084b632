package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.Role;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.DisposableGroup.Prefix;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Renews the store lease, without which the leader of a disposable group must not serve. An instance that wants to
 * replace a silent group stores a notice in the group's register, and waits for longer than this lease. Only a read
 * without a notice renews it, so the old and the new leader never overlap (D1).
 *
 * <p>While this replica is a running member, it removes such notices, which prevents its replacement (D3). If the
 * register is older than what the replica has seen, the store was restored. The replica then <i>freezes</i> the group:
 * no member serves until a restart (D7). If another replica has restarted the group, this class informs the protocol
 * core. Any thread.
 */
final class StoreLeaseRenewal {
    /**
     * Longest interval of the reads of a leader with the short lease. Nearly all of a job's lease is then left for a
     * pause.
     */
    private static final long LONE_READ_NANOS = 1_250_000_000;

    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long EXTRA_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Replica replica;
    private final Environment environment;
    private final GroupRegister register;
    private final MinorityStepDown stepDown;
    private final RollbackCheck rollback;
    private final long ownLeaseNanos;
    private final long loneLeaseNanos;

    // Guarded by this.
    /** What the last read without a notice has shown; null before the first. */
    private @Nullable UUID confirmedLineage;

    /** When that read began. */
    private long readNanos;
    /** When the lease began: with the last commit before such a read. */
    private long leaseStartNanos;
    /** The lease does not count in earlier epochs. */
    private long firstEpoch;

    private long periodNanos;
    /** The newest configuration that the replica knew at {@link #knownNanos}. Later reads must contain it. */
    private @Nullable Configuration knownConfiguration;

    private long knownNanos;
    /** The configuration in which the last check has found a fresh, long lease. */
    private @Nullable Configuration configurationWithLongLease;

    private long extraReadNanos;
    private boolean frozen;
    private boolean holdsProposals;

    StoreLeaseRenewal(Replica replica, GroupRegister register, MinorityStepDown stepDown, long loneLeaseNanos) {
        this.stepDown = stepDown;
        this.loneLeaseNanos = loneLeaseNanos;
        this.replica = replica;
        this.register = register;
        environment = replica.environment();
        rollback = new RollbackCheck(replica, register);
        ownLeaseNanos = replica.node().options().topology().storeLease().toNanos();
        periodNanos = ownLeaseNanos;
        extraReadNanos = environment.nanoTime() - EXTRA_READ_NANOS;
    }

    /**
     * Takes the result of a read.
     *
     * @param now null if the register is empty
     * @param committedNanos when the server that has answered could last commit
     */
    synchronized void read(@Nullable State now, long begunNanos, long committedNanos) {
        Configuration before = knownConfiguration != null && begunNanos - knownNanos > 0 ? knownConfiguration : null;
        boolean isBehind = before != null && RestartRules.isBehind(now == null ? null : now.configuration(), before);
        if (before != null && isBehind) {
            freeze(now, before);
        }
        setFrozen(isBehind || now != null && now.group().isFrozen());
        rollback.read(now);
        holdProposals();
        if (now != null && !frozen) {
            follow(now, begunNanos, committedNanos);
        }
        UUID lineage = confirmedLineage;
        if (lineage != null) {
            replica.post(new Event.StoreConfirmed(
                    lineage, readNanos, frozen ? 0 : periodNanos, firstEpoch, rollback.lastEpoch(), leaseStartNanos));
        }
        noteKnown();
    }

    private void noteKnown() {
        Configuration newest = replica.standing().configuration();
        if (newest != knownConfiguration) {
            knownConfiguration = newest;
            knownNanos = environment.nanoTime();
        }
    }

    private void freeze(@Nullable State now, Configuration lost) {
        DisposableGroup.Notice notice = now == null ? null : now.group().notice();
        if (notice == null || notice.lostEpoch() < lost.epoch()) {
            register.offer(RestartRules.freeze(
                    lost, environment.random().nextLong(), ownLeaseNanos, environment.currentTimeMillis()));
        }
    }

    private void setFrozen(boolean value) {
        if (value && !frozen) {
            LOG.error(
                    "{} {} lost changes of this group's configuration: a backup was restored, or an"
                            + " asynchronous standby was promoted. The group stops serving, so that there cannot be two"
                            + " leaders, and continues by itself from the most recent copy. Keep the instances running",
                    replica.label(),
                    replica.node().store().does("has", "have"));
        }
        frozen = value;
    }

    private void holdProposals() {
        boolean holds = frozen || rollback.isOpen();
        if (holds != holdsProposals) {
            holdsProposals = holds;
            replica.storeClient().freeze(holds);
        }
    }

    /** D7: notes that the database has lost changes, perhaps only of other rows. */
    synchronized void rolledBack() {
        rollback.begin();
        holdProposals();
        register.read();
    }

    private void follow(State now, long begunNanos, long committedNanos) {
        VersionedConfiguration stored = now.stored();
        if (stored == null) {
            return;
        }
        DisposableGroup group = now.group();
        UUID lineage = stored.configuration().lineage();
        periodNanos = Math.min(ownLeaseNanos, group.leaseNanos());
        if (group.notice() == null && !group.isClosed()) { // D1: no lease while there is a notice
            if (!lineage.equals(confirmedLineage) || committedNanos - leaseStartNanos > 0) {
                leaseStartNanos = committedNanos; // D1: a primary that is cut off shows no later notice
            }
            confirmedLineage = lineage;
            readNanos = begunNanos;
            boolean isOwn = stored.configuration().leader().equals(replica.self());
            firstEpoch = isOwn ? 0 : stored.configuration().epoch(); // L4: a successor keeps the lineage
        } else if (group.notice() != null
                && now.isMember(replica.self())
                && isRunning()
                && !stepDown.leavesNotice(now)) {
            register.offer(RestartRules.object(replica.self())); // D3: a running member prevents a new history
        }
        UUID own = replica.lineage();
        if (own != null && !own.equals(lineage)) {
            Prefix origin = group.origin();
            replica.post(new Event.NewHistory(
                    stored, origin == null ? null : origin.lineage(), origin == null ? 0 : origin.index()));
        }
    }

    /** A replica that has not started may be about to refuse its log, and must not keep the others waiting. */
    private boolean isRunning() {
        return replica.standing().fault() == null
                && replica.standing().role() != Role.RECOVERING
                && !replica.shutdown().stopped().isDone();
    }

    /** Returns whether this replica is a member with a long lease, of which less than half is used. */
    synchronized boolean hasFreshLongLease() {
        return configurationWithLongLease != null
                && configurationWithLongLease == replica.standing().configuration()
                && !holdsProposals
                && environment.nanoTime() - leaseStartNanos < periodNanos / 2;
    }

    /** Reads the register between two polls if the replica is a member whose lease is short, or half used up. */
    synchronized void renewIfHalfUsed() {
        noteKnown();
        long now = environment.nanoTime();
        Configuration newest = knownConfiguration;
        if (newest == null || frozen || !newest.isInSync(replica.self()) || !isRunning()) {
            return;
        }
        boolean hasShortLease = loneLeaseNanos < periodNanos
                && newest.leader().equals(replica.self())
                && WriteThroughIds.hasShortLease(newest);
        boolean isFresh = newest.lineage().equals(confirmedLineage)
                && now - leaseStartNanos
                        < (hasShortLease ? Math.min(LONE_READ_NANOS, loneLeaseNanos / 5 * 2) : periodNanos / 2);
        configurationWithLongLease = isFresh && !hasShortLease ? newest : null;
        if ((!isFresh || rollback.isOpen()) && now - extraReadNanos >= EXTRA_READ_NANOS) {
            extraReadNanos = now;
            register.read();
        }
    }
}
