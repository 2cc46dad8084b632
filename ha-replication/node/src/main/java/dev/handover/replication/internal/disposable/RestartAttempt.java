package dev.handover.replication.internal.disposable;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.database.WriteThroughRows.Mark;
import dev.handover.archive.internal.format.HistoryLink;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.HistoryWriter;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.replica.CommittedEntries;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.writethrough.Inheritance;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.FirstEpochs;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.DisposableGroup.Notice;
import dev.handover.replication.register.internal.DisposableGroup.Prefix;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RestartRules;
import dev.handover.replication.register.internal.RestartRules.State;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes this replica the leader of a group whose members are gone. It completes the replica's log from the archive, and
 * stores a configuration in which it leads alone.
 *
 * <p>The archive may lack the last acknowledged entries, so the group normally begins a new history, with a new
 * lineage. It keeps its lineage if nothing can be missing: the last leader stopped in order (D5), or stored each entry
 * in the database before its commit (L4). One attempt at a time.
 */
final class RestartAttempt implements Restarter {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** A group that has committed entries for this long must have something in its archive. */
    private static final long ARCHIVED_AFTER_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** A slower archive does not delay the start. Its uploader then has the proof of D9 made later. */
    private static final long OUTSIDE_SECONDS = 2;

    private final Replica replica;
    private final Environment environment;
    private final ConfigurationStore store;
    private final GroupRegister register;
    private final ArchiveSettings table;
    private final WriteThroughRows rows;

    /** Null unless the last attempt has found a mark of the short lease. */
    private volatile @Nullable ShortLease shortLease;

    /** The report of the last attempt that may have lost entries, until this replica leads a new history. */
    private volatile @Nullable Report report;

    /** The last proposal that continued a closed group. Guarded by this. */
    private @Nullable Reopened reopened;
    /** Guarded by this. */
    private boolean ended;

    /** A configuration with which this replica continued a group that was closed at this index. */
    record Reopened(Configuration configuration, long index) {}

    /**
     * What the archive has of this replica's history.
     *
     * @param root the part that is under one lineage
     * @param inTable all that the table has; null unless this replica's log is known to begin with it
     */
    private record Archived(@Nullable Prefix root, @Nullable Prefix inTable) {}

    /** When a mark of the short lease was first found for this wait. */
    private record ShortLease(State seen, long foundNanos) {}

    /** What an attempt would announce that leaves this lineage. */
    private record Report(UUID left, long index, Instant restoredTo, Instant since, String cause) {}

    RestartAttempt(Replica replica, ConfigurationStore store, GroupRegister register) {
        this.replica = replica;
        this.store = store;
        this.register = register;
        environment = replica.environment();
        table = Objects.requireNonNull(replica.node().options().persistence().table(), "table");
        rows = new WriteThroughRows(table, replica.group());
    }

    WriteThroughRows rows() {
        return rows;
    }

    @Override
    public boolean mayHaveShortLease(State seen) {
        Configuration stored = seen.configuration();
        return stored != null && isWrittenThrough(seen) && WriteThroughIds.hasShortLease(stored);
    }

    @Override
    public boolean isWrittenThrough(State seen) {
        Configuration stored = seen.configuration();
        return stored != null
                && WriteThroughIds.appliesTo(stored)
                && !seen.group().isClosed()
                && !seen.group().isFrozen();
    }

