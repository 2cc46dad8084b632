package dev.handover.netty.internal;

import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.OpenFiles;
import dev.handover.logging.internal.Loggers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Handles errors of a listening socket. If an error would recur immediately, such as a lack of file descriptors, the
 * socket pauses instead of trying continuously. The error is logged at most every 30 seconds. This class also decides
 * whether a connection may be kept: not if only those descriptors are left that the log needs. Used only on the event
 * loop of the socket.
 */
public final class AcceptGuard extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Loggers.of(AcceptGuard.class);
    private static final long PAUSE_MILLIS = 100;
    private static final long SAY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    /**
     * Number of connections that are always kept, so that operators and other nodes can connect when clients use up
     * everything else.
     */
    private static final int ALWAYS = 8;

    private final String port;
    private long saidNanos = System.nanoTime() - SAY_AGAIN_NANOS;

    /**
     * Creates a guard.
     *
     * @param port what listens there, for the log
     */
    public AcceptGuard(String port) {
        this.port = port;
        OpenFiles.prepare();
    }

    /** Returns whether there are enough file descriptors for one more connection beside this number of connections. */
    public boolean mayKeep(int connections) {
        return connections < ALWAYS || keepsReserve();
    }

    /** Returns the same for a connection that needs a second one, whatever the number of connections. */
    public boolean mayForward() {
        return OpenFiles.hasRoomForConnection() && keepsReserve();
    }

    private boolean keepsReserve() {
        boolean room = OpenFiles.hasRoomForConnection();
        if (!room) {
            say("closes new connections, since few file descriptors are left" + OpenFiles.remedy());
        }
        return room;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        Channel listener = context.channel();
        if (listener.config().isAutoRead()) {
            listener.config().setAutoRead(false);
            listener.eventLoop()
                    .schedule(() -> listener.config().setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
        say("cannot accept connections and tries again every " + PAUSE_MILLIS + " ms: " + IoErrors.reason(failure));
    }

    private void say(String what) {
        long now = System.nanoTime();
        if (now - saidNanos >= SAY_AGAIN_NANOS) {
            saidNanos = now;
            LOG.warn("{} {}", port, what);
        }
    }
}
