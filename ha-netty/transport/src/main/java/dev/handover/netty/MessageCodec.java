package dev.handover.netty;

import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Message.Ack;
import dev.handover.replication.protocol.internal.Message.AdminReply;
import dev.handover.replication.protocol.internal.Message.AdminRequest;
import dev.handover.replication.protocol.internal.Message.Append;
import dev.handover.replication.protocol.internal.Message.Forward;
import dev.handover.replication.protocol.internal.Message.Goodbye;
import dev.handover.replication.protocol.internal.Message.Join;
import dev.handover.replication.protocol.internal.Message.LeaseGranted;
import dev.handover.replication.protocol.internal.Message.LeaseRequest;
import dev.handover.replication.protocol.internal.Message.Mismatch;
import dev.handover.replication.protocol.internal.Message.ReadIndexReply;
import dev.handover.replication.protocol.internal.Message.ReadIndexRequest;
import dev.handover.replication.protocol.internal.Message.ReadinessState;
import dev.handover.replication.protocol.internal.Message.Replies;
import dev.handover.replication.protocol.internal.Message.SnapshotAck;
import dev.handover.replication.protocol.internal.Message.SnapshotChunk;
import dev.handover.replication.protocol.internal.Message.SnapshotOffer;
import dev.handover.replication.protocol.internal.Message.Stale;
import dev.handover.replication.protocol.internal.Message.Supports;
import dev.handover.replication.protocol.internal.Message.Transferred;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the fields of messages, as shown in {@link Wire}. It checks only the form. The receiver checks
 * the values.
 */
final class MessageCodec {
    private static final long WANTS_SPARE = Wire.READINESS + 4;

    static { // loads what a new leader's first message needs, so that no failover waits for it
        CommandCodec.load();
        ConfigurationCodec.load();
        WireWriter.load();
        code(ReadinessState.READY);
    }

    private MessageCodec() {}

    /** Returns the number of the message's type. */
    static int type(Message message) {
        if (message instanceof Append) {
            return Wire.APPEND;
        } else if (message instanceof Ack) {
            return Wire.ACK;
        } else if (message instanceof Forward) {
            return Wire.FORWARD;
        } else if (message instanceof Replies) {
            return Wire.REPLIES;
        } else if (message instanceof ReadIndexRequest) {
            return Wire.READ_INDEX_REQUEST;
        } else if (message instanceof ReadIndexReply) {
            return Wire.READ_INDEX_REPLY;
        } else if (message instanceof Mismatch || message instanceof Message.OfFollowerLease) {
            return Wire.MISMATCH;
        } else if (message instanceof Stale) {
            return Wire.STALE;
        } else if (message instanceof Join) {
            return Wire.JOIN;
        } else if (message instanceof Goodbye) {
            return Wire.GOODBYE;
        } else if (message instanceof Supports) {
            return Wire.SUPPORTS;
        } else if (message instanceof Message.LacksRoom) {
            return Wire.LACKS_ROOM;
        } else if (message instanceof Message.Rest) {
            return Wire.REST;
        } else if (message instanceof Message.Resting
                || message instanceof Message.Readiness
                || message instanceof Message.WantsSpare) {
            return Wire.RESTING;
        } else if (message instanceof Message.Prepare) {
            return Wire.PREPARE;
        } else if (message instanceof Message.Promise) {
            return Wire.PROMISE;
        } else if (message instanceof Message.Beat) {
            return Wire.BEAT;
        } else if (message instanceof SnapshotChunk
                || message instanceof Message.Timings
                || message instanceof Message.Site) {
            return Wire.SNAPSHOT_CHUNK;
        } else if (message instanceof SnapshotAck) {
            return Wire.SNAPSHOT_ACK;
        } else if (message instanceof SnapshotOffer) {
            return Wire.SNAPSHOT_OFFER;
        } else if (message instanceof Transferred transferred) {
            return transferred.configuration().configuration().spare() == 0
                    ? Wire.TRANSFERRED
                    : Wire.TRANSFERRED_WITH_SPARE;
        } else if (message instanceof LeaseRequest) {
            return Wire.LEASE_REQUEST;
        } else if (message instanceof LeaseGranted) {
            return Wire.LEASE_GRANTED;
        } else if (message instanceof AdminRequest) {
            return Wire.ADMIN_REQUEST;
        } else if (message instanceof AdminReply) {
            return Wire.ADMIN_REPLY;
        } else if (message instanceof Message.Registers) {
            return Wire.REGISTERS;
        }
        throw unknown(message);
    }

