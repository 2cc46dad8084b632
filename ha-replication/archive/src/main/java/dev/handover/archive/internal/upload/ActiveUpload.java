package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.maintenance.MaintenanceScheduler;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The time in which this node has to upload a group's log: from when it becomes responsible, or replaces a node that
 * does not upload, until another node does it. Called by the thread that steps, except for two getters.
 */
final class ActiveUpload {
    private final ArchivedGroup group;
    private final ArchiveSource source;
    private final MaintenanceScheduler maintenance;
    private final StoreBackoff backoff;
    private final long sinceNanos;

    private HistoryProgress history;
    private GapDelay gapDelay;
    /** Whether another node is responsible, which makes no progress. */
    private boolean replaces;
    /** Null before the beginning, after a failure, and while a gap is delayed. */
    private @Nullable LogUploader uploader;

    private volatile boolean hasBegun;
    /** Whether the beginning is reported with the first object: others may have failed for a reason. */
    private boolean announces;

    private long archivedAtLook;
    /** Objects that this node has stored since it last looked for those of others. */
    private final Set<String> own = new HashSet<>();

    ActiveUpload(ArchivedGroup group, StoreBackoff backoff, HistoryProgress history, boolean replaces) {
        this.group = group;
        source = group.source();
        maintenance = group.maintenance();
        sinceNanos = group.environment().nanoTime();
        this.backoff = backoff;
        this.history = history;
        gapDelay = new GapDelay(group, history);
        this.replaces = replaces;
    }

    /** Since when this node has to upload. Any thread. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** Whether this node uploads, and does not only have to. Any thread. */
    boolean hasBegun() {
        return hasBegun;
    }

    boolean replaces() {
        return replaces;
    }

    /** This node is responsible itself, if it was not before. */
    void becomeResponsible() {
        replaces = false;
    }

    /** The group has another history. Only the responsible node uploads it from its beginning. */
    void begin(HistoryProgress next) {
        history = next;
        gapDelay = new GapDelay(group, next);
        uploader = null;
        replaces = false;
    }

    /** The next upload begins with a look at what others have uploaded meanwhile. */
    void forgetUploader() {
        uploader = null;
    }

    /** Uploads what is due. Returns whether something was. */
    boolean upload(Configuration configuration, GroupArchiver.Pace pace) throws IOException {
        LogUploader current = uploader;
        // The entries that a new uploader finds have waited already.
        boolean hurries = pace != GroupArchiver.Pace.REGULAR || current == null && source.isDisposable();
        hurries |= history.isUrged() && !maintenance.isOutrun(); // otherwise, writes slow down for the snapshot
        if (current == null || source.firstIndex() > current.needs()) {
            uploader = null;
            history.lookUp();
            history.passKnownGap();
            if (gapDelay.waits(configuration)) {
                return false;
            }
            current = beginUploader(configuration, pace);
            uploader = current;
        }
        if (source.firstIndex() > current.needs()) {
            current = passGap(configuration, current.archivedTo());
            uploader = current;
        }
        gapDelay.logIsComplete(configuration);
        long now = group.environment()
                .nanoTime(); // before the index: what is committed in between is not claimed to be archived
        history.mark(source.lastIndex(), now);
        Stored stored = current.upload(configuration, hurries);
        if (stored != null) {
            history.archivedTo(current.archivedTo());
            maintenance.stored(stored);
            if (replaces) {
                own.add(stored.name().id());
            }
            if (announces) {
                announces = false;
                reportStep(ArchiveStep.STARTED, "this node archives the group, because no other node does");
            }
        }
        history.checkMark();
        return stored != null;
    }

    /** Time to the next upload, if there is nothing to upload at once. */
    long waitNanos() {
        return uploader == null ? gapDelay.waitNanos() : uploader.waitNanos();
    }

    private LogUploader beginUploader(Configuration configuration, GroupArchiver.Pace pace) throws IOException {
        boolean first = !hasBegun;
        if (first) {
            history.tryKeys();
        }
        SnapshotInfo newest = newestSnapshot();
        boolean disconnected = newest != null
                && !history.continuesEarlierHistory()
                && (history.archivedTo() == 0
                        || maintenance.neededSnapshot() > newest.position().index());
        LogUploader begun = disconnected ? continueBehindSnapshot(configuration) : newUploader(configuration);
        hasBegun = true;
        archivedAtLook = history.archivedTo();
        own.clear();
        announces = first && replaces;
        if (first && !replaces && pace != GroupArchiver.Pace.LAST) {
            reportStep(ArchiveStep.STARTED, "this node archives the group");
        }
        maintenance.resume(history.archivedTo());
        return begun;
    }

    private LogUploader newUploader(Configuration configuration) {
        return new LogUploader(
                source,
                group.resources(),
                new ObjectWriter(
                        group.environment(),
                        group.store(),
                        group.settings().keys().internals(),
                        source.group(),
                        configuration.lineage(),
                        source.self().node(),
                        group.resources().budget()),
                group.settings().interval().toNanos(),
                history.archivedTo());
    }

    private @Nullable SnapshotInfo newestSnapshot() {
        List<SnapshotInfo> all = source.snapshots().list();
        return all.isEmpty() ? null : all.get(0);
    }

    /** What is before the replica's newest snapshot is not archived. */
    private LogUploader continueBehindSnapshot(Configuration configuration) throws IOException {
        SnapshotInfo newest = newestSnapshot();
        if (newest == null) {
            throw new IOException("the log begins at index " + source.firstIndex()
                    + ", and there is no snapshot of what was before; take one with 'ha-admin snapshot'");
        }
        history.skipTo(newest.position().index());
        return newUploader(configuration);
    }

    private LogUploader passGap(Configuration configuration, long archived) throws IOException {
        LogUploader next = continueBehindSnapshot(configuration);
        if (archived > 0 && !group.keepsOnlyNewestState()) {
            String failure = backoff.failure();
            group.reporter()
                    .report(
                            ArchiveStep.GAP,
                            archived,
                            "the log was shortened before the entries from " + (archived + 1) + " on were archived"
                                    + (failure.isEmpty() ? "" : " (" + failure + ")")
                                    + ". States between index " + archived + " and " + next.archivedTo()
                                    + " cannot be restored; the archive continues with a snapshot");
        }
        return next;
    }

    /** Whether the node that this one replaces, or another one, uploads again. Looks from time to time. */
    boolean isReplaced() throws IOException {
        long sinceLookNanos = history.sinceLookNanos(group.environment().nanoTime());
        if (!replaces || sinceLookNanos < group.times().lookNanos()) {
            return false;
        }
        boolean any = false;
        for (Stored log : history.logsSince(archivedAtLook)) {
            any |= !own.contains(log.name().id());
        }
        archivedAtLook = history.archivedTo();
        own.clear();
        return any;
    }

    private void reportStep(ArchiveStep step, String detail) {
        group.reporter().report(step, history.archivedTo(), detail);
    }
}
