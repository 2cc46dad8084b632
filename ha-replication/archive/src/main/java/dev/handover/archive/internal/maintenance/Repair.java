package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Uploads again what is missing in the archive, as far as this replica still has it. */
final class Repair {
    private static final int READ = 512 << 10;

    private final Environment environment;
    private final ArchiveSource source;
    private final ObjectWriter objects;
    private final ArchiveHistory history;
    private final Configuration configuration;

    /**
     * Creates the repair of one history.
     *
     * @param history the new objects are added to it
     */
    Repair(
            Environment environment,
            ArchiveSource source,
            ObjectWriter objects,
            ArchiveHistory history,
            Configuration configuration) {
        this.environment = environment;
        this.source = source;
        this.objects = objects;
        this.history = history;
        this.configuration = configuration;
    }

    /**
     * Returns the replica's newest snapshot; null if it has none of this history. A replica that has begun a history
     * keeps its earlier snapshots, which are states of the new history, too.
     */
    @Nullable
    SnapshotInfo newestSnapshot() {
        List<SnapshotInfo> own = trustedSnapshots();
        Configuration now = source.configuration(); // after the list, which may have a snapshot of the next history
        boolean isPresent = now != null && now.lineage().equals(history.lineage());
        return !own.isEmpty() && (isPresent || own.get(0).lineage().equals(history.lineage())) ? own.get(0) : null;
    }

    /** O8: returns the oldest snapshot with which the replica's build can start, unless the archive has such a one. */
    @Nullable
    SnapshotInfo missingStart() {
        long index = source.startingSnapshot();
        return index == 0 || history.snapshots().ceilingKey(index) != null || newestSnapshot() == null
                ? null
                : trustedSnapshots().stream()
                        .filter(info -> info.position().index() >= index)
                        .reduce((newer, older) -> older)
                        .orElse(null);
    }

    private List<SnapshotInfo> trustedSnapshots() {
        return source.hasTrustedState() ? source.snapshots().list() : List.of();
    }

    /**
     * Archives a snapshot.
     *
     * @param throttles whether to use only a part of a processor
     */
    Stored snapshot(SnapshotInfo info, BooleanSupplier throttles) throws IOException {
        try (SnapshotSource content = source.snapshots().open(info)) {
            Stored stored =
                    objects.snapshot(info, configuration, new ThrottledSnapshot(environment, content, throttles));
            history.add(stored);
            return stored;
        }
    }

    /** Archives again those snapshots among the lost objects that this replica has. */
    void replaceSnapshots(List<Stored> lost) throws IOException {
        for (SnapshotInfo info : trustedSnapshots()) {
            long index = info.position().index();
            boolean wanted = lost.stream()
                    .anyMatch(one ->
                            one.name().kind() == Kind.SNAPSHOT && one.name().first() == index);
            if (wanted
                    && info.lineage().equals(history.lineage())
                    && !history.snapshots().containsKey(index)) {
                snapshot(info, () -> true);
            }
        }
    }

    /** Uploads missing entries between these two, where that makes a state restorable. */
    void fillLog(long first, long last) throws IOException {
        for (Range hole : holes(first, last)) {
            long begin = hole.from();
            long here = source.firstIndex();
            if (begin < here) { // later entries are useful only after a snapshot
                Long snapshot = history.snapshots().ceilingKey(here - 1);
                begin = snapshot == null ? Long.MAX_VALUE : snapshot + 1;
            }
            if (begin <= hole.to()) {
                upload(begin, hole.to());
            }
        }
        history.sort();
    }

    private List<Range> holes(long first, long last) {
        List<Range> holes = new ArrayList<>();
        long next = first;
        for (Range part : history.covered().values()) {
            if (part.from() > next && next <= last) {
                holes.add(new Range(next, Math.min(last, part.from() - 1), 0, 0));
            }
            next = Math.max(next, part.to() + 1);
        }
        if (next <= last) {
            holes.add(new Range(next, last, 0, 0));
        }
        return holes;
    }

    private void upload(long first, long last) throws IOException {
        long next = first;
        while (next <= last) {
            EntryWriter entries = new EntryWriter();
            long begin = next;
            LogEntry newest = null;
            while (next <= last && !entries.isFull()) {
                for (LogEntry entry : source.read(next, READ)) {
                    if (entry.index() <= last) {
                        entries.add(entry);
                        newest = entry;
                        next = entry.index() + 1;
                    }
                }
            }
            if (newest != null && !source.hasLeft(history.lineage())) {
                long epoch = Math.max(newest.epoch(), configuration.epoch());
                history.add(objects.log(begin, next - 1, epoch, newest.timestamp(), entries));
            }
        }
    }
}
