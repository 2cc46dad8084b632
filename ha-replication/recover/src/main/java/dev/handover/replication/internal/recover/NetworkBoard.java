package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.replication.internal.store.ToolTrust;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.replication.voters.internal.TransportLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A board for voters. The deciding process listens at the address of its stopped node, which the other hosts can reach
 * anyway. All processes are tools, so they use the secret, or the certificate of {@code ha-admin}.
 */
final class NetworkBoard implements Board, TransportListener {
    private static final NodeId DECIDER = NodeId.of(NodeId.TOOL + ".recover");
    private static final int MAX_HOSTS = 1024;

    private final Transport transport;
    private final TransportLink link;
    private final Hello hello;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, byte[]> received = new ConcurrentHashMap<>();
    private byte @Nullable [] posted;
    private volatile String trouble = "";

    private NetworkBoard(Transport transport, Hello hello) {
        this.transport = transport;
        this.hello = hello;
        link = new TransportLink(transport, hello.node(), true);
    }

    /** Opens the board of the deciding process at this address, or connects to it there. */
    static NetworkBoard open(RecoverySettings settings, Operator operator, InetSocketAddress address, boolean decides)
            throws IOException {
        UUID process = settings.environment().randomUuid();
        NodeId self = decides ? DECIDER : NodeId.of(NodeId.TOOL + "." + process);
        Transport transport = operator.transport(decides ? address : null);
        NetworkBoard board = new NetworkBoard(transport, new Hello(settings.cluster(), self, process, Map.of()));
        try {
            transport.requireSecret(new ToolTrust());
            transport.start(self, board);
            transport.connectTo(decides ? Map.of() : Map.of(DECIDER, address));
            return board;
        } catch (IOException | RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    @Override
    public void post(Order order) throws IOException {
        post(OrderCodec.encode(order));
    }

    @Override
    public void post(Reply reply) throws IOException {
        post(OrderCodec.encode(reply));
    }

    private synchronized void post(byte[] bytes) throws IOException {
        if (bytes.length > transport.maxFrameBytes() - 1024) {
            throw new IOException("the voters' files are too large for a message of " + bytes.length
                    + " bytes. Mount all data directories on one host, and run the command there");
        }
        posted = bytes;
        new TreeSet<>(connected).forEach(peer -> link.send(peer, bytes));
    }

    @Override
    public @Nullable Order order() throws IOException {
        byte[] bytes = received.get(DECIDER);
        return bytes == null ? null : OrderCodec.order(bytes);
    }

    @Override
    public List<Reply> replies() throws IOException {
        List<Reply> replies = new ArrayList<>();
        for (byte[] bytes : new TreeMap<>(received).values()) {
            replies.add(OrderCodec.reply(bytes));
        }
        return replies;
    }

    @Override
    public Duration pause() {
        return Duration.ofMillis(50);
    }

    @Override
    public String trouble() {
        return trouble;
    }

    @Override
    public Hello hello() {
        return hello;
    }

    @Override
    public @Nullable String refusalOf(Hello peer) {
        if (!peer.node().isTool() || !peer.cluster().equals(hello.cluster())) {
            return "'ha-admin recover' runs at this address, for cluster '" + hello.cluster() + "'";
        }
        return received.size() < MAX_HOSTS ? null : "more than " + MAX_HOSTS + " processes have connected";
    }

    @Override
    public synchronized void connected(Hello peer) {
        trouble = "";
        connected.add(peer.node());
        if (posted != null) {
            link.send(peer.node(), posted);
        }
    }

    @Override
    public void disconnected(NodeId peer, String reason) {
        connected.remove(peer); // its last message stays, because a host ends right after its last reply
    }

    @Override
    public void refused(NodeId peer) {
        trouble = ": no process listens at its address";
    }

    @Override
    public void rejected(NodeId peer, String reason) {
        trouble = ": " + reason;
    }

    @Override
    public void received(Envelope envelope) {
        // Other commands of ha-admin send such messages to a voter's address, too.
        if (envelope.message() instanceof Message.Registers message && OrderCodec.isOwn(message.content())) {
            received.put(envelope.from().node(), message.content());
        }
    }

    @Override
    public void receivedAll() {}

    @Override
    public void close() {
        transport.close();
    }
}
