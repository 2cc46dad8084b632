package dev.handover.replication.voters.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.util.UUID;

/**
 * Sends the store's messages over a transport.
 *
 * @param isOwned whether the transport is closed with the store
 */
public record TransportLink(Transport transport, NodeId self, boolean isOwned) implements RegisterLink {
    /** Group in the envelopes of these messages. They belong to no group, but each envelope needs one. */
    private static final GroupId GROUP = GroupId.of("voters");

    private static final UUID NO_LOG = new UUID(0, 0);

    @Override
    public void send(NodeId to, byte[] message) {
        transport.send(to, new Envelope(GROUP, new ReplicaId(self, NO_LOG), new Message.Registers(message)));
    }

    @Override
    public void close() {
        if (isOwned) {
            transport.close();
        }
    }
}
