package dev.handover.netty;

import dev.handover.NodeId;
import dev.handover.replication.transport.Hello;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The address at which the last connected process of a peer listens. Only a refusal at this address shows that the
 * process has ended. The peer's name can still lead to the address of an earlier process, because settings,
 * registrations and name servers change later than the process moves. A firewall can refuse, too, so the process must
 * also have closed the {@link IdleConnection} to this address.
 *
 * <p>A dialled connection proves the address. If the peer has dialled, a {@link Probe} checks the peer's announced
 * address, and is repeated until that process answers. Confined to the event loop.
 */
final class ProcessAddress {
    /** An address may be outdated for a moment after a restart. */
    private static final int FAILURES_TO_WARN = 3;

    private final Hub hub;
    private final NodeId peer;
    private final Runnable onIdleClose;

    /** The incarnation of the last connected process; null if none was connected. */
    private @Nullable UUID process;
    /** See {@link Connection#otherProcess}. */
    private @Nullable UUID number;
    /** Null if unknown. While the first probe is in progress, it is the address of that probe. */
    private @Nullable InetSocketAddress address;

    /** The connection to that address; null while there is no address. */
    private @Nullable IdleConnection idle;

    private boolean proven;
    private boolean connected;
    private @Nullable InetSocketAddress announced;
    private int failures;
    private boolean hasWarned;
    /** Number of the present check. It grows when a check is abandoned, so that its outcome is ignored. */
    private int check;

    private @Nullable ScheduledFuture<?> pause;

    ProcessAddress(Hub hub, NodeId peer, Runnable onIdleClose) {
        this.hub = hub;
        this.peer = peer;
        this.onIdleClose = onIdleClose;
    }

    /** Returns the resolved address; null if it is unknown. */
    @Nullable
    InetSocketAddress get() {
        return address;
    }

    /** Returns whether a refusal at this address concerns the last connected process, or none was connected. */
    boolean isAt(@Nullable InetSocketAddress refusing) {
        return process == null || address != null && address.equals(refusing);
    }

    /** Returns whether a refusal at the address cannot be that of a firewall, or no process was connected. */
    boolean hasClosed() {
        return process == null || idle != null && idle.showsEnd();
    }

    /**
     * Returns whether another process has answered at the address of the last connected one. A failed proof alone
     * does not show that: the key of a running peer may be missing for a moment after the database was replaced.
     */
    boolean isTakenOver(@Nullable InetSocketAddress at, @Nullable UUID answering) {
        return number != null && !number.equals(answering) && isAt(at);
    }

    /** Sets the address that the peer announces; null if there is none. */
    void announced(@Nullable InetSocketAddress target) {
        announced = target;
        if (target == null) {
            proven = false;
            locate(null);
        }
        beginCheck();
    }

    /**
     * Records an established connection.
     *
     * @param processNumber see {@link Connection#otherProcess}
     * @param dialled the address that this node has dialled; null if the peer has dialled
     */
    void connected(UUID incarnation, @Nullable UUID processNumber, @Nullable InetSocketAddress dialled) {
        number = processNumber;
        connected = true;
        if (!incarnation.equals(process)) {
            process = incarnation;
            proven = false;
            failures = 0;
            hasWarned = false;
            locate(null);
        }
        proven |= dialled != null;
        locate(dialled == null ? address : dialled);
        beginCheck();
    }

    /** Ends the checks, because the connection is lost. */
    void disconnected() {
        connected = false;
        locate(address);
        abandonCheck();
    }

    /** Sets the address, and keeps the idle connection to it. */
    private void locate(@Nullable InetSocketAddress at) {
        if (!Objects.equals(at, address)) {
            if (idle != null) {
                idle.abandon();
            }
            address = at;
            idle = at == null ? null : new IdleConnection(hub, at, onIdleClose);
        }
        if (idle != null) {
            idle.peerIsConnected(connected);
        }
    }

    private void abandonCheck() {
        check++;
        if (pause != null) {
            pause.cancel(false);
            pause = null;
        }
    }

    private void beginCheck() {
        abandonCheck();
        InetSocketAddress target = announced;
        if (proven || !connected || hub.isClosing()) {
            return;
        }
        locate(null);
        int mine = check;
        if (target != null && target.isUnresolved()) {
            hub.resolve(target, resolved -> probe(mine, resolved));
        } else if (target != null) {
            probe(mine, target);
        }
    }

    private void probe(int mine, InetSocketAddress at) {
        if (check != mine) {
            return;
        }
        if (at.isUnresolved()) {
            answered(mine, at, Probe.Answer.NONE);
            return;
        }
        if (failures == 0) {
            locate(at); // a process that ends within this round trip is recognised, too
        }
        hub.probe(at, peer, answer -> answered(mine, at, answer));
    }

    private void answered(int mine, InetSocketAddress at, Probe.Answer answer) {
        if (check != mine) {
            return;
        }
        Hello hello = answer.hello();
        if (hello != null && hello.incarnation().equals(process)) {
            locate(at);
            proven = true;
            return;
        }
        if (!answer.dropped()) { // a process that is closing drops new connections
            locate(null);
            if (failures >= FAILURES_TO_WARN && !hasWarned) {
                hasWarned = true;
                hub.cannotDialBack(peer, at);
            }
        }
        failures++;
        Options options = hub.options();
        long nanos = Math.min(
                options.maxRedial().toNanos() * failures,
                options.silenceTimeout().toNanos());
        pause = hub.loop().schedule(this::beginCheck, nanos, TimeUnit.NANOSECONDS);
    }
}
