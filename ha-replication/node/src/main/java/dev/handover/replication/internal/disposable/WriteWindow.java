package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.replication.internal.context.GroupExtension.Intake;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits what the archive in the table lacks (D6). All members count, because any of them may upload or lead. Belongs
 * to the event loop.
 *
 * <p>If the leader writes through, its rows have all entries, and one fixed limit only bounds the work of a restart.
 * Otherwise the backlog would be lost with all instances. As with TCP's window, it may then have only so many bytes as
 * the table has lately taken within a second. While the database is away, only {@link LossBound} applies to that.
 */
final class WriteWindow {
    /** The limit with write-through. A successor of an earlier release holds that much in memory. */
    private static final long MAX_ROW_BYTES = 32 << 20;

    private static final long MAX_ROWS = 100_000;
    /** This part of the limit is uploaded before the archive's interval has passed. Smaller uploads cost speed. */
    private static final int URGED_PART = 8;
    /** The leader helps with the upload if this part of the limit is used, and the oldest entry has this age. */
    private static final int HELPED_PART = 4;

    private static final long HELPED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MIN_BYTES = 1 << 20;
    private static final long MAX_BYTES = 8 << 20;
    /** This part of the window is uploaded before the archive's interval has passed. Smaller uploads cost speed. */
    private static final int URGENT_PART = 4;
    /** The leader's window may be the least while the uploader's is large. Both count slices, hence the margin. */
    private static final long MAX_UNURGED_BYTES = MIN_BYTES * 3 / 4;
    /** A smaller backlog is not late for lack of bandwidth, so slower writes would not help. */
    private static final long SMALL_BYTES = 64 << 10;

    /** The time in which the table should take a whole window. */
    private static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Entries that were committed at about the same time. */
    private static final class Slice {
        final long sinceNanos;
        long lastIndex;
        long bytes;
        /** The number of commits, each of which has about one row. */
        long rows;
        /** What was not archived when the last entry was committed. */
        long backlogBytes;

