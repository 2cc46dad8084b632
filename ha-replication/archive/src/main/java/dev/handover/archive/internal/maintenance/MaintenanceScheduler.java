package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.MeteredStore;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Maintains the archive of one group apart from the upload of its log. The node that uploads archives snapshots, merges
 * log objects, writes manifests, repairs missing or damaged objects, and removes old ones. It always starts from what
 * the store lists, so it does not matter which node did what before. The other nodes only read the manifests. In a
 * {@link NewestStateStore}, a {@link Compaction} replaces all of that.
 *
 * <p>{@link #run} and {@link #runDue} are called by one thread at a time, other methods by any thread.
 */
public final class MaintenanceScheduler {
    private static final Logger LOG = Loggers.of(MaintenanceScheduler.class);

    /** Reports an event. */
    @FunctionalInterface
    public interface Reporter {
        void report(ArchiveStep step, long index, String detail);
    }

    private static final long EVERY_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** Interval if nothing is archived meanwhile. */
    private static final long IDLE_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Interval if {@link #MUCH} is archived meanwhile, in bytes. */
    private static final long MUCH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long BUSY_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MUCH = 256L << 20;

    /** Time until a run is repeated on a disposable node. */
    private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A {@link Compaction} runs after this many log objects, or this many bytes. */
    private static final int COMPACTED_OBJECTS = 64;

    private static final long COMPACTED_BYTES = 16 << 20;

    /** Minimum time between two checks of a {@link Compaction}. */
    private static final long TABLE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Minimum time between two looks at the objects. */
    private static final long CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Time between looks, for each group of the node, so that many groups do not send requests all the time. */
    private static final long CHECK_PER_GROUP_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The same for looks at other histories. */
    private static final long OTHERS_OF_EACH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Looks take at most one part of the time in this number. */
    private static final long CHECK_SHARE = 50;

    private final Environment environment;
    private final ArchiveSource source;
    private final ArchiveSettings settings;
    private final ArchiveStore store;
    private final LongSupplier clock;
    private final Maintenance maintenance;
    private final @Nullable Compaction compaction;
    private final CompactionUpload upload;
    private final OtherHistories others;
    private final BlockedReporter blocked;

    private volatile @Nullable UUID lineage;
    private volatile boolean active;
    private volatile long neededSnapshot;
    private volatile long restorableTo;
    private volatile @Nullable Range newest;
    private volatile String failure = "";
    private volatile Damage damage = Damage.NONE;
    private volatile String unreadable = "";
    /** Log time of the first entry of the group; 0 if it is not known. It never changes. */
    private volatile long beginMillis;

    /** {@link ArchiveSource#startingSnapshot} at the beginning of the last run. */
    private volatile long seenStart;

    /** Whether a run or {@link #fillStart} is under way. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private volatile boolean isAwaited;

    private volatile long nextNanos;
    private volatile long lookNanos;
    private volatile long checkedNanos;
    private volatile long archivedTo;
    /**
     * Whether the running thread's knowledge is outdated, because the history is another one or other nodes have
     * uploaded.
     */
    private volatile boolean changed = true;
    /** Whether what is known about other histories is outdated, because the present history is another one. */
    private volatile boolean isNew = true;

    private long ranNanos;
    private long storedBytes;
    private long bytesSinceCheck;
    private int storedObjects;
    /** The newest manifest by another node that was read. Used only by the running thread. */
    private @Nullable ArchiveName seen;

    public MaintenanceScheduler(
            Environment environment,
            ArchiveSource source,
            ArchiveSettings settings,
            ArchiveStore store,
            KeyCheck keyCheck,
            BlockedReporter blocked,
            Reporter reporter,
            LongSupplier clock) {
        this.environment = environment;
        this.blocked = blocked;
        this.source = source;
        this.settings = settings;
        this.store = store;
        this.clock = clock;
        upload = new CompactionUpload(clock);
        maintenance = new Maintenance(environment, this, source, settings, store, keyCheck, reporter, clock);
        Completion completion = new Completion(environment, source, settings, new MeteredStore(store, upload));
        compaction = settings.store() instanceof NewestStateStore
                ? new Compaction(
                        this,
                        source,
                        store,
                        completion,
                        new Scrubber(environment, store, settings.keys().internals(), keyCheck),
                        reporter)
                : null;
        nextNanos = clock.getAsLong();
        lookNanos = nextNanos;
        checkedNanos = nextNanos;
        others = new OtherHistories(store, source, reporter, nextNanos);
    }

    /** Begins the maintenance of a history. */
    public synchronized void begin(UUID next) {
        lineage = next;
        neededSnapshot = 0;
        restorableTo = 0;
        newest = null;
        failure = "";
        archivedTo = 0;
        beginMillis = 0;
        damage = Damage.NONE;
        unreadable = "";
        changed = true;
        isNew = true;
        request(clock.getAsLong());
    }

    /** Stops the maintenance, because another node is responsible. */
    public void pause() {
        if (active) {
            active = false;
            upload.cancelled(compaction != null);
            failure = ""; // the other node reports its own failures
        }
    }

    /**
     * Starts the maintenance, because this node is responsible.
     *
     * @param behind last entry that is archived
     */
    public synchronized void resume(long behind) {
        archivedTo = behind;
        if (!active) {
            active = true;
            upload.cancelled(false);
            changed = true;
            request(clock.getAsLong());
        }
    }

    synchronized void request(long atNanos) {
        nextNanos = nextNanos - atNanos < 0 ? nextNanos : atNanos;
    }

    /** Requests another run, because this one could not do everything. */
    void requestAgain() {
        request(clock.getAsLong() + PROMPT_NANOS);
    }

    /**
     * Requests a snapshot, because the archived log continues after this index and the entries before it are missing.
     *
     * @param restorable last entry that can be restored without the snapshot
     */
    public synchronized void needSnapshot(long index, long restorable) {
        restorableTo = restorable;
        neededSnapshot = index;
        request(clock.getAsLong());
    }

    /**
     * Returns the lowest index of a snapshot without which the end of the archived log cannot be restored; 0 if none is
     * needed.
     */
    public long neededSnapshot() {
        return neededSnapshot;
    }

    /** Records an object that was added to the archived log. */
    public synchronized void stored(Stored log) {
        if (compaction == null) {
            maintenance.stored(log);
        }
        archivedTo = log.name().last();
        storedBytes += log.bytes();
        bytesSinceCheck += log.bytes();
        storedObjects++;
        upload.logStored(log.bytes());
        request(ranNanos + intervalNanos());
    }

    /** Returns the size of the log objects that were stored since the last call. */
    synchronized long takeBytesSinceCheck() {
        long bytes = bytesSinceCheck;
        bytesSinceCheck = 0;
        return bytes;
    }

    /** Returns whether the log grows too fast for the snapshot that is being uploaded to replace it. */
    public boolean isOutrun() {
        return upload.isOutrun();
    }

    private long intervalNanos() {
        if (newest == null && neededSnapshot == 0) {
            return SOON_NANOS;
        } else if (compaction != null) {
            return storedObjects >= COMPACTED_OBJECTS || storedBytes >= COMPACTED_BYTES ? PROMPT_NANOS : IDLE_NANOS;
        }
        return storedBytes >= MUCH ? MUCH_NANOS : EVERY_NANOS;
    }

    /** Records what the store has. */
    public void listed(ArchiveHistory history) throws IOException {
        listed(history, history.archivedTo());
    }

    /**
     * Records what the store has.
     *
     * @param end last entry that was archived. Entries up to it that the store does not have are missing
     */
    void listed(ArchiveHistory history, long end) throws IOException {
        long begin = beginMillis;
        if (begin == 0) {
            begin = history.findBeginning(store);
            beginMillis = begin;
        }
        history.beginsAt(begin);
        note(history.ranges(), history, end);
    }

    private synchronized void note(List<Range> ranges, ArchiveHistory history, long end) {
        if (!history.lineage().equals(lineage)) {
            return; // a run that began before the present history
        }
        Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        long needed = neededSnapshot;
        if (last == null || last.to() < end) {
            needed = Math.max(needed, history.archivedTo() < end ? end : history.lastPart() - 1);
        } else if (last.to() >= needed) {
            needed = 0;
        }
        newest = last;
        restorableTo = last == null ? 0 : last.to();
        neededSnapshot = needed;
        if (needed > 0 && source.isDisposable()) {
            requestAgain();
        }
    }

    /** Returns whether the end of the archived log can be restored. */
    public boolean isRestorable() {
        return neededSnapshot == 0;
    }

    /** Returns the last entry that can be restored while a snapshot is needed; 0 if there is none. */
    public long restorableTo() {
        return restorableTo;
    }

    /** Returns the range of restorable states that ends with the newest archived one; null if it is not known. */
    public @Nullable Range newestRange() {
        return newest;
    }

    /** Returns what is wrong; empty if there is no problem. */
    public String problem() {
        String shared = shared();
        return !failure.isEmpty()
                ? failure
                : !shared.isEmpty() ? shared : !damage.isEmpty() ? damage.toString() : unreadable;
    }

    /**
     * Returns which other cluster archives in the same place; empty if none is known, or if this node does not upload.
     */
    public String shared() {
        return active ? others.shared() : "";
    }

    /** Returns the group's other histories. */
    OtherHistories others() {
        return others;
    }

    void damage(Damage value) {
        damage = value;
    }

    Damage damage() {
        return damage;
    }

    /** Sets why this node could not decrypt or read the archive; empty if it could. */
    void unreadable(String value) {
        unreadable = value;
    }

    /** Returns the last entry that this node has archived, or knows to be archived. */
    long archivedTo() {
        return archivedTo;
    }

    /** Returns the number of objects that are missing or damaged. */
    public int damaged() {
        return damage.findings().size();
    }

    /**
     * Returns whether {@link #runDue} should be called.
     *
     * @param groups number of groups that this node archives
     */
    public boolean isDue(long nowNanos, int groups) {
        if (compaction != null) {
            return active
                    && (isCompactionDue(nowNanos)
                            || nowNanos - checkedNanos >= Math.max(TABLE_CHECK_NANOS, groups * CHECK_PER_GROUP_NANOS));
        }
        return active && (nowNanos - nextNanos >= 0 || others.isDue(nowNanos - groups * OTHERS_OF_EACH_NANOS))
                || lineage != null && nowNanos - lookNanos >= Math.max(0, groups * CHECK_PER_GROUP_NANOS - CHECK_NANOS);
    }

    private boolean isCompactionDue(long nowNanos) {
        return nowNanos - nextNanos >= 0 || source.startingSnapshot() != seenStart;
    }

    /** Does what is due. */
    public void runDue() {
        long begun = clock.getAsLong();
        if (compaction != null) {
            if (isCompactionDue(begun)) {
                run();
            } else {
                attempt(compaction::check);
                checkedNanos = clock.getAsLong();
            }
            return;
        }
        boolean looksAtOthers = active && others.isDue(begun);
        if (looksAtOthers) {
            checkOtherHistories(begun);
        }
        if (active && begun - nextNanos >= 0) {
            run();
        } else if (!looksAtOthers || begun - lookNanos >= 0) {
            attempt(active ? maintenance::spotCheck : (current, configuration) -> glance(current));
        } else {
            return;
        }
        long now = clock.getAsLong();
        lookNanos = Math.max(lookNanos, now + CHECK_NANOS);
    }

    /** Checks the other histories. A store that does not answer is reported by the uploads. */
    private void checkOtherHistories(long nowNanos) {
        UUID current = lineage;
        if (current == null) {
            return;
        }
        if (isNew) {
            isNew = false;
            others.reset(nowNanos, environment.currentTimeMillis());
        }
        try {
            others.checkForNewObjects(current, archivedTo, nowNanos);
        } catch (IOException e) {
            LOG.debug("the other histories of group {} could not be listed in {}", source.group(), store, e);
        }
    }

    /** Does all maintenance now. */
    public void run() {
        synchronized (this) {
            ranNanos = clock.getAsLong();
            seenStart = source.startingSnapshot();
            nextNanos = ranNanos + IDLE_NANOS;
            storedBytes = 0;
            storedObjects = 0;
        }
        if (isBusy.compareAndSet(false, true)) {
            try {
                attempt(compaction == null ? maintenance::maintain : compaction::run);
            } finally {
                isBusy.set(false);
            }
        } else {
            requestAgain();
        }
    }

    /**
     * O8: archives the snapshot that the replica's build needs for a start, if it is missing. A run may be uploading
     * the same one, so this first waits for its end. Blocks.
     */
    public void fillStart(Configuration configuration, Completion completion) throws IOException {
        if (repairOf(configuration, completion).missingStart() == null) {
            return;
        }
        isAwaited = true;
        try {
            while (!isBusy.compareAndSet(false, true)) {
                environment.sleep(BUSY_CHECK_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for another upload was interrupted");
        }
        try {
            Repair repair = repairOf(configuration, completion);
            SnapshotInfo missing = repair.missingStart();
            if (missing != null) {
                repair.snapshot(missing, () -> false);
            }
        } finally {
            isAwaited = false;
            isBusy.set(false);
        }
    }

    private Repair repairOf(Configuration configuration, Completion completion) throws IOException {
        return completion.repair(ArchiveHistory.list(store, source.group(), configuration.lineage()), configuration);
    }

    /** Returns whether an upload should use only a part of a processor, because nothing waits for it. */
    boolean throttles() {
        return !isAwaited && !isOutrun();
    }

    @FunctionalInterface
    private interface Task {
        void run(UUID current, Configuration configuration) throws IOException;
    }

    private void attempt(Task task) {
        UUID current = lineage;
        Configuration configuration = source.configuration();
        if (current == null || configuration == null || !configuration.lineage().equals(current)) {
            return;
        }
        long begunNanos = clock.getAsLong();
        if (changed) {
            changed = false;
            maintenance.reset();
            if (compaction != null) {
                compaction.reset();
            }
            seen = null;
        }
        try {
            task.run(current, configuration);
            if (!failure.isEmpty()) {
                failure = "";
                blocked.succeeded(archivedTo);
            }
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof ConcurrentMergeException) && !upload.isCancelled()) {
                failure = IoErrors.reason(e);
                blocked.failed(e, archivedTo);
            }
            synchronized (this) {
                nextNanos = clock.getAsLong() + (source.isDisposable() ? PROMPT_NANOS : AGAIN_NANOS);
            }
        }
        long now = clock.getAsLong();
        lookNanos = now + Math.max(CHECK_NANOS, CHECK_SHARE * (now - begunNanos));
    }

    /** Reads the findings of the responsible node, on a node that does not upload. */
    private void glance(UUID current) throws IOException {
        ArchiveHistory manifests = ArchiveHistory.manifests(store, source.group(), current);
        List<Stored> all = manifests.manifests();
        ArchiveName last = all.isEmpty() ? null : all.get(all.size() - 1).name();
        if (last != null && !last.equals(seen)) {
            ArchiveManifest manifest = Inventory.newest(store, settings.keys().internals(), manifests);
            damage = manifest == null ? Damage.NONE : Damage.shown(manifest);
            unreadable = "";
            seen = last;
        }
    }
}
