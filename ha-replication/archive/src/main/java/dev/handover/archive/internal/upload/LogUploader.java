package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.source.EntryBuffer;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads committed entries in order, one object after the other. The newest entries come from {@link EntryBuffer},
 * others are read from the log. Entries whose upload failed are read again later, so that nothing stays in memory while
 * the store is unavailable. One thread at a time.
 */
final class LogUploader {
    private static final int READ = 512 << 10;
    /**
     * If the entries of a full object arrived in less time, which is 32 MiB/s, only a small part could be compressed.
     */
    private static final long FAST_MILLIS = 250;

    private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Environment environment;
    private final ArchiveSource source;
    private final EntryBuffer newest;
    private final ArchiveResources resources;
    private final ObjectWriter objects;
    private final long intervalNanos;

    /** Entries that were read from the log. */
    private EntryWriter read = new EntryWriter();

    private long readNanos;
    private long archivedTo;

    /** Creates an uploader that continues after an entry. */
    LogUploader(
            ArchiveSource source,
            ArchiveResources resources,
            ObjectWriter objects,
            long intervalNanos,
            long archivedTo) {
        environment = resources.environment();
        this.source = source;
        this.resources = resources;
        this.objects = objects;
        this.intervalNanos = intervalNanos;
        this.archivedTo = archivedTo;
        newest = source.newest();
        newest.stop(); // its entries may belong to another history
    }

    long archivedTo() {
        return archivedTo;
    }

    /** Returns the next entry that must still be in the source's log. */
    long needs() {
        return readTo() + 1;
    }

    private long readTo() {
        return read.size() == 0 ? archivedTo : read.lastIndex();
    }

    /**
     * Uploads committed entries if the interval has passed, if there are enough for an object, or if {@code hurries} is
     * set.
     *
     * @return the object that was stored; null if none was
     */
    @Nullable
    Stored upload(Configuration configuration, boolean hurries) throws IOException {
        long held = newest.firstIndex(resources);
        boolean follow = held <= readTo() + 1;
        if (!follow) {
            readLog(Math.min(source.commitIndex(), held - 1));
            follow = held <= readTo() + 1;
        }
        if (read.size() > 0) {
            boolean due = hurries || follow || read.isFull() || environment.nanoTime() - readNanos >= intervalNanos;
            if (!due) {
                return null;
            }
            Stored stored = store(read, configuration);
            read = new EntryWriter();
            return stored;
        }
        EntryWriter taken = follow ? newest.take(archivedTo + 1, hurries ? 0 : intervalNanos) : null;
        if (taken == null) {
            return null;
        }
        try {
            return store(taken, configuration);
        } finally {
            newest.release(taken);
        }
    }

    private void readLog(long toIndex) throws IOException {
        while (readTo() < toIndex && !read.isFull()) {
            if (read.size() == 0) {
                readNanos = environment.nanoTime();
            }
            for (LogEntry entry : source.read(readTo() + 1, READ)) {
                read.add(entry);
            }
        }
    }

    private @Nullable Stored store(EntryWriter entries, Configuration configuration) throws IOException {
        if (source.hasLeft(configuration.lineage())) {
            return null;
        }
        long epoch = Math.max(entries.lastEpoch(), configuration.epoch());
        boolean fast = entries.isFull() && entries.lastTimestamp() - entries.beginMillis() < FAST_MILLIS;
        Stored stored =
                objects.log(entries.firstIndex(), entries.lastIndex(), epoch, entries.lastTimestamp(), entries, fast);
        archivedTo = entries.lastIndex();
        return stored;
    }

    /** Returns how long the uploader can wait without newly committed entries being dropped from memory. */
    long waitNanos() {
        long left = read.size() == 0 ? LONGEST_WAIT_NANOS : readNanos + intervalNanos - environment.nanoTime();
        return Math.max(1, Math.min(left, LONGEST_WAIT_NANOS));
    }
}
