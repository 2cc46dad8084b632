package dev.handover.archive.internal.maintenance;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges many small log objects into a few large ones, and removes objects whose entries are in others. An object is
 * removed only after one that contains it has been listed or stored. If two nodes merge at the same time, neither
 * removes what the other keeps, because both prefer the longer object. Objects with the same entries are left to {@code
 * Duplicates}.
 */
final class LogMerger {
    private static final int FEWEST = 16;

    private final ArchiveStore store;
    private final KeyRing keys;
    private final ObjectWriter objects;
    private final Set<String> unreadable;
    private final long smallBytes;
    private final List<Stored> damaged = new ArrayList<>();

    /**
     * Creates a merge.
     *
     * @param unreadable names of objects that are left as they are; objects that cannot be read at present are added to
     *     it
     * @param smallBytes size from which an object is left as it is
     */
    LogMerger(ArchiveStore store, KeyRing keys, ObjectWriter objects, Set<String> unreadable, long smallBytes) {
        this.smallBytes = smallBytes;
        this.unreadable = unreadable;
        this.store = store;
        this.keys = keys;
        this.objects = objects;
    }

    /** Merges objects and updates the history. Small objects stay if one of them cannot be read. */
    void merge(ArchiveHistory history) throws IOException {
        removeContained(history);
        List<Stored> run = new ArrayList<>();
        List<Stored> merged = new ArrayList<>();
        for (Stored log : history.logs()) {
            boolean continues = !run.isEmpty()
                    && log.name().first() <= run.get(run.size() - 1).name().last() + 1;
            boolean stays =
                    log.bytes() >= smallBytes || unreadable.contains(log.name().toString());
            if (stays || !continues) {
                mergeRun(run, merged);
                run.clear();
            }
            if (!stays) {
                run.add(log);
            }
        }
        mergeRun(run, merged);
        merged.forEach(history::add);
        history.sort();
        removeContained(history);
    }

    /** Returns the objects that could not be read, because of damage or a wrong key. */
    List<Stored> damaged() {
        return damaged;
    }

    private void mergeRun(List<Stored> run, List<Stored> merged) throws IOException {
        List<Stored> left = run;
        while (left.size() >= FEWEST) {
            try {
                copy(left, merged);
                return;
            } catch (DamagedObjectException e) {
                run.stream()
                        .filter(one -> one.name().toString().equals(e.name()))
                        .forEach(damaged::add);
                return;
            } catch (UnreadableException e) { // old objects may be in cold storage; the later ones are merged
                unreadable.add(e.object.name().toString());
                left = left.subList(left.indexOf(e.object) + 1, left.size());
            }
        }
    }

    private static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        private final transient Stored object;

        UnreadableException(Stored object, AccessDeniedException cause) {
            super(cause);
            this.object = object;
        }
    }

    private void copy(List<Stored> run, List<Stored> merged) throws IOException {
        EntryWriter entries = new EntryWriter();
        long first = run.get(0).name().first();
        long next = first;
        long epoch = 0;
        LogEntry last = null;
        for (Stored log : run) {
            epoch = Math.max(epoch, log.name().epoch());
            last = copy(log, next, entries, last);
            next = log.name().last() + 1;
            if (last != null && entries.isFull()) {
                merged.add(objects.log(first, next - 1, epoch, last.timestamp(), entries));
                entries = new EntryWriter();
                first = next;
            }
        }
        if (last != null && next > first) {
            merged.add(objects.log(first, next - 1, epoch, last.timestamp(), entries));
        }
    }

    /** Copies the entries of a log object, starting at {@code from}. */
    private @Nullable LogEntry copy(Stored log, long from, EntryWriter entries, @Nullable LogEntry before)
            throws IOException {
        LogEntry last = before;
        try (EntryReader in = new EntryReader(
                new ObjectReader(log.name(), store.get(log.name().toString()), keys))) {
            for (LogEntry entry = in.next(); entry != null; entry = in.next()) {
                if (entry.index() >= from) {
                    entries.add(entry);
                    last = entry;
                }
            }
        } catch (NoSuchFileException e) {
            throw new ConcurrentMergeException(log.name().toString(), e);
        } catch (AccessDeniedException e) {
            throw new UnreadableException(log, e);
        }
        return last;
    }

    private void removeContained(ArchiveHistory history) throws IOException {
        List<Stored> contained = new ArrayList<>();
        long from = 0;
        long to = 0;
        for (Stored log : history.logs()) { // objects are listed before those that they contain
            ArchiveName name = log.name();
            if (name.last() > to) {
                from = name.first();
                to = name.last();
            } else if (name.first() > from || name.last() < to) {
                contained.add(log);
            }
        }
        for (Stored log : contained) {
            store.delete(log.name().toString());
        }
        history.remove(contained);
    }
}
