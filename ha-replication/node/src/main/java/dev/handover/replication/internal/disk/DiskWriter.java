package dev.handover.replication.internal.disk;

import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.Journal;
import dev.handover.replication.storage.internal.Journals;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The only thread that writes to the disk for all groups of a node. It takes all waiting tasks, executes them in order,
 * and syncs each log once. Meanwhile, the next batch gathers (group commit). The logs of several groups are synced in
 * parallel ({@link ParallelSync}). When many groups are written to continuously, their logs are synced together in a
 * journal ({@link JournaledLogs}).
 */
public final class DiskWriter extends Worker {
    private static final Logger LOG = Loggers.of(DiskWriter.class);

    /** Time without writes after which a log is sealed. */
    private static final long SEAL_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Time after which a log is sealed even if other groups keep the disk busy. */
    private static final long SEAL_AT_THE_LATEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Work extends Task {
        private final DiskWriter writer;
        private final LogWrites volume;
        private final List<Effect> operations;
        /** Size of the entries if they are acknowledged already; otherwise 0. */
        private final long behindBytes;

        Work(DiskWriter writer, LogWrites volume, List<Effect> operations, long behindBytes) {
            this.behindBytes = behindBytes;
            this.writer = writer;
            this.volume = volume;
            this.operations = operations;
        }

        @Override
        public void run() {
            writer.takenBehindBytes += behindBytes;
            writer.execute(volume, operations);
        }
    }

    /** Intervals for checks of the free space: while logs are written to, and while they are not. */
    private static final long ROOM_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_ROOM_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Limit for entries that are acknowledged and not written, and the amount for which this thread is woken. */
    private static final long MAX_BEHIND_BYTES = 4 << 20;

    private static final long PORTION_BYTES = 128 << 10;

    // Bytes of all such entries so far: as the event loop has posted them, and as this thread has taken and written
    // them.
    private long postedBehindBytes;
    private long takenBehindBytes;
    private volatile long writtenBehindBytes;

    private int untold;
    /** Bytes of the entries that have arrived since the last sync. */
    private long unsyncedBytes;

    private final SyncTimes syncTimes = new SyncTimes();
    private final List<LogWrites> waiting = new ArrayList<>();
    private final List<LogWrites> unsealed = new ArrayList<>();

    private long lookedForRoomNanos = environment.nanoTime() - ROOM_CHECK_NANOS;
    private volatile Optional<String> spaceProblem = Optional.empty();

    private final boolean isTemporary;
    private final NodeLoop loop;
    private final ParallelSync forces;
    private final Journals journals;
    private final JournaledLogs journaled;
    private final DirectoryCheck directories;
    private final ArchiveBacklog backlog;

    /**
     * @param backlogBytes size limit for log entries that are kept only until they are archived
     * @param temporary whether the logs are in the temporary directory of a disposable node
     */
    public DiskWriter(String name, NodeLoop loop, Journals journals, long backlogBytes, boolean temporary) {
        super(loop.environment(), name);
        isTemporary = temporary;
        directories = new DirectoryCheck(environment, temporary);
        backlog = new ArchiveBacklog(backlogBytes);
        forces = new ParallelSync(environment, name);
        this.journals = journals;
        journaled = new JournaledLogs(environment, new NodeJournal(environment, name, journals, this::tryRun));
        this.loop = loop;
    }

    /** Executes writes and reads, in order. */
    public void submit(LogWrites volume, List<Effect> operations) {
        post(new Work(this, volume, operations, 0));
    }

    /**
     * Appends entries within a second, or before the next other task; see {@link WriteBehind}. Returns false, and does
     * nothing, if too much is unwritten. On the event loop.
     */
    boolean submitForLater(LogWrites volume, List<Effect> appends, long bytes) {
        if (volume.failed
                || postedBehindBytes + bytes - writtenBehindBytes > MAX_BEHIND_BYTES
                || !postQuietly(new Work(this, volume, appends, bytes))) {
            return false;
        }
        boolean fillsPortion = (postedBehindBytes + bytes) / PORTION_BYTES != postedBehindBytes / PORTION_BYTES;
        postedBehindBytes += bytes;
        if (fillsPortion) {
            wakeForTasks();
        }
        return true;
    }

    /**
     * Calls back on the disk thread when everything that was submitted before is durable and was reported, or with
     * false if that will never happen.
     */
    public void afterWrites(LogWrites volume, Consumer<Boolean> then) {
        Task task = new Task() {
            @Override
            public void run() {
                if (volume.dead || killed()) {
                    then.accept(false);
                } else {
                    volume.afterWrites.add(then);
                    execute(volume, List.of());
                }
            }
        };
        if (!post(task)) {
            then.accept(false);
        }
    }

