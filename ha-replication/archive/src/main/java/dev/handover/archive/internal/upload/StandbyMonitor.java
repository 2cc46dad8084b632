package dev.handover.archive.internal.upload;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Follows what other nodes archive of one history of a group, and notices if they make no progress. Called by the
 * thread that steps.
 *
 * <p>The first look at a new entry waits until the uploader has had time for it. A node with many busy groups looks at
 * each less often, because the listings would otherwise outnumber the uploads.
 */
final class StandbyMonitor {
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** With more groups that wait for an upload, the looks are further apart. */
    private static final int MANY_GROUPS = 32;

    private final ArchivedGroup group;
    private final HistoryProgress history;
    private final long lookNanos;

    /** Time without progress, as the sum of the intervals of the looks that have found none. */
    private long stalledNanos;

    private long intervalNanos;
    /** Whether every entry was archived when this class was last called. */
    private boolean wasComplete;

    private long countedNanos;
    private long committedAtCount;
    private long archivedAtCount;
    /** Time to the next look while it is not known since when the group can be restored. */
    private long newsNanos = TimeUnit.SECONDS.toNanos(1);

    private long lastAtLook;
    private long lastAtLookNanos;

    StandbyMonitor(ArchivedGroup group, HistoryProgress history) {
        this.group = group;
        this.history = history;
        lookNanos = group.times().lookNanos();
        intervalNanos = lookNanos;
    }

    /** Sets the interval of the looks. A leader's is shorter, because its writes depend on what it knows (D6). */
    void pace(int busyGroups, boolean leads) {
        intervalNanos = busyGroups <= MANY_GROUPS ? lookNanos : Math.min(CHECK_NANOS, lookNanos * (leads ? 2 : 4));
    }

    /**
     * Looks at the store if it is time.
     *
     * @param rank number of nodes that should upload rather than this one
     * @param failed whether the last access to the store failed: then it is tried again now
     * @param isUrgent whether writes may wait for the result
     * @return whether this node has to upload, because no other node does
     */
    boolean pollStoreIfDue(int rank, boolean failed, boolean isUrgent) throws IOException {
        long now = group.environment().nanoTime();
        long lastIndex = group.source().lastIndex();
        if (!failed && history.isCompleteKnown() && lastIndex <= history.restorableTo()) {
            history.complete(now);
            wasComplete = true;
            return false;
        }
        if (wasComplete) { // counts as a look that has not found the new entry yet
            wasComplete = false;
            stalledNanos = 0;
            count(now);
            lastAtLook = lastIndex;
            lastAtLookNanos = now;
        }
        if (!failed && !isUrgent && !isDue(now)) {
            return false;
        }
        newsNanos = Math.min(2 * newsNanos, lookNanos);
        history.lookUp();
        if (failed || history.isKeyCheckDue(now)) {
            history.tryKeys();
        }
        if (countedNanos == 0 || now - countedNanos >= lookNanos) {
            if (haveOthersStopped(isUrgent ? 1 : rank)) {
                return true;
            }
            count(now);
        }
        wasComplete = lastIndex <= history.restorableTo();
        if (lastIndex <= history.archivedTo()) {
            history.complete(now);
        } else if (lastAtLook <= history.archivedTo() && lastAtLook > 0) {
            history.complete(lastAtLookNanos);
        }
        lastAtLook = lastIndex;
        lastAtLookNanos = now;
        return false;
    }

    private void count(long now) {
        countedNanos = now;
        committedAtCount = group.source().commitIndex();
        archivedAtCount = history.archivedTo();
    }

    private boolean isDue(long now) {
        boolean isNews = !history.isCompleteKnown() || group.maintenance().newestRange() == null;
        long sinceNanos = history.sinceLookNanos(now);
        boolean hasWaited = sinceNanos >= intervalNanos && (countedNanos == 0 || now - countedNanos >= intervalNanos);
        return !history.wasEverListed() || (isNews ? sinceNanos >= newsNanos : hasWaited);
    }

    /** Each node that should upload rather than this one gets the time of one look. */
    private boolean haveOthersStopped(int rank) {
        stalledNanos += intervalNanos;
        if (history.archivedTo() > archivedAtCount || committedAtCount <= history.archivedTo()) {
            stalledNanos = 0;
        } else if (stalledNanos >= rank * lookNanos) {
            stalledNanos = 0;
            return true;
        }
        return false;
    }
}
