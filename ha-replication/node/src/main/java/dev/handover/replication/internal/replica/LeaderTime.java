package dev.handover.replication.internal.replica;

import dev.handover.replication.protocol.internal.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * The time of the log, which a leader sends to a replica that joins it. The replica has it before it is admitted, and
 * therefore before it can lead. It travels as a reply with a tag that no command has, as in the last release.
 */
final class LeaderTime {
    private static final long TAG = -2;

    private LeaderTime() {}

    static Message message(long millis) {
        byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
        return new Message.Replies(List.of(new Message.Reply(TAG, Message.Status.APPLIED, time)));
    }

    /** Returns the time in the message; empty if it is another message. */
    static OptionalLong in(Message message) {
        if (message instanceof Message.Replies all && all.replies().size() == 1) {
            Message.Reply reply = all.replies().get(0);
            if (reply.tag() == TAG && reply.result().length >= Long.BYTES) {
                return OptionalLong.of(ByteBuffer.wrap(reply.result()).getLong());
            }
        }
        return OptionalLong.empty();
    }
}
