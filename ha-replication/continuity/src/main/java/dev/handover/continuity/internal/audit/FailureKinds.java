package dev.handover.continuity.internal.audit;

import dev.handover.continuity.Failure;

/** Classifies the kinds of failures. */
public final class FailureKinds {

    private FailureKinds() {}

    /**
     * Returns whether another node leads afterwards. In that case, the change is in the group's log, where every node
     * sees it.
     */
    public static boolean changesLeader(Failure failure) {
        return failure != Failure.REBUILT && failure != Failure.STORE_AWAY && failure != Failure.RESTORED;
    }

    /** Returns whether tables list the failure before it has happened. */
    static boolean isExpected(Failure failure) {
        return failure != Failure.UNOBSERVED && failure != Failure.SITE_LOST;
    }
}
