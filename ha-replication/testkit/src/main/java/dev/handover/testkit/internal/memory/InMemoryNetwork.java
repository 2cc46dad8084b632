package dev.handover.testkit.internal.memory;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A network for tests in one JVM. Each node gets a {@link #transport}. Messages arrive in order on a thread of the
 * receiver. Pairs of nodes can be {@linkplain #cut disconnected} and {@linkplain #heal reconnected}. Connecting to a
 * transport that was closed is refused, as by a host on which nothing listens.
 */
public final class InMemoryNetwork implements AutoCloseable {
    private static final int MAX_WAITING = 100_000;
    private static final long PART_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REDIAL_MILLIS = 20;
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final Environment environment;
    private final ExecutorService dialler;
    private final Registration redialling;
    private final AtomicInteger lastPort = new AtomicInteger();
    private final Map<Integer, Endpoint> listening = new TreeMap<>();
    private final List<NodeId[]> cuts = new java.util.concurrent.CopyOnWriteArrayList<>();
    private final Set<List<NodeId>> silent = java.util.concurrent.ConcurrentHashMap.newKeySet();
    private final Map<List<NodeId>, Long> speeds = new java.util.concurrent.ConcurrentHashMap<>();
    private volatile Watcher watcher = (from, to, envelope) -> {};

    /**
     * Receives every message before it is sent, in the order of the connection. If it calls {@link #cut}, the message
     * is not sent.
     */
    public interface Watcher {
        void leaving(NodeId from, NodeId to, Envelope envelope);
    }

    /** Creates a network, which begins to connect its transports. */
    public InMemoryNetwork() {
        this(Environment.SYSTEM);
    }

    /** Creates a network whose threads and delays are those of this environment. */
    public InMemoryNetwork(Environment environment) {
        this.environment = environment;
        dialler = environment.newPool("in-memory-network", 1, IDLE);
        redialling = environment.timers().every(REDIAL_MILLIS, TimeUnit.MILLISECONDS, this::dialAll);
    }

    /** Returns a transport for one node. */
    public Transport transport() {
        return new Endpoint(lastPort.incrementAndGet());
    }

    /** Returns a transport for one node, which others reach at this port of any host. */
    public Transport transportAt(int port) {
        return new Endpoint(port);
    }

    /** Replaces the watcher of all messages. */
    public void watch(Watcher newWatcher) {
        watcher = newWatcher;
    }

    /** Closes the connection between two nodes, and lets no new one be established. */
    public void cut(NodeId a, NodeId b) {
        synchronized (this) {
            cuts.add(new NodeId[] {a, b});
            for (Endpoint endpoint : listening.values()) {
                if (endpoint.self.equals(a) || endpoint.self.equals(b)) {
                    NodeId other = endpoint.self.equals(a) ? b : a;
                    Endpoint peer = endpoint.connections.get(other);
                    if (peer != null) {
                        endpoint.drop(peer, "cut");
                    }
                }
            }
        }
    }

    /**
     * Blocks all messages between two nodes, which keep their connection, as when a network drops packets. Messages
     * that are sent meanwhile wait, as in TCP, and arrive after {@link #heal}.
     */
    public void cutSilently(NodeId a, NodeId b) {
        silent.add(List.of(a, b));
        silent.add(List.of(b, a));
    }

    /** Removes all interruptions and speed limits. */
    public void heal() {
        cuts.clear();
        silent.clear();
        speeds.clear();
    }

    /** Limits the speed of messages from one node to another, which keep their order. */
    public void slow(NodeId from, NodeId to, long bytesPerSecond) {
        speeds.put(List.of(from, to), bytesPerSecond);
    }

    private static long size(Envelope envelope) {
        long bytes = 100;
        if (envelope.message() instanceof Message.Append append) {
            for (LogEntry entry : append.entries()) {
                bytes += entry.size();
            }
        } else if (envelope.message() instanceof Message.SnapshotChunk chunk) {
            bytes += chunk.data().length;
        }
        return bytes;
    }

    /** One direction of a connection, with the messages that wait to be transferred. */
    private static final class Wire {
        final Queue<Passing> waiting = new ArrayDeque<>();
    }

    private record Passing(long bytes, Endpoint to, Runnable arrival) {}

    /** Stops connecting. */
    @Override
    public void close() {
        redialling.close();
        dialler.shutdownNow();
    }

    private boolean isCut(NodeId a, NodeId b) {
        return cuts.stream().anyMatch(c -> c[0].equals(a) && c[1].equals(b) || c[0].equals(b) && c[1].equals(a));
    }

    private synchronized void dialAll() {
        for (Endpoint endpoint : List.copyOf(listening.values())) {
            endpoint.wanted.forEach((peer, address) -> dial(endpoint, peer, address));
        }
    }

    private void dialSoon() {
        if (!dialler.isShutdown()) {
            dialler.execute(this::dialAll);
        }
    }

    private void dial(Endpoint from, NodeId peer, InetSocketAddress address) {
        if (from.connections.containsKey(peer) || isCut(from.self, peer) || silent.contains(List.of(from.self, peer))) {
            return;
        }
        Endpoint to = listening.get(address.getPort());
        if (to == null) {
            from.dispatch(() -> from.listener.refused(peer));
            return;
        }
        Hello mine = from.listener.hello();
        Hello theirs = to.listener.hello();
        if (!CompletableFuture.allOf(to.listener.examine(mine), from.listener.examine(theirs))
                .isDone()) {
            return; // until the next attempt
        }
        String no = to.listener.refusalOf(mine);
        String reason = no != null ? no : from.listener.refusalOf(theirs);
        if (reason != null) {
            from.dispatch(() -> from.listener.rejected(peer, reason));
            return;
        }
        from.connections.put(to.self, to);
        to.connections.put(from.self, from);
        from.wires.put(to.self, new Wire());
        to.wires.put(from.self, new Wire());
        from.dispatch(() -> from.listener.connected(theirs));
        to.dispatch(() -> to.listener.connected(mine));
    }

    @SuppressWarnings("NullAway.Init") // start sets the missing fields, before the node uses the other methods
    private final class Endpoint implements Transport, Environment.Holder {
        private final int port;
        private final Map<NodeId, Endpoint> connections = new HashMap<>();
        private final Map<NodeId, Wire> wires = new HashMap<>();
        private Map<NodeId, InetSocketAddress> wanted = Map.of();
        private final AtomicInteger waiting = new AtomicInteger();
        private ExecutorService executor;
        private TransportListener listener;
        private NodeId self;

        Endpoint(int port) {
            this.port = port;
        }

        @Override
        public Environment environment() {
            return environment;
        }

        @Override
        public void start(NodeId node, TransportListener nodeListener) {
            synchronized (InMemoryNetwork.this) {
                self = node;
                listener = nodeListener;
                executor = environment.newPool("in-memory-transport-" + node, 1, IDLE);
                listening.put(port, this);
            }
        }

        @Override
        public boolean requireSecret(Supplier<List<byte[]>> secrets) {
            return false;
        }

        @Override
        public InetSocketAddress address() {
            return InetSocketAddress.createUnresolved("memory", port);
        }

        @Override
        public int protocolVersion() {
            return 2;
        }

        @Override
        public void connectTo(Map<NodeId, InetSocketAddress> peers) {
            synchronized (InMemoryNetwork.this) {
                for (NodeId before : wanted.keySet()) {
                    Endpoint peer = connections.get(before);
                    if (peer != null && !peers.containsKey(before)) {
                        drop(peer, "not to be connected any more");
                    }
                }
                wanted = new TreeMap<>(peers);
            }
            dialSoon();
        }

        @Override
        public boolean send(NodeId to, Envelope envelope) {
            synchronized (InMemoryNetwork.this) {
                if (connections.containsKey(to)) {
                    watcher.leaving(self, to, envelope);
                }
                Endpoint peer = connections.get(to);
                if (peer == null || peer.waiting.get() > MAX_WAITING) {
                    return false;
                }
                deliver(peer, Objects.requireNonNull(wires.get(to)), envelope);
                return true;
            }
        }

        @Override
        public boolean send(NodeId to, Envelope envelope, Runnable copied) {
            Message message = envelope.message();
            if (message instanceof Message.Append append) { // copied, as on a real network
                List<LogEntry> entries = new ArrayList<>();
                append.entries().forEach(entry -> entries.add(entry.withOwnPayload()));
                message = new Message.Append(
                        append.epoch(),
                        append.prevIndex(),
                        append.prevEpoch(),
                        entries,
                        append.commitIndex(),
                        append.round());
            }
            boolean sent = send(to, new Envelope(envelope.group(), envelope.from(), message));
            copied.run();
            return sent;
        }

        @Override
        public CompletableFuture<Optional<Hello>> greetingAt(NodeId node, InetSocketAddress address) {
            synchronized (InMemoryNetwork.this) {
                Endpoint at = listening.get(address.getPort());
                if (at == null || !at.self.equals(node) || isCut(self, node) || silent.contains(List.of(self, node))) {
                    return CompletableFuture.completedFuture(Optional.empty());
                }
                return CompletableFuture.completedFuture(Optional.of(at.listener.hello()));
            }
        }

        @Override
        public void reject(NodeId node, String reason) {
            synchronized (InMemoryNetwork.this) {
                Endpoint peer = connections.get(node);
                if (peer != null) {
                    drop(peer, reason);
                    peer.dispatch(() -> peer.listener.rejected(self, reason));
                }
            }
        }

        private void deliver(Endpoint peer, Wire wire, Envelope envelope) {
            Long speed = speeds.get(List.of(self, peer.self));
            Runnable arrival = () -> {
                peer.listener.received(envelope);
                peer.listener.receivedAll();
            };
            if (speed == null && wire.waiting.isEmpty() && !silent.contains(List.of(self, peer.self))) {
                peer.dispatch(arrival);
                return;
            }
            wire.waiting.add(new Passing(size(envelope), peer, arrival));
            if (wire.waiting.size() == 1) {
                pass(peer.self, wire, size(envelope));
            }
        }

        /**
         * Transfers the first waiting message, part by part.
         *
         * @param bytes number of bytes of it that were not transferred yet
         */
        private void pass(NodeId to, Wire wire, long bytes) {
            if (silent.contains(List.of(self, to))) {
                environment.timers().after(REDIAL_MILLIS, TimeUnit.MILLISECONDS, () -> retry(to, wire, bytes));
                return;
            }
            Long speed = speeds.get(List.of(self, to));
            long takes = speed == null ? 0 : bytes * TimeUnit.SECONDS.toNanos(1) / speed;
            long step = Math.min(takes, PART_NANOS);
            long rest = step == takes ? 0 : bytes - bytes * step / takes;
            environment.timers().after(step, TimeUnit.NANOSECONDS, () -> passed(to, wire, rest));
        }

        private void retry(NodeId to, Wire wire, long bytes) {
            synchronized (InMemoryNetwork.this) {
                if (wires.get(to) == wire && !dialler.isShutdown()) {
                    pass(to, wire, bytes);
                }
            }
        }

        private void passed(NodeId to, Wire wire, long rest) {
            synchronized (InMemoryNetwork.this) {
                if (wires.get(to) != wire) {
                    return; // the connection was replaced
                }
                Passing first = wire.waiting.element();
                if (rest > 0) {
                    first.to.dispatch(() -> first.to.listener.receiving(self));
                    pass(to, wire, rest);
                    return;
                }
                first.to.dispatch(first.arrival);
                wire.waiting.remove();
                if (!wire.waiting.isEmpty()) {
                    pass(to, wire, wire.waiting.element().bytes);
                }
            }
        }

        private void dispatch(Runnable call) {
            if (!executor.isShutdown()) {
                waiting.incrementAndGet();
                executor.execute(() -> {
                    waiting.decrementAndGet();
                    call.run();
                });
            }
        }

        private void drop(Endpoint peer, String reason) {
            connections.remove(peer.self);
            peer.connections.remove(self);
            wires.remove(peer.self);
            peer.wires.remove(self);
            NodeId other = peer.self;
            dispatch(() -> listener.disconnected(other, reason));
            peer.dispatch(() -> peer.listener.disconnected(self, reason));
        }

        @Override
        public void close() {
            ExecutorService ending;
            synchronized (InMemoryNetwork.this) {
                listening.remove(port, this);
                for (Endpoint peer : List.copyOf(connections.values())) {
                    drop(peer, "closed");
                }
                wanted = Map.of();
                ending = executor;
            }
            dialSoon();
            if (ending != null) {
                ending.shutdown();
            }
        }
    }
}
