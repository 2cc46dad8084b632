package dev.handover.archive.internal.source;

import dev.handover.archive.internal.format.ArchiveMemory;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The newest committed entries of one replica, already encoded for the archive. They save the uploading node from
 * reading from disk what was written a moment before.
 *
 * <p>Entries are kept only while the archive asks for them. If the memory for all groups of the node is used up,
 * entries are dropped here, and the archive reads them from the log. Any thread.
 */
public final class EntryBuffer {
    private static final long UNASKED_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long NONE = Long.MAX_VALUE;

    private record Run(EntryWriter entries, long begunNanos) {}

    /** Runs of entries in order and without gaps; the last one is still growing. */
    private final Deque<Run> runs = new ArrayDeque<>();

    private @Nullable ArchiveResources resources;
    private volatile boolean wanted;
    private long askedNanos;
    private boolean ended;

    /** Adds committed entries. Cheap while they are not wanted. */
    public void add(List<LogEntry> entries) {
        if (wanted && !entries.isEmpty()) {
            keep(entries);
        }
    }

    private synchronized void keep(List<LogEntry> entries) {
        ArchiveResources used = resources;
        if (used == null) {
            return;
        }
        ArchiveMemory shared = used.memory();
        long now = used.environment().nanoTime();
        if (now - askedNanos > UNASKED_NANOS) {
            stop();
            return;
        }
        Run last = runs.peekLast();
        if (last == null) {
            used.wake().run();
        } else if (last.entries.lastIndex() + 1 != entries.get(0).index()) {
            drop(); // a snapshot was installed
            last = null;
        }
        for (int i = 0; i < entries.size(); i++) {
            if (last == null || last.entries.isFull()) {
                last = new Run(new EntryWriter(shared), now);
                runs.add(last);
            }
            int before = last.entries.size();
            last.entries.add(entries.get(i));
            shared.use(last.entries.size() - before);
        }
        while (shared.isUsedUp() && !runs.isEmpty()) {
            release(runs.remove().entries);
        }
    }

    /**
     * Returns the first entry that is kept; a value above all entries if there is none. Entries that are committed from
     * now on are kept.
     *
     * @param shared what all groups of the node share
     */
    public synchronized long firstIndex(ArchiveResources shared) {
        if (!ended) {
            resources = shared;
            askedNanos = shared.environment().nanoTime();
            wanted = true;
        }
        Run first = runs.peek();
        return first == null ? NONE : first.entries.firstIndex();
    }

    /**
     * Returns a run of entries that begins at or before an index and ends at or after it. Pass it to {@link #release}
     * afterwards. Returns null if there is none, or if it should wait for more entries.
     *
     * @param longestNanos how long the first entry may have waited, unless there are enough for an object
     */
    public synchronized @Nullable EntryWriter take(long index, long longestNanos) {
        while (!runs.isEmpty() && runs.element().entries.lastIndex() < index) {
            release(runs.remove().entries);
        }
        Run first = runs.peek();
        if (first == null
                || resources == null
                || first.entries.firstIndex() > index
                || !first.entries.isFull() && resources.environment().nanoTime() - first.begunNanos < longestNanos) {
            return null;
        }
        runs.remove();
        return first.entries;
    }

    /** Takes back entries that were archived or are no longer wanted. */
    public synchronized void release(EntryWriter entries) {
        if (resources != null) {
            resources.memory().use(-entries.size());
        }
        entries.release();
    }

    private void drop() {
        runs.forEach(run -> release(run.entries));
        runs.clear();
    }

    /** Drops all entries, and keeps none until {@link #firstIndex} is called again. */
    public synchronized void stop() {
        wanted = false;
        drop();
    }

    /** Drops all entries for good. */
    public synchronized void end() {
        ended = true;
        stop();
    }
}
