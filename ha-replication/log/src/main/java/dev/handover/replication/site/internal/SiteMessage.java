package dev.handover.replication.site.internal;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.util.List;
import java.util.UUID;

/** A message between nodes of two sites. An answer has the id of its question. */
public sealed interface SiteMessage {
    /** Returns the number of the question. Each process begins at a random one. */
    long id();

    /** What an {@link Ask} wants besides a report. */
    enum Wish {
        /** Nothing. */
        REPORT,
        /** W2: a {@link Proof}, if the receiver serves. */
        PROOF,
        /** W7, within a site: the receiver copies nothing for ten seconds, and answers when its log is durable. */
        FREEZE,
        /** Nothing. The sender has no running replica, so its own report says nothing. */
        INQUIRY
    }

    /** Asks for a {@link Tell}, and reports the state of the sender. Also sent within a site. */
    record Ask(long id, Wish wish, Report report) implements SiteMessage {}

    /** Reports the state of the sender. */
    record Tell(long id, Report report) implements SiteMessage {}

    /** Everything that the site had acknowledged when the question arrived is at or below the index. */
    record Proof(long id, UUID lineage, long index) implements SiteMessage {}

    /**
     * Asks for the committed entries after one that the sender has.
     *
     * @param timestamp of that entry; 0 if the sender does not know it
     * @param lineage of the receiver's site, as the sender has seen it when the logs last agreed
     * @param waits whether the answer may wait for new entries
     */
    record Pull(long id, long index, long epoch, long timestamp, UUID lineage, boolean waits) implements SiteMessage {}

    /**
     * The logs agree at the entry of the {@link Pull}.
     *
     * @param skipped the entries that the sender's site has skipped, each as {@code INDEX@EPOCH}
     * @param entries those that follow it, possibly none
     */
    record Entries(long id, Report report, List<String> skipped, List<LogEntry> entries) implements SiteMessage {}

    /** The entries after the one of the {@link Pull} are only in this snapshot. */
    record Snapshot(long id, Report report, List<String> skipped, SnapshotInfo info) implements SiteMessage {}

    /** Asks for a {@link Chunk}. */
    record PullChunk(long id, UUID snapshot, long offset) implements SiteMessage {}

    /** A part of a snapshot, from the offset that was asked for. */
    record Chunk(long id, byte[] data) implements SiteMessage {}

    /**
     * Answers a {@link Pull} or a {@link PullChunk} that cannot be served.
     *
     * @param differs whether the sender's log lacks the entry; otherwise another attempt may succeed
     */
    record Refusal(long id, boolean differs, String reason) implements SiteMessage {}
}
