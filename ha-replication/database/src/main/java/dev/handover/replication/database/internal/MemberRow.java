package dev.handover.replication.database.internal;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.register.internal.MemberCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/**
 * The content of a node's row.
 *
 * @param process distinguishes two processes that have the same node id
 * @param hasIncarnation whether {@code process} is the incarnation in the node's greetings. Such a node admits only
 *     peers that have a row. Preview 4 stored rows without one; see {@code CopiedDatabaseTest}
 */
record MemberRow(UUID process, boolean hasIncarnation, Member member) {
    private static final int HEADER_BYTES = 17;
    private static final byte FORMAT = 1;
    /** Has the same layout. */
    private static final byte WITH_INCARNATION = 2;

    /** Returns the name of a node's row. */
    static String name(NodeId node) {
        return KnownRows.MEMBERS + node;
    }

    byte[] toBytes() {
        byte[] announcement = MemberCodec.encode(member);
        return ByteBuffer.allocate(HEADER_BYTES + announcement.length)
                .put(hasIncarnation ? WITH_INCARNATION : FORMAT)
                .putLong(process.getMostSignificantBits())
                .putLong(process.getLeastSignificantBits())
                .put(announcement)
                .array();
    }

    /**
     * Reads the content of a row. What a later release has added at the end is ignored.
     *
     * @throws IllegalArgumentException if it is none of a node
     */
    static MemberRow of(byte[] content) {
        if (content.length < HEADER_BYTES) {
            throw new IllegalArgumentException("it has only " + content.length + " bytes");
        }
        ByteBuffer header = ByteBuffer.wrap(content);
        return new MemberRow(
                new UUID(header.getLong(1), header.getLong(9)),
                content[0] >= WITH_INCARNATION,
                MemberCodec.decode(Arrays.copyOfRange(content, HEADER_BYTES, content.length)));
    }
}
