package dev.handover.replication.storage.internal;

/** Counts what is read while a log is opened, for an {@link OpeningListener}. */
final class OpeningProgress {
    private static final long STEP = 16L << 20;

    private final OpeningListener listener;
    private long total;
    private long done;
    private long told;

    OpeningProgress(OpeningListener listener) {
        this.listener = listener;
    }

    /** Adds a number of bytes that will be read. */
    void expect(long bytes) {
        total += bytes;
    }

    /** Adds a number of bytes that were read. */
    void advance(long bytes) {
        done += bytes;
        if (done - told >= STEP) {
            told = done;
            listener.progress(done, Math.max(done, total));
        }
    }

    /** Everything was read. */
    void done() {
        if (done > told) {
            told = done;
            listener.progress(done, done);
        }
    }

    void snapshotUnusable(String message) {
        listener.snapshotUnusable(message);
    }

    void tailCut(String message) {
        listener.tailCut(message);
    }

    void copyIncomplete(String message) {
        listener.copyIncomplete(message);
    }

    void damaged(String message) {
        listener.damaged(message);
    }
}
