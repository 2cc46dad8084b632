package dev.handover.replication.internal.calls;

import dev.handover.ResultTooLargeException;
import dev.handover.replication.protocol.internal.Message.Reply;
import java.nio.ByteBuffer;

/**
 * The reply that replaces one whose result does not fit into a message. It has the command's tag with the sign bit set.
 *
 * <pre>
 *  result  size of the result i32 | limit i32
 * </pre>
 */
public final class OversizedReply {
    private static final int BYTES = 2 * Integer.BYTES;

    private OversizedReply() {}

    /** Returns the replacement. */
    public static Reply of(Reply reply, int limit) {
        byte[] sizes = ByteBuffer.allocate(BYTES)
                .putInt(reply.result().length)
                .putInt(limit)
                .array();
        return new Reply(reply.tag() | Long.MIN_VALUE, reply.status(), sizes, reply.index());
    }

    public static boolean is(Reply reply) {
        return reply.tag() < 0 && reply.result().length == BYTES;
    }

    /** Returns the tag of the command that a reply of either kind answers. */
    public static long tagOf(Reply reply) {
        return is(reply) ? reply.tag() & Long.MAX_VALUE : reply.tag();
    }

    /** Returns the exception for the caller. */
    public static ResultTooLargeException exception(String label, Reply reply) {
        ByteBuffer sizes = ByteBuffer.wrap(reply.result());
        return new ResultTooLargeException(label + " the command was applied at index " + reply.index()
                + ", but its result has " + sizes.getInt() + " bytes, and the leader can send at most "
                + sizes.getInt() + ". Fetch large data with a read, return less, or raise maxFrameBytes of the"
                + " transport on every node");
    }
}
