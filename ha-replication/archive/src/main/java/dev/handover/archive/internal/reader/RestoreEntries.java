package dev.handover.archive.internal.reader;

import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads a range of a history's committed entries from its log objects. Reading continues after a lost connection, after
 * an object was merged into another one, and after a damaged object if another one has its entries. Not thread-safe;
 * blocks.
 */
final class RestoreEntries implements Closeable {
    private static final Logger LOG = Loggers.of(RestoreEntries.class);

    private final RestoreObjects objects;
    private final long last;
    private final Set<ArchiveName> damaged = new HashSet<>();
    private final LogSeams seams = new LogSeams(LogSeams.IMPOSSIBLE);
    private ArchiveHistory history;
    private long next;
    private @Nullable EntryReader reader;
    private @Nullable ArchiveName name;
    private int failures;

    RestoreEntries(RestoreObjects objects, ArchiveHistory history, long first, long last) {
        this.objects = objects;
        this.history = history;
        this.next = first;
        this.last = last;
    }

    /** Notes the snapshot that the entries have to continue. */
    void follow(SnapshotPosition snapshot) {
        seams.snapshot(snapshot);
    }

    /**
     * Returns the next entry; null after the last one.
     *
     * @throws IOException if the entry is missing, or cannot be read after several attempts; the message names the
     *     object and the last state that can be restored
     */
    @Nullable
    LogEntry next() throws IOException {
        while (next <= last) {
            try {
                LogEntry entry = read();
                if (entry != null) {
                    String seam = seams.next(entry);
                    if (seam != null) {
                        throw new RestoreFailedException(seam);
                    }
                    next++;
                    failures = 0;
                    return entry;
                }
            } catch (RestoreFailedException e) {
                closeReader();
                throw e;
            } catch (NoSuchFileException e) { // the object was merged into a larger one
                failed(e);
                history = objects.listAgain(history);
            } catch (DamagedObjectException e) {
                failed(e);
                setAside(e);
            } catch (IOException e) {
                failed(e);
            }
        }
        return null;
    }

    private @Nullable LogEntry read() throws IOException {
        EntryReader open = reader;
        if (open == null) {
            Stored object = object();
            if (object == null) {
                throw new RestoreFailedException("entry " + next + " is in no object of the archive. " + lastState());
            }
            name = object.name();
            open = new EntryReader(objects.open(object));
            reader = open;
        }
        LogEntry entry = open.next();
        while (entry != null && entry.index() < next) {
            entry = open.next();
        }
        if (entry == null) {
            closeReader();
        }
        return entry;
    }

    /** Returns the object that has the next entry and ends last; null if there is none. */
    private @Nullable Stored object() {
        Stored best = null;
        for (Stored log : history.logs()) {
            if (log.name().first() > next) {
                break;
            }
            if (log.name().last() >= next
                    && !damaged.contains(log.name())
                    && (best == null || log.name().last() > best.name().last())) {
                best = log;
            }
        }
        return best;
    }

    /** Excludes an object that was damaged in two attempts. Other objects may have the same entries. */
    private void setAside(DamagedObjectException damage) throws RestoreFailedException {
        if (failures > 1 && name != null) {
            damaged.add(name);
            if (object() == null) {
                throw new RestoreFailedException(damage.getMessage() + ". " + lastState(), damage);
            }
        }
    }

    private String lastState() {
        return "The last state before it that can be restored is the one after entry " + (next - 1);
    }

    private void failed(IOException failure) throws IOException {
        closeReader();
        objects.retries().pauseAfter(++failures, failure);
    }

    private void closeReader() {
        EntryReader open = reader;
        reader = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                LOG.debug("{} was not closed; what was needed of it has been verified", name, e);
            }
        }
    }

    @Override
    public void close() {
        closeReader();
    }
}
