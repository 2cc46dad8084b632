package dev.handover.netty;

import dev.handover.Expiring;
import dev.handover.NodeId;
import dev.handover.internal.Timers;
import dev.handover.logging.internal.Loggers;
import dev.handover.netty.internal.AcceptGuard;
import dev.handover.netty.internal.NettyVersion;
import dev.handover.netty.internal.PortErrors;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.transport.TransportListener;
import dev.handover.replication.transport.internal.PeerTrust;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries the messages of all groups over TCP, with one connection for each pair of nodes:
 *
 * <pre>{@code
 * NettyTransport.listen() // at the node's address in the voters' list; otherwise all interfaces, a free port
 * NettyTransport.listen("10.0.0.1", 7101)
 * NettyTransport.builder("0.0.0.0", 7101).advertisedAddress("orders-1.example.com", 7101).build()
 * }</pre>
 *
 * <p>One daemon thread, {@code <node>-transport}, reads, writes and calls the {@link TransportListener}. So the
 * listener gets one call at a time for all peers. The transport uses epoll on Linux, and the JDK's selectors elsewhere.
 * Only {@link #start} and {@link #close} block.
 *
 * <p>All connections use mutual TLS. Each process makes its own key, and announces it in the database or ZooKeeper.
 * Voters and second sites share no such store, so they need a {@linkplain Builder#secret secret} or {@linkplain
 * Builder#tls certificates}.
 */
public final class NettyTransport implements Transport, Expiring {
    private static final Logger LOG = Loggers.of(NettyTransport.class);
    private static final int BACKLOG = 128;
    /**
     * Number of descriptors below that of the listening socket. They are enough for the connections with peers, and for
     * what else the process opens at its start.
     */
    private static final int DESCRIPTORS_BELOW = 64;

    private static final WriteBufferWaterMark ENCODED_AHEAD = new WriteBufferWaterMark(256 << 10, 1 << 20);

    @SuppressWarnings("deprecation") // Netty 4.1 has only this name
    private static final ChannelOption<RecvByteBufAllocator> RECEIVE_BUFFERS = ChannelOption.RCVBUF_ALLOCATOR;

    private static final long LOG_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Additional time for the end of the thread, after the time that connections have to close. */
    private static final long CLOSE_SLACK_MILLIS = 2000;

    private final Options options;
    private final @Nullable String secret;
    private final LogGate logGate = new LogGate(LOG_AGAIN_NANOS);
    private volatile @Nullable Running running;
    private boolean closeBegun;

    private record Running(
            NodeId self, EventLoop loop, LoopThread thread, Hub hub, Channel server, InetSocketAddress address) {}

    private @Nullable TlsOptions renewed;
    private @Nullable CertificateMonitor watch;
    private @Nullable PeerTrust trust;
    private @Nullable InetSocketAddress defaultAddress;
    private Supplier<CompletableFuture<SortedMap<String, String>>> storeServers =
            () -> CompletableFuture.completedFuture(new TreeMap<>());

    private NettyTransport(Options options, @Nullable String secret) {
        this.secret = secret;
        this.options = options;
    }

    /**
     * Returns a transport that chooses its address:
     *
     * <ul>
     *   <li>A voter listens at the host and port that the list of voters has for it, and on no other interface.
     *   <li>With the voters {@code self}, or with all voters on loopback, a node that the list does not name listens on
     *       loopback, at a free port.
     *   <li>Any other node listens on all interfaces, at a free port. The others find it in the configuration store.
     * </ul>
     *
     * <p>On all interfaces, it announces the host's only address besides loopback and link-local ones. Of several, it
     * announces the one that routes to the configuration store, or else the only IPv4 address, or else loopback if the
     * store is on this host. If none of these applies, the node does not start: set {@link Builder#advertisedAddress}
     * then.
     */
    public static NettyTransport listen() {
        return builder().build();
    }

    /**
     * Returns a builder for a transport that chooses its address, see {@link #listen()}. With a {@link Builder#port} or
     * an {@link Builder#advertisedAddress}, it always listens on all interfaces.
     */
    public static Builder builder() {
        return new Builder(null, 0);
    }

    /**
     * Returns a transport with default settings. It opens its port when the node starts.
     *
     * @param host name or address of one of this host's interfaces, at which the other nodes can reach it. To listen on
     *     all interfaces, use {@link #builder()} with a port
     * @param port 0 to 65535; with 0 the system chooses a free one, see {@link #address()}
     * @throws IllegalArgumentException if the port is out of range, or the host stands for all interfaces
     */
    public static NettyTransport listen(String host, int port) {
        return builder(host, port).build();
    }

    /** Returns a builder for a transport that listens at this address, see {@link #listen(String, int)}. */
    public static Builder builder(String host, int port) {
        return new Builder(Objects.requireNonNull(host, "host"), port);
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if it was started before
     * @throws IllegalArgumentException if the argument is not the object that a node has passed
     */
    @Override
    public synchronized boolean requireSecret(Supplier<List<byte[]>> valid) {
        if (running != null) {
            throw new IllegalStateException(this + " was started before, without this secret: build a new one");
        }
        if (!(valid instanceof PeerTrust ofNode)) {
            throw new IllegalArgumentException("pass the argument of Transport.requireSecret on unchanged");
        }
        trust = ofNode;
        return true;
    }

    @Override
    public synchronized void storeServers(Supplier<CompletableFuture<SortedMap<String, String>>> servers) {
        storeServers = servers;
    }

    @Override
    public synchronized void defaultAddress(InetSocketAddress address) {
        defaultAddress = address;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IOException if it cannot listen there or choose an address to announce, if the JVM forbids TLS 1.3, or if
     *     this node's own certificate has expired or belongs to another node; the message names the cause
     * @throws IllegalArgumentException if the node needs a {@linkplain Builder#secret secret}, and has none
     * @throws IllegalStateException if it was started or closed before
     */
    @Override
    public synchronized void start(NodeId self, TransportListener listener) throws IOException {
        if (closeBegun || running != null) {
            throw new IllegalStateException(
                    "the transport of " + self + " was started or closed before: build a new one");
        }
        TlsOptions secured = renewed == null ? options.tls() : renewed;
        InetSocketAddress listening = options.listening(defaultAddress);
        Credentials credentials = Credentials.of(self, secured, trust, secret, listening);
        Tls tls = credentials.tls();
        InetSocketAddress advertised = options.advertised();
        if (advertised == null && options.host() == null) {
            advertised = options.takesHostOf(defaultAddress)
                    ? defaultAddress
                    : InetSocketAddress.createUnresolved(HostNetwork.addressOf(self, storeServers), 0);
        }
        Backend backend = options.nativeTransport() ? Backend.best() : Backend.NIO;
        if (options.nativeTransport() && backend == Backend.NIO) {
            LOG.debug("{}: no epoll here, using the JDK's selectors", self, Epoll.unavailabilityCause());
        }
        LoopThread thread = new LoopThread(self + "-transport");
        EventLoop loop = backend.newLoop(thread);
        GuardedListener guarded = new GuardedListener(self, listener);
        Hub hub = new Hub(self, options, credentials, backend, loop, dialer(backend, loop), guarded);
        ChannelFuture bound = bind(acceptor(self, backend, loop, hub), listening);
        if (!bound.isSuccess()) {
            loop.shutdownGracefully(0, CLOSE_SLACK_MILLIS, TimeUnit.MILLISECONDS);
            thread.awaitEnd(TimeUnit.MILLISECONDS.toNanos(CLOSE_SLACK_MILLIS));
            throw cannotListen(self, listening, bound.cause());
        }
        Channel server = bound.channel();
        InetSocketAddress local = (InetSocketAddress) server.localAddress();
        InetSocketAddress address = reachableAt(local, advertised);
        running = new Running(self, loop, thread, hub, server, address);
        String lossReason = "its thread " + self // built now, because there may be no memory for it later
                + "-transport has ended by an error, probably because the process has no memory left"
                + " (OutOfMemoryError)";
        thread.whenLost(() -> guarded.lost(lossReason));
        if (tls != null && secured != null) {
            watch = new CertificateMonitor(self.value(), tls, secured.checkFilesEvery());
        }
        LOG.info(
                "{}: listening on {} ({}{}), reachable at {}",
                self,
                local,
                backend,
                tls == null && credentials.keys() == null ? "" : ", TLS",
                NetUtil.toSocketAddressString(address.getHostString(), address.getPort()));
    }

    private IOException cannotListen(NodeId self, InetSocketAddress listening, Throwable cause) {
        IOException failure = PortErrors.cannotListen("node " + self, listening, cause);
        return options.takesHostOf(defaultAddress) && listening.getPort() != 0
                ? new IOException(
                        failure.getMessage() + ". The address is that of " + self + " in the list of voters. If it is"
                                + " translated, listen on all interfaces: NettyTransport.builder().advertisedAddress(\""
                                + listening.getHostString() + "\", " + listening.getPort() + ")",
                        cause)
                : failure;
    }

    private Bootstrap dialer(Backend backend, EventLoop loop) {
        return new Bootstrap()
                .group(loop)
                .channelFactory(backend::newSocket)
                .disableResolver()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        options.connectTimeout().toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(RECEIVE_BUFFERS, receiveBuffers())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, ENCODED_AHEAD);
    }

    private ServerBootstrap acceptor(NodeId self, Backend backend, EventLoop loop, Hub hub) {
        return new ServerBootstrap()
                .group(loop, loop)
                .channelFactory(backend::newListener)
                .handler(new AcceptGuard("the transport of " + self))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true) // the last process may have left connections in TIME_WAIT
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(RECEIVE_BUFFERS, receiveBuffers())
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, ENCODED_AHEAD)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        new Connection(hub, channel, null);
                    }
                });
    }

    private static ChannelFuture bind(ServerBootstrap acceptor, InetSocketAddress listening) throws IOException {
        LowDescriptors forConnections = new LowDescriptors(DESCRIPTORS_BELOW);
        try {
            return acceptor.bind(listening).awaitUninterruptibly();
        } finally {
            forConnections.close();
        }
    }

    /** Returns the advertised address, or the local one if there is none. */
    private static InetSocketAddress reachableAt(InetSocketAddress local, @Nullable InetSocketAddress advertised) {
        return advertised == null
                ? local
                : InetSocketAddress.createUnresolved(
                        advertised.getHostString(), advertised.getPort() == 0 ? local.getPort() : advertised.getPort());
    }

    /** {@inheritDoc} It takes at most both time-outs of {@link Builder#handshakeTimeout}, by default 32 s. */
    @Override
    public CompletableFuture<Boolean> hasDuplicateAt(InetSocketAddress address) {
        Running now = started();
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        if (!execute(now, () -> now.hub().findDuplicate(address, found))) {
            found.complete(false);
        }
        return withinHandshake(found, false);
    }

    @Override
    public CompletableFuture<Optional<Hello>> greetingAt(NodeId node, InetSocketAddress address) {
        Running now = started();
        CompletableFuture<Optional<Hello>> found = new CompletableFuture<>();
        if (!execute(now, () -> now.hub().findGreeting(node, address, found))) {
            found.complete(Optional.empty());
        }
        return withinHandshake(found, Optional.empty());
    }

    private <T> CompletableFuture<T> withinHandshake(CompletableFuture<T> answer, T otherwise) {
        Duration limit = options.connectTimeout().plus(options.handshakeTimeout());
        return Timers.SHARED.completeOnTimeout(answer, otherwise, limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void reject(NodeId peer, String reason) {
        Running now = started();
        execute(now, () -> now.hub().reject(peer, reason));
    }

    private AdaptiveRecvByteBufAllocator receiveBuffers() {
        return new AdaptiveRecvByteBufAllocator(1 << 10, 16 << 10, 256 << 10);
    }

    /**
     * Uses other certificates for connections that begin from now on; present connections continue. This is for
     * certificates that do not come from {@linkplain TlsOptions#pem files}, which are reloaded automatically. May be
     * called from any thread.
     *
     * @throws IOException if this node's certificate has expired or belongs to another node; nothing has changed then
     * @throws IllegalStateException if this transport was built without TLS
     */
    public synchronized void renew(TlsOptions tls) throws IOException {
        Running now = running;
        if (options.tls() == null) {
            throw new IllegalStateException(
                    "this transport has no TLS: set Builder.tls before it starts, on all nodes");
        }
        Tls current = now == null ? null : now.hub().tls();
        if (current != null) {
            current.renew(tls);
        }
        renewed = tls;
    }

    /**
     * {@inheritDoc} This is the advertised address if there is one (unresolved), and otherwise the one it listens on.
     */
    @Override
    public InetSocketAddress address() {
        return started().address();
    }

    /** Returns when the certificates end that new connections use; nothing without TLS, and before the start. */
    @Override
    public List<Expiry> expiries() {
        Running now = running;
        Tls current = now == null ? null : now.hub().tls();
        return current == null ? List.of() : current.options().expiries("between the nodes");
    }

    @Override
    public int protocolVersion() {
        return Wire.HIGHEST_VERSION;
    }

    /**
     * Returns the maximal size of a frame, in bytes. A message is a few dozen bytes longer than its payloads, and about
     * 60 bytes for each entry.
     */
    @Override
    public int maxFrameBytes() {
        return options.maxFrameBytes();
    }

    /**
     * {@inheritDoc} This node itself may be among them and is ignored. An unresolved address is resolved for every
     * attempt, on another thread. A peer that leaves the map is disconnected. Peers that are not in the map are
     * accepted when they connect, unless the listener refuses them.
     */
    @Override
    public void connectTo(Map<NodeId, InetSocketAddress> peers) {
        Running now = started();
        Map<NodeId, InetSocketAddress> copy = new TreeMap<>(peers);
        execute(now, () -> now.hub().connectTo(copy));
    }

    /**
     * {@inheritDoc} A message longer than {@link #maxFrameBytes} is dropped too, which is logged as an error.
     *
     * @throws IllegalArgumentException if the envelope names another node than this one as its sender
     */
    @Override
    public boolean send(NodeId to, Envelope envelope) {
        return send(to, envelope, null);
    }

    @Override
    public boolean send(NodeId to, Envelope envelope, @Nullable Runnable copied) {
        Running now = started();
        if (!envelope.from().node().equals(now.self())) {
            throw new IllegalArgumentException(
                    "message from " + envelope.from() + " cannot be sent by node " + now.self());
        }
        SendQueue outbox = now.hub().outbox(to);
        if (outbox == null) {
            return false;
        }
        long messageBytes = MessageCodec.size(envelope.message());
        if (messageBytes + Wire.MESSAGE_HEAD_BYTES - Wire.LENGTH_BYTES > options.maxFrameBytes()) {
            tooLong(now, to, envelope, messageBytes);
            return false;
        }
        return outbox.offer(envelope, messageBytes, copied);
    }

    /** {@inheritDoc} It runs after the reads and writes in progress. */
    @Override
    public boolean execute(Runnable task) {
        Running now = running;
        return now != null && execute(now, task);
    }

    @Override
    public void flush() {
        Running now = running;
        if (now != null && now.loop().inEventLoop()) {
            now.hub().flush();
        }
    }

    private void tooLong(Running now, NodeId to, Envelope envelope, long messageBytes) {
        String type = envelope.message().getClass().getSimpleName();
        synchronized (logGate) {
            if (logGate.opens(to + type, System.nanoTime())) {
                LOG.error(
                        "{} {}: {} for {} takes {} bytes and cannot be sent, maxFrameBytes is {}: raise it on "
                                + "all nodes, or send smaller commands",
                        envelope.group(),
                        now.self(),
                        type,
                        to,
                        messageBytes,
                        options.maxFrameBytes());
            }
        }
    }

    /**
     * {@inheritDoc} Messages that were sent before are still written, if the peers accept them within the close
     * time-out (default one second). Every connected peer is reported as disconnected, and the listener is not called
     * after that. When the listener itself calls this method, it returns before everything is closed.
     */
    @Override
    public void close() {
        Running now;
        boolean first;
        synchronized (this) {
            first = !closeBegun;
            closeBegun = true;
            now = running;
            if (watch != null) {
                watch.close();
            }
        }
        if (now == null) {
            return;
        }
        if (first) {
            now.thread().whenLost(null);
            execute(now, () -> closeOnLoop(now));
        }
        if (now.loop().inEventLoop()) {
            return;
        }
        if (!now.thread()
                .awaitEnd(options.closeTimeout().toNanos() + TimeUnit.MILLISECONDS.toNanos(CLOSE_SLACK_MILLIS))) {
            LOG.error("{}: the transport's thread has not ended in time; is a listener blocking it?", now.self());
        }
    }

    private void closeOnLoop(Running now) {
        List<Channel> channels = now.hub().closeConnections();
        CompletableFuture<?>[] gone = channels.stream()
                .map(channel -> {
                    CompletableFuture<Void> future = new CompletableFuture<>();
                    channel.closeFuture().addListener(ignored -> future.complete(null));
                    return future;
                })
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(gone)
                .whenComplete((ignored, failure) -> now.server().close().addListener(done -> {
                    LOG.info("{}: closed, {} is free", now.self(), now.server().localAddress());
                    now.loop().shutdownGracefully(0, CLOSE_SLACK_MILLIS, TimeUnit.MILLISECONDS);
                }));
    }

    private static boolean execute(Running now, Runnable task) {
        try {
            now.loop().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: closed already", now.self());
            return false;
        }
    }

    @Override
    public String toString() {
        Running now = running;
        return "NettyTransport["
                + (now == null
                        ? Objects.requireNonNullElse(options.host(), "*") + ":" + options.port() + ", not started"
                        : now.self() + " at " + now.address())
                + "]";
    }

    private Running started() {
        Running now = running;
        if (now == null) {
            synchronized (this) { // a peer can connect, and be answered, before start has returned
                now = running;
            }
        }
        if (now == null) {
            throw new IllegalStateException("the transport was not started");
        }
        return now;
    }

    /** Settings of a {@link NettyTransport}. The defaults suit nodes in one data centre. */
    public static final class Builder {
        private static final int MIN_FRAME_BYTES = 4096;
        private static final int MAX_FRAME_BYTES = 1 << 30;
        private static final Duration MIN = Duration.ofMillis(1);
        private static final Duration MAX = Duration.ofSeconds(60);

        private final @Nullable String host;
        private int port;
        private @Nullable InetSocketAddress advertised;
        private int maxFrameBytes = 16 << 20;
        private long maxQueuedBytes = 64L << 20;
        private Duration connectTimeout = Duration.ofSeconds(2);
        private Duration handshakeTimeout = Duration.ofSeconds(30);
        private Duration silenceTimeout = Duration.ofSeconds(5);
        private Duration firstRedial = Duration.ofMillis(1);
        private Duration maxRedial = Duration.ofMillis(250);
        private Duration rejectedRedial = Duration.ofSeconds(1);
        private Duration closeTimeout = Duration.ofSeconds(1);
        private boolean nativeTransport = true;
        private @Nullable TlsOptions tls;
        private @Nullable String secret;

        private Builder(@Nullable String host, int port) {
            this.host = host;
            this.port = port;
        }

        /** Sets the port to listen at, for example the one that a firewall opens; 0 for a free one. */
        public Builder port(int number) {
            port = number;
            return this;
        }

        /**
         * Sets the address at which other nodes connect to this one, if it differs from the one it listens on: behind
         * address translation, or when listening on all interfaces.
         *
         * @param port 0 for the port that it listens on
         */
        public Builder advertisedAddress(String host, int port) {
            advertised = InetSocketAddress.createUnresolved(host, port);
            return this;
        }

        /**
         * Sets the maximal size of a frame, in bytes; default 16 MiB, from 4 KiB to 1 GiB. It must be the same on all
         * nodes. Too small: longer commands cannot be replicated; too big: a broken or hostile peer can make this node
         * use that much memory for each connection.
         */
        public Builder maxFrameBytes(int bytes) {
            maxFrameBytes = bytes;
            return this;
        }

        /**
         * Sets how many bytes can wait for each peer; default 64 MiB, at least two frames. Too small: a short stall of
         * the peer loses messages, which must be sent again; too big: a peer that does not read costs that much memory.
         */
        public Builder maxQueuedBytes(long bytes) {
            maxQueuedBytes = bytes;
            return this;
        }

        /**
         * Sets the time-out for connecting, and again for the handshake after it; at most 60 s. The default is 2 s,
         * and 30 s for the handshake. Too small: busy nodes cannot connect to each other.
         */
        public Builder handshakeTimeout(Duration timeout) {
            handshakeTimeout = timeout;
            connectTimeout = timeout;
            return this;
        }

        /**
         * Sets after how much silence a connection is closed and opened again; default 5 s. An idle node sends a
         * message four times as often. Too small: long pauses of a process close its connections; too big: after a
         * network partition, a connection may wait that long for TCP's slow retransmissions.
         */
        public Builder silenceTimeout(Duration timeout) {
            silenceTimeout = timeout;
            return this;
        }

        /**
         * Sets the pauses between failed attempts to connect; default 1 ms and 250 ms. They double from the first to
         * the longest, and vary by a quarter. If a peer was connected and now refuses, its process has ended: the next
         * attempt is made after a quarter of the longest pause at the earliest.
         */
        public Builder redial(Duration first, Duration longest) {
            firstRedial = first;
            maxRedial = longest;
            return this;
        }

        /** Sets the pause after a refused handshake with a peer; default 1 s. */
        public Builder rejectedRedial(Duration pause) {
            rejectedRedial = pause;
            return this;
        }

        /** Sets how long {@link NettyTransport#close} waits until peers have accepted earlier messages; default 1 s. */
        public Builder closeTimeout(Duration timeout) {
            closeTimeout = timeout;
            return this;
        }

        /** Sets whether to use epoll on Linux; default true. */
        public Builder nativeTransport(boolean use) {
            nativeTransport = use;
            return this;
        }

        /**
         * Sets the secret by which voters and the nodes of two sites recognise each other: at least 32 random
         * characters, the same on all nodes. The default is the environment variable {@code HANDOVER_SECRET}. Other
         * clusters need none, and neither do nodes with {@link #tls}, or the voter {@code self} on loopback.
         */
        public Builder secret(String text) {
            secret = Objects.requireNonNull(text, "secret");
            return this;
        }

        /**
         * Admits only nodes with a certificate of your authority, in place of the keys that processes make themselves.
         * Set it on all nodes or on none.
         */
        public Builder tls(TlsOptions how) {
            tls = Objects.requireNonNull(how, "how");
            return this;
        }

        /**
         * Returns the transport, which opens nothing before {@link NettyTransport#start}.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message names it
         * @throws IllegalStateException if the class path has a Netty that is too old, or a mixture; the message names
         *     the remedy
         */
        public NettyTransport build() {
            NettyVersion.check();
            checkPort("port", port);
            if (advertised != null) {
                checkPort("advertised port", advertised.getPort());
            } else if (host != null && isWildcard(host)) {
                throw new IllegalArgumentException("host '" + host
                        + "' stands for all interfaces, to which other nodes cannot connect: name one "
                        + "of them, or set advertisedAddress");
            }
            check(
                    maxFrameBytes >= MIN_FRAME_BYTES && maxFrameBytes <= MAX_FRAME_BYTES,
                    "maxFrameBytes " + maxFrameBytes + " is not in " + MIN_FRAME_BYTES + ".." + MAX_FRAME_BYTES);
            check(
                    maxQueuedBytes >= 2L * maxFrameBytes,
                    "maxQueuedBytes " + maxQueuedBytes + " is below two frames of maxFrameBytes " + maxFrameBytes);
            checkDuration("handshakeTimeout", handshakeTimeout);
            checkDuration("silenceTimeout", silenceTimeout);
            checkDuration("first redial pause", firstRedial);
            checkDuration("longest redial pause", maxRedial);
            checkDuration("rejectedRedial", rejectedRedial);
            checkDuration("closeTimeout", closeTimeout);
            check(
                    firstRedial.compareTo(maxRedial) <= 0,
                    "first redial pause " + firstRedial + " is above the longest, " + maxRedial);
            return new NettyTransport(
                    new Options(
                            host,
                            port,
                            advertised,
                            maxFrameBytes,
                            maxQueuedBytes,
                            connectTimeout,
                            handshakeTimeout,
                            silenceTimeout,
                            firstRedial,
                            maxRedial,
                            rejectedRedial,
                            closeTimeout,
                            nativeTransport,
                            tls),
                    secret);
        }

        private static boolean isWildcard(String host) {
            if (host.isEmpty() || host.equals("*")) {
                return true;
            }
            boolean literal = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
            if (!literal) {
                return false;
            }
            InetAddress address = new InetSocketAddress(host, 0).getAddress();
            return address != null && address.isAnyLocalAddress();
        }

        private static void checkPort(String name, int port) {
            check(port >= 0 && port <= 65535, name + " " + port + " is not in 0..65535");
        }

        private static void checkDuration(String name, Duration duration) {
            check(
                    duration.compareTo(MIN) >= 0 && duration.compareTo(MAX) <= 0,
                    name + " " + duration + " is not in 1 ms.." + MAX.toSeconds() + " s");
        }

        private static void check(boolean holds, String message) {
            if (!holds) {
                throw new IllegalArgumentException(message);
            }
        }
    }
}
