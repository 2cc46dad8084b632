package dev.handover.replication.internal.recover;

import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.archive.internal.cluster.RestoreEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose archive a restore reads (D10).
 *
 * @param history that of the archive's cluster, as far as the database and the archive know it; null if neither does
 * @param backup that cluster's last records; null if the archive has none
 * @param owners the clusters that have marked each archived history
 */
record ArchiveOrigin(
        Kind kind, @Nullable ClusterHistory history, @Nullable ClusterBackup backup, Map<UUID, Set<UUID>> owners) {
    enum Kind {
        /** That of the cluster in the database. */
        OWN,
        /** That of a cluster which is to continue in a database without state. */
        LOST,
        /** That of another cluster, whose state is copied. */
        COPY
    }

    /** Returns the histories of a group that no other cluster has marked. */
    List<RestoreHistory> own(List<RestoreHistory> histories) {
        return histories.stream()
                .filter(one -> history == null || !history.disowns(owners.getOrDefault(one.lineage(), Set.of())))
                .toList();
    }

    /** Returns false for a history of previews 2 to 7. Needed for preview-7/stored-operations.zip. */
    boolean isMarked(RestoreHistory archived) {
        return history != null && owners.containsKey(archived.lineage());
    }

    /** Returns the restores of the archive's cluster, the oldest first. */
    List<RestoreEntry> restores() {
        return history == null ? List.of() : history.restores();
    }
}
