package dev.handover.replication.internal.elections;

import dev.handover.Configuration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.internal.elections.ElectionRecord.Entry;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.DisposableGroup.Notice;
import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RestartRules.State;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Presents an election's configuration and its entry in the {@link ElectionRecord} as one value, which the rules of
 * disposable groups expect (E4). The store cannot change both atomically. So a replica that replaces the members first
 * <i>seals</i> its notice in the entry, after which no member can remove it, and then replaces the configuration. Pure.
 *
 * @param stored read after the entry; null if the group has no configuration
 * @param connection counts this process's connections to the store. A store that was away may have been restored, and
 *     its notice may have been removed in the lost changes. So the wait begins again (D4)
 */
record ElectionView(Entry entry, @Nullable VersionedConfiguration stored, long connection) {

    /** Takes the place of a nonce if there is no configuration. */
    private static final long NO_CONFIGURATION = 1;

    /**
     * What a change of the register needs, in this order.
     *
     * @param entry equal to the present one if it stays
     * @param proposal null if the configuration stays
     * @param leaseNanos the lease after the proposal is stored
     */
    record Steps(Entry entry, @Nullable Configuration proposal, long leaseNanos) {

        Steps(Entry entry, @Nullable Configuration proposal) {
            this(entry, proposal, entry.leaseNanos());
        }
    }

    static long nameOf(Configuration configuration) {
        return configuration.nonce().getLeastSignificantBits();
    }

    private long name() {
        return stored == null ? NO_CONFIGURATION : nameOf(stored.configuration());
    }

    int version() {
        return stored == null ? ConfigurationStore.NOT_EXISTING : stored.version();
    }

    private boolean isClosed() {
        return entry.closed() == name();
    }

    /** Returns whether the configuration can be replaced without another change of the entry. */
    boolean mayBeReplaced() {
        return entry.notice() != 0 || isClosed();
    }

    boolean isMarked(Configuration configuration) {
        return entry.marked() == nameOf(configuration);
    }

    Register register() {
        if (stored == null && entry.notice() == 0) {
            return Register.NONE;
        }
        byte[] plain = stored == null ? new byte[0] : new GroupRecord(stored, Map.of()).toBytes();
        Notice notice = entry.notice() == 0 ? null : new Notice(entry.lostEpoch(), null);
        long number = notice == null ? entry.stamp() : entry.notice();
        long created = notice == null ? 0 : connection; // E4: on a new connection, it counts as another register
        return Register.of(
                version(),
                new DisposableGroup(plain, entry.leaseNanos(), created, number, notice, isClosed() ? 1 : 0, null, null)
                        .toBytes());
    }

    /**
     * Returns how to give the register this content; null if the rules of elections forbid it.
     *
     * @param known the newest configuration that this node's replica has seen
     * @param random a new id
     */
    @Nullable
    Steps towards(byte[] content, @Nullable Configuration known, UUID random) {
        State wanted = Objects.requireNonNull(State.of(Register.of(0, content)), "state");
        Configuration present = stored == null ? null : stored.configuration();
        DisposableGroup group = wanted.group();
        Notice notice = group.notice();
        if (!Objects.equals(wanted.configuration(), present)) {
            return replacing(present, wanted.configuration(), group.leaseNanos());
        } else if (notice != null) {
            Configuration ended = notice.isRollback() ? known : present;
            if (entry.notice() == 0 && (ended == null || !ElectionIds.isLeased(ended))) {
                return null; // E2: that leader may serve for ever
            }
            boolean isSame = entry.notice() != 0 && group.number() == entry.notice();
            long number = isSame ? entry.notice() : random.getLeastSignificantBits();
            return new Steps(
                    new Entry(
                            entry.stamp(),
                            group.leaseNanos(),
                            number,
                            notice.lostEpoch(),
                            entry.sealed(),
                            0,
                            entry.marked()),
                    null);
        } else if (present != null && entry.sealed() == name() && !group.isClosed()) {
            return new Steps(
                    entry, objection(present, random)); // E4: a sealed notice yields only to a new configuration
        }
        return new Steps(
                new Entry(
                        entry.stamp(),
                        group.leaseNanos(),
                        0,
                        0,
                        0,
                        group.isClosed() ? name() : 0,
                        group.isClosed() ? 0 : entry.marked()),
                null);
    }

    private @Nullable Steps replacing(@Nullable Configuration present, @Nullable Configuration next, long leaseNanos) {
        if (entry.notice() == 0) {
            return isClosed() ? new Steps(entry, next) : null;
        }
        // E2: the notice may be older than a leader without a lease
        boolean hasEnded = entry.lostEpoch() > 0 || present == null || ElectionIds.isLeased(present);
        return hasEnded ? new Steps(entry.sealing(name()), next, leaseNanos) : null; // E4: the seal comes first
    }

    /** Returns the same configuration in the next epoch. Its leader does not recognize it, and begins again (R11). */
    private static Configuration objection(Configuration present, UUID random) {
        return new Configuration(
                present.lineage(),
                present.epoch() + 1,
                present.leader(),
                present.inSync(),
                present.minInSync(),
                present.featureLevel(),
                ElectionIds.isLeased(present) ? ElectionIds.tagged(random) : random,
                "a member is still running",
                present.leaseNanos(),
                present.removed(),
                present.spare());
    }

    /** Returns the entry without the notice that has led to the stored configuration, which is this proposal. */
    Entry after(Steps taken) {
        Configuration begun = Objects.requireNonNull(taken.proposal, "proposal");
        boolean isOwn = entry.notice() == taken.entry.notice()
                && entry.sealed() == taken.entry.sealed()
                && entry.lostEpoch() < begun.epoch();
        return isOwn ? new Entry(entry.stamp(), taken.leaseNanos, 0, 0, 0, 0, entry.marked()) : entry;
    }

    /** Returns the entry after a replica with this lease has joined. Only a new group can get a shorter one. */
    Entry joined(long leaseNanos) {
        boolean isNew = stored == null && entry.notice() == 0;
        long next = isNew ? leaseNanos : Math.max(leaseNanos, entry.leaseNanos());
        return new Entry(
                entry.stamp(), next, entry.notice(), entry.lostEpoch(), entry.sealed(), entry.closed(), entry.marked());
    }
}
