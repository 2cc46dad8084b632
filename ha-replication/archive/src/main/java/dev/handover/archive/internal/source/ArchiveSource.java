package dev.handover.archive.internal.source;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Gives the archive access to a replica. Internal: a node implements it for its groups. Any thread. */
public interface ArchiveSource {
    /** Returns the group. */
    GroupId group();

    /** Returns the replica. */
    ReplicaId self();

    /** Returns the newest configuration that the replica knows; null if it knows none. */
    @Nullable
    Configuration configuration();

    /** Returns the last entry that the replica knows to be committed. */
    long commitIndex();

    /**
     * Returns the last entry that the replica has received. While the replica is in sync, no later entry is committed
     * at this moment, although the replica may not know yet which of its entries are. Returns a value above all entries
     * if the replica does not know a leader.
     */
    long lastIndex();

    /** Returns the first entry that the replica's log still has. */
    long firstIndex();

    /**
     * Reads committed entries. Blocks for a moment.
     *
     * @param fromIndex at least {@link #firstIndex} and at most {@link #commitIndex}
     * @param maxBytes approximate limit; at least one entry is returned
     * @throws IOException if they cannot be read, or are no longer there
     */
    List<LogEntry> read(long fromIndex, int maxBytes) throws IOException;

    /** Returns the newest committed entries, as far as they are kept in memory. */
    EntryBuffer newest();

    /** Returns the snapshots of the replica. */
    SnapshotStore snapshots();

    /** Returns whether its snapshots may be archived. Those of a release on trial may be wrong or unreadable. */
    default boolean hasTrustedState() {
        return true;
    }

    /** Returns the snapshot without which the replica's build may not be able to start alone; 0 if there is none. */
    default long startingSnapshot() {
        return 0;
    }

    /** Returns the nodes of the established release while several releases run; otherwise none. They upload first. */
    default List<NodeId> keepers() {
        return List.of();
    }

    /** Returns the ids of the nodes of the other site, separated by commas; empty if there is none. */
    default String otherSite() {
        return "";
    }

    /**
     * Returns whether the replica's data ends with its process, so that only the archive outlives the group's nodes.
     */
    default boolean isDisposable() {
        return false;
    }

    /**
     * Reads the group's lineage from the configuration store, linearizably. Blocks. Returns null if none is known.
     *
     * @throws IOException if the store does not answer
     */
    default @Nullable UUID storedLineage() throws IOException {
        return null;
    }

    /** Returns the configuration of the replica's log, also after a fault; null if it knows none. */
    default @Nullable Configuration lastConfiguration() {
        return configuration();
    }

    /**
     * Returns whether the replica follows another history than this one. Ask after entries were read: they may already
     * be those of the next history.
     */
    default boolean hasLeft(UUID lineage) {
        Configuration now = lastConfiguration();
        return now != null && !now.lineage().equals(lineage);
    }

    /**
     * Has a disposable group begin a new history, because the archive has other entries of this one. Blocks.
     *
     * @throws IOException if the configuration store does not answer
     */
    default void leaveHistory(Configuration present) throws IOException {}
}
