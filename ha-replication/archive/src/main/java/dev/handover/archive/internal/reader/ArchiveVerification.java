package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.archive.internal.format.HistoryLink;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and checks every object in a group's archive, and finds missing ones. Encrypted objects are decrypted if their
 * key is given; otherwise only their checksums are compared. Blocks; not thread-safe.
 *
 * <p>The newest objects are known only by their names until the next manifest lists them, about 15 minutes later. If
 * the last one of them is missing, the archive seems to end earlier. To detect that, compare {@code RestoreHistory}
 * with the group.
 */
public final class ArchiveVerification {
    /** The kind of a problem. */
    public enum Finding {
        /** The object was changed or truncated, or it has the content of another object. */
        DAMAGED,
        /** The object was archived, and no longer exists. */
        MISSING,
        /** The object does not belong to the archive. A restore ignores it. */
        FOREIGN,
        /** The object could not be read, so its state is unknown. */
        UNREAD,
        /** A key of an encrypted archive is missing or wrong. Only checksums could be compared. */
        KEY
    }

    /**
     * One finding.
     *
     * @param finding what is wrong
     * @param name name of the object; for missing log objects, the missing part of the log; for a {@link Finding#KEY},
     *     the name of the key
     * @param detail more for an operator
     */
    public record Problem(Finding finding, String name, String detail) {}

    /**
     * The result for one group. A later release may add components.
     *
     * @param objects number of objects that were checked
     * @param bytes total length of these objects
     * @param undecrypted number of objects whose key was not given or is wrong
     * @param problems everything that was found; empty if the archive is sound. A missing key is a problem only if
     *     other keys were given
     * @param missingKeys names of the keys that were not given
     */
    public record Report(
            long objects, long bytes, long undecrypted, List<Problem> problems, List<String> missingKeys) {}

    private static final Logger LOG = Loggers.of(ArchiveVerification.class);
    private static final int ATTEMPTS = 3;

    private final ArchiveStore store;
    private final ArchiveKeys keys;
    private final VerificationKeys tried;
    private final RestoreMeter meter;
    private final List<Problem> problems = new ArrayList<>();
    private LogSeams seams = new LogSeams(LogSeams.SUSPICIOUS);
    private long objects;
    private long bytes;
    private long undecrypted;

    private ArchiveVerification(TimeLimitedStore store, ArchiveKeys keys, Consumer<RestoreProgress> progress) {
        this.store = store;
        this.keys = keys;
        this.tried = new VerificationKeys(keys);
        this.meter = new RestoreMeter(store.environment(), progress);
    }

    /**
     * Checks all histories of a group.
     *
     * @param progress called about twice a second on the calling thread
     * @throws IOException if the store cannot list its objects
     */
    public static Report verify(ArchiveStore store, ArchiveKeys keys, GroupId group, Consumer<RestoreProgress> progress)
            throws IOException {
        return new ArchiveVerification(TableWithRows.reading(store, keys), keys, progress).verify(group);
    }

    private Report verify(GroupId group) throws IOException {
        List<UUID> lineages = new ArrayList<>();
        long total = 0;
        for (ArchiveStore.Item item : ArchiveHistory.items(store, ArchiveName.prefix(group), "")) {
            ArchiveName name = ArchiveName.parse(item.name()).orElse(null);
            if (name == null && !HistoryLink.isName(item.name())) {
                problems.add(new Problem(Finding.FOREIGN, item.name(), "no object of an archive has such a name"));
            } else if (name != null && !lineages.contains(name.lineage())) {
                lineages.add(name.lineage());
            }
            total += item.bytes();
        }
        meter.expect(total);
        for (UUID lineage : lineages) {
            verify(group, lineage);
        }
        checkNewest(group);
        meter.done();
        problems.addAll(tried.problems());
        return new Report(objects, bytes, undecrypted, List.copyOf(problems), tried.missing());
    }

    private void checkNewest(GroupId group) {
        try {
            ArchiveHistory newest = RestoreChoice.newest(store, keys, group);
            if (newest != null && newest.ranges().isEmpty()) {
                problems.add(new Problem(
                        Finding.MISSING,
                        ArchiveName.prefix(group) + newest.lineage(),
                        "nothing can be restored from the newest history: it has neither a snapshot nor the beginning of"
                                + " the log"));
            }
        } catch (IOException e) {
            problems.add(new Problem(Finding.UNREAD, ArchiveName.prefix(group), IoErrors.reason(e)));
        }
    }

