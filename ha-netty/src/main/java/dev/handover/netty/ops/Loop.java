package dev.handover.netty.ops;

import dev.handover.netty.internal.AcceptGuard;
import dev.handover.netty.internal.EventLoops;
import dev.handover.netty.internal.PortErrors;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** One event loop on one daemon thread: Linux epoll, or the JDK's selectors elsewhere. */
final class Loop {
    private static final long END_SECONDS = 5;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoop loop;

    Loop(String name) {
        loop = EventLoops.create(epoll, new DefaultThreadFactory(name, true));
    }

    EventLoop one() {
        return loop;
    }

    ServerBootstrap acceptor(AcceptGuard guard) {
        return new ServerBootstrap()
                .group(loop)
                .handler(guard)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    Bootstrap dialer() {
        return new Bootstrap().group(loop).channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    /** Binds the address; the exception names it. */
    static Channel bind(ServerBootstrap acceptor, InetSocketAddress address, String what) throws IOException {
        ChannelFuture bound = acceptor.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw PortErrors.cannotListen(what, address, bound.cause());
        }
        return bound.channel();
    }

    /** Ends the thread, and waits for it unless it is the calling thread. */
    void end() {
        var ended = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        if (!one().inEventLoop()) {
            ended.awaitUninterruptibly(END_SECONDS, TimeUnit.SECONDS);
        }
    }
}
