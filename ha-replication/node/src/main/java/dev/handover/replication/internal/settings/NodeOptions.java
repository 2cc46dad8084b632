package dev.handover.replication.internal.settings;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.continuity.Targets;
import dev.handover.coordination.MemberAttributes;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.settings.Guarantees.Content;
import dev.handover.replication.internal.settings.Guarantees.Writes;
import dev.handover.replication.protocol.internal.LeaseOptions;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The checked settings of a node; {@link HaNode.Builder} describes each of them. */
public record NodeOptions(
        String cluster,
        Topology topology,
        Timeouts timeouts,
        CommandLimits commands,
        SnapshotPolicy snapshots,
        ProtocolOptions protocol,
        LeaseOptions sharedLeases,
        SortedMap<String, String> attributes,
        boolean transferToPreferred,
        boolean transferWhenSlow,
        boolean recordsFailovers,
        Targets continuityTargets,
        Persistence persistence,
        String acceptedDifference) {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    public NodeOptions {
        if (!acceptedDifference.isEmpty() && !acceptedDifference.matches("[0-9a-f]{12}")) {
            throw new IllegalArgumentException("acceptDifferenceFrom '" + acceptedDifference
                    + "' is no build; use the 12 hexadecimal digits that the stopped replica has logged");
        }
        if (cluster.isEmpty() || cluster.length() > 64) {
            throw new IllegalArgumentException(
                    "cluster '" + cluster + "' has " + cluster.length() + " characters; use 1 to 64");
        }
    }

    /** How long a node waits. */
    public record Timeouts(
            Duration command,
            Duration session,
            Duration drain,
            Duration failure,
            Duration failureCeiling,
            Duration jobPatience,
            Duration jobGrace) {
        public Timeouts {
            within("failureTimeout", failure, Duration.ofNanos(10), Duration.ofDays(30));
            within("drainTimeout", drain, Duration.ofMillis(1), Duration.ofMinutes(10));
            within("jobGracePeriod", jobGrace, Duration.ofMillis(1), Duration.ofDays(1));
            if (!jobPatience.isZero()) {
                within("jobPatience", jobPatience, Duration.ofSeconds(1), Duration.ofMinutes(10));
            }
            within("commandTimeout", command, Duration.ofMillis(10), Duration.ofMinutes(10));
            within("sessionTimeout", session, Duration.ofSeconds(1), Duration.ofHours(24));
            if (session.compareTo(command.multipliedBy(4)) < 0) {
                throw new IllegalArgumentException("sessionTimeout " + session + " is below four times commandTimeout "
                        + command + ": a session could expire under a command; raise it, or lower commandTimeout");
            }
        }
    }

    /** The size of one command, and the number and size of those that are in progress in a group. */
    public record CommandLimits(int maxBytes, int maxPending, long maxPendingBytes) {
        public CommandLimits {
            within("maxCommandBytes", maxBytes, 1, 64 << 20);
            within("maxPendingCommands", maxPending, 1, 1 << 22);
            within("maxPendingBytes", maxPendingBytes, 1, 1L << 36);
            if (maxPendingBytes < maxBytes) {
                throw new IllegalArgumentException("maxPendingBytes " + maxPendingBytes + " is below maxCommandBytes "
                        + maxBytes + ": the largest command would never find room; raise it");
            }
        }
    }

    /** After how much log or time a snapshot is taken, and how much log stays before it. */
    public record SnapshotPolicy(long bytes, Duration interval, long marginBytes) {
        public SnapshotPolicy {
            within("snapshotBytes", bytes, 1 << 10, 1L << 44);
            within("snapshotInterval", interval, Duration.ofMillis(100), Duration.ofDays(30));
            within("snapshotMarginBytes", marginBytes, 0, 1L << 44);
        }
    }

    /** Returns the archive that operators restore, which is the outside one if there are two; null without any. */
    public @Nullable ArchiveSettings archive() {
        return persistence.outside() != null ? persistence.outside() : persistence.table();
    }

    /** Returns the address of the archive; empty if there is none. */
    public String archiveLocation() {
        ArchiveSettings archive = archive();
        return archive == null ? "" : archive.store().location();
    }

    /** Returns whether this node has a generated id and no lasting data. */
    public boolean isDisposable() {
        return "true".equals(attributes.get(MemberAttributes.DISPOSABLE));
    }

    /** Returns whether all groups of the node follow the rules D1 to D8. Otherwise, only its elections may. */
    public boolean hasStoreLease() {
        return topology instanceof Topology.Disposable;
    }

    /** E4: returns whether elections have their notices in a record, because their groups have no such register. */
    public boolean hasElectionRecord() {
        return !topology.storeLease().isZero() && !(hasStoreLease() && topology.store() == Topology.Store.DATABASE);
    }

    /** Decides what a group guarantees. */
    public Guarantees guarantees(GroupId group, Content content) {
        LeaseOptions leases = content == Content.SHARED_STATE ? sharedLeases : protocol.leases();
        Writes writes = writes(group, content);
        return new Guarantees(
                content,
                writes,
                persistence.restartsQuickly(),
                leases,
                writes == Writes.DISKS ? Duration.ZERO : topology.storeLease(),
                timeouts,
                hasElectionRecord());
    }

    private Writes writes(GroupId group, Content content) {
        if (!hasStoreLease() && !(content == Content.NONE && hasElectionRecord())) {
            return Writes.DISKS;
        } else if (content != Content.NONE) {
            return persistence.writesThrough(group) ? Writes.DATABASE : Writes.TWO_PLACES;
        }
        // The short lease would end a job with a longer patience too early.
        boolean needsLongLease = timeouts.jobPatience().compareTo(Topology.DEFAULT_JOB_PATIENCE) > 0;
        return needsLongLease || !hasElectionRecord() && persistence.table() == null
                ? Writes.MEMORY
                : Writes.TWO_PLACES;
    }

    /** Returns the size limit for entries that are kept only for the archive or the other site. */
    public long backlogBytes() {
        ArchiveSettings archive = archive();
        return Math.max(
                archive == null ? 0 : archive.backlogBytes(),
                topology.otherSite() == null ? 0 : OtherSite.BACKLOG_BYTES);
    }

    /** Returns the duration of a wait in nanoseconds. Durations that mean "for ever" are limited to a hundred years. */
    public static long nanosOfWait(Duration wait) {
        return wait.isNegative() ? 0 : wait.compareTo(FOR_EVER) >= 0 ? FOR_EVER.toNanos() : wait.toNanos();
    }

    public static void within(String name, Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(name + " " + value + " is not between " + least + " and " + most);
        }
    }

    private static void within(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(name + " " + value + " is not between " + least + " and " + most);
        }
    }
}
