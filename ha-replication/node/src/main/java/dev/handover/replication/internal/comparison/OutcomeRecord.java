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
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The entry in which a leader records what it has accepted and rejected (O1). It is a command of a session that cannot
 * exist, which every release ignores (R17), so it needs no feature level. Later releases may append fields.
 *
 * <pre>
 * session   LogEntry.OUTCOMES_SESSION
 * sequence  the last index of the range
 * payload   format u8 = 1 | first i64 | answers i32 | node text | release text | declared text | accepted text
 *           | length u16 | rejections, as of BitSet.toByteArray
 *           | count u16 | count x reason text
 * text      as DataOutput.writeUTF writes it
 * </pre>
 *
 * @param answers the sum of the digests of the answers
 * @param rejections a bit for each entry from {@code first} to {@code last}
 * @param reasons the reason of each rejection, by index. Previews 11 and 12 wrote neither reasons nor their count
 */
record OutcomeRecord(
        long first,
        long last,
        int answers,
        NodeId leader,
        MachineRelease release,
        BitSet rejections,
        SortedMap<Long, String> reasons) {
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
            out.writeShort(reasons.size());
            for (String reason : reasons.values()) {
                out.writeUTF(reason);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Proposal(term, LogEntry.Kind.COMMAND, LogEntry.OUTCOMES_SESSION, last, 0, bytes.toByteArray());
    }

    /** @throws IllegalStateException if this release cannot read the entry */
    static OutcomeRecord of(LogEntry entry) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(entry.payload()));
        try {
            if (in.readUnsignedByte() != FORMAT) {
                throw new IOException("unknown format");
            }
            long first = in.readLong();
            int answers = in.readInt();
            NodeId leader = NodeId.of(in.readUTF());
            MachineRelease release = MachineRelease.read(in);
            byte[] bits = new byte[in.readUnsignedShort()];
            in.readFully(bits);
            BitSet rejections = BitSet.valueOf(bits);
            SortedMap<Long, String> reasons = new TreeMap<>();
            int at = -1;
            for (int left = in.available() == 0 ? 0 : in.readUnsignedShort(); left > 0; left--) {
                at = rejections.nextSetBit(at + 1);
                reasons.put(first + at, in.readUTF());
            }
            return new OutcomeRecord(first, entry.sequence(), answers, leader, release, rejections, reasons);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "the entry at index " + entry.index() + " records outcomes in a format that this release does"
                            + " not know: a later release wrote it; start that one",
                    e);
        }
    }
}
