package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.replication.internal.recover.ArchiveOrigin.Kind;
import dev.handover.replication.internal.recover.RefusalException.Offer;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the identities of the database and the archive, and refuses another cluster's archive. Blocks. */
final class OriginCheck {
    private static final String UNCHANGED = ". Nothing was changed";

    private final RestoreSources sources;
    private final RestoreRequest request;
    private final @Nullable ClusterHistory stored;
    private final ClusterFolder.Content content;
    private final Map<UUID, Set<UUID>> owners;
    private final ArchiveOwnership ownership;

    private OriginCheck(RestoreSources sources, RestoreRequest request, Consumer<String> remarks) throws IOException {
        this.sources = sources;
        this.request = request;
        stored = sources.storedHistory();
        ClusterFolder folder = sources.folder();
        content = folder.read(reason -> remarks.accept("Warning: a backup of the records is left out: " + reason));
        owners = folder.owners();
        ownership = new ArchiveOwnership(stored, content, owners);
    }

    static ArchiveOrigin run(RestoreSources sources, RestoreRequest request, Consumer<String> remarks)
            throws IOException {
        return sources.isInTable()
                ? new ArchiveOrigin(Kind.OWN, sources.storedHistory(), null, Map.of())
                : new OriginCheck(sources, request, remarks).find();
    }

    private ArchiveOrigin find() throws IOException {
        if (ownership.hasPresentId() || stored != null && isJustRecovered(stored)) {
            return own(ownership.ownBackup().orElse(null));
        }
        Set<UUID> shared = ownership.bothHaveIds() ? Set.of() : sharedLineages();
        boolean hasState = stored != null || !shared.isEmpty() || hasState();
        ClusterBackup backup =
                shared.isEmpty() ? chosen() : ownership.ownerOf(shared).orElse(null);
        ClusterHistory history = backup == null ? null : backup.history();
        boolean hasOtherName =
                history == null ? !hasState && isUnknownName() : !history.name().equals(sources.store.cluster());
        Kind kind = ownership.withoutCommonId(!shared.isEmpty(), hasState, hasOtherName);
        if (kind != Kind.COPY) {
            return kind == Kind.OWN ? own(backup) : new ArchiveOrigin(kind, history, backup, owners);
        }
        boolean isNamed = hasState && !sources.wanted.lineages().isEmpty();
        if ((request.isCopy() || isNamed) && !(hasState && request.onlyLost())) {
            return new ArchiveOrigin(Kind.COPY, history, backup, owners);
        }
        throw hasState ? otherArchive(history) : otherName(history);
    }

    /** Returns whether the tool has given the cluster its id, and the cluster before has not continued elsewhere. */
    private boolean isJustRecovered(ClusterHistory history) throws IOException {
        List<RestoreEntry> restores = history.restores();
        return ownership.endsWithPreviousId()
                && !restores.isEmpty()
                && (sources.archivedGroups().isEmpty() || sources.isUnused(restores.get(restores.size() - 1)));
    }

    private ArchiveOrigin own(@Nullable ClusterBackup backup) {
        if (backup == null || stored == null) {
            return new ArchiveOrigin(Kind.OWN, backup == null ? stored : backup.history(), backup, owners);
        }
        Map<UUID, RestoreEntry> restores = new LinkedHashMap<>();
        backup.history().restores().forEach(one -> restores.put(one.id(), one));
        stored.restores().forEach(one -> restores.put(one.id(), one));
        ClusterHistory latest = stored.includes(backup.history().id()) ? stored : backup.history();
        return new ArchiveOrigin(
                Kind.OWN,
                latest.withRestores(restores.values().stream()
                        .sorted(Comparator.comparing(RestoreEntry::at))
                        .toList()),
                backup,
                owners);
    }

    /** Returns the archived histories that the database knows as its own. */
    private Set<UUID> sharedLineages() throws IOException {
        Set<UUID> known = new HashSet<>();
        for (RestoreEntry restore : stored == null ? List.<RestoreEntry>of() : stored.restores()) {
            for (RestoreEntry.Change change : restore.changes()) {
                RestoreEntry.State replaced = change.replaced();
                if (replaced != null
                        || sources.isDisposable(change.group())
                                && sources.state(change.group()).isUnused()) {
                    known.add((replaced == null ? change.source() : replaced).lineage());
                }
            }
        }
        Set<UUID> shared = new HashSet<>();
        for (GroupId group : sources.archivedGroups()) {
            if (sources.isDisposable(group)) {
                known.addAll(sources.state(group).lineages());
                sources.answer(CommittedPosition.read(sources.store, group))
                        .ifPresent(committed -> known.add(committed.lineage()));
                sources.histories(group).stream()
                        .map(RestoreHistory::lineage)
                        .filter(known::contains)
                        .forEach(shared::add);
            }
        }
        return shared;
    }

