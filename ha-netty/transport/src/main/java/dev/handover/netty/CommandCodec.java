package dev.handover.netty;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message.Forward;
import dev.handover.replication.protocol.internal.Message.Replies;
import dev.handover.replication.protocol.internal.Message.Reply;
import dev.handover.replication.protocol.internal.Message.Status;
import dev.handover.replication.protocol.internal.Proposal;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes commands on their way to the leader, as entries of its log, and their answers. */
final class CommandCodec {
    private static final int ENTRY_BYTES = 3 * 8 + 1 + 3 * 8 + 4;
    private static final int PROPOSAL_BYTES = 8 + 1 + 3 * 8 + 4;
    private static final int REPLY_BYTES = 8 + 1 + 4 + 8;

    static {
        code(LogEntry.Kind.BARRIER); // loads the switches' classes, so that no failover waits for them
    }

    private CommandCodec() {}

    /** Loads this class. */
    static void load() {}

    static long size(List<LogEntry> entries) {
        long size = 4;
        for (LogEntry entry : entries) {
            size += ENTRY_BYTES + entry.payloadLength();
        }
        return size;
    }

    static long size(Forward forward) {
        long size = 4;
        for (Proposal proposal : forward.proposals()) {
            size += PROPOSAL_BYTES + proposal.payload().length;
        }
        return size;
    }

    static long size(Replies replies) {
        long size = 4;
        for (Reply reply : replies.replies()) {
            size += REPLY_BYTES + reply.result().length;
        }
        return size;
    }

    static void encodeEntries(List<LogEntry> entries, ByteBuf out) {
        out.writeInt(entries.size());
        for (LogEntry entry : entries) {
            out.writeLong(entry.index());
            out.writeLong(entry.epoch());
            out.writeLong(entry.timestamp());
            out.writeByte(code(entry.kind()));
            out.writeLong(entry.sessionId());
            out.writeLong(entry.sequence());
            out.writeLong(entry.answeredBelow());
            out.writeInt(entry.payloadLength());
            out.writeBytes(entry.payloadArray(), entry.payloadOffset(), entry.payloadLength());
        }
    }

    static List<LogEntry> decodeEntries(WireReader in) throws WireFormatException {
        int count = in.count("append.entries", ENTRY_BYTES);
        List<LogEntry> entries = new ArrayList<>(count);
        LogEntry last = null;
        for (int i = 0; i < count; i++) {
            last = LogEntry.after(
                    last,
                    in.i64("entry.index"),
                    in.i64("entry.epoch"),
                    in.i64("entry.timestamp"),
                    kind(in),
                    in.i64("entry.sessionId"),
                    in.i64("entry.sequence"),
                    in.i64("entry.answeredBelow"),
                    in.bytes("entry.payload"));
            entries.add(last);
        }
        return entries;
    }

    static void encodeProposals(List<Proposal> proposals, ByteBuf out) {
        out.writeInt(proposals.size());
        for (Proposal proposal : proposals) {
            out.writeLong(proposal.tag());
            out.writeByte(code(proposal.kind()));
            out.writeLong(proposal.sessionId());
            out.writeLong(proposal.sequence());
            out.writeLong(proposal.answeredBelow());
            WireWriter.bytes(proposal.payload(), out);
        }
    }

    static Forward decodeForward(WireReader in) throws WireFormatException {
        int count = in.count("forward.proposals", PROPOSAL_BYTES);
        List<Proposal> proposals = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            proposals.add(new Proposal(
                    in.i64("proposal.tag"),
                    kind(in),
                    in.i64("proposal.sessionId"),
                    in.i64("proposal.sequence"),
                    in.i64("proposal.answeredBelow"),
                    in.bytes("proposal.payload")));
        }
        return new Forward(proposals);
    }

    static void encodeReplies(List<Reply> replies, ByteBuf out) {
        out.writeInt(replies.size());
        for (Reply reply : replies) {
            out.writeLong(reply.tag());
            out.writeByte(code(reply.status()));
            WireWriter.bytes(reply.result(), out);
            out.writeLong(reply.index());
        }
    }

    static Replies decodeReplies(WireReader in) throws WireFormatException {
        int count = in.count("replies", REPLY_BYTES);
        List<Reply> replies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            replies.add(new Reply(in.i64("reply.tag"), status(in), in.bytes("reply.result"), in.i64("reply.index")));
        }
        return new Replies(replies);
    }

    private static int code(LogEntry.Kind kind) {
        return switch (kind) {
            case BARRIER -> 1;
            case COMMAND -> 2;
            case OPEN_SESSION -> 3;
        };
    }

    private static LogEntry.Kind kind(WireReader in) throws WireFormatException {
        int code = in.u8("kind");
        return switch (code) {
            case 1 -> LogEntry.Kind.BARRIER;
            case 2 -> LogEntry.Kind.COMMAND;
            case 3 -> LogEntry.Kind.OPEN_SESSION;
            default -> throw in.error("kind", code + " is unknown");
        };
    }

    private static int code(Status status) {
        return switch (status) {
            case APPLIED -> 1;
            case NOT_LEADER -> 2;
            case OVERLOADED -> 3;
            case TOO_FEW_IN_SYNC -> 4;
            case SESSION_EXPIRED -> 5;
        };
    }

    private static Status status(WireReader in) throws WireFormatException {
        int code = in.u8("status");
        return switch (code) {
            case 1 -> Status.APPLIED;
            case 2 -> Status.NOT_LEADER;
            case 3 -> Status.OVERLOADED;
            case 4 -> Status.TOO_FEW_IN_SYNC;
            case 5 -> Status.SESSION_EXPIRED;
            default -> throw in.error("status", code + " is unknown");
        };
    }
}