    /** Returns the exact number of bytes that {@link #encode} will write. */
    static long size(Message message) {
        if (message instanceof Append append) {
            return 5 * 8 + CommandCodec.size(append.entries());
        } else if (message instanceof Ack || message instanceof LeaseRequest || message instanceof Message.Prepare) {
            return 3 * 8;
        } else if (message instanceof Message.Promise promise) {
            return 6 * 8 + CommandCodec.size(promise.entries());
        } else if (message instanceof Forward forward) {
            return CommandCodec.size(forward);
        } else if (message instanceof Replies replies) {
            return CommandCodec.size(replies);
        } else if (message instanceof ReadIndexReply
                || message instanceof LeaseGranted
                || message instanceof Message.Rest
                || message instanceof Message.Resting
                || message instanceof Message.WantsSpare
                || message instanceof Message.Readiness) {
            return 2 * 8;
        } else if (message instanceof Message.Beat beat) {
            return 8 + 1 + 2 * 4 + 8L * (beat.led().size() + beat.followed().size());
        } else if (message instanceof Mismatch || message instanceof Message.OfFollowerLease) {
            return 5 * 8;
        } else if (message instanceof Join) {
            return 8 + 16 + 8 + 8 + 4 + 1;
        } else if (message instanceof Supports) {
            return 8 + 4;
        } else if (message instanceof Stale
                || message instanceof Goodbye
                || message instanceof Message.LacksRoom
                || message instanceof ReadIndexRequest) {
            return 8;
        } else if (message instanceof SnapshotChunk chunk) {
            return SnapshotCodec.size(chunk);
        } else if (message instanceof SnapshotAck) {
            return SnapshotCodec.ACK_BYTES;
        } else if (message instanceof SnapshotOffer) {
            return SnapshotCodec.OFFER_BYTES;
        } else if (message instanceof Transferred transferred) {
            return ConfigurationCodec.size(transferred.configuration().configuration());
        } else if (message instanceof AdminRequest request) {
            return AdminCodec.size(request);
        } else if (message instanceof AdminReply reply) {
            return AdminCodec.size(reply);
        } else if (message instanceof Message.Registers registers) {
            return 4L + registers.content().length;
        } else if (message instanceof Message.Timings timings) {
            return SnapshotCodec.size(SnapshotCodec.asChunk(timings));
        } else if (message instanceof Message.Site site) {
            return SnapshotCodec.size(SnapshotCodec.asChunk(site));
        }
        throw unknown(message);
    }

