package dev.handover.replication.storage.internal;

/**
 * Receives the progress of opening a log. The log is read and verified, which takes seconds for gigabytes. Called by
 * the thread that opens the log.
 */
public interface OpeningListener {
    /** Ignores all reports. */
    OpeningListener NONE = new OpeningListener() {};

    /**
     * Reports progress, every few megabytes.
     *
     * @param bytes number of bytes that were read and verified so far
     * @param ofBytes total number of bytes to read, at most
     */
    default void progress(long bytes, long ofBytes) {}

    /** A snapshot cannot be used. The log is opened without it. */
    default void snapshotUnusable(String message) {}

    /**
     * The bytes after the end of the log were removed. The message says how many there were, where, and why nothing
     * acknowledged was among them.
     */
    default void tailCut(String message) {}

    /** Data that was synced is missing or wrong. The log was set aside, and a new one replaces it. */
    default void damaged(String message) {}

    /**
     * Like {@link #damaged}, but the log is a copy that was made while it was open. The copy is the cause, and not the
     * disk. The default calls {@link #damaged}.
     */
    default void copyIncomplete(String message) {
        damaged(message);
    }
}
