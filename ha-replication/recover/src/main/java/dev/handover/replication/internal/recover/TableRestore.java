package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreLoss;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.archive.internal.cluster.RestoreEntry.Change;
import dev.handover.archive.internal.cluster.RestoreEntry.State;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseIdentity;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.internal.RestoreCleanup;
import dev.handover.replication.internal.recover.ArchiveOrigin.Kind;
import dev.handover.replication.internal.recover.RefusalException.Offer;
import dev.handover.replication.internal.recover.RestoreSteps.Step;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.internal.SkippedEntries;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Restores disposable groups into their database (D10). It writes a new history of each group into the archive's table.
 * One transaction then names them in the registers, and adds the restore to the cluster's history. The next instance
 * continues from there as after any other stop, so this class never starts a replica. Blocks; not thread-safe.
 */
public final class TableRestore {
    /**
     * What a restore does to one group.
     *
     * @param lineage the history from which the state comes
     * @param startsAtOnce whether the last instance has stopped in order, so that no store lease can be left
     * @param replaces whether the database has a state of the group
     */
    public record GroupChange(
            GroupId group,
            UUID lineage,
            RestoreLoss loss,
            FirstEpoch firstEpoch,
            boolean startsAtOnce,
            boolean replaces) {}

    private final Environment environment;
    private final RestoreSources sources;
    private final WantedState wanted;
    private final RestoreRequest request;
    private final Consumer<String> remarks;
    private final ArchiveOrigin origin;
    private final RecordRecovery records;
    /** The restores that this one undoes, the last one first. */
    private final List<RestoreEntry> undone;

    private final List<Step> steps;
    private final SortedMap<String, byte[]> lostRecords;

    private TableRestore(RestoreSources sources, RestoreRequest request, Consumer<String> remarks) throws IOException {
        this.sources = sources;
        this.request = request;
        this.remarks = remarks;
        environment = Environment.ofHolder(sources.store);
        wanted = sources.wanted;
        GroupId only = request.only();
        Set<GroupId> groups = new TreeSet<>(only == null ? sources.archivedGroups() : List.of(only));
        if (groups.isEmpty() && !sources.folder().hasBackup()) {
            throw new RefusalException(
                    wanted.archive().store() instanceof ReplacedStates
                            ? "the database has no state that a restore of cluster '" + sources.store.cluster()
                                    + "' has replaced; its clusters are " + request.clusters()
                            : "nothing is archived in "
                                    + wanted.archive().store().location() + "; check the directory or prefix");
        } else if (groups.isEmpty() && (!request.onlyLost() || request.isCopy())) {
            throw new RefusalException(
                    "the archive has only records, which neither go back in time nor to another"
                            + " cluster. If the database has lost them, use 'ha-admin recover' without --copy. Nothing was changed");
        } else if (only == null) {
            groups.addAll(sources.answer(sources.store.groups()));
        }
        if (!request.isPreview()) {
            sources.checkNothingRuns(groups);
        }
        origin = OriginCheck.run(sources, request, remarks);
        records = new RecordRecovery(sources, origin);
        undone = undone();
        RestoreSteps finder = new RestoreSteps(sources, request, origin, remarks);
        steps = undone.isEmpty() ? finder.fromArchive(groups) : finder.before(undone);
        boolean hasLost = origin.kind() == Kind.LOST
                || request.onlyLost()
                || steps.stream().anyMatch(Step::isOutdated);
        lostRecords = hasLost ? records.lost() : new TreeMap<>();
        checkHasEffect();
    }

    /**
     * Finds the states, and changes nothing. Closes neither store.
     *
     * @throws RefusalException if the result would not be what is asked for
     */
    public static TableRestore plan(
            DatabaseStore store,
            ArchiveStore table,
            WantedState wanted,
            RestoreRequest request,
            Consumer<String> remarks)
            throws IOException {
        return new TableRestore(new RestoreSources(store, table, wanted), request, remarks);
    }

    /** Restores between which no instance has served count as one, so that a repetition does not hide the original. */
    private List<RestoreEntry> undone() throws IOException {
        List<RestoreEntry> found = new ArrayList<>();
        ArchiveStore archive = wanted.archive().store();
        GroupId only = request.only();
        if (!(archive instanceof ReplacedStates)) {
            return found;
        }
        boolean isChosen = wanted.index() != null
                || wanted.time() != null
                || !wanted.lineages().isEmpty();
        List<RestoreEntry> all = isChosen ? List.of() : origin.restores();
        for (int i = all.size() - 1;
                i >= 0 && (found.isEmpty() || all.get(i + 1).continues());
                i--) {
            RestoreEntry restore = all.get(i);
            boolean isFirst = restore.keptIn().equals(archive.location())
                    && (only == null
                            ? !restore.changes().isEmpty()
                            : restore.change(only).isPresent());
            if (isFirst || !found.isEmpty()) {
                found.add(restore);
            }
        }
        if (found.isEmpty() && only == null) { // the states can be from different restores
            throw new RefusalException(
                    "--group is missing: " + (isChosen ? "a state is chosen" : "an earlier release's restore is undone")
                            + " for one group at a time. Nothing was changed",
                    sources.archivedGroups().stream()
                            .map(group -> new Offer("For group " + group, Map.of("--group", group.value()), true))
                            .toList());
        }
        return found;
    }

