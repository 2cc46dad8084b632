package dev.handover.jmh.sites;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Relays TCP connections on the loopback interface, and delays their bytes in both directions. It can be cut. */
final class SlowLink implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup connections = new DefaultChannelGroup(loop.next());
    private final long delayMillis;
    private volatile boolean isCut;

    SlowLink(long roundTripMillis) {
        delayMillis = roundTripMillis / 2;
    }

    /** Returns a port whose connections are relayed to the given one. */
    int portFor(int target) throws InterruptedException {
        Channel server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        relay(accepted, target);
                    }
                })
                .bind(HOST, 0)
                .sync()
                .channel();
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    private void relay(Channel accepted, int target) {
        connections.add(accepted);
        if (isCut) {
            accepted.close();
            return;
        }
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new Delay(accepted))
                .connect(HOST, target)
                .addListener((ChannelFutureListener) dialled -> {
                    if (dialled.isSuccess()) {
                        connections.add(dialled.channel());
                        accepted.pipeline().addLast(new Delay(dialled.channel()));
                        accepted.config().setAutoRead(true);
                    } else {
                        accepted.close();
                    }
                });
    }

    private final class Delay extends ChannelInboundHandlerAdapter {
        private final Channel to;

        Delay(Channel to) {
            this.to = to;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.executor().schedule(() -> to.writeAndFlush(bytes), delayMillis, TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!context.executor().isShuttingDown()) {
                context.executor().schedule(() -> to.close(), delayMillis, TimeUnit.MILLISECONDS);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close(); // the other end was reset
        }
    }

    /** Ends all connections and every new one, or lets them pass again. */
    void cut(boolean value) {
        isCut = value;
        if (value) {
            connections.close().awaitUninterruptibly();
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
