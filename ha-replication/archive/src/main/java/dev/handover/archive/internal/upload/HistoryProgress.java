package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.HistoryLink;
import dev.handover.archive.internal.maintenance.Completion;
import dev.handover.archive.internal.maintenance.MaintenanceScheduler;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How much of one history of a group is archived, as far as this node knows. A new history gets a new object.
 *
 * <p>Methods that may throw {@link IOException} ask the store and are called by the thread that steps. Others may be
 * called by any thread.
 */
final class HistoryProgress {
    private static final long LIST_ALL_NANOS = TimeUnit.MINUTES.toNanos(15);

    private final ArchivedGroup group;
    private final @Nullable UUID lineage;
    private final ContinuationProof proof;

    private volatile long archivedTo;
    /** Whether the store has been listed, so that {@link #archivedTo} is known. */
    private volatile boolean isListed;

    /** The index of the history's {@link HistoryLink}; 0 if it has none. */
    private long inheritedTo;
    /** The end of the log that follows the link without a hole; 0 if the history does not depend on a link. */
    private volatile long continuedTo;

    private volatile long urgedTo;
    private volatile long knownNanos;
    private long archivedSnapshot;
    private long listedEpoch;
    private long lookedNanos;
    private long listedAllNanos;
    private long triedKeysNanos;

    /** When everything up to this index is archived, everything that was committed before {@link #markNanos} is. */
    private long markIndex;

    private long markNanos;

    private volatile long completeNanos;
    private volatile boolean isCompleteKnown;

    /**
     * @param lineage null before the group's configuration is known
     * @param completeNanos time from which a lag is measured until something is archived
     */
    HistoryProgress(ArchivedGroup group, @Nullable UUID lineage, long completeNanos) {
        this.group = group;
        this.lineage = lineage;
        proof = new ContinuationProof(group);
        this.completeNanos = completeNanos;
        knownNanos = completeNanos;
    }

    ContinuationProof proof() {
        return proof;
    }

    boolean isOf(UUID other) {
        return other.equals(lineage);
    }

    /** The last entry that is known to be archived. */
    long archivedTo() {
        return archivedTo;
    }

    void archivedTo(long index) {
        if (group.maintenance().isRestorable()) {
            continuedTo = 0;
        } else if (continuesEarlierHistory()) {
            continuedTo = index;
        }
        archivedTo = index;
    }

    /** Whether the archived log continues a state of an earlier history, which is not copied yet. */
    boolean continuesEarlierHistory() {
        return continuedTo > 0 && continuedTo >= archivedTo;
    }

    /** See {@link UploadProgress#recoverableTo}. */
    long recoverableTo() {
        return Math.max(continuedTo, restorableTo());
    }

    /** Notes that writes may wait for this entry. Returns whether they did not before. */
    boolean urge(long index) {
        boolean isNew = !isUrged();
        urgedTo = index;
        return isNew;
    }

    boolean isUrged() {
        return urgedTo > recoverableTo();
    }

    /** When the last look began that the store has answered. */
    long knownNanos() {
        return knownNanos;
    }

    /** The last entry that is known to be restorable. Entries after a gap are not, until their snapshot is archived. */
    long restorableTo() {
        long archived = archivedTo; // read first: a gap is noted before the index passes it
        MaintenanceScheduler maintenance = group.maintenance();
        return maintenance.isRestorable() ? archived : Math.min(archived, maintenance.restorableTo());
    }

    /** Continues after a snapshot that is still to be archived. */
    void skipTo(long snapshotIndex) {
        group.maintenance().needSnapshot(snapshotIndex, restorableTo());
        archivedTo = snapshotIndex;
    }

    /** The first entry that may not be archived. */
    long neededFrom() {
        return isListed ? archivedTo + 1 : 1;
    }

    /** Whether the archive has begun, and this node's log no longer has the entry that continues it. */
    boolean lacksNextEntry() {
        return archivedTo > 0 && group.source().firstIndex() > archivedTo + 1;
    }

    boolean isListed() {
        return isListed;
    }

    /** Whether every entry that is known to be committed is archived. */
    boolean isFinished() {
        return isListed && group.source().commitIndex() <= archivedTo;
    }

    /** Whether the group can be restored, up to every entry that is known to be committed. */
    boolean isIdle() {
        return isCompleteKnown
                && group.maintenance().isRestorable()
                && group.source().commitIndex() <= archivedTo;
    }

    // ---- the time up to which everything is archived

    /** Everything that was committed before this time is archived. */
    void complete(long nanos) {
        if (group.maintenance().isRestorable()) {
            completeNanos = nanos;
            isCompleteKnown = true;
        }
    }

    long completeNanos() {
        return completeNanos;
    }

    /** Whether {@link #completeNanos} was found out, and is not only the beginning. */
    boolean isCompleteKnown() {
        return isCompleteKnown;
    }

