package dev.handover.netty;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Encodes and decodes a configuration, which a leader sends to its successor and to all others. */
final class ConfigurationCodec {
    private static final int MEMBER_BYTES = 2 + 16;

    private ConfigurationCodec() {}

    /** Loads this class. */
    static void load() {}

    static long size(Configuration configuration) {
        long size = 4L + 16 + 8 + 4 + 4 + 4 + 16 + 2 + 8 + ByteBufUtil.utf8Bytes(configuration.reason());
        size += MEMBER_BYTES
                + ByteBufUtil.utf8Bytes(configuration.leader().node().value());
        for (ReplicaId member : configuration.inSync()) {
            size += MEMBER_BYTES + ByteBufUtil.utf8Bytes(member.node().value());
        }
        size += 4;
        for (NodeId removed : configuration.removed()) {
            size += 2 + ByteBufUtil.utf8Bytes(removed.value());
        }
        return size + (configuration.spare() == 0 ? 0 : 4);
    }

    static void encode(VersionedConfiguration stored, ByteBuf out) {
        Configuration configuration = stored.configuration();
        out.writeInt(stored.version());
        WireWriter.uuid(configuration.lineage(), out);
        out.writeLong(configuration.epoch());
        encodeMember(configuration.leader(), out);
        out.writeInt(configuration.inSync().size());
        for (ReplicaId member : configuration.inSync()) {
            encodeMember(member, out);
        }
        out.writeInt(configuration.minInSync());
        out.writeInt(configuration.featureLevel());
        WireWriter.uuid(configuration.nonce(), out);
        WireWriter.text(configuration.reason(), out);
        out.writeLong(configuration.leaseNanos());
        out.writeInt(configuration.removed().size());
        for (NodeId removed : configuration.removed()) {
            WireWriter.text(removed.value(), out);
        }
        if (configuration.spare() != 0) {
            out.writeInt(configuration.spare());
        }
    }

    /** @param withSpare whether the number of spare replicas follows, as the type of the message says */
    static VersionedConfiguration decode(WireReader in, boolean withSpare) throws WireFormatException {
        int version = in.i32("transferred.version");
        UUID lineage = in.uuid("transferred.lineage");
        long epoch = in.i64("transferred.epoch");
        ReplicaId leader = decodeMember(in);
        int count = in.count("transferred.inSync", MEMBER_BYTES);
        List<ReplicaId> inSync = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            inSync.add(decodeMember(in));
        }
        int minInSync = in.i32("transferred.minInSync");
        int featureLevel = in.i32("transferred.featureLevel");
        UUID nonce = in.uuid("transferred.nonce");
        String reason = in.text("transferred.reason", Wire.MAX_TEXT_BYTES);
        long leaseNanos = in.i64("transferred.leaseNanos");
        int gone = in.count("transferred.removed", 2);
        List<NodeId> removed = new ArrayList<>(gone);
        for (int i = 0; i < gone; i++) {
            removed.add(in.name("transferred.removed", NodeId::of));
        }
        int spare = 0;
        if (withSpare) {
            spare = in.i32("transferred.spare");
            if (spare == 0) {
                throw in.error("transferred.spare", "is 0, which has another type of message");
            }
        }
        try {
            Configuration configuration = new Configuration(
                    lineage, epoch, leader, inSync, minInSync, featureLevel, nonce, reason, leaseNanos, removed, spare);
            if (!configuration.inSync().equals(inSync)
                    || !configuration.removed().equals(removed)) {
                throw in.error("transferred", inSync + " or " + removed + " is not in ascending order");
            }
            return new VersionedConfiguration(configuration, version);
        } catch (IllegalArgumentException e) {
            throw in.error("transferred", String.valueOf(e.getMessage()));
        }
    }

    private static void encodeMember(ReplicaId member, ByteBuf out) {
        WireWriter.text(member.node().value(), out);
        WireWriter.uuid(member.logId(), out);
    }

    private static ReplicaId decodeMember(WireReader in) throws WireFormatException {
        return new ReplicaId(in.name("member.node", NodeId::of), in.uuid("member.logId"));
    }
}
