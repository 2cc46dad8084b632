package dev.handover.archive.rehearsal;

import dev.handover.NodeId;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The network of a node that runs alone. It opens no socket. */
final class NoTransport implements Transport {
    @Override
    public void start(NodeId self, TransportListener listener) {
        // there are no connections
    }

    @Override
    public boolean requireSecret(Supplier<List<byte[]>> secrets) {
        return false;
    }

    @Override
    public InetSocketAddress address() {
        return InetSocketAddress.createUnresolved("nowhere.invalid", 1);
    }

    @Override
    public int protocolVersion() {
        return 2;
    }

    @Override
    public void connectTo(Map<NodeId, InetSocketAddress> peers) {
        // there are no peers
    }

    @Override
    public boolean send(NodeId to, Envelope envelope) {
        return false;
    }

    @Override
    public void close() {
        // nothing is open
    }
}
