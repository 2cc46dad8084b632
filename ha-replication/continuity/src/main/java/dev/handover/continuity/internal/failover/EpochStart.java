package dev.handover.continuity.internal.failover;

import dev.handover.NodeId;
import dev.handover.continuity.internal.audit.Failover.Identity;
import org.jspecify.annotations.Nullable;

/**
 * One leadership, as recorded in the first entry of its epoch in the group's log.
 *
 * @param identity group, epoch, and the new leader's time
 * @param index index of the entry
 * @param knownIndex index up to which this process had applied the log before
 * @param reason reason of the epoch; empty if the group does not write it
 * @param seenNanos when this process applied the entry, by its monotonic clock
 */
public record EpochStart(Identity identity, long index, long knownIndex, String reason, long seenNanos) {
    private static final String HAND_OVER = "transfer from ";
    private static final String FAILOVER = "take-over from ";

    /** Returns whether a configuration with this reason has another leader than the previous one. */
    static boolean changesLeader(String reason) {
        return reason.startsWith(HAND_OVER) || reason.startsWith(FAILOVER);
    }

    /** Returns whether a tool has stored a configuration with this reason for a disposable group. */
    static boolean isRestore(String reason) {
        return reason.startsWith("restored from the archive");
    }

    /** Returns whether this site has begun to lead after a planned switch, which is no failure. */
    boolean isSiteSwitch() {
        return reason.startsWith("site switch");
    }

    /** Returns whether a disposable group continues after all its instances were stopped, which is no failure. */
    boolean isReopening() {
        return reason.equals("continued after an orderly stop");
    }

    /** Returns whether a disposable group continues after all its members were lost. */
    boolean isRestart() {
        return reason.startsWith("restarted") || reason.equals("continued from the database");
    }

    boolean isSiteLost() {
        return reason.startsWith("site lost");
    }

    boolean isHandOver() {
        return reason.startsWith(HAND_OVER);
    }

    /** Returns whether a leader gives this reason when it transfers the leadership because it stops in order. */
    static boolean isOrderlyStop(String reason) {
        return reason.startsWith(HAND_OVER) && reason.endsWith(": it is being stopped");
    }

    /** Returns the previous leader; null if the reason does not name it. */
    @Nullable
    NodeId from() {
        if (isSiteLost()) {
            return NodeId.OTHER_SITE;
        }
        String prefix = isHandOver() ? HAND_OVER : FAILOVER;
        int end = reason.indexOf('/');
        return reason.startsWith(prefix) && end > prefix.length()
                ? NodeId.of(reason.substring(prefix.length(), end))
                : null;
    }
}
