package dev.handover.replication.protocol.internal;

/** A {@link Proposed} that contains its own values, as it is sent between nodes. */
public record Proposal(long tag, LogEntry.Kind kind, long sessionId, long sequence, long answeredBelow, byte[] payload)
        implements Proposed {}
