package dev.handover;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the members of a group must agree on: which replica leads, and which replicas must hold an entry before it is
 * committed. It is stored in the configuration store and changed only by compare-and-set. Every change raises the epoch
 * by one. Later releases may add components.
 *
 * @param lineage id of the group's history; changed by a forced recovery, or when a disposable group restarts
 * @param epoch fencing token, which starts at 1 and grows by one with every change; it jumps for a new history
 * @param leader the one replica that may append in this epoch; always in {@code inSync}
 * @param inSync the in-sync set: sorted, without duplicates, never empty
 * @param minInSync writes are refused while the in-sync set is smaller; at least 1
 * @param featureLevel highest entry format that may be written
 * @param nonce chosen by the proposer of this configuration, so that it recognises its own proposal after a lost answer
 * @param reason why it was proposed, for people
 * @param leaseNanos how long a follower's lease grant is valid, which is also how long a restarted follower waits
 *     before it commits as leader; 0 if leases are not used
 * @param removed nodes that an operator has removed from the group (R22). Their replicas cannot enter {@code inSync},
 *     whatever their logs hold, until the node is admitted again. Sorted, at most {@link #MAX_REMOVED}
 * @param spare number of in-sync replicas that a commit does not wait for: 0 or 1, see {@link #commitQuorum()}
 */
public record Configuration(
        UUID lineage,
        long epoch,
        ReplicaId leader,
        List<ReplicaId> inSync,
        int minInSync,
        int featureLevel,
        UUID nonce,
        String reason,
        long leaseNanos,
        List<NodeId> removed,
        int spare) {
    /** Maximum number of removed nodes that are remembered. */
    public static final int MAX_REMOVED = 64;

    /** With two sites, the epoch jumps to the next multiple of this number when the other site begins to lead. */
    public static final long EPOCHS_PER_TURN = 1_000_000_000;

    /** Sorts the in-sync set and checks all values. */
    public Configuration {
        inSync = inSync.stream().sorted().toList();
        removed = removed.stream().sorted().distinct().toList();
        if (removed.size() > MAX_REMOVED) {
            throw new IllegalArgumentException(removed.size() + " nodes are removed, at most " + MAX_REMOVED
                    + " are remembered; admit again those that do not exist any more");
        }
        if (epoch < 1) {
            throw new IllegalArgumentException("epoch " + epoch + " is below 1");
        }
        if (minInSync < 1) {
            throw new IllegalArgumentException("minInSync " + minInSync + " is below 1");
        }
        if (featureLevel < 1) {
            throw new IllegalArgumentException("feature level " + featureLevel + " is below 1");
        }
        if (leaseNanos < 0) {
            throw new IllegalArgumentException("lease of " + leaseNanos + " ns is below 0");
        }
        if (spare != 0 && spare != 1) {
            throw new IllegalArgumentException("spare " + spare + " is neither 0 nor 1");
        }
        if (!inSync.contains(leader)) {
            throw new IllegalArgumentException("leader " + leader + " is not in the in-sync set " + inSync);
        }
        if (inSync.stream().map(ReplicaId::node).distinct().count() != inSync.size()) {
            throw new IllegalArgumentException("in-sync set " + inSync + " names a node twice");
        }
        for (ReplicaId member : inSync) {
            if (removed.contains(member.node())) {
                throw new IllegalArgumentException(
                        "in-sync set " + inSync + " names " + member.node() + ", which was removed from the group");
            }
        }
    }

    /** Returns this configuration with these removed nodes. */
    public Configuration withRemoved(List<NodeId> nodes) {
        return new Configuration(
                lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, leaseNanos, nodes, spare);
    }

    /** Beginning of the reason of each configuration that an operator's forced recovery created (R13). */
    public static final String FORCED_RECOVERY = "forced recovery";

    /**
     * Returns whether an operator's forced recovery created this configuration. Its reason then says what may be lost.
     */
    public boolean isForcedRecovery() {
        return reason.startsWith(FORCED_RECOVERY);
    }

    /** Beginning of the reason of each configuration with which an operator made the group skip an entry. */
    public static final String SKIPPED_ENTRY = "skipped entry";

    /**
     * Returns whether an operator's decision about the log created this configuration. Its reason must then also be
     * recorded in the log.
     */
    public boolean isOperatorsDecision() {
        return isForcedRecovery() || reason.startsWith(SKIPPED_ENTRY);
    }

    /** Returns this configuration with another lease duration. */
    public Configuration withLeaseNanos(long nanos) {
        return new Configuration(
                lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, nanos, removed, spare);
    }

    /** Returns this configuration with another number of in-sync replicas that a commit does not wait for. */
    public Configuration withSpare(int replicas) {
        return new Configuration(
                lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, leaseNanos, removed, replicas);
    }

    /** Returns the same configuration with another {@link #minInSync()}. */
    public Configuration withMinInSync(int replicas) {
        return new Configuration(
                lineage, epoch, leader, inSync, replicas, featureLevel, nonce, reason, leaseNanos, removed, spare);
    }

    /**
     * Returns how many in-sync replicas, the leader included, hold an entry on their disks when it is committed. These
     * are all of them, less the {@link #spare()} one if at least two and at least {@link #minInSync()} remain.
     */
    public int commitQuorum() {
        return commitQuorum(inSync.size(), spare);
    }

    /** Returns the {@link #commitQuorum()} that this group would have with these values. */
    public int commitQuorum(int inSyncReplicas, int spareReplicas) {
        return Math.min(inSyncReplicas, Math.max(inSyncReplicas - spareReplicas, Math.max(2, minInSync)));
    }

    /**
     * Returns whether a single in-sync replica may lack committed entries. A new leader then needs one other in-sync
     * replica, because any two of them together hold everything.
     */
    public boolean commitsWithoutOne() {
        return commitQuorum() < inSync.size();
    }

    /** Returns whether this site only copies the group from another one, so that none of its replicas may lead. */
    public boolean followsOtherSite() {
        return epoch >= EPOCHS_PER_TURN && leader.node().equals(NodeId.OTHER_SITE);
    }

    /** Returns whether an operator has removed the node from the group. */
    public boolean isRemoved(NodeId node) {
        return removed.contains(node);
    }

    /** Returns whether this replica is in the in-sync set, with the same node and the same log. */
    public boolean isInSync(ReplicaId replica) {
        return inSync.contains(replica);
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Configuration that
                && lineage.equals(that.lineage)
                && epoch == that.epoch
                && leader.equals(that.leader)
                && inSync.equals(that.inSync)
                && minInSync == that.minInSync
                && featureLevel == that.featureLevel
                && nonce.equals(that.nonce)
                && reason.equals(that.reason)
                && leaseNanos == that.leaseNanos
                && removed.equals(that.removed)
                && spare == that.spare;
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, leaseNanos, removed, spare);
    }
}
