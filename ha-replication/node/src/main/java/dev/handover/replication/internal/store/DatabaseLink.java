package dev.handover.replication.internal.store;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.RegisterMessage;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.internal.TransportLink;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets nodes that use a database notify each other of the rows that they have changed, so that none waits for its poll.
 * A notification is only a reason to read. With another store, it does nothing. Any thread.
 */
public final class DatabaseLink {
    private static final Logger LOG = Loggers.of(DatabaseLink.class);

    private final NodeId node;
    private final TransportLink sender;
    private final @Nullable DatabaseRegisters registers;
    private final Set<NodeId> connected = new ConcurrentSkipListSet<>();
    private final Registration changes;

    public DatabaseLink(ConfigurationStore store, NodeId node, Transport transport) {
        this.node = node;
        sender = new TransportLink(transport, node, false);
        registers = store instanceof DatabaseStore database ? DatabaseRegisters.of(database) : null;
        changes = registers == null ? () -> {} : registers.watchOwnChanges(this::changed);
    }

    private void changed(String name) {
        byte[] message = RegisterCodec.encode(new RegisterMessage.Changed(List.of(name)));
        connected.forEach(peer -> sender.send(peer, message));
    }

    public void connected(NodeId peer) {
        if (registers != null && !peer.isTool()) {
            connected.add(peer);
            registers.members().connected(peer);
        }
    }

    public void disconnected(NodeId peer) {
        connected.remove(peer);
    }

    public void received(NodeId from, Message.Registers message) {
        try {
            if (registers != null && RegisterCodec.decode(message.content()) instanceof RegisterMessage.Changed news) {
                news.names().forEach(registers::changedElsewhere);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("[{}] a message of node {} about the database cannot be read: {}", node, from, e.getMessage());
        }
    }

    /** Ends the announcement of this node, before its connections are closed. Blocks for a moment. */
    public void leave() {
        if (registers != null) {
            registers.members().leave(node);
        }
        changes.close();
    }
}
