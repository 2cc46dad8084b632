package dev.handover.netty;

import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.SnapshotAck;
import dev.handover.replication.protocol.internal.Message.SnapshotAnswer;
import dev.handover.replication.protocol.internal.Message.SnapshotChunk;
import dev.handover.replication.protocol.internal.Message.SnapshotOffer;
import io.netty.buffer.ByteBuf;
import java.util.UUID;

/** Encodes and decodes the messages that carry a snapshot. */
final class SnapshotCodec {
    static final int ACK_BYTES = 16 + 8 + 1;
    static final int OFFER_BYTES = 8 + 16 + 3 * 8 + 16 + 4 + 8 + 8 + 4;

    /** No snapshot has this id, because theirs are random UUIDs, whose version is 4. */
    private static final UUID SITE = new UUID(0x7369_7465_0000_0000L, 0);

    private static final UUID TIMINGS = new UUID(0x7469_6d69_6e67_7300L, 0);

    private SnapshotCodec() {}

    static long size(SnapshotChunk chunk) {
        return 16L + 8 + 4 + chunk.data().length;
    }

    static void encode(SnapshotChunk chunk, ByteBuf out) {
        WireWriter.uuid(chunk.id(), out);
        out.writeLong(chunk.offset());
        WireWriter.bytes(chunk.data(), out);
    }

    /** Returns the form in which timings are sent, which is the one that the last release reads. */
    static SnapshotChunk asChunk(Message.Timings timings) {
        return new SnapshotChunk(TIMINGS, 0, timings.content());
    }

    /** Returns the form of a message about the second site, which the last release reads. */
    static SnapshotChunk asChunk(Message.Site site) {
        return new SnapshotChunk(SITE, 0, site.content());
    }

    static Message decodeChunk(WireReader in) throws WireFormatException {
        SnapshotChunk chunk = new SnapshotChunk(
                in.uuid("snapshotChunk.id"), in.i64("snapshotChunk.offset"), in.bytes("snapshotChunk.data"));
        if (chunk.id().equals(SITE) && chunk.offset() == 0) {
            return new Message.Site(chunk.data());
        }
        return chunk.id().equals(TIMINGS) && chunk.offset() == 0 ? new Message.Timings(chunk.data()) : chunk;
    }

    static void encode(SnapshotAck ack, ByteBuf out) {
        WireWriter.uuid(ack.id(), out);
        out.writeLong(ack.position());
        out.writeByte(code(ack.answer()));
    }

    static SnapshotAck decodeAck(WireReader in) throws WireFormatException {
        return new SnapshotAck(in.uuid("snapshotAck.id"), in.i64("snapshotAck.position"), answer(in));
    }

    static void encode(SnapshotOffer offer, ByteBuf out) {
        out.writeLong(offer.epoch());
        WireWriter.uuid(offer.id(), out);
        out.writeLong(offer.index());
        out.writeLong(offer.indexEpoch());
        out.writeLong(offer.timestamp());
        WireWriter.uuid(offer.lineage(), out);
        out.writeInt(offer.featureLevel());
        out.writeLong(offer.createdAtMillis());
        out.writeLong(offer.bytes());
        out.writeInt(offer.contentChecksum());
    }

    static SnapshotOffer decodeOffer(WireReader in) throws WireFormatException {
        return new SnapshotOffer(
                in.i64("snapshotOffer.epoch"),
                in.uuid("snapshotOffer.id"),
                in.i64("snapshotOffer.index"),
                in.i64("snapshotOffer.indexEpoch"),
                in.i64("snapshotOffer.timestamp"),
                in.uuid("snapshotOffer.lineage"),
                in.i32("snapshotOffer.featureLevel"),
                in.i64("snapshotOffer.createdAtMillis"),
                in.i64("snapshotOffer.bytes"),
                in.i32("snapshotOffer.contentChecksum"));
    }

    private static int code(SnapshotAnswer answer) {
        return switch (answer) {
            case GO_ON -> 1;
            case AGAIN -> 2;
            case DONE -> 3;
            case REFUSED -> 4;
        };
    }

    private static SnapshotAnswer answer(WireReader in) throws WireFormatException {
        int code = in.u8("snapshotAck.answer");
        return switch (code) {
            case 1 -> SnapshotAnswer.GO_ON;
            case 2 -> SnapshotAnswer.AGAIN;
            case 3 -> SnapshotAnswer.DONE;
            case 4 -> SnapshotAnswer.REFUSED;
            default -> throw in.error("snapshotAck.answer", code + " is unknown");
        };
    }
}
