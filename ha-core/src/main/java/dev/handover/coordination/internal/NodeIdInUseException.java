package dev.handover.coordination.internal;

import dev.handover.GroupId;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreRefusedException;
import java.util.SortedSet;

/**
 * Thrown when a node was not announced, because another running process has announced itself under the same id and has
 * a group in common with it. The message names the id, the other process's address, the groups, and the remedy.
 */
public final class NodeIdInUseException extends StoreRefusedException {
    private static final long serialVersionUID = 1L;

    /** Takes the process that uses the id, the groups that both have joined, and a text for the end of the message. */
    public NodeIdInUseException(Member other, SortedSet<GroupId> common, String detail) {
        super("node id '" + other.node() + "' is in use: another process runs as node " + other.node() + " at "
                + other.host() + ":" + other.port() + " and has joined " + common + ", too"
                + ". Node ids must be unique: give this process another id and a data directory of its own,"
                + " or stop the other one and start this one again. If the two belong to different applications that"
                + " share a configuration store, give each a ZooKeeper path"
                + " (ZooKeeperConfigurationStore.Builder.cluster), voters of its own, or another cluster name in"
                + " the database" + detail);
    }
}