    /**
     * Reads entries of a log if some of them may be in memory only; see {@link LogStore#read}. Returns an empty list if
     * everything that was submitted before can be read with {@link LogStore#readWritten}, which does not block this
     * thread. Any thread.
     */
    public void readHeldBack(
            LogWrites volume, long fromIndex, long toIndex, int maxBytes, CompletableFuture<List<LogEntry>> reader) {
        boolean posted = tryRun(() -> {
            try {
                if (isTemporary) {
                    force(volume); // writes what was acknowledged from memory
                    if (volume.failure != null || volume.failed) {
                        throw new IOException("the log could not be written", volume.failure);
                    }
                }
                reader.complete(
                        volume.journal == null || volume.dead
                                ? List.of()
                                : volume.store.read(fromIndex, toIndex, maxBytes));
            } catch (IOException | RuntimeException | Error e) {
                reader.completeExceptionally(e);
            }
        });
        if (!posted) {
            reader.complete(List.of());
        }
    }

    /** Closes the store after everything that was submitted before. With {@code force}, that is synced first. */
    public void close(LogWrites volume, boolean force, Runnable afterwards) {
        Task last = new Task() {
            @Override
            public void run() {
                if (force) {
                    finish(volume);
                    seal(volume);
                }
                volume.closedWhole().complete(force && !volume.failed && !killed());
                volume.dead = true;
                backlog.forget(volume);
                directories.remove(volume);
                journaled.leave(volume);
                volume.store.endInOrder();
                closeStore(volume, afterwards);
            }
        };
        if (!post(last)) {
            volume.closedWhole().complete(false);
            closeStore(volume, afterwards);
        }
    }

    /**
     * Stops a replica with an empty log for this reason, and deletes the log. Does nothing if the log has entries by
     * now.
     */
    public void abandonEmpty(LogWrites volume, String reason) {
        tryRun(() -> {
            if (!volume.dead && !killed() && volume.store.discardIfEmpty()) {
                end(volume, new Event.DataLost(reason));
            }
        });
    }

    private static void closeStore(LogWrites volume, Runnable afterwards) {
        try {
            volume.store.close();
        } catch (RuntimeException e) {
            LOG.warn("{} closing the log failed; everything acknowledged is durable", volume.replica.label(), e);
        } finally {
            afterwards.run();
        }
    }

    private void execute(LogWrites volume, List<Effect> operations) {
        if (volume.dead || killed()) {
            return;
        }
        if (!volume.watched) {
            volume.watched = true;
            directories.add(volume);
        }
        if (!volume.queued) {
            volume.queued = true;
            waiting.add(volume);
        }
        try {
            for (Effect operation : operations) {
                execute(volume, operation);
            }
        } catch (IOException | RuntimeException | Error e) {
            failed(volume, e);
        }
    }

    private void execute(LogWrites volume, Effect operation) throws IOException {
        if (operation instanceof Effect.WriteEntries write) {
            for (LogEntry entry : write.entries()) { // addAll would first copy them into an array
                volume.appends.add(entry);
                unsyncedBytes += entry.size();
            }
            volume.lastWriteId = write.writeId();
            return;
        }
        write(volume);
        if (operation instanceof Effect.TruncateLog truncate) {
            volume.store.truncate(truncate.fromIndex());
            volume.lastWriteId = truncate.writeId();
        } else if (operation instanceof Effect.WriteState state) {
            volume.store.saveState(state.lineage(), state.highestEpoch());
            volume.lastWriteId = state.writeId();
            if (!volume.unforced) { // the epoch's messages need not wait for the sync of later writes (R2)
                postPersisted(volume);
                loop.wakeForTasks();
            }
        } else if (operation instanceof Effect.CompactLog compact) {
            volume.store.compact(backlog.shorten(volume, compact.firstIndex()));
            volume.lastWriteId = compact.writeId();
        } else if (operation instanceof Effect.InstallSnapshot install) {
            volume.store.reset(holding(volume, install.position()));
            backlog.forget(volume);
            volume.lastWriteId = install.writeId();
        } else if (operation instanceof Effect.Fetch fetch) {
            List<LogEntry> entries = volume.store.read(fetch.fromIndex(), fetch.toIndex(), fetch.maxBytes());
            volume.replica.post(new Event.Fetched(fetch.fetchId(), entries));
        } else {
            throw new IllegalArgumentException("not for the disk: " + operation);
        }
    }

    private static SnapshotInfo holding(LogWrites volume, SnapshotPosition position) throws IOException {
        for (SnapshotInfo snapshot : volume.store.snapshots().list()) {
            if (snapshot.position().equals(position)) {
                return snapshot;
            }
        }
        throw new IOException(
                "the snapshot at index " + position.index() + " is gone, though it had been received whole");
    }

