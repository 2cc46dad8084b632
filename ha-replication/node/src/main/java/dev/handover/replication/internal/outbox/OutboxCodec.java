package dev.handover.replication.internal.outbox;

import dev.handover.replication.Outbox;
import dev.handover.replication.Outbox.Message;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes an outbox for a snapshot.
 *
 * <pre>
 * format u8 = 1 | last id i64 | count i32 | count x { id i64 | timestamp i64 | length i32 | payload }
 * </pre>
 */
public final class OutboxCodec {
    private static final int FORMAT = 1;

    private OutboxCodec() {}

    public static void write(OutboxState.Content content, DataOutputStream out) throws IOException {
        out.writeByte(FORMAT);
        out.writeLong(content.lastId());
        out.writeInt(content.messages().size());
        for (Message message : content.messages()) {
            out.writeLong(message.id());
            out.writeLong(message.timestampMillis());
            out.writeInt(message.payload().length);
            out.write(message.payload());
        }
    }

    public static OutboxState.Content read(DataInputStream in) throws IOException {
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("an outbox of format " + format + ", this release reads " + FORMAT
                    + ": a later release wrote the snapshot; start that one");
        }
        long lastId = in.readLong();
        int count = in.readInt();
        if (lastId < 1 || count < 0) {
            throw new IOException(
                    "an outbox of " + count + " messages up to id " + lastId + ": the snapshot is damaged");
        }
        List<Message> messages = new ArrayList<>();
        long before = 0;
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            long timestamp = in.readLong();
            int length = in.readInt();
            bytes += length;
            if (id <= before || id > lastId || length < 0 || bytes > Outbox.MAX_BYTES) {
                throw new IOException("message " + id + " with " + length + " bytes after message " + before
                        + " in an outbox: the snapshot is damaged");
            }
            messages.add(new Message(id, timestamp, in.readNBytes(length)));
            if (messages.get(i).payload().length < length) {
                throw new EOFException("the outbox ends within message " + id + ": the snapshot is damaged");
            }
            before = id;
        }
        return new OutboxState.Content(lastId, List.copyOf(messages));
    }
}
