package dev.handover.replication.voters.internal;

import dev.handover.NodeId;
import java.util.concurrent.CompletableFuture;

/** The connections of a node, over which the store's messages travel. */
@FunctionalInterface
public interface RegisterLink {
    /** Sends without blocking. A message that cannot be sent is dropped. */
    void send(NodeId to, byte[] message);

    /**
     * Finds out whether the process that is connected as this voter listens at the voter's address in the setting. The
     * default is right for a tool, whose connections are all dialled. Does not block, and never fails.
     */
    default CompletableFuture<Boolean> isAtItsAddress(NodeId voter) {
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Reports that a connected node belongs to this cluster, so that its messages count from now on. Does not block.
     */
    default void admitted(NodeId peer) {}

    /** Closes the connection with a process of another cluster. Does not block. */
    default void drop(NodeId peer, String reason) {}

    /** Reports that most voters have another history than this node, whose groups must stop. Does not block. */
    default void replaced(String reason) {}

    /** Called when the store is closed. */
    default void close() {}
}
