package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.register.internal.VoterState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** The bytes of orders and replies: one byte for the format, and their components in order, deflated. */
final class OrderCodec {
    /** No message of voters begins with this byte. */
    private static final byte FORMAT = 'R';

    private static final int MAX_BYTES = 256 << 20;

    private interface Writer<T> {
        void write(DataOutputStream out, T value) throws IOException;
    }

    private interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private OrderCodec() {}

    /** Returns whether the bytes are an order or a reply of this release. */
    static boolean isOwn(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == FORMAT;
    }

    static byte[] encode(Order order) throws IOException {
        return pack(order, (out, value) -> {
            write(out, value.round());
            out.writeInt(value.number());
            out.writeUTF(value.step().name());
            write(out, value.hosts(), OrderCodec::write);
            write(out, value.items(), (to, item) -> {
                to.writeUTF(item.node().value());
                to.writeUTF(item.group().value());
                write(to, item.lineage());
                to.writeLong(item.epoch());
            });
            write(out, value.registers(), OrderCodec::write);
            write(out, value.text());
        });
    }

    static Order order(byte[] bytes) throws IOException {
        return unpack(
                bytes,
                in -> new Order(
                        uuid(in),
                        in.readInt(),
                        Order.Step.valueOf(in.readUTF()),
                        list(in, OrderCodec::uuid),
                        list(in, from -> new Order.Item(node(from), group(from), uuid(from), from.readLong())),
                        list(in, OrderCodec::voterRecord),
                        text(in)));
    }

    static byte[] encode(Reply reply) throws IOException {
        return pack(reply, (out, value) -> {
            write(out, value.round());
            out.writeInt(value.number());
            write(out, value.host());
            write(out, value.nodes(), (to, node) -> to.writeUTF(node.value()));
            write(out, value.surveys(), OrderCodec::write);
            write(out, value.error());
        });
    }

    static Reply reply(byte[] bytes) throws IOException {
        return unpack(
                bytes,
                in -> new Reply(
                        uuid(in),
                        in.readInt(),
                        uuid(in),
                        list(in, OrderCodec::node),
                        list(in, OrderCodec::survey),
                        text(in)));
    }

    private static void write(DataOutputStream out, DirectoryInventory survey) throws IOException {
        out.writeUTF(survey.node().value());
        write(out, survey.groups(), (to, group) -> to.writeUTF(group.value()));
        write(out, survey.copies(), OrderCodec::write);
        write(out, survey.warnings(), OrderCodec::write);
        write(out, survey.voter());
        write(out, survey.replacedVoter());
    }

    private static DirectoryInventory survey(DataInputStream in) throws IOException {
        return new DirectoryInventory(
                node(in),
                list(in, OrderCodec::group),
                list(in, OrderCodec::copy),
                list(in, OrderCodec::text),
                voter(in),
                voter(in));
    }

    private static void write(DataOutputStream out, Copy copy) throws IOException {
        out.writeUTF(copy.group().value());
        out.writeUTF(copy.owner().node().value());
        write(out, copy.owner().logId());
        write(out, copy.lineage());
        out.writeLong(copy.highestEpoch());
        out.writeLong(copy.lastEpoch());
        out.writeLong(copy.lastIndex());
        out.writeLong(copy.lastMillis());
        out.writeLong(copy.boot());
        out.writeInt(copy.featureLevel());
        out.writeBoolean(copy.isCopy());
    }

    private static Copy copy(DataInputStream in) throws IOException {
        return new Copy(
                group(in),
                new ReplicaId(node(in), uuid(in)),
                uuid(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readBoolean());
    }

    private static void write(DataOutputStream out, @Nullable VoterState voter) throws IOException {
        out.writeBoolean(voter != null);
        if (voter != null) {
            write(out, voter.voter());
            write(out, voter.records(), OrderCodec::write);
        }
    }

    private static @Nullable VoterState voter(DataInputStream in) throws IOException {
        if (!in.readBoolean()) {
            return null;
        }
        VoterState state = new VoterState(uuid(in));
        list(in, OrderCodec::voterRecord).forEach(state::apply);
        return state;
    }

    private static void write(DataOutputStream out, VoterRecord record) throws IOException {
        write(out, RegisterCodec.encode(record));
    }

    private static VoterRecord voterRecord(DataInputStream in) throws IOException {
        return RegisterCodec.decodeRecord(bytes(in));
    }

    private static NodeId node(DataInputStream in) throws IOException {
        return NodeId.of(in.readUTF());
    }

    private static GroupId group(DataInputStream in) throws IOException {
        return GroupId.of(in.readUTF());
    }

    private static void write(DataOutputStream out, UUID id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static UUID uuid(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        write(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(DataInputStream in) throws IOException {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    private static <T> void write(DataOutputStream out, List<T> values, Writer<T> each) throws IOException {
        out.writeInt(values.size());
        for (T value : values) {
            each.write(out, value);
        }
    }

    private static <T> List<T> list(DataInputStream in, Reader<T> each) throws IOException {
        List<T> values = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.add(each.read(in));
        }
        return values;
    }

    private static <T> byte[] pack(T value, Writer<T> writer) throws IOException {
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        writer.write(new DataOutputStream(plain), value);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        packed.write(FORMAT);
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
            plain.writeTo(out);
        }
        return packed.toByteArray();
    }

    private static <T> T unpack(byte[] bytes, Reader<T> reader) throws IOException {
        String unreadable = "a message of another host cannot be read; use the same ha-admin on all hosts";
        if (!isOwn(bytes)) {
            throw new IOException(unreadable);
        }
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1))) {
            return reader.read(new DataInputStream(new ByteArrayInputStream(in.readNBytes(MAX_BYTES))));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(unreadable, e);
        }
    }
}
