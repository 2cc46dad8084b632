package dev.handover.replication.internal.context;

import dev.handover.NodeId;
import dev.handover.replication.SnapshotStatus;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The published state of a replica's snapshots. Any thread. */
public final class SnapshotBoard {
    private @Nullable SnapshotInfo newest;
    private @Nullable Duration took;
    private boolean taking;
    private SnapshotStatus.@Nullable Passage receiving;
    private final Map<NodeId, SnapshotStatus.Passage> sending = new TreeMap<>();

    /** Notes the newest snapshot that existed at the start. */
    public synchronized void found(SnapshotInfo info) {
        newest = info;
    }

    public synchronized void taking(boolean now) {
        taking = now;
    }

    /** Notes a snapshot that is complete on the disk. */
    public synchronized void complete(SnapshotInfo info, Duration duration) {
        SnapshotInfo before = newest;
        if (before == null || before.position().index() <= info.position().index()) {
            newest = info;
            took = duration;
        }
    }

    public synchronized void receiving(NodeId from, SnapshotInfo info, long position) {
        receiving = new SnapshotStatus.Passage(from, info.position().index(), position, info.bytes());
    }

    public synchronized void receivingEnded() {
        receiving = null;
    }

    public synchronized void sending(NodeId to, SnapshotInfo info, long position) {
        sending.put(to, new SnapshotStatus.Passage(to, info.position().index(), position, info.bytes()));
    }

    public synchronized void sendingEnded(NodeId to) {
        sending.remove(to);
    }

    public synchronized SnapshotStatus status() {
        SnapshotInfo info = newest;
        return new SnapshotStatus(
                info == null ? 0 : info.position().index(),
                info == null ? 0 : info.bytes(),
                info == null ? null : Instant.ofEpochMilli(info.createdAtMillis()),
                took,
                taking,
                receiving,
                new ArrayList<>(sending.values()));
    }
}
