package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.comparison.Checkpoints.Checkpoint;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.protocol.internal.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A message of the comparison. It travels as the answer to a command that does not exist, as in the last release.
 * Later releases may append fields.
 *
 * <pre>
 *  report  index -1 | process i64 | history i32 | age i64 | release text | declared text | accepted text | wanted i32
 *          | rank u8 | restored i64 | applied i64 | first i64 | length u16 | rejections, as of BitSet.toByteArray
 *          | count u8 | (index i64 | answers i64 | state known u8 | state i64, if known)*
 *  ruling  index -2 | process i64 | checked i64 | passes u8 | dismissal text | difference text
 *          | count u16 | keeper text*
 *  text    as DataOutput.writeUTF writes it
 * </pre>
 */
sealed interface ComparisonMessage {
    /** Real replies have the tag of a command. */
    long TAG = -1;

    long REPORT = -1;
    long RULING = -2;

    /** Number of entries whose rejections one report or record has, so that it fits into the smallest frame. */
    int MAX_ENTRIES = 8192;

    /**
     * The results of a follower that its leader has not checked yet.
     *
     * @param process differs with each start of the replica
     * @param history a hash of the lineage
     * @param rejections a bit for each entry from {@code first} to {@link #last}
     */
    record Report(
            long process,
            int history,
            long ageNanos,
            MachineRelease release,
            WantedVersions.View view,
            long restoredIndex,
            long appliedIndex,
            long first,
            BitSet rejections,
            List<Checkpoint> checkpoints)
            implements ComparisonMessage {
        long last() {
            return Math.min(appliedIndex, first + MAX_ENTRIES - 1);
        }

        @Override
        public void write(DataOutputStream out) throws IOException {
            out.writeLong(process);
            out.writeInt(history);
            out.writeLong(ageNanos);
            release.write(out);
            out.writeInt(view.wanted());
            out.writeByte(view.rank());
            out.writeLong(restoredIndex);
            out.writeLong(appliedIndex);
            out.writeLong(first);
            byte[] bits = rejections.toByteArray();
            out.writeShort(bits.length);
            out.write(bits);
            out.writeByte(checkpoints.size());
            for (Checkpoint point : checkpoints) {
                out.writeLong(point.index());
                out.writeLong(point.answers());
                out.writeBoolean(point.state().isPresent());
                if (point.state().isPresent()) {
                    out.writeLong(point.state().getAsLong());
                }
            }
        }

        private static Report read(DataInputStream in) throws IOException {
            Report report = new Report(
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    MachineRelease.read(in),
                    new WantedVersions.View(in.readInt(), in.readUnsignedByte()),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    BitSet.valueOf(in.readNBytes(in.readUnsignedShort())),
                    new ArrayList<>());
            for (int left = in.readUnsignedByte(); left > 0; left--) {
                report.checkpoints.add(new Checkpoint(
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean() ? OptionalLong.of(in.readLong()) : OptionalLong.empty()));
            }
            return report;
        }
    }

    /**
     * What the leader has decided about a replica.
     *
     * @param confirmedIndex up to which entry the leader has found its outcomes equal to its own
     * @param passes whether it may serve. Otherwise, it reports again
     * @param dismissal why it must stop; empty if it need not
     * @param difference how its answers or state differ from those of another release; empty if they do not
     * @param keepers the replicas of the established release; empty if there is only one release
     */
    record Ruling(
            long process,
            long confirmedIndex,
            boolean passes,
            String dismissal,
            String difference,
            List<NodeId> keepers)
            implements ComparisonMessage {
        @Override
        public void write(DataOutputStream out) throws IOException {
            out.writeLong(process);
            out.writeLong(confirmedIndex);
            out.writeBoolean(passes);
            out.writeUTF(dismissal);
            out.writeUTF(difference);
            out.writeShort(keepers.size());
            for (NodeId keeper : keepers) {
                out.writeUTF(keeper.value());
            }
        }

        private static Ruling read(DataInputStream in) throws IOException {
            Ruling ruling = new Ruling(
                    in.readLong(), in.readLong(), in.readBoolean(), in.readUTF(), in.readUTF(), new ArrayList<>());
            for (int left = in.readUnsignedShort(); left > 0; left--) {
                ruling.keepers.add(NodeId.of(in.readUTF()));
            }
            return ruling;
        }
    }

    void write(DataOutputStream out) throws IOException;

    default Message.Replies encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long kind = this instanceof Report ? REPORT : RULING;
        return new Message.Replies(List.of(new Message.Reply(TAG, Message.Status.APPLIED, bytes.toByteArray(), kind)));
    }

    /** Returns null for what this release cannot read, such as the digests of an earlier one. */
    static @Nullable ComparisonMessage decode(Message.Reply reply) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(reply.result()));
        try {
            return reply.index() == REPORT ? Report.read(in) : reply.index() == RULING ? Ruling.read(in) : null;
        } catch (IOException | IllegalArgumentException e) {
            Loggers.of(ComparisonMessage.class).debug("a malformed message of the comparison is ignored", e);
            return null;
        }
    }
}
