package dev.handover.replication.internal.disposable;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.replication.internal.context.GroupExtension.Intake;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Slows writes down to the speed of the archive's table while the database answers (D6). As with TCP's window, only so
 * many bytes may be unarchived as the table has lately taken within a second. While the database is away, only {@link
 * LossBound} applies. All members count, because any of them may upload or lead. Belongs to the event loop.
 */
final class WriteWindow {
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
        if (backlogBytes >= Math.min(windowBytes / URGENT_PART, MAX_UNURGED_BYTES)) {
            urge();
        }
    }

    private void urge() {
        if (lineage != null) {
            progress.urge(lineage, slices.getLast().lastIndex);
        }
    }

    /** Forgets what is archived, and adapts the window to the time that this has taken. */
    private void releaseArchived(long nowNanos) {
        UUID present = replica.lineage();
        if (present == null || !present.equals(lineage) || !replica.standing().isInSync(replica.self())) {
            lineage = present; // only members follow the archive's progress
            slices.clear();
            backlogBytes = 0;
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
        if (backlogBytes < windowBytes && !isLate() || progress.isStoreAway()) {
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
        return progress.isStoreAway() ? Long.MAX_VALUE : windowBytes - backlogBytes;
    }

    /** Returns why commands may have waited in vain; empty if the archive keeps up. */
    String backlog() {
        releaseArchived(replica.nowNanos());
        if (backlogBytes < MIN_BYTES / URGENT_PART && !isLate() || progress.isStoreAway()) {
            return "";
        }
        return "the database takes changes more slowly than they are written, and its archive " + location + " lacks "
                + (progress.awaitsSnapshot() ? "a snapshot" : (backlogBytes >> 10) + " KiB")
                + ". Writes continue when it has caught up. Write less at once, or use a faster database";
    }
}
