package dev.handover.replication.internal.settings;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.Durability;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.protocol.internal.LeaseOptions;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * What one group guarantees while this node leads it: where an acknowledged write is, how a read is confirmed, and how
 * long a successor waits when all members are gone. {@link NodeOptions#guarantees} decides it, and the rest of the node
 * asks this value instead of the settings.
 *
 * @param restartsQuickly whether a leader that writes through has the short store lease beside other members, too
 * @param storeLease zero with disks
 * @param admitsUnleased whether replicas of earlier releases can lead it without a store lease (E2)
 */
public record Guarantees(
        Content content,
        Writes writes,
        boolean restartsQuickly,
        LeaseOptions leases,
        Duration storeLease,
        NodeOptions.Timeouts timeouts,
        boolean admitsUnleased) {

    /** How long the holder of a lock may act after its last check: the time after which a leader frees the lock. */
    private static final long LOCK_TRUST_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Time for a job to end after the short lease. Together with that and its drift, it is the default patience. */
    private static final long JOB_END_NANOS = TimeUnit.MILLISECONDS.toNanos(1200);

    /** What a group has. */
    public enum Content {
        /** Only a leader, for a job. */
        NONE,
        SHARED_STATE,
        STATE_MACHINE
    }

    /** Where a write is when it is acknowledged. For a job, this decides only about the store lease. */
    public enum Writes {
        DISKS("on the disks of in-sync replicas"),
        /** A job whose patience is longer than the short lease. */
        MEMORY("in the memory of the in-sync instances, even if that is only one"),
        TWO_PLACES("on all in-sync instances, and in the database if there is only one"),
        DATABASE("in the database and on all in-sync instances");

        private final String place;

        Writes(String place) {
            this.place = place;
        }
    }

    /** Returns false for an election, which has nothing to lose. */
    public boolean hasState() {
        return content != Content.NONE;
    }

    /** Returns whether the group follows the rules D1 to D8. */
    public boolean hasStoreLease() {
        return writes != Writes.DISKS;
    }

    /** Returns whether the group follows the rules E1 to E4: any replica can continue it, and nothing is archived. */
    public boolean isElection() {
        return hasStoreLease() && !hasState();
    }

    /** D4, E2: returns whether the group continues by itself if all members of this configuration are gone. */
    public boolean isReplaceable(Configuration configuration) {
        return hasStoreLease() && (!admitsUnleased || ElectionIds.isLeased(configuration));
    }

    public Topology.Reads reads() {
        return Topology.Reads.of(leases.periodNanos() > 0, leases.followers());
    }

    /** Returns the protocol core's part of this value. */
    public Durability durability() {
        return switch (writes) {
            case DISKS -> Durability.DISK;
            case MEMORY -> Durability.ARCHIVE;
            case TWO_PLACES, DATABASE -> hasState() ? Durability.WRITE_THROUGH : Durability.MARK;
        };
    }

    /** Returns whether a commit with this many members waits for a disk or for the database. */
    public boolean syncs(int members) {
        return writes == Writes.DISKS || writes == Writes.DATABASE || writes == Writes.TWO_PLACES && members == 1;
    }

    /**
     * L4: returns the time after which a leader with a mark no longer serves. Its locks simply stay taken.
     *
     * @param readLeaseNanos that of the stored configuration
     */
    public long shortWaitNanos(long readLeaseNanos) {
        long trust = Math.max(readTrustNanos(readLeaseNanos), hasState() ? 0 : JOB_END_NANOS);
        return withDrift(durability().loneLeaseNanos()) + trust;
    }

    /** L5: returns the same for a leader with the long lease. */
    public long completeWaitNanos(long storeLeaseNanos, long readLeaseNanos) {
        return withDrift(storeLeaseNanos) + readTrustNanos(readLeaseNanos);
    }

    /**
     * D4: returns the time after which no replica of the old history serves, and no caller trusts its answers.
     *
     * @param storeLeaseNanos that of the group's register, which is the longest of its nodes
     */
    public long longWaitNanos(long storeLeaseNanos, long readLeaseNanos) {
        long trust = Math.max(hasState() ? LOCK_TRUST_NANOS : jobTrustNanos(), readTrustNanos(readLeaseNanos));
        return withDrift(storeLeaseNanos) + trust;
    }

    private long withDrift(long nanos) {
        return (long) (nanos * (1 + leases.drift()));
    }

    /** D8: returns for how long a read lease, or a confirmed leadership, can outlast the store lease. */
    public long readTrustNanos(long readLeaseNanos) {
        return Math.max(timeouts.failure().toNanos(), readLeaseNanos);
    }

    /** R32: returns how long a job may take to end. Its node may have the default patience, although this has less. */
    private long jobTrustNanos() {
        return Math.max(timeouts.jobPatience().toNanos(), Topology.DEFAULT_JOB_PATIENCE.toNanos()) / 5;
    }

    /** Returns the guarantees in words, for the log. */
    @Override
    public String toString() {
        String lease = " of " + TimeUnit.NANOSECONDS.toMillis(leases.periodNanos()) + " ms";
        String confirmation =
                switch (reads()) {
                    case ROUND_TRIP -> "a round trip";
                    case LEADER_LEASE -> "the leader's lease" + lease;
                    case FOLLOWER_LEASES -> "each in-sync replica's lease" + lease;
                };
        return "an acknowledged write is " + writes.place + "; a read is confirmed by " + confirmation
                + "; if all in-sync replicas are killed, " + succession();
    }

    private String succession() {
        long read = leases.periodNanos();
        String lossy = waits(longWaitNanos(storeLease.toNanos(), read)) + " and can lack the last writes";
        return switch (writes) {
            case DISKS -> "the group waits for their return";
            case MEMORY -> "a successor " + lossy;
            case TWO_PLACES ->
                "their successor " + waits(shortWaitNanos(read)) + " if there was only one, and otherwise " + lossy;
            case DATABASE ->
                "a successor "
                        + waits(restartsQuickly ? shortWaitNanos(read) : completeWaitNanos(storeLease.toNanos(), read))
                        + " and has every write that the database has kept";
        };
    }

    private static String waits(long nanos) {
        return String.format(Locale.ROOT, "waits %.0f s", nanos / 1e9);
    }
}
