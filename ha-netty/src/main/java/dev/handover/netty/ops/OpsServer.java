package dev.handover.netty.ops;

import dev.handover.Expiring;
import dev.handover.Registration;
import dev.handover.io.internal.Addresses;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.internal.AcceptGuard;
import dev.handover.netty.internal.NettyVersion;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsModel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations port of a node, over HTTP/1.1: health checks for load balancers, metrics for Prometheus, and the
 * operations page.
 *
 * <pre>{@code
 * OpsServer ops = OpsServer.builder(model).listen("10.0.0.1", 9101).metrics(prometheus::scrape).actions(token).start();
 * }</pre>
 *
 * <table>
 * <caption>Requests</caption>
 * <tr><td>{@code GET /leader?group=}<td>200 or 503, see {@link dev.handover.ops.OpsHealth}
 * <tr><td>{@code GET /traffic?service=}<td>200 or 503, for the load balancer of a blue-green service
 * <tr><td>{@code GET /in-sync?group=&lag=}<td>200 or 503; {@code lag} in entries ({@code 100}) or as a time
 * ({@code 250ms}, {@code 2s})
 * <tr><td>{@code GET /ready?group=}, {@code GET /live}<td>200 or 503
 * <tr><td>{@code GET /metrics}<td>the text that {@link Builder#metrics} supplies
 * <tr><td>{@code GET /}, {@code /status.json}, {@code /events}<td>the page; the present snapshot; all snapshots as
 * server-sent events
 * <tr><td>{@code POST /actions/NAME}<td>a form with {@code subject}, {@code target} and {@code confirm}; needs
 * {@link Builder#actions} and the header {@code Authorization: Bearer TOKEN}
 * </table>
 *
 * <p>Unless the port listens on loopback, only health checks and metrics are served without the token. A browser asks
 * for it as the password of any user. Without {@link Builder#tls TLS}, the token crosses the network in clear text; use
 * TLS, or a proxy with TLS in front of the port.
 *
 * <p>The server has a daemon thread, another one while metrics are scraped, and one that renews certificates with TLS.
 * Connections, requests, their sizes and their durations are limited. Closing the server does not close the model.
 */
public final class OpsServer implements Expiring, AutoCloseable {
    private static final int MAX_LINE_BYTES = 4096;
    private static final int MAX_HEADER_BYTES = 8192;
    private static final int MAX_BODY_BYTES = 4096;
    private static final WriteBufferWaterMark AHEAD = new WriteBufferWaterMark(64 << 10, 256 << 10);
    private static final int WAITING_SCRAPES = 8;

    private final Builder options;
    private final AcceptGuard guard = new AcceptGuard("the operations port");
    private final Loop loop;
    private final ChannelGroup channels;
    private final OpsEvents events;
    private final ThreadPoolExecutor scraper;
    private final OpsTls tls;
    private final Channel listener;
    private final Registration changes;
    private final @Nullable OpsAccess access;
    private final Registration withNode;

    private OpsServer(Builder options) throws IOException {
        this.options = options;
        tls = new OpsTls(options.tls, options.clientCertificates, options.timeout);
        loop = new Loop("ops-port");
        channels = new DefaultChannelGroup(loop.one(), true);
        access = options.token == null
                ? null
                : options.model.allowActions(new String(options.token, StandardCharsets.US_ASCII));
        events = new OpsEvents(() -> OpsRoutes.shown(options.model.snapshot(), access), options.maxViewers);
        scraper = new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_SCRAPES), task -> {
            Thread created = new Thread(task, "ops-metrics");
            created.setDaemon(true);
            return created;
        });
        try {
            listener = Loop.bind(
                    loop.acceptor(guard)
                            .option(ChannelOption.SO_REUSEADDR, true)
                            .childOption(ChannelOption.TCP_NODELAY, true)
                            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, AHEAD)
                            .childHandler(new ChannelInitializer<>() {
                                @Override
                                protected void initChannel(Channel channel) {
                                    accept(channel);
                                }
                            }),
                    options.address,
                    "the operations port");
        } catch (IOException | RuntimeException e) {
            closeAccess();
            loop.end();
            tls.close();
            throw e;
        }
        changes = options.model.listen(() -> {
            if (!events.isEmpty()) {
                loop.one().execute(events::send);
            }
        });
        withNode = options.model.internals().closeWithNode(this);
    }

    private void closeAccess() {
        if (access != null) {
            access.close();
        }
    }

    /** Returns a builder for a server of this model. */
    public static Builder builder(OpsModel model) {
        return new Builder(model);
    }

    /** Returns the address on which it listens, with the actual port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /**
     * Uses another certificate for new connections. Needed only for certificates that do not come from files, because
     * files are checked for changes automatically. Any thread may call it.
     *
     * @throws IOException if the certificate is not valid now; the previous one stays in use
     * @throws IllegalStateException if this port was started without TLS
     */
    public void renew(TlsOptions options) throws IOException {
        tls.renew(options);
    }

    /** Returns when the certificates of this port end. {@code Profiles.expiring} makes that a risk of a node. */
    @Override
    public List<Expiry> expiries() {
        return tls.expiries();
    }

    /**
     * Closes the port and all connections, and ends the threads. Closing the node calls it. Closing twice has no
     * effect.
     */
    @Override
    public void close() {
        withNode.close();
        changes.close();
        closeAccess();
        listener.close();
        channels.close();
        scraper.shutdownNow();
        loop.end();
        tls.close();
    }

    private void accept(Channel channel) {
        if (channels.size() >= options.maxConnections || !guard.mayKeep(channels.size())) {
            channel.close();
            return;
        }
        channels.add(channel);
        long timeout = options.timeout.toMillis();
        channel.pipeline()
                .addLast(tls.first())
                .addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(new HttpServerKeepAliveHandler())
                .addLast(new HttpObjectAggregator(MAX_BODY_BYTES, true))
                .addLast(new WriteTimeoutHandler(timeout, TimeUnit.MILLISECONDS))
                .addLast(new OpsRequests(
                        new OpsRoutes(options.model, options.metrics, options.token, access, options.address, scraper),
                        events,
                        tls,
                        timeout));
    }

    /** Settings of the server. {@link #start} checks them. */
    public static final class Builder {
        private static final int MIN_TOKEN = 16;

        private final OpsModel model;
        private InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
        private int maxConnections = 256;
        private int maxViewers = 32;
        private Duration timeout = Duration.ofSeconds(30);
        private @Nullable Supplier<String> metrics;
        private byte @Nullable [] token;
        private @Nullable TlsOptions tls;
        private boolean clientCertificates;

        private Builder(OpsModel model) {
            this.model = Objects.requireNonNull(model, "model");
        }

        /** Sets the address; default 127.0.0.1 and port 0, which selects a free port. */
        public Builder listen(String host, int port) {
            return listen(new InetSocketAddress(host, port));
        }

        /** Sets the address; default 127.0.0.1 and port 0, which selects a free port. */
        public Builder listen(InetSocketAddress newAddress) {
            address = Addresses.resolved(Objects.requireNonNull(newAddress, "address"));
            return this;
        }

        /**
         * Sets the supplier of the metrics in Prometheus' text format, such as {@code PrometheusMetrics::scrape}.
         * Without it, {@code /metrics} answers 404. It is called on a thread of its own, once at a time.
         */
        public Builder metrics(Supplier<String> scrape) {
            metrics = Objects.requireNonNull(scrape, "scrape");
            return this;
        }

        /**
         * Allows actions with this token, and the page if the port is not on loopback. It has at least {@value
         * #MIN_TOKEN} printable ASCII characters. Read it from a file or a vault, not from the command line.
         */
        public Builder actions(String bearerToken) {
            if (bearerToken.length() < MIN_TOKEN || !bearerToken.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw new IllegalArgumentException("the token of the operations port has " + bearerToken.length()
                        + " characters; take at least " + MIN_TOKEN + " printable ones without a space");
            }
            token = bearerToken.getBytes(StandardCharsets.US_ASCII);
            return this;
        }

        /**
         * Accepts only TLS; default is plain HTTP. The certificate must name the host that browsers, Prometheus and
         * load balancers dial. It can be the certificate that this node uses for its peers, if that names the host,
         * too. Clients need no certificate.
         */
        public Builder tls(TlsOptions how) {
            tls = Objects.requireNonNull(how, "how");
            return this;
        }

        /**
         * Sets whether clients need a certificate of an authority that the TLS options trust; default false. The name
         * in the certificate is not checked, and load balancers have one, too. So it does not replace the token.
         */
        public Builder clientCertificates(boolean asked) {
            clientCertificates = asked;
            return this;
        }

        /**
         * Sets the maximal number of connections; default 256. Further ones are closed immediately. So are all but a
         * few while the process has hardly any file descriptors left. Too small: load balancers get no answer and
         * consider the node dead.
         */
        public Builder maxConnections(int value) {
            maxConnections = value;
            return this;
        }

        /** Sets how many open pages get events; default 32. Further pages ask every two seconds instead. */
        public Builder maxViewers(int value) {
            maxViewers = value;
            return this;
        }

        /**
         * Sets how long a request may take to arrive, a connection may be idle, and a response may take to be read;
         * default 30 s.
         */
        public Builder timeout(Duration value) {
            timeout = value;
            return this;
        }

        /**
         * Starts the server.
         *
         * @throws IOException if the address cannot be bound, or with TLS the certificate is not valid now; the message
         *     names it
         * @throws IllegalArgumentException if a setting is invalid
         */
        public OpsServer start() throws IOException {
            NettyVersion.check();
            if (maxConnections < 1 || maxViewers < 0) {
                throw new IllegalArgumentException(
                        "maxConnections " + maxConnections + " is below 1, or maxViewers " + maxViewers + " below 0");
            }
            if (timeout.compareTo(Duration.ofMillis(10)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("timeout " + timeout + " is not between 10 ms and 1 h");
            }
            if (clientCertificates && tls == null) {
                throw new IllegalArgumentException(
                        "clientCertificates(true) asks for certificates, which needs tls(...)");
            }
            if (address.isUnresolved()) {
                throw new IllegalArgumentException("host '" + address.getHostString() + "' is not known");
            }
            return new OpsServer(this);
        }
    }
}
