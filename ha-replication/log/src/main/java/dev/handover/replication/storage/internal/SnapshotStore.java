package dev.handover.replication.storage.internal;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a replica. Their content is opaque here. Any thread may use the store, but a sink or source belongs
 * to the caller that has opened it. After a failure the log remains usable: only the current snapshot fails, and
 * earlier ones stay.
 */
public interface SnapshotStore {
    /** Returns the complete snapshots, newest first. */
    List<SnapshotInfo> list();

    /**
     * Begins a snapshot of this replica's own state.
     *
     * @param configuration the group's configuration at this moment, as far as known
     * @param featureLevel at least 1
     */
    SnapshotSink create(
            SnapshotPosition position, UUID lineage, @Nullable Configuration configuration, int featureLevel)
            throws IOException;

    /**
     * Opens a snapshot from {@link #list}.
     *
     * @throws IOException if it is gone or invalid
     */
    SnapshotSource open(SnapshotInfo snapshot) throws IOException;

    /**
     * Begins to receive another replica's snapshot, or continues where a partial one with the same
     * {@link SnapshotInfo#id} ends. Partial ones with other ids are removed.
     */
    SnapshotSink receive(SnapshotInfo remote) throws IOException;

    /**
     * Removes all complete snapshots except the newest {@code keep} (at least 1). Those that are open for reading stay
     * readable.
     */
    void prune(int keep) throws IOException;
}
