package dev.handover.replication.transport;

import dev.handover.NodeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives messages and connection events of a {@link Transport}. It is called on the transport's threads and must not
 * block. Calls for one peer are made one at a time.
 */
public interface TransportListener {
    /** Returns this node's present greeting, which begins a connection. */
    Hello hello();

    /**
     * Returns the options with which {@code ha-admin} reaches this node's configuration store, for a tool that knows
     * only the node's address. They contain no credentials. The default is empty, which means that they are unknown.
     */
    default String storeOptions() {
        return "";
    }

    /**
     * Prepares the check of a peer's greeting, for example by reading the configuration store. A transport calls {@link
     * #refusalOf} when the result is complete. If it does not wait, a new peer may be refused until its next attempt.
     *
     * @return completes within a second, on any thread. The default is complete
     */
    default CompletableFuture<?> examine(Hello peer) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Checks a peer's greeting.
     *
     * @return null to accept the connection, otherwise the reason to refuse it
     */
    @Nullable
    String refusalOf(Hello peer);

    /** The connection to the peer is established, and messages can be sent. */
    void connected(Hello peer);

    /** The connection is lost, and messages in transit may be lost. It follows every {@link #connected}. */
    void disconnected(NodeId peer, String reason);

    /**
     * The peer's host has refused a connection: no process listens at the address. If the peer has been connected, it
     * must be the address at which that process has listened, because this counts as evidence of its end. A
     * refusal that a firewall may have sent while that process runs must not be reported.
     */
    void refused(NodeId peer);

    /** One of the two sides has refused the other's greeting. It is tried again with longer pauses. */
    void rejected(NodeId peer, String reason);

    /**
     * Another process has connected under a node id that a running process uses: the id of a connected node, or of this
     * one. It was refused, and is reported again whenever it tries again.
     *
     * @param detail both addresses, in words
     */
    default void duplicate(NodeId id, String detail) {}

    /**
     * The transport has stopped working, for example because one of its threads had no memory left. Neither messages
     * nor connections follow.
     *
     * @param reason in words
     */
    default void lost(String reason) {}

    /**
     * A part of a message has arrived, so the peer is alive although the message is not complete. It is reported
     * occasionally, and only for a limited time for each message, so that a nearly blocked connection does not look
     * alive.
     */
    default void receiving(NodeId peer) {}

    /** A message has arrived. Its sender is the node of the connection. */
    void received(Envelope envelope);

    /**
     * All messages that could be read have been passed to {@link #received}. It follows every message, at the latest
     * when the transport has nothing else to do.
     */
    void receivedAll();
}
