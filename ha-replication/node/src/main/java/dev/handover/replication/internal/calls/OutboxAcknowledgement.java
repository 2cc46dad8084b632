package dev.handover.replication.internal.calls;

import dev.handover.replication.Outbox;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Proposed;
import java.nio.ByteBuffer;

/**
 * An entry of the log which says that messages of the {@link Outbox} were delivered. No state machine gets it: it is a
 * command of a session that cannot exist, and every release ignores commands of sessions that it does not know (R17).
 * So it needs no feature level.
 *
 * <pre>
 * payload    format u8 = 1 | the messages up to this id i64
 * </pre>
 */
public record OutboxAcknowledgement(long upTo) implements Proposed, Origin {
    /** Ids of sessions are indexes of the log, which never become as high. */
    private static final long SESSION = Long.MAX_VALUE;

    private static final int FORMAT = 1;

    public static boolean is(LogEntry entry) {
        return entry.sessionId() == SESSION;
    }

    /** @throws IllegalStateException if a later release wrote it in a format that this one cannot read */
    public static OutboxAcknowledgement of(LogEntry entry) {
        byte[] payload = entry.payload();
        if (payload.length != 1 + Long.BYTES || payload[0] != FORMAT) {
            throw new IllegalStateException(
                    "the entry at index " + entry.index() + " acknowledges messages of the outbox"
                            + " in a format that this release does not know: a later release wrote it; start that one");
        }
        return new OutboxAcknowledgement(ByteBuffer.wrap(payload, 1, Long.BYTES).getLong());
    }

    @Override
    public byte[] payload() {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put((byte) FORMAT)
                .putLong(upTo)
                .array();
    }

    @Override
    public long tag() {
        return 0; // nothing waits for it
    }

    @Override
    public LogEntry.Kind kind() {
        return LogEntry.Kind.COMMAND;
    }

    @Override
    public long sessionId() {
        return SESSION;
    }

    @Override
    public long sequence() {
        return 0;
    }

    @Override
    public long answeredBelow() {
        return 0;
    }
}
