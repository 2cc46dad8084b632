package dev.handover;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identity of a replica: the node and its log. A node whose disk was wiped has another log and is therefore another
 * replica, so that entries that the lost log had acknowledged are never counted for the new one.
 *
 * @param node the process
 * @param logId created with the group's data directory
 */
public record ReplicaId(NodeId node, UUID logId) implements Comparable<ReplicaId> {
    @Override
    public int compareTo(ReplicaId other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : logId.compareTo(other.logId);
    }

    /** Returns {@code node/first eight digits of the log's id}, which is short enough for log lines. */
    @Override
    public String toString() {
        return node + "/" + logId.toString().substring(0, 8);
    }

    // Written out, because generating the implicit methods would slow the start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ReplicaId that && node.equals(that.node) && logId.equals(that.logId);
    }

    @Override
    public int hashCode() {
        return 31 * node.hashCode() + logId.hashCode();
    }
}
