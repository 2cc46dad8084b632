package dev.handover.replication.internal.values;

import dev.handover.replication.protocol.internal.Message;
import java.util.UUID;

/**
 * A replica's request for a snapshot that includes a command which it cannot apply (O4). It travels as the answer to a
 * transfer that does not exist, which is the form that the last release reads.
 */
public final class SnapshotRequest {
    private static final UUID NO_TRANSFER = new UUID(0, 0);

    private SnapshotRequest() {}

    public static Message.SnapshotAck including(long index) {
        return new Message.SnapshotAck(NO_TRANSFER, index, Message.SnapshotAnswer.AGAIN);
    }

    public static boolean is(Message.SnapshotAck message) {
        return message.id().equals(NO_TRANSFER);
    }
}
