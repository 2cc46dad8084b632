package dev.handover.replication.register.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** The announcement of a node as bytes. */
public final class MemberCodec {
    private static final int FORMAT = 1;

    private MemberCodec() {}

    /** Returns the announcement as bytes. */
    public static byte[] encode(Member member) {
        ByteWriter out = new ByteWriter()
                .u8(FORMAT)
                .text(member.node().value())
                .wide(member.host())
                .i32(member.port())
                .i32(member.protocolVersion())
                .i32(member.featureLevel())
                .i32(member.logs().size());
        member.logs().forEach((group, log) -> out.text(group.value()).uuid(log));
        out.i32(member.attributes().size());
        member.attributes().forEach((name, value) -> out.text(name).wide(value));
        return out.toBytes();
    }

    /**
     * Reads an announcement. What a later release has added at the end is ignored.
     *
     * @throws IllegalArgumentException if it is none; the message names the field
     */
    public static Member decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        in.u8("format");
        NodeId node = NodeId.of(in.text("node"));
        String host = in.wide("host");
        int port = in.i32("port");
        int protocolVersion = in.i32("protocolVersion");
        int featureLevel = in.i32("featureLevel");
        Map<GroupId, UUID> logs = new TreeMap<>();
        for (int i = in.count("logs", 4 + 16); i > 0; i--) {
            logs.put(GroupId.of(in.text("group")), in.uuid("log"));
        }
        Map<String, String> attributes = new TreeMap<>();
        for (int i = in.count("attributes", 4 + 4); i > 0; i--) {
            attributes.put(in.text("name"), in.wide("value"));
        }
        return new Member(node, host, port, protocolVersion, featureLevel, logs, attributes);
    }
}
