package dev.handover.netty;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** A transport with a listener that writes down what it is told. */
final class Node implements TransportListener, AutoCloseable {
    static final GroupId GROUP = GroupId.of("orders");

    /** One call of the listener. */
    record Call(String what, NodeId peer, String detail, long nanos) {
        @Override
        public String toString() {
            return what + " " + peer + (detail.isEmpty() ? "" : " " + detail);
        }
    }

    final NodeId id;
    final ReplicaId replica;
    final NettyTransport transport;
    private final UUID incarnation = UUID.randomUUID();
    private final List<Call> calls = new ArrayList<>();
    private final List<Envelope> received = new ArrayList<>();
    private final Map<NodeId, UUID> connectedProcesses = new ConcurrentHashMap<>();
    private volatile String cluster = "test";
    private volatile List<GroupId> groups = List.of(GROUP);
    private volatile boolean keepMessages = true;
    private volatile CompletableFuture<?> examined = CompletableFuture.completedFuture(null);
    private long messages;
    /** Messages that no {@link #receivedAll} has followed yet. */
    private long untold;

    static Node start(String id, boolean epoll) throws IOException {
        return start(id, epoll, 0, b -> b);
    }

    static Node start(String id, boolean epoll, int port, UnaryOperator<NettyTransport.Builder> settings)
            throws IOException {
        Node node = new Node(
                id,
                settings.apply(NettyTransport.builder("127.0.0.1", port)
                                .nativeTransport(epoll)
                                .handshakeTimeout(Duration.ofSeconds(20))) // a busy machine needs more than the default
                        .build());
        node.transport.start(node.id, node);
        return node;
    }

    Node(String id, NettyTransport transport) {
        this.id = NodeId.of(id);
        replica = new ReplicaId(this.id, UUID.randomUUID());
        this.transport = transport;
    }

    Node inCluster(String name) {
        cluster = name;
        return this;
    }

    /** Names these groups in its greetings from now on. */
    Node withGroups(GroupId... joined) {
        groups = List.of(joined);
        return this;
    }

    Node countingOnly() {
        keepMessages = false;
        return this;
    }

    InetSocketAddress address() {
        return transport.address();
    }

    void dial(Node... others) {
        Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
        for (Node other : others) {
            peers.put(other.id, other.address());
        }
        transport.connectTo(peers);
    }

    boolean send(Node to, Message message) {
        return send(to.id, message);
    }

    boolean send(NodeId to, Message message) {
        return transport.send(to, new Envelope(GROUP, replica, message));
    }

    // ---- what it was told

    synchronized List<Call> calls() {
        return new ArrayList<>(calls);
    }

    synchronized List<Envelope> received() {
        return new ArrayList<>(received);
    }

    synchronized long messages() {
        return messages;
    }

    synchronized long count(String what) {
        return calls.stream().filter(c -> c.what().equals(what)).count();
    }

    Call await(String what, NodeId peer) {
        return await(what, peer, 1);
    }

    /** Waits until the peer's n-th call of that kind. */
    Call await(String what, NodeId peer, int n) {
        Await.until(
                () -> what + " " + peer + " (" + n + "); " + id + " saw " + calls(), () -> nth(what, peer, n) != null);
        return nth(what, peer, n);
    }

    private synchronized Call nth(String what, NodeId peer, int n) {
        return calls.stream()
                .filter(c -> c.what().equals(what) && c.peer().equals(peer))
                .skip(n - 1L)
                .findFirst()
                .orElse(null);
    }

    /**
     * Waits for a connection with this incarnation of the peer. Counting calls cannot identify it: after crossed dials,
     * the second connection of a process that has just closed can still be established for a moment.
     */
    void awaitConnectionWith(Node peer) {
        Await.until(
                () -> "a connection with " + peer.id + "; " + id + " saw " + calls(),
                () -> peer.incarnation.equals(connectedProcesses.get(peer.id)));
    }

    void awaitNoConnectionWith(NodeId peer) {
        Await.until(
                () -> "no connection with " + peer + "; " + id + " saw " + calls(),
                () -> !connectedProcesses.containsKey(peer));
    }

    void awaitMessages(long count) {
        Await.until(
                () -> count + " messages; " + id + " saw " + messages() + " and " + calls(), () -> messages() >= count);
    }

    private synchronized void note(String what, NodeId peer, String detail) {
        calls.add(new Call(what, peer, detail, System.nanoTime()));
    }

    @Override
    public Hello hello() {
        Map<GroupId, Hello.GroupIdentity> identities = new TreeMap<>();
        groups.forEach(group -> identities.put(group, new Hello.GroupIdentity(replica.logId(), null)));
        return new Hello(cluster, id, incarnation, identities);
    }

    /** Lets the check of greetings wait for this future. */
    void examineUntil(CompletableFuture<?> done) {
        examined = done;
    }

    @Override
    public CompletableFuture<?> examine(Hello peer) {
        CompletableFuture<?> done = examined;
        if (!done.isDone()) {
            note("examining", peer.node(), "");
        }
        return done;
    }

    @Override
    public String refusalOf(Hello peer) {
        return peer.cluster().equals(cluster) ? null : "cluster is " + peer.cluster() + ", not " + cluster;
    }

    @Override
    public void connected(Hello peer) {
        note("connected", peer.node(), "");
        connectedProcesses.put(peer.node(), peer.incarnation());
    }

    @Override
    public void disconnected(NodeId peer, String reason) {
        note("disconnected", peer, reason);
        connectedProcesses.remove(peer);
    }

    @Override
    public void refused(NodeId peer) {
        note("refused", peer, "");
    }

    @Override
    public void rejected(NodeId peer, String reason) {
        note("rejected", peer, reason);
    }

    @Override
    public void duplicate(NodeId id, String detail) {
        note("duplicate", id, detail);
    }

    @Override
    public void lost(String reason) {
        note("lost", id, reason);
    }

    @Override
    public void receiving(NodeId peer) {
        note("receiving", peer, "");
    }

    @Override
    public synchronized void received(Envelope envelope) {
        messages++;
        untold++;
        if (keepMessages) {
            received.add(envelope);
        }
    }

    @Override
    public synchronized void receivedAll() {
        if (untold == 0) {
            note("receivedAll without a message", id, "");
        }
        untold = 0;
    }

    /** Waits until the end of the reading was told behind every message. */
    void awaitReceivedAll() {
        Await.value("no message without a receivedAll after it", this::untold, count -> count == 0);
    }

    private synchronized long untold() {
        return untold;
    }

    @Override
    public void close() {
        transport.close();
    }
}
