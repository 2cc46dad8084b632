package dev.handover.netty.ops;

import dev.handover.Registration;
import dev.handover.netty.internal.AcceptGuard;
import dev.handover.netty.internal.NettyVersion;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Gives clients one address: forwards each new connection to the leader, byte by byte.
 *
 * <pre>{@code
 * LeaderProxy proxy = LeaderProxy.builder(LeaderRoute.of(log, addresses::get)).listen("127.0.0.1", 6379).start();
 * }</pre>
 *
 * <p>While there is no leader or it does not answer, a new connection waits for {@link Builder#patience}, and nothing
 * is read from it. Each direction is read only as fast as the other side accepts it. Half-closed connections stay
 * half-closed, and an error on one side resets the other side. The proxy never sends anything twice: if the leader dies
 * before it answers, the client has to decide whether to repeat its request.
 *
 * <p>The proxy has one daemon thread. Closing it does not close the route.
 */
public final class LeaderProxy implements AutoCloseable {
    /**
     * Counters since the start of the proxy.
     *
     * @param open present connections of clients
     * @param accepted connections of clients
     * @param refused connections that were refused because there were too many, or too few file descriptors were left
     * @param abandoned connections for which no leader could be reached in time
     * @param deposed connections that were closed because another node leads
     * @param bytesToLeader payload from clients
     * @param bytesToClients payload from leaders
     */
    public record Stats(
            long open,
            long accepted,
            long refused,
            long abandoned,
            long deposed,
            long bytesToLeader,
            long bytesToClients) {}

    private static final WriteBufferWaterMark AHEAD = new WriteBufferWaterMark(32 << 10, 128 << 10);
    private static final int CONNECT_MILLIS = 1000;

    final LeaderRoute route;
    final long leaderWaitNanos;
    final Loop loop = new Loop("leader-proxy");
    final LongAdder abandoned = new LongAdder();
    final LongAdder bytesToLeader = new LongAdder();
    final LongAdder bytesToClients = new LongAdder();
    private final AcceptGuard guard = new AcceptGuard("the proxy to the leader");
    private final LongAdder accepted = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder deposed = new LongAdder();
    private final int maxConnections;
    private final @Nullable Duration closeDeposed;
    /** Used only on the event loop. */
    private final Set<ProxiedClient> clients = new HashSet<>();

    private volatile int open;
    private final Channel listener;
    private final Registration changes;

    private LeaderProxy(Builder options) throws IOException {
        route = options.route;
        leaderWaitNanos = options.patience.toNanos();
        maxConnections = options.maxConnections;
        closeDeposed = options.closeDeposed;
        try {
            listener = Loop.bind(
                    loop.acceptor(guard)
                            .option(ChannelOption.SO_REUSEADDR, true)
                            .childOption(ChannelOption.TCP_NODELAY, true)
                            .childOption(ChannelOption.AUTO_READ, false)
                            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, AHEAD)
                            .childHandler(new ChannelInitializer<>() {
                                @Override
                                protected void initChannel(Channel channel) {
                                    accept(channel);
                                }
                            }),
                    options.address,
                    "the proxy to the leader");
        } catch (IOException | RuntimeException e) {
            loop.end();
            throw e;
        }
        changes = route.listen(() -> loop.one().execute(this::changed));
    }

    /** Returns a builder for a proxy with this route. */
    public static Builder builder(LeaderRoute route) {
        return new Builder(route);
    }

    /** Returns the address on which it listens, with the actual port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Returns the present values of the counters. */
    public Stats stats() {
        return new Stats(
                open,
                accepted.sum(),
                refused.sum(),
                abandoned.sum(),
                deposed.sum(),
                bytesToLeader.sum(),
                bytesToClients.sum());
    }

    /** Closes the port and all connections, and ends the thread. Closing twice has no effect. */
    @Override
    public void close() {
        changes.close();
        listener.close();
        if (!loop.one().isShuttingDown()) {
            loop.one().execute(() -> List.copyOf(clients).forEach(ProxiedClient::close));
        }
        loop.end();
    }

    Bootstrap dialer() {
        return loop.dialer()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, AHEAD);
    }

    private void accept(Channel channel) {
        accepted.increment();
        if (clients.size() >= maxConnections || !guard.mayForward()) {
            refused.increment();
            channel.close();
            return;
        }
        ProxiedClient client = new ProxiedClient(this, channel);
        clients.add(client);
        open = clients.size();
        channel.closeFuture().addListener(closed -> {
            clients.remove(client);
            open = clients.size();
        });
        client.dial();
    }

    private void changed() {
        List.copyOf(clients).forEach(ProxiedClient::leaderChanged);
        Duration grace = closeDeposed;
        if (grace != null) {
            loop.one().schedule(this::closeDeposed, grace.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void closeDeposed() {
        InetSocketAddress leader = route.leader();
        for (ProxiedClient client : List.copyOf(clients)) {
            if (leader != null && client.isWithAnotherThan(leader)) {
                deposed.increment();
                client.close();
            }
        }
    }

    /** Settings of the proxy. {@link #start} checks them. */
    public static final class Builder {
        private final LeaderRoute route;
        private InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
        private int maxConnections = 1024;
        private Duration patience = Duration.ofSeconds(5);
        private @Nullable Duration closeDeposed;

        private Builder(LeaderRoute route) {
            this.route = Objects.requireNonNull(route, "route");
        }

        /** Sets the address; default 127.0.0.1 and port 0, which selects a free port. */
        public Builder listen(String host, int port) {
            address = new InetSocketAddress(host, port);
            return this;
        }

        /**
         * Sets the maximal number of connections; default 1024. Further ones are closed immediately, and so are those
         * that would leave too few file descriptors for the rest of the process. Each connection takes two, and up to
         * 256 KiB of memory.
         */
        public Builder maxConnections(int value) {
            maxConnections = value;
            return this;
        }

        /**
         * Sets how long a new connection waits for a leader; default 5 s, from zero to 10 min. Too small: clients
         * notice a failover; too big: they wait although no leader will come.
         */
        public Builder patience(Duration value) {
            patience = value;
            return this;
        }

        /**
         * Closes connections to a node that no longer leads, after this time, so that their clients connect again. By
         * default they stay open, which suits servers that forward requests to the leader.
         */
        public Builder closeDeposed(Duration grace) {
            closeDeposed = Objects.requireNonNull(grace, "grace");
            return this;
        }

        /**
         * Starts the proxy.
         *
         * @throws IOException if the address cannot be bound; the message names it
         * @throws IllegalArgumentException if a setting is invalid
         */
        public LeaderProxy start() throws IOException {
            NettyVersion.check();
            Duration grace = closeDeposed;
            if (maxConnections < 1) {
                throw new IllegalArgumentException("maxConnections " + maxConnections + " is below 1");
            }
            if (patience.isNegative() || patience.compareTo(Duration.ofMinutes(10)) > 0) {
                throw new IllegalArgumentException("patience " + patience + " is not between 0 and 10 min");
            }
            if (grace != null && (grace.isNegative() || grace.compareTo(Duration.ofHours(1)) > 0)) {
                throw new IllegalArgumentException("closeDeposed " + grace + " is not between 0 and 1 h");
            }
            return new LeaderProxy(this);
        }
    }
}