    /** Elections do not count, because an instance begins them on a lost database, too. */
    private boolean hasState() throws IOException {
        for (GroupId group : sources.answer(sources.store.groups())) {
            if (sources.isDisposable(group)
                    && sources.state(group).stored() != null
                    && (sources.hasArchivedCommands(group)
                            || sources.state(group).scan().mayHaveCommands())) {
                return true;
            }
        }
        return false;
    }

    private boolean isUnknownName() {
        return !request.clusters().isEmpty() && !request.clusters().contains(sources.store.cluster());
    }

    /** Returns the backup of the archive's last cluster. Refuses if several have archived there at the same time. */
    private @Nullable ClusterBackup chosen() throws IOException {
        Optional<ClusterBackup> named = ownership.ownerOf(sources.wanted.lineages());
        if (named.isPresent() || content.backups().isEmpty()) {
            return named.orElse(null);
        }
        List<ClusterBackup> sameName = content.backups().stream()
                .filter(backup -> backup.history().name().equals(sources.store.cluster()))
                .toList();
        List<ClusterBackup> all = sameName.isEmpty() ? content.backups() : sameName;
        ClusterBackup last = Collections.max(
                all, Comparator.comparing(backup -> backup.history().founded()));
        List<ClusterBackup> rivals = all.stream()
                .filter(backup -> backup.equals(last)
                        || backup.at().isAfter(last.history().founded()))
                .toList();
        if (rivals.size() == 1) {
            return last;
        }
        List<Offer> offers = new ArrayList<>();
        for (ClusterBackup rival : rivals) {
            offers.add(new Offer(
                    "For the " + described(rival.history()), Map.of("--lineage", newestLineages(rival)), false));
        }
        throw new RefusalException("several clusters have archived in this place at the same time" + UNCHANGED, offers);
    }

    private String newestLineages(ClusterBackup backup) throws IOException {
        ArchiveOrigin origin = new ArchiveOrigin(Kind.COPY, backup.history(), backup, owners);
        StringJoiner lineages = new StringJoiner(",");
        GroupId only = request.only();
        for (GroupId group : only == null ? sources.archivedGroups() : List.of(only)) {
            origin.own(sources.histories(group)).stream()
                    .filter(origin::isMarked)
                    .max(Comparator.comparingLong(RestoreHistory::epoch))
                    .ifPresent(history -> lineages.add(history.lineage().toString()));
        }
        return lineages.length() == 0 ? backup.history().id().toString() : lineages.toString();
    }

    static String described(ClusterHistory history) {
        return "cluster '" + history.name() + "' that began on "
                + history.founded().truncatedTo(ChronoUnit.SECONDS)
                + (history.database().name().isEmpty() ? "" : " in the database " + history.database());
    }

    private RefusalException otherArchive(@Nullable ClusterHistory archived) throws IOException {
        return new RefusalException(
                "the archive " + sources.wanted.archive().store().location() + " is not that of this database's "
                        + (stored == null ? "cluster" : described(stored))
                        + (archived == null
                                ? ": they have no history in common"
                                : ". It belongs to the " + described(archived))
                        + ". Check the archive and --database" + UNCHANGED,
                sources.archivedGroups().isEmpty()
                        ? List.of()
                        : List.of(new Offer(
                                "Only to replace this database's state by the other cluster's, as for a test environment",
                                Map.of(RestoreRequest.COPY, ""),
                                true)));
    }

    private RefusalException otherName(@Nullable ClusterHistory archived) throws IOException {
        String name = sources.store.cluster();
        List<Offer> offers = new ArrayList<>();
        for (String other : archived == null ? request.clusters() : List.of(archived.name())) {
            offers.add(new Offer("For cluster '" + other + "'", Map.of("--cluster", other), false));
        }
        if (!sources.archivedGroups().isEmpty()) {
            offers.add(new Offer(
                    "Only to begin a new cluster '" + name + "' with this state",
                    Map.of(RestoreRequest.COPY, ""),
                    false));
        }
        return new RefusalException(
                "the database has no state of a cluster '" + name + "'"
                        + (archived == null
                                ? ", and has the clusters " + request.clusters()
                                : ", and the archive is that of cluster '" + archived.name() + "'")
                        + UNCHANGED,
                offers);
    }
}
