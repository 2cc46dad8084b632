package dev.handover.replication.internal.recover;

import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.replication.internal.recover.ArchiveOrigin.Kind;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose archive a recovery reads, for disposable instances and data directories alike (D10). If both the store
 * and the archive have a cluster's id, the ids decide. Otherwise a common history of a group and the name do.
 *
 * @param stored the identity in the store; null if it is lost, or an earlier release has written the store
 * @param owners the clusters that have marked each archived history
 */
record ArchiveOwnership(@Nullable ClusterHistory stored, ClusterFolder.Content content, Map<UUID, Set<UUID>> owners) {
    /** Returns whether the store's cluster has archived here under its present id. */
    boolean hasPresentId() {
        return stored != null && content.times().containsKey(stored.id());
    }

    /** Returns whether the cluster's previous id has archived here, and has not continued elsewhere. */
    boolean endsWithPreviousId() {
        List<UUID> former = stored == null ? List.of() : stored.former();
        Instant last = former.isEmpty() ? null : content.times().get(former.get(former.size() - 1));
        return stored != null && last != null && !last.isAfter(stored.founded());
    }

    /** Returns the last backup of the store's cluster. */
    Optional<ClusterBackup> ownBackup() {
        return content.backups().stream()
                .filter(backup -> stored != null && isSameLine(stored, backup.history()))
                .findFirst();
    }

    /** A later id counts if the store is from an old dump, but not if it belongs to a copy that runs beside it. */
    private boolean isSameLine(ClusterHistory history, ClusterHistory archived) {
        Instant last = content.times().get(history.id());
        return last == null
                ? history.includes(archived.id())
                : archived.id().equals(history.id())
                        || archived.includes(history.id()) && !last.isAfter(archived.founded());
    }

    /** Returns the last backup of the cluster that has marked one of these histories, or else of its successor. */
    Optional<ClusterBackup> ownerOf(Collection<UUID> lineages) {
        Set<UUID> ids = new HashSet<>();
        lineages.forEach(lineage -> ids.addAll(owners.getOrDefault(lineage, Set.of())));
        return content.backups().stream()
                .filter(backup -> ids.contains(backup.history().id()))
                .findFirst()
                .or(() -> content.backups().stream()
                        .filter(backup -> ids.stream().anyMatch(backup.history()::includes))
                        .findFirst());
    }

    boolean bothHaveIds() {
        return stored != null && !content.times().isEmpty();
    }

    /**
     * Decides for an archive that does not have the id of the store's cluster.
     *
     * @param hasState whether the cluster has a state that the archive would replace
     */
    Kind withoutCommonId(boolean sharesHistory, boolean hasState, boolean hasOtherName) {
        if (bothHaveIds() || hasOtherName) {
            return Kind.COPY;
        }
        return sharesHistory ? Kind.OWN : hasState ? Kind.COPY : Kind.LOST;
    }
}
