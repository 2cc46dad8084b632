package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.replication.transport.Hello;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Another node, and the connection with it. After a loss both sides dial, so two handshakes may cross. The node with
 * the smaller id always decides alone: it takes the first connection on which both sides have accepted each other, and
 * sends READY on it. It keeps a second one open for a moment. The other side closes that one itself when it receives
 * READY on the first, unless the first is dead and only this side does not know it yet. Confined to the event loop.
 *
 * <p>A peer that was connected and now refuses is dialled again only after a quarter of the longest pause. Earlier
 * dials would take time from the failover, and a restarted process dials the others itself.
 */
final class Peer {
    private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Hub hub;
    private final NodeId id;
    private final Dial dial;
    private @Nullable Connection current;
    private long standsSinceNanos;
    private @Nullable Connection held;
    private @Nullable ScheduledFuture<?> holdTimer;

    Peer(Hub hub, NodeId id) {
        this.hub = hub;
        this.id = id;
        dial = new Dial(hub, this);
    }

    NodeId id() {
        return id;
    }

    Dial dial() {
        return dial;
    }

    boolean hasConnection() {
        return current != null || held != null;
    }

    /** Returns the connection with another process that runs under this id; null if there is none. */
    @Nullable
    Connection connectionOfOther(Hello greets) {
        Connection standing = current;
        if (standing == null) {
            return null;
        }
        Hello other = standing.hello();
        boolean same = other == null || other.incarnation().equals(greets.incarnation());
        return !same && standing.isAlive() ? standing : null;
    }

    /** Returns the greeting of the connected process; null if there is none. */
    @Nullable
    Hello process() {
        return current == null ? null : current.hello();
    }

    /** Returns whether the established connection leads to the same process as this handshake. */
    boolean isConnectedWithProcessOf(Connection handshake) {
        return current != null && sameProcess(current, handshake);
    }

    /** Dials if there is no connection. */
    void dialIfAlone() {
        if (current == null) {
            dial.begin();
        }
    }

    /** Offers a connection on which both sides have accepted each other. Called on the deciding side. */
    void offer(Connection connection) {
        Connection standing = current;
        if (standing == null) {
            choose(connection);
            return;
        }
        long age = System.nanoTime() - standsSinceNanos;
        long hold = Math.min(MAX_HOLD_NANOS, hub.options().handshakeTimeout().toNanos() / 2);
        if (!sameProcess(standing, connection) || age >= hold) {
            choose(connection);
            return;
        }
        if (held != null) {
            held.close("the other side has dialled again");
        }
        connection.hold();
        held = connection;
        holdTimer = hub.loop().schedule(() -> holdIsOver(connection), hold - age, TimeUnit.NANOSECONDS);
    }

    private void holdIsOver(Connection connection) {
        if (held == connection) {
            choose(connection);
        }
    }

    private void choose(Connection connection) {
        connection.choose();
        establish(connection);
    }

    /** Makes this connection the pair's only one. Called on both sides. */
    void establish(Connection connection) {
        forgetHeld(connection);
        Connection old = current;
        current = connection;
        if (old != null) {
            if (sameProcess(old, connection)) {
                old.close("replaced: the other side has lost it and dialled again");
            } else {
                old.refuse("another process with the id " + id + " has connected from "
                        + connection.channel().remoteAddress());
            }
        }
        standsSinceNanos = System.nanoTime();
        dial.succeeded(connection);
        connection.stand();
        hub.established(id, connection);
    }

    /** Handles the end of an established connection with this peer. */
    void lost(Connection connection, String reason, boolean rejected) {
        long lived = System.nanoTime() - standsSinceNanos;
        boolean wasCurrent = current == connection;
        current = wasCurrent ? null : current;
        if (wasCurrent) {
            dial.disconnected();
        }
        hub.lost(id, connection, reason);
        if (!wasCurrent || hub.isClosing()) {
            return;
        }
        Connection next = held;
        if (next != null) {
            choose(next);
        } else {
            dial.beginAfterLoss(lived, rejected);
        }
    }

    /** Handles the end of a connection with this peer that was not established, whether it was held or not. */
    void endedEarly(Connection connection) {
        if (held == connection) {
            forgetHeld(null);
        }
    }

    /** Ends all connections with this peer, because there must not be any more. */
    void dismiss(String reason) {
        dial.target(null);
        Connection waiting = held;
        if (waiting != null) {
            waiting.refuse(reason);
        }
        Connection standing = current;
        if (standing != null) {
            standing.refuse(reason);
        }
    }

    private void forgetHeld(@Nullable Connection except) {
        Connection waiting = held;
        held = null;
        if (holdTimer != null) {
            holdTimer.cancel(false);
            holdTimer = null;
        }
        if (except != null && waiting != null && waiting != except) {
            waiting.close("another connection was chosen");
        }
    }

    private static boolean sameProcess(Connection a, Connection b) {
        Hello first = a.hello();
        Hello second = b.hello();
        return first != null && second != null && first.incarnation().equals(second.incarnation());
    }
}
