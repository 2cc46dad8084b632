package dev.handover.netty.ops;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client of the proxy and its connection to the leader. Used on the event loop. */
final class ProxiedClient {
    private static final long AGAIN_MILLIS = 50;

    private final LeaderProxy proxy;
    private final Channel client;
    private final long deadlineNanos;
    private final Pipe toLeader;
    private @Nullable Channel server;
    private @Nullable InetSocketAddress target;
    private boolean dialling;

    ProxiedClient(LeaderProxy proxy, Channel client) {
        this.proxy = proxy;
        this.client = client;
        deadlineNanos = System.nanoTime() + proxy.leaderWaitNanos;
        toLeader = new Pipe(proxy.bytesToLeader);
        client.pipeline().addLast(toLeader);
    }

    /** Connects to the leader, and repeats that until it succeeds or the time for it is over. */
    void dial() {
        if (dialling || server != null || !client.isOpen()) {
            return;
        }
        InetSocketAddress leader = proxy.route.leader();
        if (leader == null) {
            later();
            return;
        }
        dialling = true;
        ChannelFuture dialled =
                proxy.dialer().handler(new Pipe(client, proxy.bytesToClients)).connect(leader);
        if (dialled.cause() != null) { // there is no socket; listeners would be called on another thread
            dialling = false;
            later();
            return;
        }
        dialled.addListener(done -> {
            dialling = false;
            if (!done.isSuccess()) {
                later();
            } else if (!client.isOpen()) {
                dialled.channel().close();
            } else {
                target = leader;
                server = dialled.channel();
                toLeader.connect(client, dialled.channel());
                dialled.channel().read();
            }
        });
    }

    private void later() {
        if (System.nanoTime() - deadlineNanos >= 0) {
            proxy.abandoned.increment();
            Pipe.abort(client);
        } else {
            client.eventLoop().schedule(this::dial, AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Connects immediately if the client is waiting for a leader. */
    void leaderChanged() {
        dial();
    }

    boolean isWithAnotherThan(InetSocketAddress leader) {
        return target != null && !target.equals(leader);
    }

    /** Closes both sides. Data for the client that is already buffered is still sent. */
    void close() {
        Pipe.closeAfterFlush(client);
        Channel other = server;
        if (other != null) {
            other.close();
        }
    }
}
