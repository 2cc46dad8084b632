package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.io.internal.OpenFiles;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * All peers and connections of a transport, and the calls to its listener. Confined to the event loop, except
 * {@link #outbox}.
 */
final class Hub {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");
    private static final long LOG_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Maximum number of accepted connections whose handshake is not finished. Further ones are closed at once. */
    private static final int MAX_HANDSHAKES = 64;
    /** The same maximum while few file descriptors are left. */
    private static final int FEW_HANDSHAKES = 8;

    /** Two, so that one slow check of a certificate does not keep all other peers waiting. */
    private static final int HANDSHAKE_THREADS = 2;

    private final NodeId self;
    private final Options options;
    private final Credentials credentials;
    private final Backend backend;
    private final EventLoop loop;
    private final Bootstrap dialer;
    private final Resolver resolver;
    private final ExecutorService handshakes;
    private final GuardedListener listener;
    private final ConcurrentHashMap<NodeId, SendQueue> outboxes = new ConcurrentHashMap<>();
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    private final Set<NodeId> named = new HashSet<>();
    private final Set<Connection> connections = new LinkedHashSet<>();
    /** The accepted ends of the peers' {@link IdleConnection}s, the oldest first. */
    private final Set<Connection> idle = new LinkedHashSet<>();

    private final LogGate logGate = new LogGate(LOG_AGAIN_NANOS);
    private boolean closing;

    Hub(
            NodeId self,
            Options options,
            Credentials credentials,
            Backend backend,
            EventLoop loop,
            Bootstrap dialer,
            GuardedListener listener) {
        this.self = self;
        this.options = options;
        this.credentials = credentials;
        this.backend = backend;
        this.loop = loop;
        this.dialer = dialer;
        this.listener = listener;
        resolver = new Resolver(self + "-resolver");
        handshakes = HelperThreads.create(self + "-handshake", HANDSHAKE_THREADS);
    }

    /** Returns the outbox for messages to the peer; null while there is no connection. May be called by any thread. */
    @Nullable
    SendQueue outbox(NodeId peer) {
        return outboxes.get(peer);
    }

    /** Writes what waits for each peer, as far as its socket accepts it. */
    void flush() {
        for (SendQueue outbox : outboxes.values()) {
            outbox.flush();
        }
    }

    Options options() {
        return options;
    }

    /** Returns null without certificates. */
    @Nullable
    Tls tls() {
        return credentials.tls();
    }

    Authentication.Shared forAuthentication() {
        return new Authentication.Shared(self, credentials, handshakes, maxGreetingBytes());
    }

    Credentials credentials() {
        return credentials;
    }

    int maxGreetingBytes() {
        return Math.min(Wire.MAX_GREETING_BYTES, options.maxFrameBytes());
    }

    NodeId self() {
        return self;
    }

    Backend backend() {
        return backend;
    }

    EventLoop loop() {
        return loop;
    }

    boolean isClosing() {
        return closing;
    }

    /** Returns whether this node decides which connection the pair uses. */
    boolean decidesFor(NodeId peer) {
        return self.compareTo(peer) < 0;
    }

    Peer peer(NodeId id) {
        return peers.computeIfAbsent(id, key -> new Peer(this, key));
    }

    /** Sets the peers to connect to, in place of the previous ones. */
    void connectTo(Map<NodeId, InetSocketAddress> wanted) {
        if (closing) {
            return;
        }
        for (NodeId id : List.copyOf(named)) {
            if (!wanted.containsKey(id)) {
                dismiss(id);
            }
        }
        wanted.forEach((id, address) -> {
            if (!id.equals(self)) {
                named.add(id);
                Peer peer = peer(id);
                boolean moved = !address.equals(peer.dial().target());
                peer.dial().target(address);
                if (moved && isOfAnotherApplication(peer.process())) {
                    // Groups may still be joined, so only the answer shows whether another process is announced.
                    peer.dial().begin();
                } else {
                    peer.dialIfAlone();
                }
            }
        });
    }

    /**
     * Ends the connections with a peer that is no longer named. It is accepted if it connects again, because a node
     * that does not vote needs a connection to register.
     */
    private void dismiss(NodeId id) {
        String reason = self + " is not to be connected with " + id + " any more";
        named.remove(id);
        peer(id).dismiss(reason);
        for (Connection connection : List.copyOf(connections)) {
            Hello hello = connection.hello();
            if (hello != null && hello.node().equals(id)) {
                connection.refuse(reason);
            }
        }
        forgetIfUnused(id);
    }

    // ---- outgoing

    ChannelFuture connect(InetSocketAddress to, Peer peer) {
        return dialer.clone()
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        new Connection(Hub.this, channel, peer);
                    }
                })
                .connect(to);
    }

    /** Opens a connection that sends nothing, not even TCP's keep-alive probes, and discards what arrives. */
    ChannelFuture connectIdle(InetSocketAddress to) {
        return dialer.clone()
                .option(ChannelOption.SO_KEEPALIVE, false)
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                        LOG.debug("{}: the idle connection to {} is lost", self, to, failure);
                        context.close();
                    }
                })
                .connect(to);
    }

    void resolve(InetSocketAddress unresolved, Consumer<InetSocketAddress> onLoop) {
        resolver.resolve(unresolved, resolved -> passOn(resolved, onLoop));
    }

    /** Greets a node at a resolved address, without establishing a connection. */
    void probe(InetSocketAddress at, NodeId addressee, Consumer<Probe.Answer> onLoop) {
        Probe.ask(this, dialer, at, greeting(), addressee).thenAccept(answer -> passOn(answer, onLoop));
    }

    /** Completes with the greeting of the node at an address; see {@link NettyTransport#greetingAt}. */
    void findGreeting(NodeId node, InetSocketAddress at, CompletableFuture<Optional<Hello>> found) {
        Consumer<InetSocketAddress> ask = resolved -> {
            if (closing || resolved.isUnresolved()) {
                found.complete(Optional.empty());
                return;
            }
            Hello own = greeting();
            Probe.ask(this, dialer, resolved, new Hello(own.cluster(), self, own.incarnation(), Map.of()), node)
                    .thenAccept(answer -> found.complete(Optional.ofNullable(answer.hello())));
        };
        if (at.isUnresolved() && !closing) {
            resolve(at, ask);
        } else {
            ask.accept(at);
        }
    }

    /** Refuses the established connection with a peer. */
    void reject(NodeId id, String reason) {
        for (Connection connection : List.copyOf(connections)) {
            if (connection.isStanding() && connection.greetedHello().node().equals(id)) {
                connection.refuse(reason);
                rejected(id, "refused by this node: " + reason, connection.channel());
            }
        }
    }

    private <T> void passOn(T result, Consumer<T> onLoop) {
        try {
            loop.execute(() -> onLoop.accept(result));
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: closed before {} arrived", self, result);
        }
    }

    void dialFailed(NodeId peer, String cause) {
        if (logGate.opens("dial " + peer, System.nanoTime())) {
            LOG.info("{}: cannot reach {}: {}", self, peer, cause);
        }
    }

    void cannotDialBack(NodeId peer, InetSocketAddress at) {
        LOG.warn(
                "{}: cannot reach {}: it is connected, but does not answer at {}. Until it does, only time-outs detect"
                        + " its end, and two such nodes cannot connect. Allow connections to that address, or correct"
                        + " its handover.transport.advertised-host, the voters setting or the name server",
                self,
                peer,
                at);
    }

    void handshakeTimedOut(NodeId peer, String reason) {
        if (logGate.opens("handshake " + peer, System.nanoTime())) {
            LOG.warn(
                    "{}: no connection with {}: {}. One of the two hangs, or lacks processor time. Raise its CPU limit."
                            + " If you build the NettyTransport yourself, you can also raise handshakeTimeout on both",
                    self,
                    peer,
                    reason);
        }
    }

    void refused(NodeId peer) {
        LOG.debug("{}: nobody listens at the address of {}", self, peer);
        listener.refused(peer);
    }

    // ---- two processes with one id

    /** Completes with whether another process answers at this address as this node. */
    void findDuplicate(InetSocketAddress at, CompletableFuture<Boolean> found) {
        if (closing) {
            found.complete(false);
        } else if (at.isUnresolved()) {
            resolve(at, resolved -> {
                if (resolved.isUnresolved()) {
                    found.complete(false);
                } else {
                    findDuplicate(resolved, found);
                }
            });
        } else {
            Probe.ask(this, dialer, at, greeting(), self)
                    .thenAccept(answer -> found.complete(answer.refusal().startsWith(refusalOfOwnId(self))));
        }
    }

    /**
     * Returns the text with which this node refuses a greeting in its own name. It is the same in every release,
     * because {@link #findDuplicate} looks for it.
     */
    static String refusalOfOwnId(NodeId self) {
        return "the id " + self + " is this node's own";
    }

    /** Returns whether this process has dialled itself while it looked for another process with its id. */
    boolean isOwnProbe(Greeting greeting) {
        return greeting.speaker().equals(self) && greeting.addressee().equals(self) && isThisProcess(greeting.hello());
    }

    /**
     * Returns the refusal if this greeting comes from a second process with the id of a running one; otherwise null.
     */
    private @Nullable String duplicateOf(Hello hello, Channel channel) {
        Peer peer = peers.get(hello.node());
        Connection running = peer == null ? null : peer.connectionOfOther(hello);
        if (running == null) {
            return null;
        }
        String both = running.channel().remoteAddress() + " and " + channel.remoteAddress();
        listener.duplicate(hello.node(), "two processes run as node " + hello.node() + ", and connect from " + both);
        if (isOfAnotherApplication(running.hello()) && !isOfAnotherApplication(hello)) {
            return null;
        }
        return "the id " + hello.node() + " is in use by another process, which is connected from "
                + running.channel().remoteAddress()
                + ". Node ids must be unique: give this process another id and a data directory of its own, or stop the other one";
    }

    /** Returns whether the process has joined groups, but none of the groups of this node. */
    private boolean isOfAnotherApplication(@Nullable Hello hello) {
        return hello != null
                && !hello.groups().isEmpty()
                && Collections.disjoint(
                        hello.groups().keySet(), listener.hello().groups().keySet());
    }

    // ---- handshakes

    /** Registers a connection that has just opened; returns false if it cannot be kept. */
    boolean opened(Connection connection) {
        if (closing) {
            return false;
        }
        if (connection.dialled() == null) {
            long unfinished = connections.stream()
                    .filter(c -> !c.isStanding() && c.dialled() == null && !idle.contains(c))
                    .count();
            if (unfinished >= MAX_HANDSHAKES && !closeOldestUnproven()) {
                stranger(connection.channel(), "more than " + MAX_HANDSHAKES + " unfinished handshakes");
                return false;
            }
            if (unfinished >= FEW_HANDSHAKES && !OpenFiles.hasRoomForConnection()) {
                stranger(connection.channel(), "few file descriptors are left" + OpenFiles.remedy());
                return false;
            }
        }
        connections.add(connection);
        return true;
    }

    /**
     * Keeps a connection on which nothing has arrived, because it may be a peer's {@link IdleConnection}. A peer has
     * two while it renews its own. The oldest gives way, so a stranger's or that of a vanished host does not stay.
     */
    void keepIdle(Connection connection) {
        idle.add(connection);
        while (idle.size() > 2 * peers.size()) {
            idle.iterator().next().close("more connections are idle than the peers need");
        }
    }

    /** Makes room for a handshake, so that silent strangers cannot keep peers out. Returns whether it has. */
    private boolean closeOldestUnproven() {
        for (Connection connection : connections) {
            if (connection.dialled() == null && connection.isUnproven()) {
                String reason = "it is not authenticated yet, and " + MAX_HANDSHAKES + " handshakes are unfinished";
                stranger(connection.channel(), reason);
                connection.close(reason);
                return true;
            }
        }
        return false;
    }

    /** Returns the answer to an inquiry, as lines of {@code name=value}. */
    String directions() {
        return "node=" + self + "\ncluster=" + greeting().cluster() + "\nstore=" + listener.storeOptions();
    }

    Hello greeting() {
        return listener.hello();
    }

    /** Passes the greeting on when the listener is ready to judge it, which is usually at once. */
    void examine(Greeting greeting, Consumer<Greeting> onLoop) {
        Hello hello = greeting.hello();
        CompletableFuture<?> examined = hello == null ? null : listener.examine(hello);
        if (examined == null || examined.isDone()) {
            onLoop.accept(greeting);
        } else {
            examined.whenComplete((result, failure) -> passOn(greeting, onLoop));
        }
    }

    /** Returns why the greeting is refused; null if it is accepted. */
    @Nullable
    String refusalOf(Greeting greeting, @Nullable Peer dialled, Channel channel) {
        NodeId speaker = greeting.speaker();
        if (speaker.equals(self) && !greeting.addressee().equals(self) && isThisProcess(greeting.hello())) {
            return "this is node " + self + ", not " + greeting.addressee()
                    + ": it has dialled itself. After a restart on the same port, that is harmless."
                    + " Otherwise, " + greeting.addressee()
                    + " announces an address that leads to this host, such as localhost."
                    + " Have that node listen on, or advertise, an address by which other hosts reach it."
                    + " If there is no such node, correct its name in the voters setting";
        }
        if (!greeting.addressee().equals(self)) {
            return "this is node " + self + ", not " + greeting.addressee()
                    + ": the address is an old or a wrong one, or the name is misspelt in the voters or otherSite setting";
        }
        if (speaker.equals(self)) {
            return refuseOwnId(channel);
        }
        if (dialled != null && !speaker.equals(dialled.id())) {
            return "node " + speaker + " answered where " + dialled.id()
                    + " was dialled: the address is an old or a wrong one";
        }
        Hello hello = greeting.hello();
        if (hello == null) {
            return speaker + " speaks protocol versions " + greeting.lowestVersion() + " to "
                    + greeting.highestVersion() + ", " + self + " speaks " + Wire.LOWEST_VERSION + " to "
                    + Wire.HIGHEST_VERSION + ": upgrade the older one";
        }
        String refusal = listener.refusalOf(hello);
        return refusal == null ? duplicateOf(hello, channel) : refusal;
    }

    /** Reports another process with this node's id, and returns the refusal. */
    private String refuseOwnId(Channel channel) {
        listener.duplicate(
                self,
                "two processes run as node " + self + ": this one, and one that connects from "
                        + channel.remoteAddress());
        return refusalOfOwnId(self) + ": ids must be unique, rename one of the two";
    }

    private boolean isThisProcess(@Nullable Hello hello) {
        return hello != null && hello.incarnation().equals(listener.hello().incarnation());
    }

    /** Reports that one of the two sides has refused the other. */
    void rejected(NodeId peer, String reason, Channel channel) {
        if (logGate.opens("rejected " + peer + reason, System.nanoTime())) {
            LOG.warn("{}: no connection with {} at {}: {}", self, peer, channel.remoteAddress(), reason);
        }
        listener.rejected(peer, reason);
    }

    /** Logs that a connection was closed before the other side had said which node it is. */
    void stranger(Channel channel, String reason) {
        if (logGate.opens("stranger", System.nanoTime())) {
            LOG.warn("{}: closed a connection from {}: {}", self, channel.remoteAddress(), reason);
        }
    }

    /** Logs an error of this side, not of the peer. */
    void failed(Connection connection, Throwable failure) {
        if (logGate.opens("failed " + failure, System.nanoTime())) {
            LOG.error("{}: connection {} failed", self, connection, failure);
        }
    }

    // ---- connections

    void established(NodeId peer, Connection connection) {
        Hello hello = connection.hello();
        if (hello == null) {
            throw new IllegalStateException("connection " + connection + " without a greeting");
        }
        new Line("{}: connected with {} ({})", self, peer, connection).run();
        outboxes.put(peer, connection.outbox());
        listener.connected(hello);
    }

    void lost(NodeId peer, Connection connection, String reason) {
        outboxes.remove(peer, connection.outbox());
        listener.disconnected(peer, reason);
    }

    /**
     * A log line about a connection, which can be written after the next dial. It needs no lambda, and there is one
     * class for all cases. A failover begins with the loss of a connection, and linking a lambda or loading a class
     * takes longer than the dial.
     */
    private record Line(String format, NodeId self, NodeId peer, Object detail) implements Runnable {
        @Override
        public void run() {
            LOG.info(format, self, peer, detail);
        }
    }

    /** Handles the end of a connection, whether it was established or not. */
    void ended(Connection connection, boolean stood, String reason, boolean rejected) {
        connections.remove(connection);
        idle.remove(connection);
        Hello hello = connection.hello();
        Peer dialled = connection.dialled();
        Peer peer = hello == null ? dialled : peers.get(hello.node());
        if (stood && peer != null) {
            peer.lost(connection, reason, rejected);
            loop.execute(new Line("{}: connection with {} is gone: {}", self, peer.id(), reason));
        } else {
            LOG.debug("{}: handshake {} ended: {}", self, connection, reason);
            if (peer != null) {
                peer.endedEarly(connection);
            }
            if (dialled != null) {
                dialled.dial().ended(connection, rejected);
            }
        }
        if (peer != null) {
            forgetIfUnused(peer.id());
        }
    }

    boolean received(Envelope envelope) {
        return listener.received(envelope);
    }

    /** Reports that a part of a message has arrived. */
    void receiving(NodeId peer) {
        listener.receiving(peer);
    }

    void receivedAll() {
        listener.receivedAll();
    }

    /**
     * Closes all connections and notifies the listener, which is not called afterwards. The returned channels are still
     * being closed.
     */
    List<Channel> closeConnections() {
        closing = true;
        resolver.close();
        handshakes.shutdown();
        peers.values().forEach(peer -> peer.dial().stop(null));
        List<Channel> channels = new ArrayList<>();
        for (Connection connection : List.copyOf(connections)) {
            channels.add(connection.channel());
            connection.closeGently("node " + self + " is closing");
        }
        listener.silence();
        return channels;
    }

    private void forgetIfUnused(NodeId id) {
        Peer peer = peers.get(id);
        if (peer != null && !named.contains(id) && !peer.hasConnection()) {
            peer.dial().stop(null);
            peers.remove(id);
        }
    }
}
