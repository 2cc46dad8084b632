package dev.handover.jmh.cluster;

import dev.handover.NodeId;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transport that can lose all messages from and to its node, without a notice to either side. Connections that have
 * lost a message deliver no later one, as {@link Transport#send} requires, and are replaced when the cut ends.
 */
final class CuttableTransport implements Transport {
    private final Transport real;
    private final Set<NodeId> broken = ConcurrentHashMap.newKeySet();
    private final AtomicLong lost = new AtomicLong();
    private Map<NodeId, InetSocketAddress> peers = Map.of();
    private volatile boolean cut;

    CuttableTransport(Transport real) {
        this.real = real;
    }

    void cut() {
        cut = true;
    }

    /** Ends the cut. Returns the number of messages that it has lost. */
    synchronized long heal() {
        cut = false;
        real.connectTo(Map.of());
        real.connectTo(peers);
        return lost.getAndSet(0);
    }

    private boolean loses(NodeId peer) {
        if (cut) {
            broken.add(peer);
            lost.incrementAndGet();
            return true;
        }
        return broken.contains(peer);
    }

    @Override
    public void start(NodeId self, TransportListener listener) throws IOException {
        real.start(self, new Listener(listener));
    }

    @Override
    public boolean requireSecret(Supplier<List<byte[]>> secrets) {
        return real.requireSecret(secrets);
    }

    @Override
    public InetSocketAddress address() {
        return real.address();
    }

    @Override
    public int protocolVersion() {
        return real.protocolVersion();
    }

    @Override
    public int maxFrameBytes() {
        return real.maxFrameBytes();
    }

    @Override
    public synchronized void connectTo(Map<NodeId, InetSocketAddress> wanted) {
        peers = Map.copyOf(wanted);
        real.connectTo(wanted);
    }

    @Override
    public boolean send(NodeId to, Envelope envelope) {
        return loses(to) || real.send(to, envelope);
    }

    @Override
    public boolean send(NodeId to, Envelope envelope, Runnable copied) {
        return loses(to) || real.send(to, envelope, copied);
    }

    @Override
    public boolean execute(Runnable task) {
        return real.execute(task);
    }

    @Override
    public void flush() {
        real.flush();
    }

    @Override
    public CompletableFuture<Boolean> hasDuplicateAt(InetSocketAddress address) {
        return real.hasDuplicateAt(address);
    }

    @Override
    public void close() {
        real.close();
    }

    private final class Listener implements TransportListener {
        private final TransportListener node;

        Listener(TransportListener node) {
            this.node = node;
        }

        @Override
        public Hello hello() {
            return node.hello();
        }

        @Override
        public @Nullable String refusalOf(Hello peer) {
            return node.refusalOf(peer);
        }

        @Override
        public void connected(Hello peer) {
            broken.remove(peer.node());
            node.connected(peer);
        }

        @Override
        public void disconnected(NodeId peer, String reason) {
            node.disconnected(peer, reason);
        }

        @Override
        public void refused(NodeId peer) {
            node.refused(peer);
        }

        @Override
        public void rejected(NodeId peer, String reason) {
            node.rejected(peer, reason);
        }

        @Override
        public void duplicate(NodeId id, String detail) {
            node.duplicate(id, detail);
        }

        @Override
        public void lost(String reason) {
            node.lost(reason);
        }

        @Override
        public void receiving(NodeId peer) {
            if (!cut) {
                node.receiving(peer);
            }
        }

        @Override
        public void received(Envelope envelope) {
            if (!loses(envelope.from().node())) {
                node.received(envelope);
            }
        }

        @Override
        public void receivedAll() {
            node.receivedAll();
        }
    }
}
