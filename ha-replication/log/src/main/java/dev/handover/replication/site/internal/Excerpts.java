package dev.handover.replication.site.internal;

import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.site.internal.SiteMessage.Pull;
import dev.handover.replication.site.internal.SiteMessage.PullChunk;
import dev.handover.replication.site.internal.SiteMessage.Refusal;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** W2, W3: reads what the other site asks for from a replica's files. Blocks; one thread at a time may use it. */
public final class Excerpts {
    /** The files of a replica. */
    public interface Files {
        /** Returns the index of the first entry in the log. */
        long firstIndex();

        /** Returns committed entries from that one on, at least one. */
        List<LogEntry> read(long fromIndex, int maxBytes) throws IOException;

        /** Returns the snapshots, the newest first. */
        List<SnapshotInfo> snapshots();

        /** Opens a snapshot. */
        SnapshotSource open(SnapshotInfo snapshot) throws IOException;
    }

    private final Files files;
    private final int maxBytes;
    /** A snapshot stays open while it is copied, so that newer ones do not end the copy. */
    private final Map<NodeId, SnapshotSource> open = new HashMap<>();

    /** Creates answers that hold about that many bytes at most. */
    public Excerpts(Files files, int maxBytes) {
        this.files = files;
        this.maxBytes = maxBytes;
    }

    /**
     * Answers a question with about that many bytes at most, if that is below the limit of all answers.
     *
     * @param report of this replica, which knows everything that its site has committed
     */
    public SiteMessage answer(NodeId asker, SiteMessage question, Report report, List<String> skipped, int atMost) {
        int bytes = Math.min(atMost, maxBytes);
        try {
            if (question instanceof PullChunk pull) {
                return chunk(asker, pull, bytes);
            }
            release(asker);
            return entries((Pull) question, report, skipped, bytes);
        } catch (IOException | RuntimeException e) { // also if the log was compacted meanwhile
            return new Refusal(question.id(), false, "it cannot read its log: " + e);
        }
    }

    private SiteMessage entries(Pull pull, Report report, List<String> skipped, int bytes) throws IOException {
        long commitIndex = Objects.requireNonNull(report.copy()).commitIndex();
        if (pull.index() > commitIndex) {
            return new Refusal(pull.id(), true, "its log ends at entry " + commitIndex);
        }
        if (report.parting() >= 0 && pull.index() > report.parting() && Turns.of(pull.epoch()) < report.turn()) {
            // W3: the log may be compacted there, and a snapshot would replace the only copy of these entries
            return new Refusal(pull.id(), true, "its site has taken over at entry " + report.parting());
        }
        long first = files.firstIndex();
        List<SnapshotInfo> snapshots = files.snapshots();
        SnapshotPosition known = snapshots.stream()
                .map(SnapshotInfo::position)
                .filter(position -> position.index() == pull.index())
                .findFirst()
                .orElse(SnapshotPosition.NONE);
        if (pull.index() >= first) {
            LogEntry entry = files.read(pull.index(), 1).get(0);
            known = new SnapshotPosition(entry.index(), entry.epoch(), entry.timestamp());
        } else if (pull.index() < first - 1 || known.index() != pull.index()) {
            return pull.index() == 0 || pull.lineage().equals(report.site().lineage())
                    ? new SiteMessage.Snapshot(pull.id(), report, skipped, snapshots.get(0))
                    : new Refusal(pull.id(), true, "it has a new history, whose log begins at entry " + first);
        }
        if (known.epoch() != pull.epoch() || pull.timestamp() != 0 && known.timestamp() != pull.timestamp()) {
            return new Refusal(pull.id(), true, "it has another entry there, of epoch " + known.epoch());
        }
        List<LogEntry> entries = pull.index() == commitIndex ? List.of() : files.read(pull.index() + 1, bytes);
        return new SiteMessage.Entries(pull.id(), report, skipped, entries);
    }

    private SiteMessage chunk(NodeId asker, PullChunk pull, int bytes) throws IOException {
        SnapshotSource source = open.get(asker);
        if (source == null || !source.info().id().equals(pull.snapshot())) {
            release(asker);
            source = files.open(files.snapshots().stream()
                    .filter(each -> each.id().equals(pull.snapshot()))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the snapshot was replaced by a newer one")));
            open.put(asker, source);
        }
        ByteBuffer data =
                ByteBuffer.allocate((int) Math.min(bytes, source.info().bytes() - pull.offset()));
        while (data.hasRemaining()) {
            if (source.read(pull.offset() + data.position(), data) <= 0) {
                throw new IOException(
                        "the snapshot ends before byte " + source.info().bytes());
            }
        }
        return new SiteMessage.Chunk(pull.id(), data.array());
    }

    /** Closes the snapshot that this node was copying, if there is one. */
    public void release(NodeId asker) throws IOException {
        SnapshotSource source = open.remove(asker);
        if (source != null) {
            source.close();
        }
    }
}
