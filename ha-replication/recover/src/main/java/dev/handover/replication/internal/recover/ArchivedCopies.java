package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.Restore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestoreLoss;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads what an archive can restore of each group. Blocks. */
final class ArchivedCopies {
    private final Environment environment;
    private final ArchiveStore archive;
    private final ArchiveKeys keys;
    private final List<UUID> chosen;
    private String otherSite = "";

    /** @param chosen the histories that the operator has named */
    ArchivedCopies(Environment environment, ArchiveStore archive, ArchiveKeys keys, List<UUID> chosen) {
        this.environment = environment;
        this.archive = archive;
        this.keys = keys;
        this.chosen = chosen;
    }

    List<GroupId> groups() throws IOException {
        return RestoreHistory.groups(archive);
    }

    /** Returns the ids of the second site's nodes, as far as the groups that were read tell; otherwise empty. */
    String otherSite() {
        return otherSite;
    }

    /**
     * Returns the newest state of the history that the operator has named, or else of the one that began last; null if
     * there is none.
     *
     * @throws RefusalException if it cannot be restored, or another cluster may have written that history
     */
    @Nullable
    Copy newest(StoredGroup stored) throws IOException {
        GroupId group = stored.group();
        List<RestoreHistory> histories = RestoreHistory.list(archive, keys, group, null).stream()
                .filter(history -> !history.states().isEmpty())
                .toList();
        if (histories.isEmpty()) {
            return null;
        }
        UUID named = histories.stream()
                .map(RestoreHistory::lineage)
                .filter(chosen::contains)
                .findFirst()
                .orElse(null);
        RestorePlan plan = plan(group, named == null ? histories.get(0).lineage() : named);
        if (named == null && !plan.later().isEmpty()) {
            plan = plan(group, storedAmong(stored, plan));
        }
        otherSite = plan.otherSite().orElse(otherSite);
        UUID lineage = plan.lineage();
        long epoch = histories.stream()
                .filter(history -> history.lineage().equals(lineage))
                .mapToLong(RestoreHistory::epoch)
                .sum();
        RestoreLoss end = plan.loss();
        return new Copy(
                group,
                null,
                lineage,
                epoch,
                plan.lastEpoch(),
                end.index(),
                end.time().toEpochMilli(),
                0,
                1,
                false);
    }

    /** Two clusters may have archived in one place. Only the store or the operator knows which history is meant. */
    private static UUID storedAmong(StoredGroup stored, RestorePlan last) throws RefusalException {
        List<UUID> rivals = new ArrayList<>(List.of(last.lineage()));
        last.later().forEach(history -> rivals.add(history.lineage()));
        Configuration configuration = stored.configuration();
        if (configuration == null || !rivals.contains(configuration.lineage())) {
            throw new RefusalException(
                    "the archive has histories of group " + stored.group() + " that overlap in time: "
                            + rivals + ". The first one began last. Compare them with 'ha-admin archive list', and add"
                            + " --lineage with the one to use");
        }
        return configuration.lineage();
    }

    private RestorePlan plan(GroupId group, UUID lineage) throws IOException {
        try {
            return Restore.from(archive, group)
                    .keys(keys)
                    .history(lineage)
                    .plan(new MemoryStore(environment), List.of());
        } catch (RestoreRefusedException e) {
            throw new RefusalException(e.getMessage() + ". To recover without the archive, add --archive none");
        }
    }
}