        Slice(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final Replica replica;
    private final UploadProgress progress;
    private final String location;
    private final long lateNanos;
    private final long holdNanos;
    private final Deque<Slice> slices = new ArrayDeque<>();

    private @Nullable UUID lineage;
    private boolean isWrittenThrough;
    private long backlogRows;
    private long backlogBytes;
    private long windowBytes = MIN_BYTES;
    private long measuredNanos;
    private Intake intake = Intake.OPEN;
    private long heldSinceNanos;

    WriteWindow(Replica replica, UploadProgress progress, ArchiveSettings table) {
        this.replica = replica;
        this.progress = progress;
        location = table.store().location();
        lateNanos = table.interval().plusSeconds(1).toNanos();
        holdNanos = replica.node().options().timeouts().command().toNanos() / 5 * 4;
    }

    void committed(List<LogEntry> entries) {
        long nowNanos = replica.nowNanos();
        releaseArchived(nowNanos);
        if (!replica.standing().role().leads()) {
            intake = Intake.OPEN;
        }
        Slice last = slices.peekLast();
        if (last == null || nowNanos - last.sinceNanos >= SLICE_NANOS || last.bytes >= SMALL_BYTES) {
            last = new Slice(nowNanos);
            slices.add(last);
        }
        for (int i = 0; i < entries.size(); i++) {
            long bytes = entries.get(i).size();
            last.bytes += bytes;
            backlogBytes += bytes;
        }
        last.lastIndex = entries.get(entries.size() - 1).index();
        last.backlogBytes = backlogBytes;
        last.rows++;
        backlogRows++;
        if (isWrittenThrough
                ? usesPartOfLimit(URGED_PART)
                : backlogBytes >= Math.min(windowBytes / URGENT_PART, MAX_UNURGED_BYTES)) {
            urge();
        }
    }

    private void urge() {
        if (lineage != null) {
            progress.urge(lineage, slices.getLast().lastIndex);
        }
        if (isWrittenThrough
                && usesPartOfLimit(HELPED_PART)
                && replica.nowNanos() - slices.getFirst().sinceNanos >= HELPED_NANOS) {
            progress.catchUp();
        }
    }

    private boolean usesPartOfLimit(int part) {
        return backlogBytes >= MAX_ROW_BYTES / part || backlogRows >= MAX_ROWS / part;
    }

    /** Forgets what is archived, and adapts the window to the time that this has taken. */
    private void releaseArchived(long nowNanos) {
        UUID present = replica.lineage();
        Configuration known = replica.standing().configuration();
        isWrittenThrough = known != null && WriteThroughIds.always(known.leader());
        if (present == null || !present.equals(lineage) || !replica.standing().isInSync(replica.self())) {
            lineage = present; // only members follow the archive's progress
            slices.clear();
            backlogBytes = 0;
            backlogRows = 0;
            return;
        }
        if (nowNanos - measuredNanos > lateNanos) {
            windowBytes = MIN_BYTES;
        }
        long archived = progress.recoverableTo(present);
        Slice oldest = slices.peekFirst();
        Slice newest = null;
        while (!slices.isEmpty() && slices.getFirst().lastIndex <= archived) {
            newest = slices.removeFirst();
            backlogBytes -= newest.bytes;
            backlogRows -= newest.rows;
        }
        if (oldest != null && newest != null) {
            double taken = newest.backlogBytes * (double) TARGET_NANOS / Math.max(1, nowNanos - oldest.sinceNanos);
            long next = Math.max(windowBytes / 2, Math.min((long) taken, 2 * windowBytes));
            windowBytes = Math.max(MIN_BYTES, Math.min(next, MAX_BYTES));
            measuredNanos = nowNanos;
        }
    }

    /** Commands wait while the window is full, and are refused shortly before they would time out. */
    Intake intake(long nowNanos) {
        releaseArchived(nowNanos);
        if (isWrittenThrough
                ? !usesPartOfLimit(1)
                : backlogBytes < windowBytes && !isLate() || progress.isStoreAway()) {
            intake = Intake.OPEN;
            return intake;
        }
        urge();
        if (intake == Intake.OPEN) {
            heldSinceNanos = nowNanos;
        }
        intake = nowNanos - heldSinceNanos < holdNanos ? Intake.HELD : Intake.CLOSED;
        return intake;
    }

    /** Even the least window is too large if the database is very slow, or many groups share it. */
    private boolean isLate() {
        return !slices.isEmpty()
                && (backlogBytes >= SMALL_BYTES || progress.awaitsSnapshot())
                && progress.knownNanos() - slices.getFirst().sinceNanos > lateNanos;
    }

    /** Returns how many more bytes may be committed now. */
    long roomBytes() {
        if (isWrittenThrough) {
            return MAX_ROW_BYTES - backlogBytes;
        }
        return progress.isStoreAway() ? Long.MAX_VALUE : windowBytes - backlogBytes;
    }

    /**
     * Returns why commands may have waited in vain; empty if the archive keeps up.
     *
     * @param problem says why uploads fail, if that is known
     */
    String backlog(Supplier<String> problem) {
        releaseArchived(replica.nowNanos());
        if (isWrittenThrough) {
            return usesPartOfLimit(2) ? rowsExplained(problem.get()) : "";
        } else if (backlogBytes < MIN_BYTES / URGENT_PART && !isLate() || progress.isStoreAway()) {
            return "";
        }
        return "the database takes changes more slowly than they are written, and its archive " + location + " lacks "
                + (progress.awaitsSnapshot() ? "a snapshot" : (backlogBytes >> 10) + " KiB")
                + ". Writes continue when it has caught up. Write less at once, or use a faster database";
    }

    private String rowsExplained(String problem) {
        return "the database has all writes, but up to " + (MAX_ROW_BYTES >> 20) + " MiB or " + MAX_ROWS
                + " rows may wait for their compaction in " + location + ". Writes continue when that has caught up. "
                + (problem.isEmpty() ? "Write less at once, or use a faster database" : "Cause: " + problem);
    }
}
