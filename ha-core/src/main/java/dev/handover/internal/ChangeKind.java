package dev.handover.internal;

/**
 * Why a group's configuration has changed. Configurations and barriers store this only as the text of their reason, so
 * these texts are a format, and must not be reworded.
 */
public enum ChangeKind {
    /** A leadership transfer. */
    TRANSFER,
    FAILOVER,
    /** A tool has restored a disposable group. */
    RESTORE,
    SITE_SWITCH,
    SITE_LOST,
    /** A disposable group continues after all its instances were stopped. */
    REOPENING,
    /** A disposable group continues after all its members were lost. */
    RESTART,
    OTHER;

    /** The reason of a {@link #RESTART} with everything that the last leader had written through. */
    public static final String FROM_DATABASE = "continued from the database";

    /** Returns the kind of a stored reason. */
    public static ChangeKind of(String reason) {
        if (reason.startsWith("transfer from ")) {
            return TRANSFER;
        } else if (reason.startsWith("take-over from ")) {
            return FAILOVER;
        } else if (reason.startsWith("restored from the archive")) {
            return RESTORE;
        } else if (reason.startsWith("site switch")) {
            return SITE_SWITCH;
        } else if (reason.startsWith("site lost")) {
            return SITE_LOST;
        } else if (reason.equals("continued after an orderly stop")) {
            return REOPENING;
        }
        return reason.startsWith("restarted") || reason.equals(FROM_DATABASE) ? RESTART : OTHER;
    }

    /** Returns whether the leader has handed over. */
    public boolean isTransfer() {
        return this == TRANSFER;
    }

    /** Returns whether the reason names the former leader, after the word "from". */
    public boolean changesLeader() {
        return isTransfer() || this == FAILOVER;
    }
}