    static void encode(Message message, ByteBuf out) {
        if (message instanceof Append append) {
            out.writeLong(append.epoch());
            out.writeLong(append.prevIndex());
            out.writeLong(append.prevEpoch());
            out.writeLong(append.commitIndex());
            out.writeLong(append.round());
            CommandCodec.encodeEntries(append.entries(), out);
        } else if (message instanceof Ack ack) {
            out.writeLong(ack.epoch());
            out.writeLong(ack.durableIndex());
            out.writeLong(ack.round());
        } else if (message instanceof Mismatch mismatch) {
            out.writeLong(mismatch.epoch());
            out.writeLong(mismatch.prevIndex());
            out.writeLong(mismatch.hintIndex());
            out.writeLong(mismatch.hintEpoch());
            out.writeLong(mismatch.round());
        } else if (message instanceof Message.Prepare prepare) {
            out.writeLong(prepare.epoch());
            out.writeLong(prepare.index());
            out.writeLong(prepare.indexEpoch());
        } else if (message instanceof Message.Promise promise) {
            out.writeLong(promise.epoch());
            out.writeLong(promise.lastIndex());
            out.writeLong(promise.lastEpoch());
            out.writeLong(promise.grantedNanos());
            out.writeLong(promise.prevIndex());
            out.writeLong(promise.prevEpoch());
            CommandCodec.encodeEntries(promise.entries(), out);
        } else if (message instanceof Message.WantsSpare wish) {
            out.writeLong(WANTS_SPARE);
            out.writeLong(wish.epoch());
        } else if (message instanceof Stale stale) {
            out.writeLong(stale.epoch());
        } else if (message instanceof Join join) {
            out.writeLong(join.epoch());
            out.writeLong(join.lineage().getMostSignificantBits());
            out.writeLong(join.lineage().getLeastSignificantBits());
            out.writeLong(join.lastIndex());
            out.writeLong(join.lastEpoch());
            out.writeInt(join.featureLevel());
            out.writeByte(join.learner() ? 1 : 0);
        } else if (message instanceof Message.Rest rest) {
            out.writeLong(rest.epoch());
            out.writeLong(rest.lastIndex());
        } else if (message instanceof Message.Resting resting) {
            out.writeLong(resting.epoch());
            out.writeLong(resting.lastIndex());
        } else if (message instanceof Message.Readiness readiness) {
            out.writeLong(code(readiness.state()));
            out.writeLong(readiness.appliedIndex());
        } else if (message instanceof Message.Beat beat) {
            out.writeLong(beat.number());
            out.writeBoolean(beat.listed());
            encodeNumbers(beat.led(), out);
            encodeNumbers(beat.followed(), out);
        } else if (message instanceof Goodbye goodbye) {
            out.writeLong(goodbye.epoch());
        } else if (message instanceof Message.LacksRoom lack) {
            out.writeLong(lack.epoch());
        } else if (message instanceof Supports supports) {
            out.writeLong(supports.epoch());
            out.writeInt(supports.featureLevel());
        } else if (message instanceof ReadIndexRequest request) {
            out.writeLong(request.requestId());
        } else if (message instanceof ReadIndexReply reply) {
            out.writeLong(reply.requestId());
            out.writeLong(reply.readIndex());
        } else if (message instanceof LeaseRequest request) {
            out.writeLong(request.epoch());
            out.writeLong(request.sentNanos());
            out.writeLong(request.periodNanos());
        } else if (message instanceof LeaseGranted granted) {
            out.writeLong(granted.epoch());
            out.writeLong(granted.sentNanos());
        } else if (message instanceof Message.OfFollowerLease ofLease) {
            LeaseCodec.encode(ofLease, out);
        } else if (message instanceof Forward forward) {
            CommandCodec.encodeProposals(forward.proposals(), out);
        } else if (message instanceof Replies replies) {
            CommandCodec.encodeReplies(replies.replies(), out);
        } else if (message instanceof SnapshotChunk chunk) {
            SnapshotCodec.encode(chunk, out);
        } else if (message instanceof SnapshotAck ack) {
            SnapshotCodec.encode(ack, out);
        } else if (message instanceof SnapshotOffer offer) {
            SnapshotCodec.encode(offer, out);
        } else if (message instanceof Transferred transferred) {
            ConfigurationCodec.encode(transferred.configuration(), out);
        } else if (message instanceof AdminRequest request) {
            AdminCodec.encode(request, out);
        } else if (message instanceof AdminReply reply) {
            AdminCodec.encode(reply, out);
        } else if (message instanceof Message.Registers registers) {
            out.writeInt(registers.content().length);
            out.writeBytes(registers.content());
        } else if (message instanceof Message.Timings timings) {
            SnapshotCodec.encode(SnapshotCodec.asChunk(timings), out);
        } else if (message instanceof Message.Site site) {
            SnapshotCodec.encode(SnapshotCodec.asChunk(site), out);
        } else {
            throw unknown(message);
        }
    }

    private static void encodeNumbers(List<Long> numbers, ByteBuf out) {
        out.writeInt(numbers.size());
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    private static List<Long> decodeNumbers(WireReader in, String field) throws WireFormatException {
        int count = in.count(field, Long.BYTES);
        List<Long> numbers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            numbers.add(in.i64(field));
        }
        return numbers;
    }

