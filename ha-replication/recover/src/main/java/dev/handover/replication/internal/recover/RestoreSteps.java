package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.replication.internal.recover.RefusalException.Offer;
import dev.handover.replication.recovery.FirstEpoch;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.NewHistory;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the state of each group for a {@link TableRestore}. Blocks; not thread-safe. */
final class RestoreSteps {
    /**
     * The restore of one group.
     *
     * @param isOutdated whether the archive shows a later history than the database
     */
    record Step(GroupId group, RestoredState state, FirstEpoch firstEpoch, boolean isOutdated) {}

    private final RestoreSources sources;
    private final WantedState wanted;
    private final RestoreRequest request;
    private final ArchiveOrigin origin;
    private final Consumer<String> remarks;

    RestoreSteps(RestoreSources sources, RestoreRequest request, ArchiveOrigin origin, Consumer<String> remarks) {
        this.sources = sources;
        this.request = request;
        this.origin = origin;
        this.remarks = remarks;
        wanted = sources.wanted;
    }

    /** Finds the states in the archive. A refusal names the problems of all groups. */
    List<Step> fromArchive(Set<GroupId> groups) throws IOException {
        List<Step> steps = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<Offer> offers = new ArrayList<>();
        NavigableSet<Instant> possible = new TreeSet<>();
        Set<UUID> unknown = new TreeSet<>(wanted.lineages());
        unknown.removeIf(id -> origin.owners().getOrDefault(id, Set.of()).contains(id)); // names a cluster
        for (GroupId group : groups) {
            sources.histories(group).forEach(history -> unknown.remove(history.lineage()));
            try {
                find(group).ifPresent(steps::add);
            } catch (LiveState.UnknownException e) {
                problems.add(String.valueOf(e.getMessage()));
                Optional.ofNullable(e.possible).ifPresent(possible::add);
            } catch (RefusalException e) {
                problems.add(String.valueOf(e.getMessage()));
                offers.addAll(e.offers());
            } catch (RestoreRefusedException | WantedState.UndecidedException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        unknown.forEach(lineage -> problems.add("the archive has no history " + lineage + " of " + groups));
        Instant time = wanted.time();
        if (time != null && !possible.isEmpty()) {
            Instant near = possible.last().isAfter(time) ? possible.last() : possible.first();
            offers.add(new Offer("For the state of " + near, Map.of("--at", near.toString()), true));
        }
        if (!problems.isEmpty()) {
            throw new RefusalException(
                    String.join(". Also, ", problems) + ". Nothing was changed"
                            + (request.only() == null ? ". 'archive restore --group' restores a single group" : ""),
                    offers);
        }
        return steps;
    }

    private Optional<Step> find(GroupId group) throws IOException, RestoreRefusedException {
        TableState present = sources.state(group);
        Configuration stored = present.stored();
        List<RestoreHistory> histories = histories(group, stored);
        RestoreHistory last = last(histories);
        String unchanged = request.only() == null ? whyUnchanged(group, present, last) : "";
        if (!unchanged.isEmpty()) {
            remarks.accept("Group " + group + " stays as it is: " + unchanged + ".");
            return Optional.empty();
        }
        boolean isOwn = origin.kind() != ArchiveOrigin.Kind.COPY;
        boolean isOutdated = isOwn && stored != null && last != null && last.epoch() > stored.epoch();
        boolean isElection = stored == null && request.only() == null && !sources.hasArchivedCommands(group);
        boolean isNamed = sources.histories(group).stream()
                .anyMatch(history -> wanted.lineages().contains(history.lineage()));
        Instant time = wanted.time();
        RestoredState state;
        if (isElection) {
            state = newest(WantedState.newest(wanted.archive()), group, histories, true);
        } else if (isNamed || wanted.archive().store() instanceof ReplacedStates) {
            state = RestoredState.of(wanted.plan(group, sources.store, sources.histories(group), false));
        } else if (time != null) {
            state = new LiveState(sources, origin, group, time).find(histories);
        } else {
            state = newest(wanted, group, histories, !isOwn || isOutdated || stored == null || present.isUnused());
        }
        long epoch = sources.histories(group).stream()
                .mapToLong(RestoreHistory::epoch)
                .max()
                .orElse(0);
        return Optional.of(step(group, isOwn ? state.replacing(present.scan().end()) : state, epoch, isOutdated));
    }

    /** Returns the cluster's histories. Other ones in the table are left from interrupted restores. */
    private List<RestoreHistory> histories(GroupId group, @Nullable Configuration stored) throws IOException {
        List<RestoreHistory> all = origin.own(sources.histories(group));
        List<UUID> named = sources.state(group).lineages();
        return stored != null && wanted.time() != null && sources.isInTable()
                ? all.stream().filter(one -> named.contains(one.lineage())).toList()
                : all;
    }

    /** Returns the last history: by its epoch if it is known to be the cluster's, and otherwise by its beginning. */
    private @Nullable RestoreHistory last(List<RestoreHistory> histories) {
        return histories.stream()
                .max(Comparator.comparingLong(RestoreHistory::epoch))
                .map(highest -> origin.isMarked(highest) ? highest : histories.get(0))
                .orElse(null);
    }

    /** Returns why a restore of all groups leaves this one out; empty if it does not. */
    private String whyUnchanged(GroupId group, TableState present, @Nullable RestoreHistory last) throws IOException {
        boolean isStored = present.stored() != null;
        if (isStored && !sources.hasArchivedCommands(group) && !present.scan().mayHaveCommands()) {
            return "it has no commands";
        } else if (last == null) {
            boolean mayBeInTable = isStored && wanted.time() != null && origin.kind() == ArchiveOrigin.Kind.OWN;
            return mayBeInTable ? "" : "the archive has nothing of it";
        } else if (!isStored) {
            return new RecordRecovery(sources, origin).isRemoved(group) ? "it was removed" : "";
        }
        return request.onlyLost() && origin.kind() == ArchiveOrigin.Kind.OWN && !present.isBehind(last)
                ? "the database has its newest state"
                : "";
    }

    /** @param isLast whether the archive's last history is wanted, and not the one that the database names */
    private RestoredState newest(WantedState state, GroupId group, List<RestoreHistory> histories, boolean isLast)
            throws IOException, RestoreRefusedException {
        RestoreHistory last = last(histories);
        if (!isLast || last == null || !origin.isMarked(last)) {
            boolean isOther = isLast
                    && sources.state(group).stored() != null
                    && !sources.state(group).isUnused();
            return RestoredState.of(state.plan(group, sources.store, histories, isOther));
        }
        RestoreEntry.State chosen = new RestoreEntry.State(last.lineage(), 0);
        for (RestoreEntry restore : origin.restores()) {
            RestoreEntry.Change change = restore.change(group).orElse(null);
            // The database was lost before this group's restored history was archived.
            if (change != null
                    && state.index() == null
                    && change.epoch() > last.epoch()
                    && change.epoch() >= sources.state(group).nextEpoch()) {
                chosen = change.source();
                if (chosen.index() == 0) {
                    return RestoredState.empty(restore.at());
                }
            }
        }
        Long index = chosen.index() > 0 ? Long.valueOf(chosen.index()) : state.index();
        return RestoredState.of(new WantedState(state.archive(), List.of(chosen.lineage()), index, null)
                .plan(group, sources.store, containing(chosen.lineage(), histories, group), false));
    }

    private static List<RestoreHistory> containing(UUID lineage, List<RestoreHistory> histories, GroupId group)
            throws RefusalException {
        if (histories.stream().noneMatch(history -> history.lineage().equals(lineage))) {
            throw new RefusalException("the archive has nothing of group " + group + " since its last restore, nor the"
                    + " history " + lineage + " that was restored. Choose an earlier state with --at");
        }
        return histories;
    }

    /**
     * Finds the states before some restores.
     *
     * @param restores the last one first
     */
    List<Step> before(List<RestoreEntry> restores) throws IOException {
        SortedMap<GroupId, RestoreEntry> firsts = new TreeMap<>();
        for (RestoreEntry restore : restores) {
            for (RestoreEntry.Change change : restore.changes()) {
                RestoreEntry.State replaced = change.replaced();
                boolean isWanted = request.only() == null || change.group().equals(request.only());
                if (isWanted && replaced != null && replaced.index() > 0) {
                    firsts.put(change.group(), restore);
                }
            }
        }
        if (firsts.isEmpty()) {
            throw new RefusalException("the restore of " + restores.get(0).at() + " has replaced nothing, because the"
                    + " database had no state. Restore another time with --at. Nothing was changed");
        }
        List<Step> steps = new ArrayList<>();
        for (Map.Entry<GroupId, RestoreEntry> first : firsts.entrySet()) {
            RestoreEntry restore = first.getValue();
            RestoreEntry.Change change = restore.change(first.getKey()).orElseThrow();
            RestoredHistory.Source kept = sources.kept(restore, change);
            StateScan scan = kept == null ? null : StateScan.of(kept, null);
            if (kept == null || scan == null || scan.isDamaged()) {
                throw new RefusalException("the database no longer has the state of group " + change.group()
                        + " before the restore of " + restore.at() + ". Restore it from the archive, with --at "
                        + restore.at().minusMillis(1) + ". Nothing was changed");
            }
            UUID lineage = Objects.requireNonNull(change.replaced()).lineage();
            steps.add(step(change.group(), RestoredState.upTo(scan.end(), lineage, kept), change.epoch(), false));
        }
        return steps;
    }

    private Step step(GroupId group, RestoredState state, long archivedEpoch, boolean isOutdated) throws IOException {
        long known = origin.restores().stream()
                .flatMap(restore -> restore.change(group).stream())
                .mapToLong(RestoreEntry.Change::epoch)
                .reduce(archivedEpoch, Math::max);
        try {
            FirstEpoch first = NewHistory.ofDisposable(group, sources.store, WantedState.TIMEOUT)
                    .firstEpoch(Math.max(known, sources.state(group).nextEpoch() - 1), false);
            return new Step(group, state, first, isOutdated);
        } catch (RecoveryRefusedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