    private void verify(GroupId group, UUID lineage) throws IOException {
        ArchiveHistory history = ArchiveHistory.list(store, group, lineage);
        seams = new LogSeams(LogSeams.SUSPICIOUS);
        history.manifests().forEach(this::check);
        history.snapshots().values().forEach(this::check);
        history.logs().forEach(this::check);
        new ArchiveVerificationOfNames(store, keys, group, lineage).check(problems::add);
    }

    private void check(Stored object) {
        String name = object.name().toString();
        for (int attempt = 1; ; attempt++) {
            try {
                read(object);
                checked(object);
                return;
            } catch (NoSuchFileException e) {
                return; // merged or expired meanwhile; the check of the names reports it if it is missing
            } catch (DamagedObjectException e) {
                if (attempt > 1) { // the second read rules out damage in transit
                    damaged(object, new Problem(Finding.DAMAGED, e.name(), e.what()));
                    return;
                }
            } catch (IOException e) {
                if (attempt >= ATTEMPTS || e instanceof AccessDeniedException) {
                    problems.add(new Problem(Finding.UNREAD, name, IoErrors.reason(e)));
                    meter.read(object.bytes());
                    return;
                }
            }
        }
    }

    private void checked(Stored object) {
        objects++;
        bytes += object.bytes();
        meter.read(object.bytes());
    }

    private void damaged(Stored object, Problem problem) {
        try (ObjectReader in = open(object)) {
            in.verifyRest();
            if (!in.keyProblem().isEmpty()) {
                tried.refused(in.header().keyId(), problem);
                undecrypted++;
                checked(object);
                return;
            }
        } catch (IOException e) {
            LOG.debug("{} is damaged, whatever its key is", object.name(), e);
        }
        problems.add(problem);
        meter.read(object.bytes());
    }

    private ObjectReader open(Stored object) throws IOException {
        return new ObjectReader(object.name(), store.get(object.name().toString()), keys.internals());
    }

    private void read(Stored object) throws IOException {
        try (ObjectReader in = open(object)) {
            String key = in.header().keyId();
            if (!key.isEmpty() && !keys.internals().has(key)) {
                in.verifyRest();
                undecrypted++;
                tried.missing(key);
                return;
            } else if (object.name().kind() == Kind.MANIFEST) {
                ArchiveManifest.read(in);
            } else if (object.name().kind() == Kind.LOG) {
                readEntries(in);
            } else {
                readSnapshot(object, in);
            }
            tried.opened(key);
        }
    }

    private void readEntries(ObjectReader in) throws IOException {
        try (EntryReader entries = new EntryReader(in)) {
            LogEntry last = null;
            for (@Nullable LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
                last = entry;
                String seam = seams.next(entry);
                if (seam != null) {
                    problems.add(new Problem(
                            Finding.DAMAGED, in.header().encode().name().toString(), seam));
                }
            }
            if (last != null && last.timestamp() != in.header().timeMillis()) {
                throw new DamagedObjectException(
                        in.header().encode().name().toString(),
                        "its last entry is of " + Instant.ofEpochMilli(last.timestamp()) + ", and its name says "
                                + Instant.ofEpochMilli(in.header().timeMillis()));
            }
        }
    }

    private void readSnapshot(Stored object, ObjectReader in) throws IOException {
        SnapshotInfo info = in.header().snapshot();
        CRC32C checksum = new CRC32C();
        long length = 0;
        byte[] buffer = new byte[64 << 10];
        for (int count = in.read(buffer, 0, buffer.length); count >= 0; count = in.read(buffer, 0, buffer.length)) {
            checksum.update(buffer, 0, count);
            length += count;
        }
        if (info == null || length != info.bytes() || (int) checksum.getValue() != info.contentChecksum()) {
            throw new DamagedObjectException(
                    object.name().toString(), "its content is not the snapshot that its header describes");
        }
        seams.snapshot(info.position());
    }
}
