package dev.handover.netty;

import dev.handover.logging.internal.Loggers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * TLS whose handshake computes on another thread. The event loop carries the heartbeats of all connections, and a cold
 * JVM with little processor time needs seconds for the keys and signatures of a handshake.
 *
 * <p>Netty's executor for delegated tasks leaves two things on the event loop. A client generates its keys before the
 * first task. And closing a connection takes the engine's lock, which a running task holds.
 */
final class BackgroundTlsHandler extends SslHandler {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");
    private static final long CLOSE_NOTIFY_MILLIS = 200;

    /** Counts the unfinished tasks of one connection, and drops them when it has been closed. */
    private record Tasks(Channel channel, Executor threads, AtomicInteger unfinished) implements Executor {
        @Override
        public void execute(Runnable task) {
            unfinished.incrementAndGet();
            threads.execute(() -> {
                try {
                    if (channel.isOpen()) {
                        task.run();
                    }
                } catch (RejectedExecutionException e) {
                    LOG.debug("the transport was closed during the handshake of {}", channel, e);
                } finally {
                    unfinished.decrementAndGet();
                }
            });
        }
    }

    private final Tasks tasks;
    private boolean generatesKeys;

    BackgroundTlsHandler(SSLEngine engine, Channel channel, Executor threads) {
        this(engine, new Tasks(channel, threads, new AtomicInteger()));
    }

    private BackgroundTlsHandler(SSLEngine engine, Tasks tasks) {
        super(engine, tasks);
        this.tasks = tasks;
        setHandshakeTimeoutMillis(0); // the connection has a time-out of its own
        setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        if (engine().getUseClientMode()) {
            generatesKeys = true;
            context.fireChannelActive();
            tasks.execute(() -> generateKeys(context));
        } else {
            super.channelActive(context);
        }
    }

    private void generateKeys(ChannelHandlerContext context) {
        try {
            engine().beginHandshake();
            context.executor().execute(() -> {
                generatesKeys = false;
                context.channel().flush(); // sends the engine's first message
            });
        } catch (SSLException e) {
            context.fireExceptionCaught(e);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) throws Exception {
        if (!generatesKeys) {
            super.flush(context);
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        if (isComputing()) {
            context.close(promise);
        } else {
            super.close(context, promise);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (isComputing()) {
            context.fireChannelInactive();
        } else {
            super.channelInactive(context);
        }
    }

    private boolean isComputing() {
        return generatesKeys
                || tasks.unfinished().get() > 0 && !handshakeFuture().isDone();
    }
}