    private void checkHasEffect() throws IOException {
        if (sources.archivedGroups().isEmpty() && request.onlyLost() && origin.backup() == null) {
            throw new RefusalException("no copy of the records can be read. Check --archive-keys, and run"
                    + " 'ha-admin archive verify'. Nothing was changed");
        }
        if (steps.isEmpty() && (!hasLostRecords() || !request.onlyLost())) {
            throw new RefusalException(
                    request.onlyLost()
                            ? "no recovery is needed. Start an instance. 'archive restore' has earlier states"
                            : "no group has a state to restore; check --store and --at. Nothing was changed");
        }
        boolean hasEntries = false;
        for (Step step : steps) {
            hasEntries |= step.state().loss().index() > 0
                    && (sources.hasArchivedCommands(step.group())
                            || sources.state(step.group()).stored() != null);
        }
        if (!hasEntries && wanted.time() != null) {
            throw new RefusalException("no group had a state at " + wanted.time()
                    + "; 'archive list' shows the times that can be restored. Nothing was changed");
        }
    }

    /** The identity counts, because instances without state make no backup until they have it again. */
    private boolean hasLostRecords() throws IOException {
        return !lostRecords.isEmpty() || origin.backup() != null && sources.storedHistory() == null;
    }

    public List<GroupChange> groups() throws IOException {
        List<GroupChange> all = new ArrayList<>();
        for (Step step : steps) {
            all.add(new GroupChange(
                    step.group(),
                    step.state().lineage(),
                    step.state().loss(),
                    step.firstEpoch(),
                    startsAtOnce(step),
                    sources.state(step.group()).stored() != null));
        }
        return all;
    }

    /** Returns whether a group gets its state from another history than the one that the database has. */
    public boolean leavesPresentHistory() throws IOException {
        for (Step step : steps) {
            Configuration stored = sources.state(step.group()).stored();
            if (stored != null && !stored.lineage().equals(step.state().lineage())) {
                return true;
            }
        }
        return false;
    }

    private boolean startsAtOnce(Step step) throws IOException {
        return sources.state(step.group()).isClosed() && !step.isOutdated();
    }

    /** Returns the time of the backup from which records are taken; empty if none are. */
    public Optional<Instant> recordsOf() {
        return Optional.ofNullable(lostRecords.isEmpty() ? null : origin.backup())
                .map(ClusterBackup::at);
    }

    /** Returns whether the database has no state of the cluster. */
    public boolean isNew() {
        return origin.kind() == Kind.LOST;
    }

    /** Returns the state that is restored, in words. */
    public String what() {
        String place = wanted.archive().store().location();
        String state = !undone.isEmpty()
                ? "the state before the restore of "
                        + undone.get(undone.size() - 1).at()
                : wanted.time() != null
                        ? "the state of " + wanted.time()
                        : wanted.index() != null
                                ? "the state after entry " + wanted.index()
                                : wanted.archive().store() instanceof ReplacedStates
                                        ? "the " + place + " state"
                                        : "the newest archived state";
        return state + (origin.kind() == Kind.COPY ? " of another cluster" : "");
    }

    /**
     * Makes the changes, for all groups or for none. Call it once.
     *
     * @param user for the cluster's history
     */
    public void carryOut(
            String user, Supplier<RestoreCleanup> cleanups, Function<GroupId, Consumer<RestoreProgress>> progress)
            throws IOException {
        Map<GroupId, RestoredHistory> written = new HashMap<>();
        Map<GroupId, List<String>> skips = new HashMap<>();
        List<Change> changes = new ArrayList<>();
        for (Step step : steps) {
            changes.add(keepReplaced(step));
            List<String> skipped = new ArrayList<>();
            skips.put(step.group(), skipped);
            written.put(step.group(), write(step, skipped, cleanups.get(), progress.apply(step.group())));
        }
        RestoreCommit commit = new RestoreCommit(sources);
        for (Step step : steps) {
            GroupId group = step.group();
            List<String> skipped = Objects.requireNonNull(skips.get(group));
            String reason = ArchivedState.RESTORED + "; " + step.state().loss();
            commit.begin(
                    group, Objects.requireNonNull(written.get(group)), !skipped.isEmpty(), reason, startsAtOnce(step));
            if (!skipped.equals(records.storedSkips(group))) {
                commit.record(SkippedEntries.recordName(group), RecordRecovery.recordOf(skipped));
            }
        }
        for (Map.Entry<String, byte[]> record : lostRecords.entrySet()) {
            commit.record(record.getKey(), record.getValue());
        }
        ClusterHistory history = history();
        commit.record(
                ClusterHistory.RECORD,
                history.with(entry(user, history, changes)).encode());
        commit.commit();
    }

