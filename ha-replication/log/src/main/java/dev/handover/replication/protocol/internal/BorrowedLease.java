package dev.handover.replication.protocol.internal;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The lease that lets a follower answer linearizable reads without asking its leader (R30). While it lasts, the leader
 * commits nothing that this follower lacks; see {@link LentLeases}.
 *
 * <p>The follower counts the lease from its request, and the leader from its answer. A delay on the way thus only
 * shortens the follower's time, and the two clocks need not show the same time.
 */
public final class BorrowedLease {
    /** A lease that arrives after this number of further requests is ignored. */
    private static final int OPEN_REQUESTS = 16;

    private record Request(long id, long sentNanos) {}

    private final Deque<Request> open = new ArrayDeque<>();
    private long untilNanos = Long.MIN_VALUE;

    /** A request was sent. No other request of this or an earlier process has its id. */
    public void asked(long requestId, long now) {
        if (open.size() == OPEN_REQUESTS) {
            open.removeFirst();
        }
        open.add(new Request(requestId, now));
    }

    /** Takes the lease, unless its request is from before the last {@link #giveUp}. */
    public void lent(long requestId, long durationNanos) {
        for (Request request : open) {
            if (request.id == requestId) {
                // R30: a lease counts from its request
                untilNanos = Math.max(untilNanos, request.sentNanos + durationNanos);
            }
        }
    }

    /** Returns the end of the lease; {@link Long#MIN_VALUE} if there is none. */
    public long untilNanos() {
        return untilNanos;
    }

    /** Ends the lease, and those that are still on their way. */
    public void giveUp() {
        untilNanos = Long.MIN_VALUE;
        open.clear(); // R30: a recall may overtake a lease
    }
}
