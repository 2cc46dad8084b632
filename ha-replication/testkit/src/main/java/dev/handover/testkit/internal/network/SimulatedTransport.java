package dev.handover.testkit.internal.network;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.SimulatedThread;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The transport of a simulated process. It calls its listener on one thread of that process. */
final class SimulatedTransport implements Transport, Environment.Holder {

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HANDSHAKE_SECONDS = 2;

    private record Due(long nanos, long order, Runnable action) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return nanos != other.nanos ? Long.compare(nanos, other.nanos) : Long.compare(order, other.order);
        }
    }

    private final SimulatedNetwork network;
    private final SimulatedProcess process;
    private final InetSocketAddress address;
    private final SimulatedThread thread;
    private final Queue<Due> due = new PriorityQueue<>();
    private final Map<NodeId, Dialler> diallers = new TreeMap<>();
    private final Map<NodeId, ConnectionEnd> connections = new HashMap<>();

    /** Connections that the peer has made, and of which this side has not learned yet. */
    private final Map<NodeId, ConnectionEnd> expected = new TreeMap<>();

    private @Nullable TransportListener listener;
    private long lastOrder;
    private long checkedNanos;
    private boolean receivedAny;
    private boolean closed;

    SimulatedTransport(SimulatedNetwork network, SimulatedProcess process, InetSocketAddress address) {
        this.network = network;
        this.process = process;
        this.address = address;
        thread = process.newLoop("transport-" + address.getHostString(), this::turn);
    }

    @Override
    public Environment environment() {
        return process;
    }

    @Override
    public void start(NodeId self, TransportListener nodeListener) throws IOException {
        if (closed || !network.listen(this)) {
            throw new BindException("node " + self + " cannot listen at " + address + ": the address is in use");
        }
        listener = nodeListener;
        thread.start();
    }

    @Override
    public boolean requireSecret(Supplier<List<byte[]>> secrets) {
        return false;
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public int protocolVersion() {
        return 2;
    }

    @Override
    public void connectTo(Map<NodeId, InetSocketAddress> peers) {
        Map<NodeId, InetSocketAddress> wanted = new TreeMap<>(peers);
        execute(() -> {
            for (NodeId peer : List.copyOf(diallers.keySet())) {
                if (dialler(peer).isWanted() && !wanted.containsKey(peer)) {
                    dialler(peer).target(null);
                    end(connections.get(peer), "not to be connected any more", true);
                }
            }
            wanted.forEach((peer, at) -> dialler(peer).target(at));
        });
    }

    @Override
    public boolean send(NodeId to, Envelope envelope) {
        ConnectionEnd end = connections.get(to);
        return end != null && end.send(envelope);
    }

    @Override
    public boolean send(NodeId to, Envelope envelope, Runnable copied) {
        Message message = envelope.message();
        if (message instanceof Message.Append append) {
            message = new Message.Append(
                    append.epoch(),
                    append.prevIndex(),
                    append.prevEpoch(),
                    append.entries().stream().map(LogEntry::withOwnPayload).toList(),
                    append.commitIndex(),
                    append.round());
        }
        boolean sent = send(to, new Envelope(envelope.group(), envelope.from(), message));
        copied.run();
        return sent;
    }

    @Override
    public boolean execute(Runnable task) {
        at(network.nowNanos(), task);
        return !closed;
    }

    @Override
    public CompletableFuture<Boolean> hasDuplicateAt(InetSocketAddress other) {
        return other.equals(address)
                ? CompletableFuture.completedFuture(false)
                : greetingAt(listener().hello().node(), other).thenApply(Optional::isPresent);
    }

    @Override
    public CompletableFuture<Optional<Hello>> greetingAt(NodeId node, InetSocketAddress other) {
        CompletableFuture<Optional<Hello>> answer = process.newFuture();
        at(network.nowNanos() + roundTripNanos(other), () -> {
            SimulatedTransport remote = network.listeningAt(other);
            if (network.answers(host(), other.getHostString()) && (remote == null || remote.isResponsive())) {
                answer.complete(Optional.ofNullable(remote)
                        .map(there -> there.listener().hello())
                        .filter(hello -> hello.node().equals(node)));
            }
        });
        return process.timers().completeOnTimeout(answer, Optional.empty(), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void reject(NodeId peer, String reason) {
        execute(() -> end(connections.get(peer), reason, true));
    }

    @Override
    public void close() {
        closed = true;
        network.closed(this);
        for (ConnectionEnd end : allEnds()) {
            closeQuietly(end, "closed by the other side", false);
        }
        connections.clear();
        due.clear();
        thread.wake();
    }

    // ---- for the other parts of the network

    String host() {
        return address.getHostString();
    }

    TransportListener listener() {
        return Objects.requireNonNull(listener, "the transport was not started");
    }

    boolean isResponsive() {
        return !closed && !process.isPaused();
    }

    long roundTripNanos(InetSocketAddress other) {
        return 2 * network.link(host(), other.getHostString()).delayNanos();
    }

    /** Runs the action on this transport's thread at this time of the simulator, unless it is closed by then. */
    void at(long nanos, Runnable action) {
        if (!closed) {
            due.add(new Due(nanos, ++lastOrder, action));
            thread.wakeAfter(nanos - network.nowNanos());
        }
    }

    boolean hasConnection(NodeId peer) {
        return connections.containsKey(peer) || expected.containsKey(peer);
    }

    /** Returns why this side refuses the greeting of that process; null if it accepts it. */
    @Nullable
    String refusalOf(Hello hello, SimulatedTransport from) {
        ConnectionEnd present = connections.get(hello.node());
        if (present != null && present.remote() != from && present.remote().isResponsive()) {
            String detail = "at " + present.remote().address + " and at " + from.address;
            execute(() -> listener().duplicate(hello.node(), detail));
            return "two processes call themselves node " + hello.node() + ", " + detail;
        }
        return listener().refusalOf(hello);
    }

    void expect(ConnectionEnd end) {
        ConnectionEnd earlier = expected.put(end.peer.node(), end);
        if (earlier != null) {
            closeQuietly(earlier, "replaced", false);
        }
    }

    void establish(ConnectionEnd end) {
        NodeId peer = end.peer.node();
        expected.remove(peer, end);
        end(connections.get(peer), "replaced: the other side has lost it and dialled again", false);
        connections.put(peer, end);
        dialler(peer).connected(end.remote());
        listener().connected(end.peer);
    }

    void received(Envelope envelope) {
        receivedAny = true;
        listener().received(envelope);
    }

    void resetConnectionsTo(String otherHost) {
        execute(() -> allEnds().stream()
                .filter(end -> end.remote().host().equals(otherHost))
                .forEach(end -> end(end, "connection reset", false)));
    }

    private List<ConnectionEnd> allEnds() {
        return Stream.concat(new TreeMap<>(connections).values().stream(), expected.values().stream())
                .toList();
    }

    private Dialler dialler(NodeId peer) {
        return diallers.computeIfAbsent(peer, any -> new Dialler(network, this, peer));
    }

    private static void closeQuietly(ConnectionEnd end, String reason, boolean rejected) {
        SimulatedTransport remote = end.remote();
        end.close(far -> {
            remote.end(far, reason, rejected);
            if (rejected) {
                remote.listener().rejected(far.peer.node(), reason);
            }
        });
    }

    private void end(@Nullable ConnectionEnd end, String reason, boolean rejected) {
        if (end == null) {
            return;
        }
        NodeId peer = end.peer.node();
        closeQuietly(end, reason, rejected);
        expected.remove(peer, end);
        if (connections.remove(peer, end)) {
            listener().disconnected(peer, reason);
        }
        dialler(peer).disconnected(rejected);
    }

    private void runDue() {
        for (Due next = due.peek(); next != null && next.nanos <= network.nowNanos(); next = due.peek()) {
            due.remove().action.run();
        }
    }

    private long turn() {
        runDue();
        while (receivedAny && !closed) {
            receivedAny = false;
            listener().receivedAll();
            runDue(); // as on Netty, tasks follow the reads without a sleep
        }
        if (closed) {
            return ManagedThread.END;
        }
        if (network.nowNanos() - checkedNanos >= CHECK_NANOS) {
            checkedNanos = network.nowNanos();
            allEnds().stream()
                    .filter(end -> end.silentNanos() > SILENCE_NANOS)
                    .forEach(end -> end(end, "nothing has arrived for five seconds", false));
        }
        long wakeNanos = Math.min(checkedNanos + CHECK_NANOS, due.isEmpty() ? Long.MAX_VALUE : due.element().nanos);
        return process.ownNanos(Math.max(0, wakeNanos - network.nowNanos()));
    }

    @Override
    public String toString() {
        return "SimulatedTransport[" + address + "]";
    }
}