    /** Reads the message to the end of the frame. */
    static Message decode(int type, WireReader in) throws WireFormatException {
        Message message =
                switch (type) {
                    case Wire.APPEND -> decodeAppend(in);
                    case Wire.ACK -> new Ack(in.i64("ack.epoch"), in.i64("ack.durableIndex"), in.i64("ack.round"));
                    case Wire.MISMATCH ->
                        LeaseCodec.decode(new Mismatch(
                                in.i64("mismatch.epoch"),
                                in.i64("mismatch.prevIndex"),
                                in.i64("mismatch.hintIndex"),
                                in.i64("mismatch.hintEpoch"),
                                in.i64("mismatch.round")));
                    case Wire.PREPARE ->
                        new Message.Prepare(
                                in.i64("prepare.epoch"), in.i64("prepare.index"), in.i64("prepare.indexEpoch"));
                    case Wire.PROMISE -> decodePromise(in);
                    case Wire.STALE -> new Stale(in.i64("stale.epoch"));
                    case Wire.JOIN -> decodeJoin(in);
                    case Wire.REST -> new Message.Rest(in.i64("rest.epoch"), in.i64("rest.lastIndex"));
                    case Wire.RESTING -> decodeResting(in);
                    case Wire.LACKS_ROOM -> new Message.LacksRoom(in.i64("lacksRoom.epoch"));
                    case Wire.BEAT ->
                        new Message.Beat(
                                in.i64("beat.number"),
                                in.flag("beat.listed"),
                                decodeNumbers(in, "beat.led"),
                                decodeNumbers(in, "beat.followed"));
                    case Wire.GOODBYE -> new Goodbye(in.i64("goodbye.epoch"));
                    case Wire.SUPPORTS -> new Supports(in.i64("supports.epoch"), in.i32("supports.featureLevel"));
                    case Wire.READ_INDEX_REQUEST -> new ReadIndexRequest(in.i64("readIndexRequest.requestId"));
                    case Wire.READ_INDEX_REPLY ->
                        new ReadIndexReply(in.i64("readIndexReply.requestId"), in.i64("readIndexReply.readIndex"));
                    case Wire.LEASE_REQUEST ->
                        new LeaseRequest(
                                in.i64("leaseRequest.epoch"),
                                in.i64("leaseRequest.sentNanos"),
                                in.i64("leaseRequest.periodNanos"));
                    case Wire.LEASE_GRANTED ->
                        new LeaseGranted(in.i64("leaseGranted.epoch"), in.i64("leaseGranted.sentNanos"));
                    case Wire.FORWARD -> CommandCodec.decodeForward(in);
                    case Wire.REPLIES -> CommandCodec.decodeReplies(in);
                    case Wire.SNAPSHOT_CHUNK -> SnapshotCodec.decodeChunk(in);
                    case Wire.SNAPSHOT_ACK -> SnapshotCodec.decodeAck(in);
                    case Wire.SNAPSHOT_OFFER -> SnapshotCodec.decodeOffer(in);
                    case Wire.TRANSFERRED -> new Transferred(ConfigurationCodec.decode(in, false));
                    case Wire.TRANSFERRED_WITH_SPARE -> new Transferred(ConfigurationCodec.decode(in, true));
                    case Wire.ADMIN_REQUEST -> AdminCodec.decodeRequest(in);
                    case Wire.ADMIN_REPLY -> AdminCodec.decodeReply(in);
                    case Wire.REGISTERS -> new Message.Registers(in.bytes("registers.content"));
                    default -> throw in.error("frame type", "is " + type + ", which is no message");
                };
        in.end();
        return message;
    }

    private static Append decodeAppend(WireReader in) throws WireFormatException {
        long epoch = in.i64("append.epoch");
        long prevIndex = in.i64("append.prevIndex");
        long prevEpoch = in.i64("append.prevEpoch");
        long commitIndex = in.i64("append.commitIndex");
        long round = in.i64("append.round");
        return new Append(epoch, prevIndex, prevEpoch, CommandCodec.decodeEntries(in), commitIndex, round);
    }

    private static Join decodeJoin(WireReader in) throws WireFormatException {
        return new Join(
                in.i64("join.epoch"),
                in.uuid("join.lineage"),
                in.i64("join.lastIndex"),
                in.i64("join.lastEpoch"),
                in.i32("join.featureLevel"),
                in.flag("join.learner"));
    }

    private static Message.Promise decodePromise(WireReader in) throws WireFormatException {
        return new Message.Promise(
                in.i64("promise.epoch"),
                in.i64("promise.lastIndex"),
                in.i64("promise.lastEpoch"),
                in.i64("promise.grantedNanos"),
                in.i64("promise.prevIndex"),
                in.i64("promise.prevEpoch"),
                CommandCodec.decodeEntries(in));
    }

    private static Message decodeResting(WireReader in) throws WireFormatException {
        long epoch = in.i64("resting.epoch");
        long index = in.i64("resting.lastIndex");
        for (ReadinessState state : ReadinessState.values()) {
            if (epoch == code(state)) {
                return new Message.Readiness(state, index);
            }
        }
        return epoch == WANTS_SPARE ? new Message.WantsSpare(index) : new Message.Resting(epoch, index);
    }

    private static long code(ReadinessState state) {
        return switch (state) {
            case READY -> Wire.READINESS + 1;
            case APPLYING -> Wire.READINESS + 2;
            case STOPPING -> Wire.READINESS + 3;
            case WITHOUT_TABLE -> Wire.READINESS + 5;
        };
    }

    private static IllegalStateException unknown(Message message) {
        return new IllegalStateException(message.getClass() + " has no form on the wire");
    }
}