    private Change keepReplaced(Step step) throws IOException {
        GroupId group = step.group();
        TableState present = sources.state(group);
        Configuration stored = present.stored();
        State source = new State(step.state().lineage(), step.state().loss().index());
        if (stored == null) {
            return new Change(group, step.firstEpoch().epoch(), source, null, null, List.of());
        }
        remarks.accept("Keeping the present state of group " + group + ".");
        SnapshotPosition end =
                present.keep(new ReplacedStates(sources.table, wanted.keptIn()), stored.nonce(), remarks);
        State replaced = new State(stored.lineage(), end.index());
        return new Change(
                group, step.firstEpoch().epoch(), source, replaced, stored.nonce(), records.storedSkips(group));
    }

    /** @param skipped gets the skipped entries in the new log. Its snapshot has the earlier ones */
    private RestoredHistory write(
            Step step, List<String> skipped, RestoreCleanup cleanup, Consumer<RestoreProgress> progress)
            throws IOException {
        Set<String> known = records.knownSkips(step.group());
        Predicate<LogEntry> noting = entry -> {
            if (!known.isEmpty() && known.contains(entry.index() + "@" + entry.epoch())) {
                skipped.add(entry.index() + "@" + entry.epoch());
            }
            return true;
        };
        return RestoredHistory.write(
                step.group(),
                target -> step.state().content().copyTo(new FilteredTarget(target, noting), progress),
                step.state().loss().index(),
                step.firstEpoch().epoch(),
                sources.table,
                cleanup,
                environment);
    }

    /** Returns the history of the cluster that the database will have. */
    private ClusterHistory history() throws IOException {
        ClusterHistory stored = sources.storedHistory();
        ClusterHistory known = origin.kind() == Kind.COPY ? stored : origin.history();
        if (known != null && stored != null && known.id().equals(stored.id())) {
            return known;
        }
        DatabaseIdentity here = sources.answer(new DatabaseOrigin(DatabaseRegisters.of(sources.store)).identity());
        Instant now =
                Instant.ofEpochMilli(sources.answer(sources.store.records().clockMillis()));
        ClusterBackup backup = origin.backup();
        return known == null
                ? ClusterHistory.first(environment.randomUuid(), sources.store.cluster(), now, here)
                : known.continuedAs(environment.randomUuid(), backup == null ? now : later(now, backup.at()), here);
    }

    /** The entry is not earlier than what it replaces, even if this machine's clock is behind. */
    private RestoreEntry entry(String user, ClusterHistory history, List<Change> changes) throws IOException {
        List<RestoreEntry> earlier = history.restores();
        RestoreEntry last = earlier.isEmpty() ? null : earlier.get(earlier.size() - 1);
        Instant at =
                later(Instant.ofEpochMilli(environment.currentTimeMillis()), last == null ? Instant.EPOCH : last.at());
        for (Step step : steps) {
            at = later(
                    at,
                    Instant.ofEpochMilli(
                            sources.state(step.group()).scan().end().timestamp()));
        }
        boolean continues = last != null && last.keptIn().equals(wanted.keptIn()) && sources.isUnused(last);
        return new RestoreEntry(environment.randomUuid(), at, user, what(), wanted.keptIn(), continues, changes);
    }

    private static Instant later(Instant one, Instant other) {
        return other.isAfter(one) ? other : one;
    }

    /**
     * Appends commands to a restored group that no instance has led yet. It stays part of that restore.
     *
     * @throws RefusalException if the group is in another state
     */
    public static void amend(DatabaseStore store, ArchiveStore table, GroupId group, RestoreCleanup commands)
            throws IOException {
        RestoreSources sources = new RestoreSources(store, table, WantedState.newest(ArchiveSettings.of(table)));
        TableState present = sources.isDisposable(group) ? sources.state(group) : null;
        Configuration stored = present == null ? null : present.stored();
        if (present == null || stored == null || !present.isUnused()) {
            throw new RefusalException(
                    "group " + group + " is not between a restore of disposable instances and"
                            + " their first start. Check --group and --cluster. Running instances use SharedCounter.set. Nothing was changed");
        }
        sources.checkNothingRuns(List.of(group));
        long last = Math.max(present.scan().end().index(), present.closedIndex());
        RestoredHistory history = RestoredHistory.write(
                group, present, last, present.nextEpoch(), table, commands, Environment.ofHolder(store));
        RestoreCommit commit = new RestoreCommit(sources);
        commit.begin(group, history, false, stored.reason(), present.isClosed());
        commit.commit();
    }
}