    /** Remembers the end of the log at this time, unless an earlier end is still to be archived. */
    void mark(long lastIndex, long nanos) {
        if (markIndex <= archivedTo || markIndex > lastIndex) {
            markIndex = lastIndex;
            markNanos = nanos;
        }
    }

    /** Notes that everything before the mark is archived, if it is. */
    void checkMark() {
        if (archivedTo >= markIndex) {
            complete(markNanos);
        }
    }

    // ---- the store

    /** Time since the store was asked last. */
    long sinceLookNanos(long nowNanos) {
        return nowNanos - lookedNanos;
    }

    /** The highest epoch of an object when everything was listed last. */
    long listedEpoch() {
        return listedEpoch;
    }

    boolean wasEverListed() {
        return listedAllNanos != 0;
    }

    /** Lists what is new in the store, and from time to time everything. */
    void lookUp() throws IOException {
        long now = group.environment().nanoTime();
        lookedNanos = now;
        MaintenanceScheduler maintenance = group.maintenance();
        boolean isKnown = maintenance.isRestorable() && maintenance.newestRange() != null;
        if (listedAllNanos != 0 && now - listedAllNanos <= LIST_ALL_NANOS && isKnown) {
            long before = archivedTo;
            if (follow(newLogs(before))
                    && (archivedTo > before || group.source().commitIndex() <= before)) {
                knownNanos = now;
                return;
            }
            // what is new may follow a gap, or have been merged with what was there before
        }
        listAll(0);
    }

    /** Uploads the committed entries that continue the archive, whichever node is responsible. */
    void catchUp() throws IOException {
        listAll(group.source().commitIndex());
    }

    /**
     * Lists the history. A disposable node also uploads the entries of its log that are missing before the archive's
     * end, or through this index.
     */
    private void listAll(long wanted) throws IOException {
        long now = group.environment().nanoTime();
        if (!isListed && group.keepsOnlyNewestState()) {
            inheritedTo = HistoryLink.of(group.store(), group.source().group(), knownLineage())
                    .map(HistoryLink::index)
                    .orElse(0L);
        }
        ArchiveHistory history =
                ArchiveHistory.list(group.store(), group.source().group(), knownLineage());
        Configuration configuration = group.source().configuration();
        boolean inherits = Completion.restorableTo(history) < inheritedTo;
        if (group.source().isDisposable() && configuration != null && isOf(configuration.lineage())) {
            long end = Math.max(wanted, history.archivedTo());
            if (inherits) { // the maintenance copies what is before the link
                group.completion().fillAfter(history.coveredTo(inheritedTo + 1), history, configuration, end);
            } else if (!history.ranges().isEmpty()) {
                group.completion().fillFromLog(history, configuration, end);
            }
        }
        listedAllNanos = now;
        listedEpoch = history.epoch();
        group.maintenance().listed(history);
        if (inherits && group.maintenance().isRestorable()) {
            group.maintenance().needSnapshot(inheritedTo, Completion.restorableTo(history));
        }
        continuedTo = inherits ? history.coveredTo(inheritedTo + 1) : 0;
        archivedTo = Math.max(archivedTo, Math.max(continuedTo, history.archivedTo()));
        knownNanos = now;
        isListed = true;
        archivedSnapshot =
                history.snapshots().isEmpty() ? 0 : history.snapshots().lastKey();
    }

    /** Advances over log objects, which are ordered by their first entries. Returns false if it stops at a hole. */
    private boolean follow(List<Stored> logs) {
        for (Stored log : logs) {
            if (log.name().first() > archivedTo + 1) {
                return false;
            }
            archivedTo = Math.max(archivedTo, log.name().last());
        }
        return true;
    }

    /** Returns the log objects that were stored since the archive ended at this index. */
    List<Stored> logsSince(long index) throws IOException {
        lookedNanos = group.environment().nanoTime();
        return newLogs(index);
    }

    private List<Stored> newLogs(long behind) throws IOException {
        return ArchiveHistory.logs(
                group.store(),
                group.source().group(),
                knownLineage(),
                ArchiveName.before(group.source().group(), knownLineage(), Kind.LOG, behind + 1));
    }

    private UUID knownLineage() {
        return Objects.requireNonNull(lineage, "lineage");
    }

    /** Continues after the newest snapshot if another node came to a gap and has archived no log since. */
    void passKnownGap() {
        long firstIndex = group.source().firstIndex();
        if (firstIndex > archivedTo + 1 && firstIndex <= archivedSnapshot + 1) {
            archivedTo = archivedSnapshot;
        }
    }

    /**
     * Tries the keys before this node uploads, and from time to time, so that an operator learns early of a wrong one.
     */
    void tryKeys() throws IOException {
        if (!group.keepsOnlyNewestState()) {
            group.keyCheck().run();
        }
        triedKeysNanos = group.environment().nanoTime();
    }

    boolean isKeyCheckDue(long nowNanos) {
        return triedKeysNanos == 0 || nowNanos - triedKeysNanos >= LIST_ALL_NANOS;
    }
}
