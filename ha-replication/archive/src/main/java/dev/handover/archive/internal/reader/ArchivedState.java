package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.HistoryLink;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A state in the archive, which a running replica of a disposable group can take. Blocks;
 * not thread-safe.
 */
public final class ArchivedState {
    /** Is in the reason of the first configuration of a restored group. */
    public static final String RESTORED = "restored from the archive";

    private static final Logger LOG = Loggers.of(ArchivedState.class);
    private static final int BATCH_ENTRIES = 4096;
    private static final int BATCH_BYTES = 1 << 20;

    /** The replica that takes the state. */
    public interface Target {
        /** Replaces the replica's state by the snapshot, and returns when that is committed there. */
        void install(SnapshotInfo snapshot, InputStream content) throws IOException;

        /** Appends committed entries, and returns when the replica can take more. */
        void append(List<LogEntry> entries) throws IOException;
    }

    private final RestoreObjects objects;
    private final RestorePoint point;
    /** The state of an earlier history that this one's log continues; null if it needs none. */
    private final @Nullable ArchivedState parent;

    private SnapshotPosition installed = SnapshotPosition.NONE;

    private ArchivedState(RestoreObjects objects, RestorePoint point, @Nullable ArchivedState parent) {
        this.parent = parent;
        this.objects = objects;
        this.point = point;
    }

    /** Returns the newest state of a history that is not after this index; null if none can be restored. */
    public static @Nullable ArchivedState newest(ArchiveSettings archive, GroupId group, UUID lineage, long atMost)
            throws IOException {
        ArchiveStore store = TimeLimitedStore.of(archive.store());
        RestoreObjects objects = new RestoreObjects(store, archive.keys(), bytes -> {});
        // The link is read first, because it is deleted when the history has become complete.
        HistoryLink link = archive.store() instanceof NewestStateStore
                ? objects.retries()
                        .call(() -> HistoryLink.of(store, group, lineage))
                        .orElse(null)
                : null;
        ArchiveHistory history = objects.retries().call(() -> ArchiveHistory.list(store, group, lineage));
        if (history.hole() != null) { // objects may have been merged during the listing
            history = objects.listAgain(history);
        }
        RestorePoint point = null;
        for (Range range : history.ranges()) {
            if (range.from() <= atMost) {
                point = new RestorePoint(history, Math.min(range.to(), atMost), range.toMillis());
            }
        }
        if (link != null && link.index() <= atMost && (point == null || point.index() < link.index())) {
            ArchivedState parent = newest(archive, group, link.parent(), link.index());
            if (parent != null && parent.index() == link.index()) {
                return parent.continuedIn(history, objects, atMost);
            }
        }
        return point == null || point.index() == 0 ? null : new ArchivedState(objects, point, null);
    }

    /** Returns this state with the entries that follow it in a history which is known to begin with it. */
    public ArchivedState continuedIn(UUID lineage) throws IOException {
        ArchiveHistory later = new ArchiveHistory(point.history().group(), lineage);
        return continuedIn(objects.retries().call(() -> objects.listAgain(later)), objects, Long.MAX_VALUE);
    }

    private ArchivedState continuedIn(ArchiveHistory history, RestoreObjects source, long atMost) {
        long end = Math.min(history.coveredTo(index() + 1), atMost);
        return end == index()
                ? this
                : new ArchivedState(source, new RestorePoint(history, end, history.newestMillis()), this);
    }

    /**
     * The last entry that a history has of a time.
     *
     * @param isFollowed whether it has the next entry, too, which is then a later one
     */
    public record Moment(SnapshotPosition position, boolean isFollowed) {}

    /**
     * Finds the last state of a history until a time; null if it has none.
     *
     * @throws RestoreRefusedException if a key is wrong
     */
    public static @Nullable Moment until(ArchiveSettings archive, GroupId group, UUID lineage, Instant time)
            throws IOException, RestoreRefusedException {
        ArchiveStore store = TableWithRows.reading(archive.store(), archive.keys());
        RestoreObjects objects = new RestoreObjects(store, archive.keys(), bytes -> {});
        ArchiveHistory history = objects.retries().call(() -> ArchiveHistory.list(store, group, lineage));
        if (history.hole() != null) { // objects may have been merged during the listing
            history = objects.listAgain(history);
        }
        objects.checkKeys(group, List.of(history));
        RestorePoint point = RestorePoint.lastUntil(objects, history, time.toEpochMilli());
        return point == null
                ? null
                : new Moment(
                        new SnapshotPosition(point.index(), point.epoch(objects), point.timeMillis()),
                        history.coveredTo(point.index() + 1) > point.index());
    }

