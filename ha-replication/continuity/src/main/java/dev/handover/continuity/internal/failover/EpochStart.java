package dev.handover.continuity.internal.failover;

import dev.handover.NodeId;
import dev.handover.continuity.internal.audit.Failover.Identity;
import dev.handover.internal.ChangeKind;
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
    private static final String FROM = " from ";

    /** Returns whether this site has begun to lead after a planned switch, which is no failure. */
    boolean isSiteSwitch() {
        return ChangeKind.of(reason) == ChangeKind.SITE_SWITCH;
    }

    /** Returns whether a disposable group continues after all its instances were stopped, which is no failure. */
    boolean isReopening() {
        return ChangeKind.of(reason) == ChangeKind.REOPENING;
    }

    /** Returns whether a disposable group continues after all its members were lost. */
    boolean isRestart() {
        return ChangeKind.of(reason) == ChangeKind.RESTART;
    }

    boolean isSiteLost() {
        return ChangeKind.of(reason) == ChangeKind.SITE_LOST;
    }

    boolean isHandOver() {
        return ChangeKind.of(reason).isTransfer();
    }

    /** Returns whether a leader gives this reason when it transfers the leadership because it stops in order. */
    static boolean isOrderlyStop(String reason) {
        return ChangeKind.of(reason).isTransfer() && reason.endsWith(": it is being stopped");
    }

    /** Returns the previous leader; null if the reason does not name it. */
    @Nullable
    NodeId from() {
        if (isSiteLost()) {
            return NodeId.OTHER_SITE;
        }
        int begin = reason.indexOf(FROM) + FROM.length();
        int end = reason.indexOf('/');
        return ChangeKind.of(reason).changesLeader() && end > begin ? NodeId.of(reason.substring(begin, end)) : null;
    }
}