    @Override
    public CompletableFuture<Boolean> start(
            State seen, Begins begins, Instant since, BooleanSupplier isWanted, Executor worker) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return run(seen, begins, since, isWanted);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                worker);
    }

    private boolean run(State seen, Begins begins, Instant since, BooleanSupplier isWanted) throws IOException {
        Configuration known = Objects.requireNonNull(replica.standing().configuration(), "configuration");
        boolean isShortLeaseOver = begins.compareTo(Begins.IF_SHORT_LEASE) <= 0 && isShortLeaseOver(seen, known);
        if (begins == Begins.IF_SHORT_LEASE && !isShortLeaseOver) {
            return shortLease != null;
        }
        Inheritance inherited = begins == Begins.NOT_YET ? null : inheritance(seen); // L4: after the wait
        if (inherited == null && begins != Begins.NOT_YET && !begins.mayLose()) {
            return false;
        }
        boolean isRolledBack = begins == Begins.AFTER_ROLLBACK;
        Archived archived = complete(seen, known, isRolledBack || begins.mayLose() && inherited == null, isWanted);
        ArchiveFeed feed = new ArchiveFeed(replica, known.lineage(), isWanted);
        boolean isComplete = inherited != null && inherited.giveTo(feed);
        if (inherited != null && !isComplete) {
            if (begins.mayLose() || !inherited.damage().isEmpty()) {
                archived = complete(seen, known, true, isWanted);
                isComplete = inherited.giveTo(feed);
            }
            if (!inherited.damage().isEmpty()) { // L8: only an operator gives up acknowledged writes
                throw damaged(inherited);
            } else if (!isComplete && !begins.mayLose()) {
                return false;
            }
        }
        if (begins != Begins.NOT_YET && isWanted.getAsBoolean()) {
            if (replica.appliedState().held().awaitedIndex() != 0) {
                feed.applyEnd();
            }
            Mark reached = inherited != null && isComplete ? inherited.mark() : null;
            begin(seen, known, archived, since, reached, isRolledBack);
        }
        return true;
    }

    /**
     * L4: returns whether a mark shows the short lease, and is old enough. Until its leader stored it, an earlier one
     * with the long lease may have renewed a read lease.
     */
    private boolean isShortLeaseOver(State seen, Configuration known) throws IOException {
        Configuration stored = Objects.requireNonNullElse(seen.configuration(), known);
        ShortLease found = shortLease;
        if (found == null || !found.seen.isSameWait(seen)) {
            found = mayHaveShortLease(seen) && rows.showsShortLease(stored)
                    ? new ShortLease(seen, environment.nanoTime())
                    : null;
            shortLease = found;
        }
        return found != null
                && environment.nanoTime() - found.foundNanos
                        >= replica.guarantees().readTrustNanos(stored.leaseNanos());
    }

    private @Nullable Inheritance inheritance(State seen) throws IOException {
        Configuration stored = seen.configuration();
        return stored == null || !isWrittenThrough(seen) ? null : Inheritance.read(rows, stored, committed());
    }

    /** Returns what a leader has last noted as committed; null if none has, or the note is damaged. */
    private @Nullable CommittedPosition committed() throws IOException {
        try {
            return ArchiveFeed.await(environment, CommittedPosition.read(store, replica.group()))
                    .orElse(null);
        } catch (IOException e) {
            if (!(RegisterGroups.cause(Objects.requireNonNullElse(e.getCause(), e)) instanceof StoreRefusedException)) {
                throw e;
            }
            LOG.debug("{} continues without the note, which the next leader replaces", replica.label(), e);
            return null;
        }
    }

    private IOException damaged(Inheritance rows) {
        return new IOException(
                "the archive " + table.store().location() + " has lost acknowledged writes: " + rows.damage()
                        + ". Restore the database, or stop the instances and run 'ha-admin recover' with"
                        + " --archive. To give up"
                        + " those writes, stop them and run 'ha-admin archive restore --store database --group "
                        + replica.group() + " --at " + rows.unbrokenTo() + " " + store.adminOptions() + "'");
    }

    /**
     * Gives the replica what it lacks of the archive. Returns what is archived of its history.
     *
     * @param mayLack whether the database may lack acknowledged entries
     */
    private Archived complete(State seen, Configuration known, boolean mayLack, BooleanSupplier isWanted)
            throws IOException {
        Configuration stored = seen.configuration();
        ArchivedState primary = newest(table, seen);
        ArchivedState found = later(primary, unlessOlder(further(seen, known, primary, mayLack)));
        // After a rollback, the replica may have a later history than the store and the archive.
        boolean isOwnHistory = stored != null && stored.lineage().equals(known.lineage());
        if (found != null && isOwnHistory) {
            ArchiveFeed feed = new ArchiveFeed(replica, known.lineage(), isWanted);
            if (found.epoch() > known.epoch() && found.index() > replica.board().commitIndex()) {
                requireFrozen(seen.group(), found.epoch());
                feed.adopt(found.epoch());
            }
            found.copyTo(feed, replica.board().commitIndex());
        }
        long held = replica.board().commitIndex();
        if (held < seen.group().closedIndex()) {
            throw missing("the last instance has archived the entries up to "
                    + seen.group().closedIndex() + ", and the archive has those up to " + held);
        } else if (held == 0) {
            checkNothingIsMissing(seen.group());
        }
        boolean links = isOwnHistory && !seen.group().isFrozen();
        return new Archived(
                found == null ? null : prefixOf(found.root()), links && primary != null ? prefixOf(primary) : null);
    }

    /**
     * D7: an archive that is ahead of the register shows a rollback, unless the group has just continued. Ends this
     * attempt if its notice does not cover that epoch yet.
     */
    private void requireFrozen(DisposableGroup group, long archivedEpoch) throws IOException {
        Notice notice = group.notice();
        if (notice == null || notice.lostEpoch() < archivedEpoch) {
            RegisterChange<Boolean> freeze = RestartRules.freezeBelow(
                    archivedEpoch,
                    environment.random().nextLong(),
                    group.leaseNanos(),
                    environment.currentTimeMillis());
            ArchiveFeed.await(environment, register.change(freeze));
            throw new IOException("the archive has epoch " + archivedEpoch + ", which the database has lost");
        }
    }

    /**
     * Returns the state in the archive beside the table, if the table may lack something. The last instances may have
     * had that archive in its place. No stored sample has that form; see {@code GuaranteesTest}.
     */
    private @Nullable ArchivedState further(
            State seen, Configuration known, @Nullable ArchivedState inTable, boolean mayLack) throws IOException {
        ArchiveSettings place = replica.node().options().persistence().further();
        if (inTable == null || inTable.index() < seen.group().closedIndex()) {
            return newest(place, seen);
        } else if (!mayLack || seen.group().isClosed()) {
            return null;
        }
        try {
            ArchivedState found = newest(place, seen);
            // D9: after a restore of the database, that archive has later epochs, or a longer and older log
            return found == null || found.epoch() > known.epoch() || found.timeMillis() < inTable.timeMillis()
                    ? null
                    : found;
        } catch (IOException e) {
            long committed = ArchiveFeed.await(environment, CommittedPosition.read(store, replica.group()))
                    .map(CommittedPosition::index)
                    .orElse(0L);
            if (inTable.index() < committed) {
                throw e;
            }
            LOG.warn("{} continues from the table alone: {}", replica.label(), e.getMessage());
            return null;
        }
    }

    /** D9: a state that ends before this replica's last commit does not continue its log, whatever its index is. */
    private @Nullable ArchivedState unlessOlder(@Nullable ArchivedState state) throws IOException {
        return state == null
                        || state.timeMillis()
                                < timeOf(replica.board().commitIndex()).toEpochMilli()
                ? null
                : state;
    }

    /** D9: returns the epoch of what the archive beside the table has after this entry; 0 if nothing is known. */
    private long lostEpochOutside(Configuration known, long index) throws IOException {
        GroupExtension.Backup outside = replica.extensions().backup();
        if (outside == null || replica.node().options().persistence().further() == null) {
            return 0;
        }
        try {
            return environment.get(outside.epochBeyond(known, index), OUTSIDE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("{} continues before the archive beside the table has answered", replica.label(), e);
            return 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is being closed", e);
        }
    }

    private static String reason(boolean isComplete, boolean isClosed, @Nullable Instant restoredTo) {
        if (restoredTo != null) {
            return "restarted with the state of " + restoredTo;
        }
        return isClosed ? DisposableGroup.CONTINUED : isComplete ? DisposableGroup.TAKEN_OVER : "restarted";
    }

    private static Prefix prefixOf(ArchivedState state) {
        return new Prefix(state.lineage(), state.index());
    }

    private @Nullable ArchivedState newest(@Nullable ArchiveSettings place, State seen) throws IOException {
        if (place == null) {
            return null;
        }
        Configuration stored = seen.configuration();
        try {
            return ContinuedState.of(
                    place,
                    replica.group(),
                    stored == null ? null : stored.lineage(),
                    seen.group().archived());
        } catch (IOException e) {
            throw new IOException(
                    "the archive " + place.store().location() + " cannot be listed: " + IoErrors.reason(e), e);
        }
    }

    private static @Nullable ArchivedState later(@Nullable ArchivedState one, @Nullable ArchivedState other) {
        return other != null && (one == null || other.index() > one.index()) ? other : one;
    }

    /** An empty archive is right only for a group that was killed in its first seconds. */
    private void checkNothingIsMissing(DisposableGroup group) throws IOException {
        CommittedPosition committed = ArchiveFeed.await(environment, CommittedPosition.read(store, replica.group()))
                .orElse(null);
        if (group.archived() != null) {
            throw missing("it had the entries up to " + group.archived().index() + ", and has none now");
        } else if (committed != null && committed.at().toEpochMilli() - group.createdMillis() > ARCHIVED_AFTER_MILLIS) {
            throw missing("entry " + committed.index() + " was committed by " + committed.at()
                    + ", and the archive has nothing");
        }
    }

    private IOException missing(String what) {
        return new IOException("the archive "
                + table.store().location() + " is incomplete: " + what
                + ". Give the instances the archive that the earlier ones had."
                + " If the table has lost rows, stop"
                + " them and run 'ha-admin recover' with --archive. To start"
                + " without the state, stop them and run 'ha-admin group forget " + replica.group() + " "
                + store.adminOptions() + "'");
    }

    /** The snapshots have the level if the database was restored from an older state. */
    private int featureLevel(Configuration known) {
        return replica.store().snapshots().list().stream()
                .mapToInt(SnapshotInfo::featureLevel)
                .filter(level -> level >= FeatureLevels.SHARED_STATE) // lower ones are only their writer's setting
                .reduce(known.featureLevel(), FeatureLevels::combine);
    }

    /** @param reached the end of the entries that were written through, if this replica has them all */
    private void begin(
            State seen,
            Configuration known,
            Archived archived,
            Instant since,
            @Nullable Mark reached,
            boolean isRolledBack)
            throws IOException {
        DisposableGroup group = seen.group();
        long committed = replica.board().commitIndex();
        long index = reached == null ? committed : Math.max(committed, reached.index());
        boolean seemsComplete = reached != null || group.isClosed() && index >= group.closedIndex();
        long lostEpoch = seemsComplete ? lostEpochOutside(known, index) : 0;
        boolean isComplete =
                seemsComplete && lostEpoch == 0 && !isRolledBack; // D9: no index is used twice in one history
        boolean isReopened = isComplete && reached == null;
        if (!isComplete || isReopened) {
            ArchiveFeed.await(environment, SkippedEntries.forgetAfter(store, replica.group(), known, index));
        }

        Instant restoredTo = isComplete ? null : timeOfData(known, committed);
        long epoch = RestartRules.firstEpoch(
                group, Math.max(lostEpoch, known.epoch()), FirstEpochs.floor(environment.now()));
        UUID nonce = environment.randomUuid();
        Configuration next = new Configuration(
                isComplete ? known.lineage() : environment.randomUuid(),
                epoch,
                replica.self(),
                List.of(replica.self()),
                known.minInSync(),
                featureLevel(known),
                isComplete ? WriteThroughIds.nonceAfter(known, epoch, nonce) : nonce,
                reason(isComplete, group.isClosed(), restoredTo),
                known.leaseNanos(),
                known.removed(),
                0);
        if (restoredTo != null) {
            report = new Report(known.lineage(), index, restoredTo, since, cause(seen, isRolledBack || lostEpoch > 0));
        }
        if (isComplete && reached != null) { // L4: it may end before it has stored its own mark
            ArchiveFeed.await(environment, rows.markProposal(next, reached).get());
        }
        Prefix base = archived.inTable();
        if (!isComplete && base != null) {
            new HistoryLink(replica.group(), next.lineage(), epoch, base.lineage(), base.index())
                    .storeIn(table.store());
        }
        RegisterChange<Boolean> change = RestartRules.begin(
                seen,
                next,
                replica.node().options().topology().storeLease().toNanos(),
                isComplete ? group.origin() : new Prefix(known.lineage(), index),
                archived.root());
        ArchiveFeed.await(environment, propose(change, isReopened ? new Reopened(next, group.closedIndex()) : null));
    }

    private synchronized CompletableFuture<Boolean> propose(RegisterChange<Boolean> change, @Nullable Reopened next) {
        if (ended) {
            return CompletableFuture.completedFuture(false);
        }
        reopened = next;
        return register.change(change);
    }

    /** Prevents further proposals. Returns the last one if it has continued a closed group, or may still do so. */
    synchronized @Nullable Reopened end() {
        ended = true;
        return reopened;
    }

    private HaEvent.HistoryRestarted event(Configuration next, Report loss) {
        return new HaEvent.HistoryRestarted(
                environment.now(),
                replica.self().node(),
                replica.group(),
                next.epoch(),
                loss.index,
                loss.restoredTo,
                loss.since,
                loss.cause);
    }

    private static String cause(State seen, boolean isRolledBack) {
        if (seen.group().isFrozen() || isRolledBack) {
            return "the database was restored from an older state";
        }
        return isRestored(seen)
                ? "ha-admin has restored the group from its archive"
                : "all in-sync replicas were killed or cut off, or have stopped before the archive had all changes";
    }

    /** D10: returns whether a tool has written the group's history, and no replica has led it yet. */
    static boolean isRestored(State seen) {
        Configuration stored = seen.configuration();
        return stored != null && stored.leader().node().equals(HistoryWriter.NODE);
    }

    /**
     * Reports the loss if the configuration is that of an attempt of this replica. It need not be the last attempt,
     * because an earlier one may have been stored without an answer.
     */
    void stored(Configuration configuration) {
        Report pending = report;
        if (pending != null
                && !pending.left.equals(configuration.lineage())
                && configuration.epoch() > replica.standing().epoch()) {
            report = null;
            if (configuration.leader().equals(replica.self())) {
                replica.publish(event(configuration, pending));
            }
        }
    }

    /** The last entries of a restored history are the tool's own, and later than its data. */
    private Instant timeOfData(Configuration known, long index) throws IOException {
        Instant restored = ArchivedState.restoredTime(known.reason());
        return restored != null ? restored : timeOf(index);
    }

    /** Returns the log time of a committed entry. */
    private Instant timeOf(long index) throws IOException {
        if (index >= replica.store().firstIndex() && index > 0) {
            List<LogEntry> entries = CommittedEntries.read(replica, index, index, 1);
            if (!entries.isEmpty()) {
                return Instant.ofEpochMilli(entries.get(0).timestamp());
            }
        }
        for (SnapshotInfo snapshot : replica.store().snapshots().list()) {
            if (snapshot.position().index() <= index) {
                return Instant.ofEpochMilli(snapshot.position().timestamp());
            }
        }
        return Instant.EPOCH;
    }
}