    /** Returns the store with a time limit for each operation. */
    public static ArchiveStore timeLimited(ArchiveStore store) {
        return TimeLimitedStore.of(store);
    }

    /** Returns the time of the data in the reason of a restored group's first configuration; null for other reasons. */
    public static @Nullable Instant restoredTime(String reason) {
        Matcher loss =
                Pattern.compile(RESTORED + "; .* of ([-0-9T:.]+Z) is lost").matcher(reason);
        return loss.lookingAt() ? Instant.parse(loss.group(1)) : null;
    }

    /** Gives an empty target the state of a plan, and reports the progress about twice a second. */
    public static void copy(RestorePlan plan, Target target, Consumer<RestoreProgress> progress) throws IOException {
        RestoreMeter meter = new RestoreMeter(plan.objects(bytes -> {}).environment(), progress);
        meter.expect(plan.bytes());
        new ArchivedState(plan.objects(meter::read), plan.point(), null).copyTo(target, 0);
        meter.restored(plan.point().index());
        meter.done();
    }

    /** Returns whether a group has never had more than leaders, as that of a job. False if that cannot be read. */
    public static boolean hasOnlyBarriers(ArchiveSettings archive, GroupId group) throws IOException {
        ArchiveStore store = TableWithRows.reading(archive.store(), archive.keys());
        RestoreObjects objects = new RestoreObjects(store, archive.keys(), bytes -> {});
        for (ArchiveHistory history : objects.retries().call(() -> ArchiveHistory.list(store, group))) {
            if (!history.snapshots().isEmpty()) {
                return false;
            }
            try (RestoreEntries entries = new RestoreEntries(objects, history, 1, history.archivedTo())) {
                for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
                    if (entry.kind() != LogEntry.Kind.BARRIER) {
                        return false;
                    }
                }
            } catch (RestoreFailedException e) {
                LOG.debug("Group {} counts as one with state; its restore reports what is missing", group, e);
                return false;
            }
        }
        return true;
    }

    /** Returns whether reading a state has failed for its objects, so that another attempt would fail, too. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof RestoreFailedException || failure instanceof DamagedObjectException;
    }

    /** Returns the beginning of this state that one history has alone, without links. */
    public ArchivedState root() {
        return parent == null ? this : parent.root();
    }

    /** Returns the lineage under which the state is archived. */
    public UUID lineage() {
        return point.history().lineage();
    }

    /** Returns the highest epoch in which its history was archived. */
    public long epoch() {
        return point.history().epoch();
    }

    /** Returns the index of the state's last entry. */
    public long index() {
        return point.index();
    }

    /** Returns the log time of the state's last entry, or a later one of its history. */
    public long timeMillis() {
        return point.timeMillis();
    }

    /** Gives a replica what it lacks of this state, if it has the committed entries up to {@code commitIndex}. */
    public void copyTo(Target target, long commitIndex) throws IOException {
        if (commitIndex >= index()) {
            return;
        }
        long held = copyBeginning(target, commitIndex);
        List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        try (RestoreEntries entries = new RestoreEntries(objects, point.history(), held + 1, index())) {
            entries.follow(installed);
            for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
                batch.add(entry);
                bytes += entry.size();
                if (batch.size() >= BATCH_ENTRIES || bytes >= BATCH_BYTES || entry.index() == index()) {
                    target.append(batch);
                    batch = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
    }

    /** Gives the replica what is before this history's log. Returns the index up to which it then has all. */
    private long copyBeginning(Target target, long commitIndex) throws IOException {
        if (parent != null) {
            parent.copyTo(target, commitIndex);
            return Math.max(commitIndex, parent.index());
        }
        boolean continuesLog = commitIndex > 0 && point.history().coveredTo(commitIndex + 1) >= index();
        return continuesLog ? commitIndex : installSnapshot(target, commitIndex);
    }

    /** Installs the newest readable snapshot after this index. Returns the index up to which the replica has all. */
    private long installSnapshot(Target target, long commitIndex) throws IOException {
        for (Stored snapshot : RestoreLog.snapshots(point)) {
            if (snapshot.name().first() <= commitIndex) {
                break;
            }
            try (ObjectReader in = objects.open(snapshot)) {
                SnapshotInfo info = in.header().snapshot();
                if (info == null) {
                    throw new DamagedObjectException(snapshot.name().toString(), "it has no snapshot");
                }
                target.install(info, in);
                installed = info.position();
                return info.position().index();
            } catch (DamagedObjectException | NoSuchFileException e) {
                LOG.warn("An older snapshot is used than {}, and more of the log: {}", snapshot.name(), e.getMessage());
            }
        }
        return commitIndex;
    }
}