    /**
     * Writes consecutive entries with one write. Besides processor time, a write takes time of the device, so several
     * logs are written to in parallel.
     */
    private void write(LogWrites volume) throws IOException {
        if (!volume.appends.isEmpty() && !journaled.holdBack(volume)) {
            volume.store.append(volume.appends);
            volume.written();
        }
    }

    @Override
    public long afterBatch(boolean any) {
        long began = environment.nanoTime();
        int files = 1;
        if (waiting.size() > 1) {
            files = forceRound();
        } else if (!waiting.isEmpty()) {
            LogWrites volume = waiting.get(0);
            volume.queued = false;
            finish(volume);
        }
        waiting.clear();
        writtenBehindBytes = takenBehindBytes;
        long now = environment.nanoTime();
        if (unsyncedBytes > 0) {
            syncTimes.add(now - began, files, unsyncedBytes);
            unsyncedBytes = 0;
        }
        checkFreeSpace(now);
        checkFilesExist();
        if (hasTasks()) {
            loop.stepSoon();
        } else { // the disk thread is idle
            loop.help();
        }
        return Math.min(Math.min(sealQuietOnes(), killed() ? Long.MAX_VALUE : journaled.seal()), MAX_ROOM_CHECK_NANOS);
    }

    /**
     * Syncs the waiting logs in parallel. If there are many, the event loop is notified twice per round instead of once
     * per log; it may also notice the results earlier by itself. Logs that it handles in the same turn are then sent
     * and written together from then on. Returns the number of files that were synced.
     */
    private int forceRound() {
        boolean many = waiting.size() >= JournaledLogs.MANY;
        int portion = many ? waiting.size() / 2 : 1;
        if (many) {
            for (LogWrites volume : waiting) {
                volume.inRound = volume.hasUnforced() && volume.lastWriteId != 0 && !volume.dead;
            }
        }
        untold = 0;
        List<LogWrites> failed = new ArrayList<>();
        List<List<LogWrites>> files = journaled.portions(journalWithRoom(), waiting, many);
        forces.each(files, this::force, volumes -> {
            for (LogWrites volume : volumes) {
                volume.queued = false;
                volume.inRound = volume.failure != null; // before the event loop is notified
                if (volume.failure != null) {
                    failed.add(volume);
                    continue;
                }
                forced(volume);
                if (++untold >= portion) {
                    untold = 0;
                    loop.wakeForTasks();
                }
            }
        });
        journaled.endFrame();
        // Only now, because this retires the journal, which was being synced for other logs.
        failed.forEach(this::forced);
        return files.size();
    }

    /** Returns the journal, with room for another frame; null if there is none. */
    private @Nullable Journal journalWithRoom() {
        if (journaled.isLapOver()) {
            forces.each(journaled.leftInLap(), this::force, volume -> {
                if (volume.failure != null) {
                    forced(volume);
                }
            });
            if (killed()) {
                return null; // some logs may not have been synced
            }
            journaled.beginLap();
        }
        return journaled.current();
    }

    /** Checks the free space of the disk, if the last check was long enough ago. */
    private void checkFreeSpace(long now) {
        if (now - lookedForRoomNanos < ROOM_CHECK_NANOS) {
            return;
        }
        lookedForRoomNanos = now;
        boolean plenty = false;
        try {
            Journals.Room room = journals.room();
            plenty = room.isPlenty();
            spaceProblem = room.problem(JournaledLogs.HELD_BACK_BY_ALL);
        } catch (IOException e) {
            LOG.debug("cannot determine the free space: {}", e.toString());
        }
        backlog.findCompactable(plenty)
                .forEach((volume, first) ->
                        tryRun(() -> execute(volume, List.of(new Effect.CompactLog(volume.lastWriteId, first)))));
        journaled.sparse(plenty, now, SEAL_AT_THE_LATEST_NANOS);
    }

    /**
     * Checks that the files still exist, before more writes are acknowledged that would be lost at the end of the
     * process.
     */
    private void checkFilesExist() {
        if (killed()
                || !directories.findLostLogs(
                        lookedForRoomNanos, (volume, why) -> end(volume, new Event.DataLost(why)))) {
            return;
        }
        Journal present = journaled.current();
        if (present != null && !present.isPresent()) {
            LOG.warn("the journal {} was deleted; the logs that depend on it are forced for themselves now", present);
            journaled.dependents().forEach(this::seal);
            journaled.retire();
        }
    }

    /** Returns the durations of the syncs. */
    public SyncTimes syncTimes() {
        return syncTimes;
    }

