package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides how long each other node may be silent, for all groups of this node (R34).
 *
 * <p>A node that lacks processor time is silent, just like one whose host has vanished. Replacing it causes work on all
 * nodes, and so the next silence. The limit therefore follows the delays that have proved harmless: those of this
 * process, as in Lifeguard, and those after which the peer has answered, as in an accrual detector. It returns to the
 * failure timeout when the delays end.
 *
 * <p>Only suspicions depend on this class. No lease does. Not thread-safe.
 */
public final class FailureDetector {
    /** On a narrow link, heartbeats that queue behind this many bytes arrive too late. */
    static final int LONG_MESSAGE_BYTES = 128 << 10;

    /** A narrow link carries at least 500 KB a second. */
    private static final long NANOS_PER_BYTE = 2000;

    /** A harmless delay explains this multiple of silence, because the next delay may be longer. */
    private static final int MARGIN = 4;

    /** Beyond the failure timeout, the limit grows this much faster: a starved JVM also collects garbage slowly. */
    private static final int GROWTH = 2;

    /** A delay counts in full for this number of failure timeouts, and then fades for as long. */
    private static final int MEMORY = 32;

    private static final long NOT_AWAITED = Long.MAX_VALUE;

    /** The silence that the recent delays of one process explain. */
    private final class Delays {
        private long peakNanos;
        private long peakAtNanos;

        void add(long delayNanos, long now) {
            long explainedNanos = MARGIN * Math.min(timeoutNanos, delayNanos);
            if (explainedNanos >= explainedNanos(now)) {
                peakNanos = explainedNanos;
                peakAtNanos = now;
            }
        }

        long explainedNanos(long now) {
            long timeoutsLeft = peakNanos == 0 ? 0 : 2 * MEMORY - (now - peakAtNanos) / timeoutNanos;
            return timeoutsLeft <= 0 ? 0 : peakNanos * Math.min(MEMORY, timeoutsLeft) / MEMORY;
        }
    }

    private final class Peer {
        final Delays delays = new Delays();
        long heardNanos;
        long busyUntilNanos = Long.MIN_VALUE;
        long awaitedSinceNanos = NOT_AWAITED;
    }

    private final long timeoutNanos;
    private final long ceilingNanos;
    private final Delays own = new Delays();
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /** Creates a detector whose limit grows from the failure timeout to the ceiling, which may be the same. */
    public FailureDetector(long timeoutNanos, long ceilingNanos) {
        this.timeoutNanos = timeoutNanos;
        this.ceilingNanos = ceilingNanos;
    }

    /** Notes that this process has not run for that time, although it had work. */
    public void ranLate(long delayNanos, long now) {
        own.add(delayNanos, now);
    }

    /**
     * Notes that a group has missed a heartbeat of the peer, and has heard nothing since that time. Other silence says
     * nothing: two followers have no messages for each other.
     */
    void missed(NodeId node, long sinceNanos) {
        Peer peer = peers.get(node);
        if (peer != null) {
            // A node that answers for other groups is not slow. Its replica of this group has failed.
            peer.awaitedSinceNanos = Math.min(peer.awaitedSinceNanos, Math.max(sinceNanos, peer.heardNanos));
        }
    }

    /** Notes a message of the peer, for any group. */
    void heard(NodeId node, long now) {
        Peer peer = peers.get(node);
        if (peer == null) {
            peer = new Peer();
            peers.put(node, peer);
        } else if (peer.awaitedSinceNanos != NOT_AWAITED) {
            peer.delays.add(now - peer.awaitedSinceNanos, now);
            peer.awaitedSinceNanos = NOT_AWAITED;
        }
        peer.heardNanos = now;
    }

    /** Notes that up to this many bytes travel to or from the peer, and the messages of all groups wait behind them. */
    void carriesLongMessage(NodeId node, long bytes, long now) {
        Peer peer = peers.get(node);
        if (peer != null) {
            long nanos = Math.min(bytes * NANOS_PER_BYTE, 3 * timeoutNanos);
            peer.busyUntilNanos = Math.max(peer.busyUntilNanos, now + nanos);
        }
    }

    /** Returns whether a long message may explain the silence of the peer. */
    boolean isLinkBusy(NodeId node, long now) {
        Peer peer = peers.get(node);
        return peer != null && now < peer.busyUntilNanos;
    }

    /** Forgets the peer, because its next connection may come from another process. */
    void disconnected(NodeId node) {
        peers.remove(node);
    }

    /** Returns how much silence the recent delays explain; 0 if there were none, or the peer is not connected. */
    long explainedNanos(NodeId node, long now) {
        Peer peer = peers.get(node);
        return peer == null ? 0 : Math.max(own.explainedNanos(now), peer.delays.explainedNanos(now));
    }

    /** Returns how much longer than the failure timeout the peer may be silent. */
    long graceNanos(NodeId node, long now) {
        return graceFor(explainedNanos(node, now));
    }

    /** Returns how much longer the other threads of this process may take, because it is late as a whole. */
    public long ownGraceNanos(long now) {
        return graceFor(own.explainedNanos(now));
    }

    private long graceFor(long explainedNanos) {
        return Math.max(0, Math.min(ceilingNanos - timeoutNanos, GROWTH * (explainedNanos - timeoutNanos)));
    }
}
