package dev.handover.replication;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.io.IoErrors;
import dev.handover.replication.protocol.Message;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.TransportLink;
import dev.handover.replication.voters.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Connects a configuration store that the nodes run themselves to the transport of this node. With another store, it
 * does nothing. Any thread.
 */
final class VoterLink {
    private final NodeId node;
    private final @Nullable VoterStore store;
    private final Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();

    VoterLink(ConfigurationStore configurationStore, NodeId node, Transport transport) {
        this.node = node;
        store = configurationStore instanceof VoterStore voters ? voters : null;
        if (store != null) {
            addresses.putAll(store.addresses());
            addresses.remove(node);
            store.link(new TransportLink(transport, node, false));
        }
    }

    /** Returns the addresses of the voters. The transport always connects to them. */
    Map<NodeId, InetSocketAddress> addresses() {
        return addresses;
    }

    /** Lets the voter of this node open its file. */
    void start() {
        if (store != null) {
            try {
                store.start();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "node " + node + " cannot open the voter's file: " + IoErrors.reason(e), e);
            }
        }
    }

    void connected(NodeId peer) {
        if (store != null) {
            store.connected(peer);
        }
    }

    void disconnected(NodeId peer) {
        if (store != null) {
            store.disconnected(peer);
        }
    }

    /** Ends the announcement of this node, before its connections are closed. */
    void leave() {
        if (store != null) {
            store.leave();
        }
    }

    void received(NodeId from, Message.Registers message) {
        if (store != null) {
            store.received(from, message.content());
        }
    }
}
