package dev.handover.replication.storage.internal;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The content of a snapshot's header. Snapshots of the same position from two replicas may differ in their bytes, so a
 * resumed transfer is identified by {@code id}.
 *
 * @param id identifies exactly these bytes; chosen when the snapshot was taken, kept when it is sent to other replicas
 * @param position position of the last entry contained
 * @param lineage lineage to which the snapshot belongs
 * @param configuration the group's configuration when the snapshot was taken, for operators and emergencies; null
 *     if none was known
 * @param featureLevel highest feature level whose entries may have had an effect on the content (R20)
 * @param createdAtMillis wall clock when the snapshot was taken, in milliseconds since 1970; only for people
 * @param bytes length of the content
 * @param contentChecksum CRC32C of the content
 */
public record SnapshotInfo(
        UUID id,
        SnapshotPosition position,
        UUID lineage,
        @Nullable Configuration configuration,
        int featureLevel,
        long createdAtMillis,
        long bytes,
        int contentChecksum) {
    /** Checks the values. */
    public SnapshotInfo {
        if (position.isNone() || bytes < 0 || featureLevel < 1) {
            throw new IllegalArgumentException("a snapshot at index " + position.index() + " of " + bytes
                    + " bytes, feature level " + featureLevel);
        }
    }
}
