package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Proposal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;

/**
 * The entry in which a leader records what it has accepted and rejected (O1). It is a command of a session that cannot
 * exist, which every release ignores (R17), so it needs no feature level. Later releases may append fields.
 *
 * <pre>
 * session   LogEntry.OUTCOMES_SESSION
 * sequence  the last index of the range
 * payload   format u8 = 1 | first i64 | answers i32 | node text | release text | declared text | accepted text
 *           | length u16 | rejections, as of BitSet.toByteArray
 * text      as DataOutput.writeUTF writes it
 * </pre>
 *
 * @param answers the sum of the digests of the answers
 * @param rejections a bit for each entry from {@code first} to {@code last}
 */
record OutcomeRecord(long first, long last, int answers, NodeId leader, MachineRelease release, BitSet rejections) {
    private static final int FORMAT = 1;

    /** Returns whether the leader has rejected this command of the range. */
    boolean rejects(long index) {
        return rejections.get((int) (index - first));
    }

    /** @param term the first epoch of the leadership in which the record may be appended */
    Proposal propose(long term) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeLong(first);
            out.writeInt(answers);
            out.writeUTF(leader.value());
            release.write(out);
            byte[] bits = rejections.toByteArray();
            out.writeShort(bits.length);
            out.write(bits);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Proposal(term, LogEntry.Kind.COMMAND, LogEntry.OUTCOMES_SESSION, last, 0, bytes.toByteArray());
    }

    private static BitSet readBits(DataInputStream in) throws IOException {
        byte[] bits = new byte[in.readUnsignedShort()];
        in.readFully(bits);
        return BitSet.valueOf(bits);
    }

    /** @throws IllegalStateException if this release cannot read the entry */
    static OutcomeRecord of(LogEntry entry) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(entry.payload()));
        try {
            if (in.readUnsignedByte() != FORMAT) {
                throw new IOException("unknown format");
            }
            return new OutcomeRecord(
                    in.readLong(),
                    entry.sequence(),
                    in.readInt(),
                    NodeId.of(in.readUTF()),
                    MachineRelease.read(in),
                    readBits(in));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "the entry at index " + entry.index() + " records outcomes in a format that this release does"
                            + " not know: a later release wrote it; start that one",
                    e);
        }
    }
}