    /** Returns why logs without preallocated files should not grow; normally empty. Any thread. */
    public Optional<String> spaceProblem() {
        return spaceProblem;
    }

    /**
     * Seals one log that was not written to for a moment, if the disk thread has no other work or the log has waited
     * for too long. Returns the time in nanoseconds until there is something to seal.
     */
    private long sealQuietOnes() {
        long now = environment.nanoTime();
        long after = hasTasks() ? SEAL_AT_THE_LATEST_NANOS : SEAL_AFTER_NANOS;
        long least = Long.MAX_VALUE;
        for (Iterator<LogWrites> all = unsealed.iterator(); all.hasNext(); ) {
            LogWrites volume = all.next();
            long left = volume.forcedAtNanos + (volume.journal == null ? after : SEAL_AT_THE_LATEST_NANOS) - now;
            if (left > 0 && !volume.dead) {
                least = Math.min(least, left);
                continue;
            }
            all.remove();
            volume.unsealed = false;
            if (!volume.dead && !killed()) {
                seal(volume);
                return unsealed.isEmpty() ? Long.MAX_VALUE : 0; // new tasks come first
            }
        }
        return least;
    }

    private void seal(LogWrites volume) {
        if (volume.dead) {
            return;
        }
        try {
            volume.store.seal();
            volume.sealedAtNanos = volume.forcedAtNanos;
            journaled.settled(volume);
        } catch (IOException | RuntimeException | Error e) {
            failed(volume, e);
        }
    }

    private void finish(LogWrites volume) {
        force(volume);
        forced(volume);
    }

    /** Syncs logs of one portion. Runs on the disk thread, or on another one while the disk thread waits. */
    private void force(List<LogWrites> volumes) {
        if (!journaled.isFrame(volumes)) {
            force(volumes.get(0));
        } else if (!killed()) {
            journaled.force();
        }
    }

    private void force(LogWrites volume) {
        if (volume.dead || volume.failure != null || killed()) {
            return;
        }
        try {
            write(volume);
            if (!volume.unforced && !volume.needsSegmentSync) {
                return;
            }
            volume.store.force();
            if (volume.unforced) {
                volume.unforced = false;
                volume.forcedAtNanos = environment.nanoTime();
            }
            journaled.segmentSynced(volume);
        } catch (IOException | RuntimeException | Error e) {
            volume.failure = e;
        }
    }

    private void forced(LogWrites volume) {
        Throwable failure = volume.failure;
        if (volume.dead || killed()) {
            return;
        }
        if (failure != null) {
            failed(volume, failure);
            return;
        }
        if (!volume.unsealed && volume.forcedAtNanos != volume.sealedAtNanos) {
            volume.unsealed = true;
            unsealed.add(volume);
        }
        journaled.join(volume);
        postPersisted(volume);
    }

    private static void postPersisted(LogWrites volume) {
        if (volume.lastWriteId != 0) {
            volume.reportedWriteId = volume.lastWriteId;
            volume.replica.postQuietly(new Event.Persisted(volume.lastWriteId));
            volume.lastWriteId = 0;
        }
        runWriteCallbacks(volume, true);
    }

    private static void runWriteCallbacks(LogWrites volume, boolean durable) {
        List<Consumer<Boolean>> told = List.copyOf(volume.afterWrites);
        volume.afterWrites.clear();
        told.forEach(then -> then.accept(durable));
    }

    /**
     * Stops the replica at the first failure. The content of the disk is unknown after it, and a retry could not
     * determine it (R15).
     */
    private void failed(LogWrites volume, Throwable e) {
        if (e instanceof OutOfMemoryError) {
            // The event of the fault is lost if the heap stays full. If this line fails, too, the thread ends and
            // reports that without memory.
            LOG.error("{} the log could not be written, so this replica stops", volume.replica.label(), e);
        }
        end(
                volume,
                directories
                        .absence(volume)
                        .<Event>map(Event.DataLost::new)
                        .orElseGet(() -> e instanceof OutOfMemoryError
                                ? new Event.DataLost(
                                        "The log could not be written, because the process lacks memory or threads: "
                                                + e.getMessage()
                                                + ". Nothing was acknowledged that is not durable. Give the process more, and restart it")
                                : new Event.DiskFailed(IoErrors.reason(e))));
    }

    private void end(LogWrites volume, Event why) {
        volume.failed = true;
        volume.dead = true;
        directories.remove(volume);
        journaled.leave(volume);
        volume.appends.clear();
        runWriteCallbacks(volume, false);
        volume.replica.post(why);
    }

    @Override
    public void ended() {
        forces.end();
        journaled.end(killed());
    }
}
