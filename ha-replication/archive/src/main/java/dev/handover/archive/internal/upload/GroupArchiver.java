package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.maintenance.BlockedReporter;
import dev.handover.archive.internal.maintenance.Completion;
import dev.handover.archive.internal.maintenance.KeyCheck;
import dev.handover.archive.internal.maintenance.MaintenanceScheduler;
import dev.handover.archive.internal.source.ArchiveResources;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.MeteredStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the archive of one group. The first follower of the in-sync set uploads, or the leader if there is
 * no follower. The others look at the store every ten seconds while there is something to archive, and upload if they
 * see no progress: the responsible node may not reach the store, or have no archive configured. If two nodes upload,
 * objects overlap, which does no harm. A node that lacks the next entry lets the others upload first ({@link
 * GapDelay}).
 *
 * <p>While several releases run, the established one comes first, because the uploader also archives its snapshots.
 *
 * <p>Disposable nodes wait much less ({@link UploadTimes}). After each change of the configuration, all of them upload
 * what is missing, because the next uploader may have joined with a snapshot and lack these entries.
 *
 * <p>A node either watches ({@link StandbyMonitor}) or has to upload ({@link ActiveUpload}). What is archived of the
 * group's present history is in {@link HistoryProgress}.
 *
 * <p>{@link #step} is called by one thread at a time, other methods by any thread.
 */
public final class GroupArchiver implements UploadProgress {
    private static final long MIN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROOF_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The archive is reported to be behind after this time. */
    static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How soon committed entries are uploaded. */
    enum Pace {
        /** After the interval of the settings, or when they fill an object. */
        REGULAR,
        /** At once. */
        HURRIED,
        /** At once, whichever node is responsible: the replica has stopped. */
        LAST
    }

    private final Environment environment;
    private final ArchiveSource source;
    private final Consumer<HaEvent> events;
    private final MaintenanceScheduler maintenance;
    private final ArchivedGroup group;
    private final StoreBackoff backoff;
    private final UploadWatch watch;

    private volatile HistoryProgress history;
    private StandbyMonitor standby;
    /** Null while this node only watches. */
    private volatile @Nullable ActiveUpload uploading;
    /** Whether this node may have to upload. */
    private volatile boolean takesPart = true;

    private volatile Pace pace = Pace.REGULAR;
    private volatile @Nullable Configuration lastConfiguration;
    /** The configuration of the last step, also if this node took no part in it. */
    private volatile @Nullable Configuration stepped;
    /** Whether the store may have lost objects since {@link #history} began. */
    private volatile boolean isRolledBack;

    /** Whether the store may have lost its last objects. */
    private final AtomicBoolean isUnverified = new AtomicBoolean();

    private volatile long writtenThroughAfter = Long.MAX_VALUE;
    private volatile boolean toldBehind;
    private volatile int busyGroups;

    public GroupArchiver(
            ArchiveSource source,
            ArchiveSettings settings,
            ArchiveStore store,
            Consumer<HaEvent> events,
            ArchiveResources resources) {
        this(source, settings, store, events, resources, resources.environment()::nanoTime);
    }

    /** @param maintenanceClock in nanoseconds, as {@link Environment#nanoTime} */
    public GroupArchiver(
            ArchiveSource source,
            ArchiveSettings settings,
            ArchiveStore given,
            Consumer<HaEvent> events,
            ArchiveResources resources,
            LongSupplier maintenanceClock) {
        environment = resources.environment();
        this.source = source;
        this.events = events;
        watch = new UploadWatch(environment);
        ArchiveStore store = new MeteredStore(given, watch);
        BlockedReporter blocked = new BlockedReporter(this::publishStep);
        UploadTimes times = source.isDisposable() ? UploadTimes.prompt(settings.interval()) : UploadTimes.WITH_DISKS;
        backoff = new StoreBackoff(blocked, times.retryNanos());
        KeyCheck keyCheck = new KeyCheck(
                store,
                settings.keys().internals(),
                source.group(),
                source.self().node());
        maintenance = new MaintenanceScheduler(
                environment, source, settings, store, keyCheck, blocked, this::publishStep, maintenanceClock);
        Completion completion = new Completion(environment, source, settings, store);
        group = new ArchivedGroup(
                source, settings, store, resources, times, keyCheck, completion, maintenance, this::publishStep);
        history = new HistoryProgress(group, null, environment.nanoTime());
        standby = new StandbyMonitor(group, history);
    }

    public MaintenanceScheduler maintenance() {
        return maintenance;
    }

    /** The replica is archived no more. */
    public void end() {
        source.newest().end();
    }

    /** Whether there may be something to do; cheap. */
    public boolean isIdle() {
        return history.isIdle();
    }

    /** Returns whether this node has nothing to upload and nothing to watch. */
    public boolean isQuiet() {
        return !takesPart || isIdle() && isFinished();
    }

    /**
     * Uploads what is committed here and not archived, whoever is responsible: the replica has stopped, and nobody else
     * may be left. Returns whether there is something to wait for.
     */
    public boolean finish() {
        Configuration last = lastConfiguration;
        if (last == null || source.hasLeft(last.lineage())) {
            lastConfiguration = source.configuration();
        }
        pace = lastConfiguration == null ? Pace.HURRIED : Pace.LAST;
        return pace == Pace.LAST && !isFinished();
    }

    public boolean isFinished() {
        HistoryProgress progress = history;
        Configuration last = lastConfiguration;
        return progress.isFinished() && (last == null || progress.isOf(last.lineage()));
    }

    /**
     * Uploads what is missing through this entry, whichever node is responsible, also after the replica has stopped.
     * Blocks. Returns whether the store can restore the present history through it.
     */
    public boolean complete(long index) throws IOException {
        Configuration configuration = source.lastConfiguration();
        if (configuration == null) {
            configuration = lastConfiguration;
        }
        if (configuration == null || !new ContinuationProof(group).holds(configuration)) {
            return false;
        }
        ArchiveHistory listed = ArchiveHistory.list(group.store(), source.group(), configuration.lineage());
        if (Completion.restorableTo(listed) < index && !group.keepsOnlyNewestState()) {
            group.keyCheck().run();
        }
        return group.completion().fill(listed, configuration, index);
    }

    /** O8: uploads the snapshot that the replica's build needs for a start, unless the store has it. Blocks. */
    public void completeStart() throws IOException {
        Configuration configuration = source.lastConfiguration();
        if (configuration != null && group.keepsOnlyNewestState() && source.startingSnapshot() != 0) {
            maintenance.fillStart(configuration, group.completion());
        }
    }

    /** Returns the last entry of this history that is known to be restorable; 0 if there is none. Cheap. */
    public long restorableTo(UUID lineage) {
        HistoryProgress progress = history;
        return progress.isOf(lineage) ? progress.restorableTo() : 0;
    }

    @Override
    public long recoverableTo(UUID lineage) {
        HistoryProgress progress = history;
        return progress.isOf(lineage) ? progress.recoverableTo() : 0;
    }

    @Override
    public long knownNanos() {
        return uploads() ? environment.nanoTime() : history.knownNanos();
    }

    @Override
    public boolean awaitsSnapshot() {
        HistoryProgress progress = history;
        return progress.archivedTo() > progress.recoverableTo();
    }

    @Override
    public boolean isStoreAway() {
        return watch.isAway();
    }

    /** Takes for how long the store has answered no request of this node. */
    public void checkStore(long silentNanos) {
        watch.check(silentNanos, !backoff.failure().isEmpty());
    }

    @Override
    public long advancedNanos() {
        return watch.advancedNanos();
    }

    @Override
    public void urge(UUID lineage, long index) {
        HistoryProgress progress = history;
        if (progress.isOf(lineage) && progress.urge(index)) {
            group.resources().wake().run();
        }
    }

    @Override
    public void catchUp() {
        Configuration now = source.configuration();
        if (uploads() || now != null && now.leader().equals(source.self())) {
            verify();
        }
    }

    @Override
    public void writtenThroughAfter(long index) {
        writtenThroughAfter = index;
    }

    @Override
    public boolean isCompletedByRows() {
        return history.restorableTo() >= writtenThroughAfter && maintenance.isRestorable();
    }

    /** Makes the next step list the store again, because it has lost objects. */
    public void rolledBack() {
        writtenThroughAfter = Long.MAX_VALUE;
        isRolledBack = true;
    }

    /** Makes the next step list the store and fill its gaps, because it may have lost its last objects. */
    public void verify() {
        isUnverified.set(true);
    }

    /** Returns whether {@link #step} should be called now, whatever it has returned before; cheap. */
    public boolean isOutdated() {
        boolean isAsked = (isUnverified.get() || history.isUrged())
                && takesPart
                && backoff.failure().isEmpty();
        return isRolledBack || isAsked || source.isDisposable() && !Objects.equals(source.configuration(), stepped);
    }

    /** The first entry that this node may have to upload; above all entries if there is none. */
    public long neededFrom() {
        // The last step can be a second old, and a replica that has just started may shorten its log in that time.
        Configuration now = source.configuration();
        boolean mayTakePart = takesPart || now == null || now.isInSync(source.self());
        return mayTakePart ? history.neededFrom() : Long.MAX_VALUE;
    }

    /** Says that the store does not answer; empty if it does. Any thread. */
    public void waitsFor(String value) {
        backoff.silence(value);
    }

    /** Sets how many of the node's groups have something to upload or to watch. Any thread. */
    public void setBusyGroups(int count) {
        busyGroups = count;
    }

    /** Uploads at once from now on, if this node uploads at all. */
    public boolean hurry() {
        boolean uploads = uploads();
        if (pace != Pace.LAST) {
            pace = uploads ? Pace.HURRIED : Pace.REGULAR;
        }
        return uploads;
    }

    private boolean uploads() {
        ActiveUpload current = uploading;
        return current != null && current.hasBegun();
    }

    /** Does what is to be done now. Returns after how many nanoseconds it wants to be called again. */
    public long step() {
        Pace now = pace;
        boolean last = now == Pace.LAST;
        Configuration known = source.configuration();
        boolean isChanged = !Objects.equals(known, stepped);
        stepped = known;
        if (isRolledBack) {
            isRolledBack = false;
            history = new HistoryProgress(group, null, history.completeNanos());
        }
        Configuration configuration = last ? lastConfiguration : known;
        takesPart = configuration != null && (last || configuration.isInSync(source.self()));
        if (configuration == null || !takesPart) {
            stopUploading();
            return MIN_WAIT_NANOS;
        }
        if (!history.isOf(configuration.lineage())) {
            begin(configuration.lineage());
        }
        lastConfiguration = configuration;
        int rank = last ? 0 : rank(configuration);
        boolean verifies = isUnverified.getAndSet(false);
        try {
            if (!history.proof().holds(configuration)) { // D9: no upload without the proof
                isUnverified.compareAndSet(false, verifies);
                return PROOF_WAIT_NANOS;
            }
            if (verifies) {
                history.catchUp();
                forgetUploader();
            }
            ActiveUpload current = assign(rank);
            long next = current == null ? watch(rank, configuration, isChanged) : upload(current, configuration, now);
            boolean hasNothingToUpload = current == null || uploading == null || isFinished();
            backoff.answered(hasNothingToUpload, history.archivedTo());
            return next;
        } catch (IOException | RuntimeException e) {
            isUnverified.compareAndSet(false, verifies);
            forgetUploader();
            return backoff.failed(e, history.archivedTo());
        }
    }

    private void begin(UUID lineage) {
        HistoryProgress next = new HistoryProgress(group, lineage, history.completeNanos());
        history = next;
        standby = new StandbyMonitor(group, next);
        ActiveUpload current = uploading;
        if (current != null) {
            current.begin(next);
        }
        maintenance.begin(lineage);
    }

    /** Returns what this node uploads, or null if it watches. */
    private @Nullable ActiveUpload assign(int rank) {
        ActiveUpload current = uploading;
        if (rank == 0) {
            if (current == null) {
                current = new ActiveUpload(group, backoff, history, false);
                uploading = current;
            }
            current.becomeResponsible();
            return current;
        }
        return current != null && current.replaces() ? current : null;
    }

    /** What others have uploaded meanwhile is looked up before this node goes on. */
    private void forgetUploader() {
        ActiveUpload current = uploading;
        if (current != null) {
            current.forgetUploader();
        }
        source.newest().stop();
    }

    private void stopUploading() {
        uploading = null;
        source.newest().stop();
        maintenance.pause();
    }

    /** Place among those who may upload; 0 uploads. */
    private int rank(Configuration configuration) {
        List<NodeId> keepers = source.keepers();
        Comparator<ReplicaId> order = Comparator.comparing((ReplicaId replica) -> !keepers.contains(replica.node()))
                .thenComparing(configuration.leader()::equals)
                .thenComparing(Comparator.naturalOrder());
        return configuration.inSync().stream().sorted(order).toList().indexOf(source.self());
    }

    private long upload(ActiveUpload current, Configuration configuration, Pace now) throws IOException {
        boolean stored = current.upload(configuration, now);
        if (current.isReplaced()) {
            stopUploading();
            return group.times().lookNanos();
        }
        return stored && source.commitIndex() > history.archivedTo() ? 0 : current.waitNanos();
    }

    /** The next uploader may have returned with a snapshot, and lack the entries that wait here for their interval. */
    private void uploadRest(Configuration configuration) throws IOException {
        ActiveUpload former = uploading;
        if (former != null && former.hasBegun() && backoff.failure().isEmpty() && !isFinished()) {
            // One object may come from the log, and a second one from memory.
            if (former.upload(configuration, Pace.HURRIED) && !isFinished()) {
                former.upload(configuration, Pace.HURRIED);
            }
        }
    }

    private long watch(int rank, Configuration configuration, boolean isChanged) throws IOException {
        uploadRest(configuration);
        stopUploading();
        if (isChanged && source.isDisposable() && !isFinished()) {
            history.catchUp();
        }
        boolean leads = configuration.leader().equals(source.self());
        standby.pace(busyGroups, leads);
        if (standby.pollStoreIfDue(rank, !backoff.failure().isEmpty(), leads && history.isUrged())) {
            uploading = new ActiveUpload(group, backoff, history, true);
            return 0;
        }
        return MIN_WAIT_NANOS;
    }

    // ---- status

    /** Reports a lag that has become long, or is over. */
    public void checkLag(long nowNanos) {
        ActiveUpload current = uploading;
        if (current == null) {
            toldBehind = false;
            return;
        }
        HistoryProgress progress = history;
        if (progress.isIdle() && source.lastIndex() <= progress.archivedTo()) { // a follower learns of commits later
            progress.complete(nowNanos); // so that the next entry is not taken for an old one
        }
        long lag = progress.isIdle() || isCompletedByRows()
                ? 0
                : nowNanos - later(progress.completeNanos(), current.sinceNanos());
        long overdue = lag - group.settings().interval().toNanos();
        if (!toldBehind && overdue > BEHIND_NANOS) {
            toldBehind = true;
            publishStep(
                    ArchiveStep.BEHIND,
                    progress.archivedTo(),
                    describeLag(progress, TimeUnit.NANOSECONDS.toSeconds(lag)));
        } else if (toldBehind && overdue < BEHIND_NANOS / 2) {
            toldBehind = false;
            publishStep(ArchiveStep.CAUGHT_UP, progress.archivedTo(), "everything is archived again");
        }
    }

    private static long later(long nanos, long otherNanos) {
        return nanos - otherNanos > 0 ? nanos : otherNanos;
    }

    private String describeLag(HistoryProgress progress, long seconds) {
        long missing = source.commitIndex() - progress.restorableTo();
        String what = !progress.isListed()
                ? "nothing was archived in the last " + seconds + " s"
                : missing + (missing == 1 ? " entry" : " entries") + " of the last " + seconds + " s "
                        + (missing == 1 ? "is" : "are") + " not archived";
        String cause = backoff.toString();
        if (cause.isEmpty() && progress.lacksNextEntry()) {
            cause = "this node no longer has entry " + (progress.archivedTo() + 1)
                    + ". If no other node uploads it, the archive soon continues with a snapshot";
        }
        return what + (cause.isEmpty() ? "" : ": " + cause);
    }

    private void publishStep(ArchiveStep step, long archived, String detail) {
        long index = step == ArchiveStep.SNAPSHOT ? archived : Math.min(archived, history.restorableTo());
        events.accept(
                new HaEvent.Archive(environment.now(), source.self().node(), source.group(), step, index, detail));
    }

    public ArchiveStatus status() {
        Configuration configuration = source.configuration();
        if (configuration != null && configuration.followsOtherSite()) { // the other site archives, so nothing is late
            return new ArchiveStatus(
                    source.group(),
                    false,
                    history.restorableTo(),
                    null,
                    null,
                    null,
                    0,
                    "",
                    null,
                    "",
                    Duration.ofSeconds(1),
                    false);
        }
        Instant now = environment.now();
        long nanos = environment.nanoTime();
        HistoryProgress progress = history;
        ActiveUpload current = uploading;
        boolean uploads = current != null && current.hasBegun();
        String problem = backoff.toString();
        // A replica that is out of sync does not know what has been committed.
        boolean isOutOfSync = configuration != null && !configuration.isInSync(source.self());
        boolean hasRows = !isOutOfSync && isCompletedByRows();
        boolean isCompleteKnown = hasRows || progress.isCompleteKnown() && !isOutOfSync;
        long commitIndex = source.commitIndex();
        long archived = hasRows ? commitIndex : progress.restorableTo();
        boolean isComplete = hasRows || isCompleteKnown && maintenance.isRestorable() && source.lastIndex() <= archived;
        long ago = isComplete ? 0 : Math.max(0, nanos - progress.completeNanos());
        Duration age = null;
        if (isCompleteKnown) {
            age = Duration.ofNanos(ago);
        } else if (current != null && !problem.isEmpty()) {
            age = Duration.ofNanos(Math.max(0, nanos - current.sinceNanos()));
        }
        Range range = maintenance.isRestorable() ? maintenance.newestRange() : null;
        return new ArchiveStatus(
                source.group(),
                uploads,
                archived,
                uploads || hasRows || progress.isIdle() ? Math.max(0, commitIndex - archived) : null,
                range == null ? null : Instant.ofEpochMilli(range.fromMillis()),
                isCompleteKnown ? now.minusNanos(ago) : null,
                maintenance.damaged(),
                problem.isEmpty() ? maintenance.problem() : problem,
                age,
                maintenance.shared(),
                group.settings().interval(),
                range != null && range.from() == 0);
    }
}
