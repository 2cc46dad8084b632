package dev.handover.archive.internal;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.format.ArchiveEnd;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.reader.Retries;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.archive.internal.upload.GroupArchiver;
import dev.handover.archive.internal.upload.UploadProgress;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Archives the groups of one node. Internal: a node creates it if it was given {@link ArchiveSettings}. Any thread.
 *
 * <p>One thread watches the time and never waits for the store. Up to four threads upload log entries, each for one
 * group at a time. One thread does the maintenance. The threads for uploads and maintenance end when there is nothing
 * to do.
 */
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = Loggers.of(Archiver.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * The tick after {@link #QUIET_NANOS} without anything to archive. Entries that are to be uploaded end it early.
     */
    private static final long QUIET_TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration THREAD_IDLE = Duration.ofSeconds(10);
    private static final int UPLOADERS = 4;
    private static final long CLOSING_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TRIM_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A group and its schedule. */
    private static final class ScheduledGroup {
        final GroupArchiver group;
        final AtomicBoolean stepping = new AtomicBoolean();
        final AtomicBoolean keeping = new AtomicBoolean();
        volatile long nextNanos;
        volatile boolean removed;

        /** Guarded by this. */
        @Nullable
        CompletableFuture<Long> completion;

        ScheduledGroup(GroupArchiver group, long nowNanos) {
            this.group = group;
            nextNanos = nowNanos;
        }
    }

    private final Environment environment;
    private final ArchiveSettings settings;
    private final TimeLimitedStore store;
    private final Consumer<HaEvent> events;
    private final ArchiveResources resources;
    private final Map<GroupId, ScheduledGroup> groups = new ConcurrentHashMap<>();
    private final ExecutorService uploaders;
    private final ExecutorService keeper;
    private final ManagedThread clock;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** When there last was something to archive. */
    private volatile long busyNanos;

    private int busyGroups;
    /** Used only by the clock's thread. */
    private long trimmedNanos;
    /** Whether the groups of the last {@link #finish} could not be archived in time. */
    private volatile boolean storeIsSlow;

    /**
     * Creates an archiver without groups. It is idle until {@link #start}.
     *
     * @param data directory of the node
     * @param events receives {@link HaEvent.Archive} events, on several threads
     */
    public Archiver(NodeId node, Path data, ArchiveSettings settings, Consumer<HaEvent> events) {
        environment = Environment.of(data);
        this.settings = settings;
        this.events = events;
        ArchiveStore given = settings.store();
        String name = "handover-" + node + "-archive";
        store = new TimeLimitedStore(
                environment, given instanceof FileArchiveStore files ? files.rememberedIn(data) : given, name);
        resources = new ArchiveResources(environment, this::wake);
        uploaders = environment.newPool(name, UPLOADERS, THREAD_IDLE);
        keeper = environment.newPool(name + "-upkeep-1", 1, THREAD_IDLE);
        clock = environment.newLoop(name + "-clock", this::tick);
        trimmedNanos = environment.nanoTime();
        busyNanos = trimmedNanos;
    }

    /** Starts archiving. Groups can be added before. */
    public void start() {
        clock.start();
    }

    /** Starts to archive a group. */
    public void add(ArchiveSource source) {
        GroupArchiver group = new GroupArchiver(source, settings, store, events, resources);
        if (source instanceof UploadProgress.Receiver receiver) {
            receiver.follow(group);
        }
        groups.put(source.group(), new ScheduledGroup(group, environment.nanoTime()));
        wake();
    }

    /**
     * Describes what the archive can restore of a group that is about to be created; empty if it can restore nothing.
     * The future fails if the store does not answer.
     */
    public CompletableFuture<String> restorable(GroupId group) {
        return inBackground(() -> RestoreHistory.describe(store, group));
    }

    /**
     * Completes with the highest epoch of a history if the archive has more of it than this configuration and this last
     * entry explain, and otherwise with 0. Fails if the store does not answer.
     */
    public CompletableFuture<Long> epochBeyond(GroupId group, Configuration known, long index) {
        return inBackground(() -> {
            ArchiveHistory history = ArchiveHistory.list(store, group, known.lineage());
            ArchiveEnd end = ArchiveEnd.of(history);
            return end != null && (end.index() > index || history.epoch() > known.epoch()) ? history.epoch() : 0L;
        });
    }

    /** Work that needs the store, and may block. */
    @FunctionalInterface
    public interface StoreTask {
        /** Does the work. The store's operations have time limits. */
        void run(ArchiveStore store) throws IOException;
    }

    /** Runs a task on one of the threads for uploads. */
    public CompletableFuture<Boolean> run(StoreTask task) {
        return inBackground(() -> {
            task.run(store);
            return true;
        });
    }

    private <T> CompletableFuture<T> inBackground(Retries.Request<T> request) {
        CompletableFuture<T> answer = environment.newFuture();
        try {
            uploaders.execute(() -> {
                try {
                    answer.complete(request.send());
                } catch (IOException | RuntimeException | Error e) {
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    /** Stops archiving a group. A read of its entries may continue for a moment. */
    public void remove(GroupId group) {
        ScheduledGroup scheduled = groups.remove(group);
        if (scheduled != null) {
            scheduled.removed = true;
            scheduled.group.end();
        }
    }

    /** Returns the state of a group's archive; empty if the group was not added. */
    public Optional<ArchiveStatus> status(GroupId group) {
        return Optional.ofNullable(groups.get(group)).map(scheduled -> scheduled.group.status());
    }

    /**
     * Returns the first entry of a group that this node may still have to archive. Earlier entries can be deleted from
     * its log. Returns a value above all entries if there is none.
     */
    public long neededFrom(GroupId group) {
        ScheduledGroup scheduled = groups.get(group);
        return scheduled == null ? Long.MAX_VALUE : scheduled.group.neededFrom();
    }

    /** Returns the last entry of a group's history that is known to be restorable; 0 if there is none. Cheap. */
    public long restorableTo(GroupId group, UUID lineage) {
        ScheduledGroup scheduled = groups.get(group);
        return scheduled == null ? 0 : scheduled.group.restorableTo(lineage);
    }

    /** Looks at once for work, because the configuration of a group has changed. Neither blocks nor allocates. */
    public void wake() {
        busyNanos = environment.nanoTime();
        clock.wake();
    }

    /** Starts the work that is due, and returns the time until the next tick. */
    private long tick() {
        if (closed.get()) {
            return ManagedThread.END;
        }
        long now = environment.nanoTime();
        String silence = store.silence();
        long silentNanos = store.silentNanos();
        if (now - trimmedNanos > TRIM_NANOS) {
            resources.memory().trim();
            trimmedNanos = now;
        }
        int busy = 0;
        try {
            for (ScheduledGroup scheduled : groups.values()) {
                scheduled.group.setBusyGroups(busyGroups);
                scheduled.group.waitsFor(silence);
                scheduled.group.checkStore(silentNanos);
                advanceGroup(scheduled, now);
                if (!scheduled.group.isQuiet()) {
                    busyNanos = now;
                    busy++;
                }
            }
            busyGroups = busy;
        } catch (RejectedExecutionException e) {
            return ManagedThread.END; // the archiver was closed during this tick
        }
        return now - busyNanos < QUIET_NANOS ? TICK_NANOS : QUIET_TICK_NANOS;
    }

    private void advanceGroup(ScheduledGroup scheduled, long now) {
        GroupArchiver group = scheduled.group;
        group.checkLag(now);
        long wait = group.isIdle() && group.isFinished()
                ? IDLE_NANOS
                : 0; // an idle group has work only after a change of the configuration
        boolean isDue = now - scheduled.nextNanos >= wait || group.isOutdated();
        if (isDue && scheduled.stepping.compareAndSet(false, true)) {
            uploaders.execute(() -> step(scheduled));
        }
        if (group.maintenance().isDue(now, groups.size()) && scheduled.keeping.compareAndSet(false, true)) {
            keeper.execute(() -> {
                try {
                    if (!scheduled.removed) {
                        group.maintenance().runDue();
                    }
                } finally {
                    scheduled.keeping.set(false);
                }
            });
        }
    }

    private void step(ScheduledGroup scheduled) {
        long next = 0;
        try {
            while (next == 0 && !scheduled.removed && !closed.get()) {
                next = scheduled.group.step();
            }
        } catch (Error e) {
            LOG.error(
                    "archiving {} failed; it is tried again",
                    scheduled.group.status().group(),
                    e);
            next = TimeUnit.SECONDS.toNanos(10);
        } finally {
            scheduled.nextNanos = environment.nanoTime() + next;
            scheduled.stepping.set(false);
        }
    }

    /**
     * Uploads at once the committed entries of these groups that no node has archived. Their replicas were in sync and
     * have stopped. Returns when that is done, or when the time is over. If the time was not enough for the groups of
     * the previous call, this one does not wait.
     */
    public void finish(Collection<GroupId> last, Duration time) {
        List<ScheduledGroup> left = new ArrayList<>();
        for (GroupId group : last) {
            ScheduledGroup scheduled = groups.get(group);
            if (scheduled != null && scheduled.group.finish()) {
                left.add(scheduled);
            }
        }
        wake();
        long until = environment.nanoTime() + (storeIsSlow ? 0 : time.toNanos());
        while (left.stream().anyMatch(one -> !one.group.isFinished()) && environment.nanoTime() - until < 0) {
            // a step that has just ended may have set a later time
            left.forEach(one -> one.nextNanos = environment.nanoTime());
            environment.park(TimeUnit.MILLISECONDS.toNanos(10));
        }
        storeIsSlow = left.stream().anyMatch(one -> !one.group.isFinished());
    }

    /**
     * Uploads what is missing of a group through this entry, with a snapshot if necessary. The replica may have
     * stopped, but must not have been removed. Blocks for at most this time.
     *
     * @return whether the archive can restore the group's present history through the entry. If not, the cause is
     *     logged
     */
    public boolean complete(GroupId group, long index, Duration time) {
        ScheduledGroup scheduled = groups.get(group);
        long until = environment.nanoTime() + time.toNanos();
        String cause = scheduled == null ? "this node has left the group" : "the store has not answered";
        try {
            while (scheduled != null && environment.nanoTime() - until < 0) {
                try {
                    if (environment.get(
                                    completion(scheduled, index), until - environment.nanoTime(), TimeUnit.NANOSECONDS)
                            >= index) {
                        return true;
                    }
                    cause = "this node does not have the entry, or does not know that it is committed";
                } catch (ExecutionException e) {
                    cause = String.valueOf(e.getCause());
                }
                environment.sleep(Math.max(1, Math.min(TICK_NANOS, until - environment.nanoTime())));
            }
        } catch (TimeoutException e) {
            cause += ", or the upload takes longer";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cause = "the thread was interrupted";
        }
        LOG.warn(
                "group {} could not be archived through entry {} in {} within {} ms: {}",
                group,
                index,
                store,
                time.toMillis(),
                cause);
        return false;
    }

    /**
     * Returns the attempt that is under way, or a new one. An upload outlasts the wait of its caller, and a second one
     * would take half of its bandwidth. The result is the entry through which the archive is complete, or -1.
     */
    private CompletableFuture<Long> completion(ScheduledGroup scheduled, long index) {
        synchronized (scheduled) {
            CompletableFuture<Long> attempt = scheduled.completion;
            if (attempt == null || attempt.isDone()) {
                attempt = inBackground(() -> scheduled.group.complete(index) ? index : -1);
                scheduled.completion = attempt;
            }
            return attempt;
        }
    }

    /**
     * Begins to upload the snapshot without which the replica's build may not be able to start alone, unless the store
     * has it. The replica may have stopped, but its log must stay open until the result is complete.
     */
    public CompletableFuture<?> completeStart(GroupId group) {
        ScheduledGroup scheduled = groups.get(group);
        return inBackground(() -> {
            if (scheduled != null) {
                scheduled.group.completeStart();
            }
            return true;
        });
    }

    /** Lists all groups again and uploads what is missing, because the store has lost objects. Does not block. */
    public void rolledBack() {
        groups.values().forEach(scheduled -> scheduled.group.rolledBack());
        wake();
    }

    /** Lists all groups again and fills their gaps, because the store may have lost objects. Does not block. */
    public void verify() {
        groups.values().forEach(scheduled -> scheduled.group.verify());
        wake();
    }

    /** Returns the location of the archive, as in {@code ArchiveStores.open}. */
    @Override
    public String toString() {
        return store.toString();
    }

    /** Stops archiving within about two seconds, even if the store hangs. Closing twice has no effect. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        clock.wake();
        String silence = store.silence();
        store.end();
        uploaders.shutdown();
        keeper.shutdown();
        try {
            long until = environment.nanoTime() + CLOSING_NANOS;
            boolean ended = uploaders.awaitTermination(until - environment.nanoTime(), TimeUnit.NANOSECONDS)
                    && keeper.awaitTermination(until - environment.nanoTime(), TimeUnit.NANOSECONDS)
                    && store.awaitEnd(until - environment.nanoTime());
            if (!ended) {
                LOG.warn(
                        "the archive's store {} does not answer{}. The node is closed without waiting for it; a thread stays"
                                + " behind until the store answers, or the process ends",
                        settings.store(),
                        silence.isEmpty() ? "" : ": " + silence);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the threads end on their own
        }
    }

    /**
     * Closes the store, which other archivers may have used, too. Call it after {@link #close}. It also takes about two
     * seconds at most.
     */
    public void closeStore() {
        ManagedThread closer = environment.newThread("handover-archive-closer", this::closeStoreNow);
        closer.start();
        try {
            if (!closer.join(CLOSING_NANOS)) {
                LOG.warn("closing the archive's store {} takes long; nothing waits for it", settings.store());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the thread ends on its own
        }
    }

    private void closeStoreNow() {
        try {
            settings.store().close();
        } catch (RuntimeException e) {
            LOG.warn("closing the archive's store {} failed", settings.store(), e);
        }
    }
}
