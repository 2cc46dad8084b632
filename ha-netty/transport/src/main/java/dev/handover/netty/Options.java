package dev.handover.netty;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings of {@link NettyTransport.Builder}, which explains them.
 *
 * @param host null if none was given
 */
record Options(
        @Nullable String host,
        int port,
        @Nullable InetSocketAddress advertised,
        int maxFrameBytes,
        long maxQueuedBytes,
        Duration connectTimeout,
        Duration handshakeTimeout,
        Duration silenceTimeout,
        Duration firstRedial,
        Duration maxRedial,
        Duration rejectedRedial,
        Duration closeTimeout,
        boolean nativeTransport,
        @Nullable TlsOptions tls) {

    /** Returns whether the node's default address applies as a whole, because nothing about the address is set. */
    boolean takesHostOf(@Nullable InetSocketAddress byDefault) {
        return byDefault != null && host == null && port == 0 && advertised == null;
    }

    /** Returns the address to bind. Blocks while a name is resolved. */
    InetSocketAddress listening(@Nullable InetSocketAddress byDefault) {
        if (host != null) {
            return new InetSocketAddress(host, port);
        }
        if (byDefault == null || port != 0) {
            return new InetSocketAddress(port);
        }
        return takesHostOf(byDefault)
                ? new InetSocketAddress(byDefault.getHostString(), byDefault.getPort())
                : new InetSocketAddress(byDefault.getPort());
    }
}
