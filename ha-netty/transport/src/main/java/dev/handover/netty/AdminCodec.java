package dev.handover.netty;

import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the fields of an operator's requests, and of the answers. */
final class AdminCodec {
    private AdminCodec() {}

    static long size(AdminRequest request) {
        return 8 + 1 + 4L + ByteBufUtil.utf8Bytes(request.argument());
    }

    static long size(AdminReply reply) {
        return 8 + 1 + 4L + ByteBufUtil.utf8Bytes(reply.text());
    }

    static void encode(AdminRequest request, ByteBuf out) {
        out.writeLong(request.requestId());
        out.writeByte(code(request.verb()));
        WireWriter.bytes(request.argument().getBytes(StandardCharsets.UTF_8), out);
    }

    static AdminRequest decodeRequest(WireReader in) throws WireFormatException {
        return new AdminRequest(in.i64("adminRequest.requestId"), verb(in), in.longText("adminRequest.argument"));
    }

    static void encode(AdminReply reply, ByteBuf out) {
        out.writeLong(reply.requestId());
        out.writeBoolean(reply.done());
        WireWriter.bytes(reply.text().getBytes(StandardCharsets.UTF_8), out);
    }

    static AdminReply decodeReply(WireReader in) throws WireFormatException {
        return new AdminReply(
                in.i64("adminReply.requestId"), in.flag("adminReply.done"), in.longText("adminReply.text"));
    }

    private static int code(AdminVerb verb) {
        return switch (verb) {
            case STATUS -> 1;
            case TRANSFER -> 2;
            case SNAPSHOT -> 3;
            case REMOVE -> 4;
            case ADMIT -> 5;
            case DRAIN -> 6;
            case RESUME -> 7;
            case DRILL -> 8;
            case SITE -> 9;
        };
    }

    private static AdminVerb verb(WireReader in) throws WireFormatException {
        int code = in.u8("adminRequest.verb");
        return switch (code) {
            case 1 -> AdminVerb.STATUS;
            case 2 -> AdminVerb.TRANSFER;
            case 3 -> AdminVerb.SNAPSHOT;
            case 4 -> AdminVerb.REMOVE;
            case 5 -> AdminVerb.ADMIT;
            case 6 -> AdminVerb.DRAIN;
            case 7 -> AdminVerb.RESUME;
            case 8 -> AdminVerb.DRILL;
            case 9 -> AdminVerb.SITE;
            default -> throw in.error("adminRequest.verb", code + " is unknown");
        };
    }
}
