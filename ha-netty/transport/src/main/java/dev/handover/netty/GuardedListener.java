package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Hello;
import dev.handover.replication.transport.TransportListener;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Protects the connections from exceptions of the node's listener: they are logged. After {@link #silence}, the
 * listener is not called any more.
 */
final class GuardedListener {
    private static final Logger LOG = Loggers.of("dev.handover.netty.NettyTransport");

    private final NodeId self;
    private final TransportListener listener;
    private final Runnable receivedAll;
    private boolean silent;

    GuardedListener(NodeId self, TransportListener listener) {
        this.self = self;
        this.listener = listener;
        receivedAll = listener::receivedAll;
    }

    /** Ends the calls to the listener. */
    void silence() {
        silent = true;
    }

    Hello hello() {
        return listener.hello();
    }

    String storeOptions() {
        return listener.storeOptions();
    }

    CompletableFuture<?> examine(Hello peer) {
        try {
            return listener.examine(peer);
        } catch (RuntimeException e) {
            failed("examine", e);
            return CompletableFuture.completedFuture(null);
        }
    }

    @Nullable
    String refusalOf(Hello peer) {
        try {
            return listener.refusalOf(peer);
        } catch (RuntimeException e) {
            LOG.error("{}: could not judge the greeting of {}", self, peer, e);
            return "internal error of " + self + ": " + e;
        }
    }

    void connected(Hello peer) {
        call("connected", () -> listener.connected(peer));
    }

    void disconnected(NodeId peer, String reason) {
        if (!silent) {
            try { // no lambda here and below, because linking it would delay a failover
                listener.disconnected(peer, reason);
            } catch (RuntimeException e) {
                failed("disconnected", e);
            }
        }
    }

    void refused(NodeId peer) {
        if (!silent) {
            try {
                listener.refused(peer);
            } catch (RuntimeException e) {
                failed("refused", e);
            }
        }
    }

    void rejected(NodeId peer, String reason) {
        call("rejected", () -> listener.rejected(peer, reason));
    }

    void duplicate(NodeId id, String detail) {
        call("duplicate", () -> listener.duplicate(id, detail));
    }

    void receiving(NodeId peer) {
        call("receiving", () -> listener.receiving(peer));
    }

    /** Reports that the thread of the transport has ended with an error. */
    void lost(String reason) {
        listener.lost(reason);
    }

    /**
     * Passes a message on; returns false if the listener has not accepted it. The connection must then be closed,
     * because no message may be lost on an established connection.
     */
    boolean received(Envelope envelope) {
        if (silent) {
            return false;
        }
        try {
            listener.received(envelope);
            return true;
        } catch (RuntimeException e) {
            LOG.error(
                    "{} {}: a {} was not taken",
                    envelope.group(),
                    self,
                    envelope.message().getClass().getSimpleName(),
                    e);
            return false;
        }
    }

    /** Reports that everything that had arrived was read. */
    void receivedAll() {
        call("receivedAll", receivedAll);
    }

    private void call(String what, Runnable call) {
        if (silent) {
            return;
        }
        try {
            call.run();
        } catch (RuntimeException e) {
            failed(what, e);
        }
    }

    private void failed(String what, RuntimeException e) {
        LOG.error("{}: the listener failed in {}()", self, what, e);
    }
}
