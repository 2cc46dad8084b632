package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a standby that would spread the in-sync set better is admitted in exchange for a member (R29). It must
 * have been the choice for a while. That time doubles with each attempt for the same node, so that an unreliable one
 * does not replace a sound member again and again. Attempts outlast a leadership, because such a member can end it.
 */
final class MemberExchange {
    /** Number of failure timeouts before the first attempt. */
    private static final long WAIT_TIMEOUTS = 10;

    private static final int MAX_DOUBLINGS = 8;

    /** Attempts are forgotten this number of failure timeouts after the last one. */
    private static final long MEMORY = 4 * (WAIT_TIMEOUTS << MAX_DOUBLINGS);

    private record Attempts(int doublings, long lastNanos) {}

    private final Map<NodeId, Attempts> attempts = new TreeMap<>();
    private @Nullable NodeId chosen;
    private long chosenNanos;
    private boolean due;

    /**
     * Notes the present choice.
     *
     * @param standby null if no exchange is possible now
     */
    void choose(@Nullable NodeId standby, long nowNanos, long failureTimeoutNanos) {
        if (standby == null || !standby.equals(chosen)) {
            chosen = standby;
            chosenNanos = nowNanos;
            due = false;
        } else if (!due) {
            attempts.values().removeIf(old -> (nowNanos - old.lastNanos) / failureTimeoutNanos > MEMORY);
            Attempts before = attempts.get(standby);
            int doublings = before == null ? 0 : before.doublings;
            due = (nowNanos - chosenNanos) / failureTimeoutNanos >= WAIT_TIMEOUTS << doublings;
            if (due) {
                attempts.put(standby, new Attempts(Math.min(doublings + 1, MAX_DOUBLINGS), nowNanos));
            }
        }
    }

    /** Returns the node that is to be admitted beyond the limit now; null if there is none. */
    @Nullable
    NodeId incoming() {
        return due ? chosen : null;
    }
}
