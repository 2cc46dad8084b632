package dev.handover.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A second connection to a peer's process, on which nothing is ever sent. It distinguishes the end of that process from
 * a firewall that rejects packets. Both reset the first connection and refuse a new one. But a firewall only answers
 * packets, so it leaves this connection open. Confined to the event loop.
 */
final class IdleConnection {
    /** Address translators forget a connection after some idle minutes, and would then not pass its close on. */
    private static final long RENEW_MILLIS = 60_000;

    /** A dying process closes all its connections within this time. */
    private static final long REOPEN_MILLIS = 100;

    private static final long RETRY_MILLIS = 1000;

    private final Hub hub;
    private final InetSocketAddress address;
    private final Runnable onClose;
    /** Created only once, because a close begins a failover. */
    private final Runnable reopen = this::reopen;

    private @Nullable Channel channel;
    private @Nullable ScheduledFuture<?> timer;
    private boolean opening;
    private boolean connected;
    private boolean abandoned;
    /** True at first, so that a process is also recognised if it ends before this connection is open. */
    private boolean showsEnd = true;

    /** Creates it without connecting. {@code onClose} is called whenever the other side has closed it. */
    IdleConnection(Hub hub, InetSocketAddress address, Runnable onClose) {
        this.hub = hub;
        this.address = address;
        this.onClose = onClose;
    }

    /** Returns whether a refused connection to the same address shows that the process has ended. */
    boolean showsEnd() {
        return showsEnd;
    }

    /** Sets whether the first connection is established. Only then is this one opened again after a close. */
    void peerIsConnected(boolean established) {
        connected = established;
        if (established && channel == null) {
            open();
        }
    }

    private void reopen() {
        if (connected || channel != null) {
            open();
        }
    }

    private void open() {
        if (!opening && !abandoned && !hub.isClosing()) {
            opening = true;
            ChannelFuture dialling = hub.connectIdle(address);
            if (dialling.isDone()) { // without a socket, listeners would run on another thread
                dialled(dialling);
            } else {
                dialling.addListener(done -> dialled(dialling));
            }
        }
    }

    private void dialled(ChannelFuture dialling) {
        opening = false;
        Channel opened = dialling.channel();
        if (!dialling.isSuccess()) {
            after(RETRY_MILLIS, () -> {
                showsEnd &= !connected; // the process has outlived the last close
                reopen();
            });
        } else if (abandoned || !opened.isActive() || opened.localAddress().equals(opened.remoteAddress())) {
            opened.close();
            after(RETRY_MILLIS, reopen);
        } else {
            replaceWith(opened);
            showsEnd = false;
            after(RENEW_MILLIS, reopen);
            opened.closeFuture().addListener(done -> closed(opened));
        }
    }

    private void closed(Channel closed) {
        if (channel == closed) {
            channel = null;
            showsEnd = true;
            onClose.run();
            after(REOPEN_MILLIS, reopen); // a proxy may close idle connections
        }
    }

    /** Closes it for good. */
    void abandon() {
        abandoned = true;
        showsEnd = false;
        replaceWith(null);
        cancelTimer();
    }

    private void replaceWith(@Nullable Channel next) {
        Channel former = channel;
        channel = next;
        if (former != null) {
            former.close();
        }
    }

    private void after(long millis, Runnable task) {
        cancelTimer();
        if (!abandoned && !hub.isClosing()) {
            timer = hub.loop().schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
