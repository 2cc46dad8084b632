package dev.handover.spring.internal.testing;

import dev.handover.NodeId;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transport that can lose messages between its node and others without reporting an error, like a failed network
 * switch. The other nodes notice only that no messages arrive.
 */
public final class CuttableTransport implements Transport {
    private final NodeId self;
    private final Transport real;
    private final BiPredicate<NodeId, NodeId> cut;

    public CuttableTransport(NodeId self, Transport real, BiPredicate<NodeId, NodeId> cut) {
        this.self = self;
        this.real = real;
        this.cut = cut;
    }

    @Override
    public void start(NodeId node, TransportListener listener) throws IOException {
        real.start(node, new Ear(listener));
    }

    @Override
    public boolean requireSecret(Supplier<List<byte[]>> secrets) {
        return real.requireSecret(secrets);
    }

    @Override
    public void storeServers(Supplier<CompletableFuture<SortedMap<String, String>>> servers) {
        real.storeServers(servers);
    }

    @Override
    public void defaultAddress(InetSocketAddress address) {
        real.defaultAddress(address);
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
    public void connectTo(Map<NodeId, InetSocketAddress> peers) {
        real.connectTo(peers);
    }

    @Override
    public boolean send(NodeId to, Envelope envelope) {
        return cut.test(self, to) || real.send(to, envelope); // the sender cannot tell that the message is lost
    }

    @Override
    public boolean send(NodeId to, Envelope envelope, Runnable copied) {
        return cut.test(self, to) || real.send(to, envelope, copied);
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
    public CompletableFuture<Optional<Hello>> greetingAt(NodeId node, InetSocketAddress address) {
        return cut.test(self, node)
                ? CompletableFuture.completedFuture(Optional.empty())
                : real.greetingAt(node, address);
    }

    @Override
    public void reject(NodeId peer, String reason) {
        real.reject(peer, reason);
    }

    @Override
    public void close() {
        real.close();
    }

    private final class Ear implements TransportListener {
        private final TransportListener listener;

        Ear(TransportListener listener) {
            this.listener = listener;
        }

        @Override
        public Hello hello() {
            return listener.hello();
        }

        @Override
        public String storeOptions() {
            return listener.storeOptions();
        }

        @Override
        public CompletableFuture<?> examine(Hello peer) {
            return listener.examine(peer);
        }

        @Override
        public @Nullable String refusalOf(Hello peer) {
            return cut.test(self, peer.node()) ? "cut" : listener.refusalOf(peer);
        }

        @Override
        public void connected(Hello peer) {
            listener.connected(peer);
        }

        @Override
        public void disconnected(NodeId peer, String reason) {
            listener.disconnected(peer, reason);
        }

        @Override
        public void refused(NodeId peer) {
            listener.refused(peer);
        }

        @Override
        public void rejected(NodeId peer, String reason) {
            listener.rejected(peer, reason);
        }

        @Override
        public void duplicate(NodeId id, String detail) {
            listener.duplicate(id, detail);
        }

        @Override
        public void lost(String reason) {
            listener.lost(reason);
        }

        @Override
        public void receiving(NodeId peer) {
            if (!cut.test(self, peer)) {
                listener.receiving(peer);
            }
        }

        @Override
        public void received(Envelope envelope) {
            if (!cut.test(self, envelope.from().node())) {
                listener.received(envelope);
            }
        }

        @Override
        public void receivedAll() {
            listener.receivedAll();
        }
    }
}
