package dev.handover.replication.site.internal;

import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.site.internal.SiteMessage.Ask;
import dev.handover.replication.site.internal.SiteMessage.Chunk;
import dev.handover.replication.site.internal.SiteMessage.Entries;
import dev.handover.replication.site.internal.SiteMessage.Proof;
import dev.handover.replication.site.internal.SiteMessage.Pull;
import dev.handover.replication.site.internal.SiteMessage.PullChunk;
import dev.handover.replication.site.internal.SiteMessage.Refusal;
import dev.handover.replication.site.internal.SiteMessage.Snapshot;
import dev.handover.replication.site.internal.SiteMessage.Tell;
import dev.handover.replication.site.internal.SiteMessage.Wish;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Encodes {@link SiteMessage}s: a byte for the type, the id, and the fields in the order of the records. Integers are
 * big-endian, bytes and lists follow a four-byte length, and a value that may be absent follows a flag. Later releases
 * may append fields, which are ignored here.
 */
public final class SiteCodec {
    private static final int ASK = 1;
    private static final int TELL = 2;
    private static final int PROOF = 3;
    private static final int PULL = 4;
    private static final int ENTRIES = 5;
    private static final int SNAPSHOT = 6;
    private static final int PULL_CHUNK = 7;
    private static final int CHUNK = 8;
    private static final int REFUSAL = 9;
    /** An entry without its payload. */
    private static final int ENTRY_BYTES = 6 * Long.BYTES + 1 + Integer.BYTES;
    /** More than the fields of fixed size in any message. */
    private static final int FIXED_BYTES = 512;

    private static final List<Wish> WISHES = List.of(Wish.REPORT, Wish.PROOF, Wish.FREEZE, Wish.INQUIRY);
    private static final List<LogEntry.Kind> KINDS =
            List.of(LogEntry.Kind.BARRIER, LogEntry.Kind.COMMAND, LogEntry.Kind.OPEN_SESSION);

    private SiteCodec() {}

    /** Returns the bytes of a message. */
    public static byte[] encode(SiteMessage message) {
        ByteBuffer out;
        if (message instanceof Ask ask) {
            out = putLast(begin(ASK, ask, 0).put((byte) WISHES.indexOf(ask.wish())), ask.report());
        } else if (message instanceof Tell tell) {
            out = putLast(begin(TELL, tell, 0), tell.report());
        } else if (message instanceof Proof proof) {
            out = put(begin(PROOF, proof, 0), proof.lineage()).putLong(proof.index());
        } else if (message instanceof Pull pull) {
            out = begin(PULL, pull, 0).putLong(pull.index()).putLong(pull.epoch());
            put(put(out.putLong(pull.timestamp()), pull.lineage()), pull.waits());
        } else if (message instanceof Entries entries) {
            out = encode(entries);
        } else if (message instanceof Snapshot snapshot) {
            byte[] skipped = text(String.join(" ", snapshot.skipped()));
            out = put(put(put(begin(SNAPSHOT, snapshot, skipped.length), snapshot.report()), skipped), snapshot.info());
        } else if (message instanceof PullChunk pull) {
            out = put(begin(PULL_CHUNK, pull, 0), pull.snapshot()).putLong(pull.offset());
        } else if (message instanceof Chunk chunk) {
            out = put(begin(CHUNK, chunk, chunk.data().length), chunk.data());
        } else {
            Refusal refusal = (Refusal) message;
            byte[] reason = text(refusal.reason());
            out = put(put(begin(REFUSAL, refusal, reason.length), refusal.differs()), reason);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static ByteBuffer encode(Entries message) {
        byte[] skipped = text(String.join(" ", message.skipped()));
        int bytes = skipped.length;
        for (LogEntry entry : message.entries()) {
            bytes += ENTRY_BYTES + entry.payloadLength();
        }
        ByteBuffer out = put(put(begin(ENTRIES, message, bytes), message.report()), skipped);
        out.putInt(message.entries().size());
        for (LogEntry entry : message.entries()) {
            out.putLong(entry.index()).putLong(entry.epoch()).putLong(entry.timestamp());
            out.put((byte) KINDS.indexOf(entry.kind()));
            out.putLong(entry.sessionId()).putLong(entry.sequence()).putLong(entry.answeredBelow());
            out.putInt(entry.payloadLength()).put(entry.payloadArray(), entry.payloadOffset(), entry.payloadLength());
        }
        return out;
    }

    /**
     * Returns the message in these bytes.
     *
     * @throws IllegalArgumentException if they are not valid
     */
    public static SiteMessage decode(byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        try {
            int type = in.get();
            long id = in.getLong();
            return switch (type) {
                case ASK -> new Ask(id, oneOf(WISHES, in), lastReport(in));
                case TELL -> new Tell(id, lastReport(in));
                case PROOF -> new Proof(id, uuid(in), in.getLong());
                case PULL -> new Pull(id, in.getLong(), in.getLong(), in.getLong(), uuid(in), flag(in));
                case ENTRIES -> new Entries(id, report(in), words(in), entries(in));
                case SNAPSHOT -> new Snapshot(id, report(in), words(in), snapshot(in));
                case PULL_CHUNK -> new PullChunk(id, uuid(in), in.getLong());
                case CHUNK -> new Chunk(id, bytes(in));
                case REFUSAL -> new Refusal(id, flag(in), new String(bytes(in), StandardCharsets.UTF_8));
                default -> throw new IllegalArgumentException("its type " + type + " is unknown");
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("it ends after " + content.length + " bytes, within a field", e);
        }
    }

    private static ByteBuffer begin(int type, SiteMessage message, int variableBytes) {
        return ByteBuffer.allocate(FIXED_BYTES + variableBytes).put((byte) type).putLong(message.id());
    }

    private static ByteBuffer put(ByteBuffer out, Report report) {
        Report.Site site = report.site();
        put(put(out, site.second()).putLong(site.epoch()), site.lineage()).putInt(site.featureLevel());
        put(out, site.followed() != null);
        if (site.followed() != null) {
            put(out, site.followed());
        }
        put(out, site.end() != null);
        if (site.end() != null) {
            out.putLong(site.end().index()).putLong(site.end().epoch());
        }
        Report.Copy copy = report.copy();
        put(out, copy != null);
        if (copy != null) {
            put(out, copy.logId()).putLong(copy.lastIndex()).putLong(copy.lastEpoch());
            out.putLong(copy.timestamp()).putLong(copy.commitIndex());
            put(put(put(out, copy.settled()), copy.mayLead()), copy.storeAnswers());
            out.putInt(copy.minInSync()).putLong(copy.ageMillis()).putLong(copy.silentMillis());
        }
        return put(out, report.serves()).putLong(report.parting());
    }

    /** Writes a report with the fields that only questions and answers have. */
    private static ByteBuffer putLast(ByteBuffer out, Report report) {
        put(put(out, report), report.blocked()).put((byte) report.readableLevel());
        return out.putLong(report.room());
    }

    private static Report lastReport(ByteBuffer in) {
        Report read = report(in);
        return new Report(
                read.site(),
                read.copy(),
                read.serves(),
                read.parting(),
                flag(in),
                Byte.toUnsignedInt(in.get()),
                in.getLong());
    }

    private static Report report(ByteBuffer in) {
        Report.Site site = new Report.Site(
                flag(in),
                in.getLong(),
                uuid(in),
                in.getInt(),
                flag(in) ? uuid(in) : null,
                flag(in) ? new Turns.End(in.getLong(), in.getLong()) : null);
        return new Report(
                site, flag(in) ? copy(in) : null, flag(in), in.getLong(), false, FeatureLevels.SKIPPED_ENTRIES);
    }

    private static Report.Copy copy(ByteBuffer in) {
        return new Report.Copy(
                uuid(in),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                flag(in),
                flag(in),
                flag(in),
                in.getInt(),
                in.getLong(),
                in.getLong());
    }

    private static ByteBuffer put(ByteBuffer out, SnapshotInfo info) {
        SnapshotPosition position = info.position();
        put(out, info.id()).putLong(position.index()).putLong(position.epoch()).putLong(position.timestamp());
        put(out, info.lineage()).putInt(info.featureLevel()).putLong(info.createdAtMillis());
        return out.putLong(info.bytes()).putInt(info.contentChecksum());
    }

    private static SnapshotInfo snapshot(ByteBuffer in) {
        return new SnapshotInfo(
                uuid(in),
                new SnapshotPosition(in.getLong(), in.getLong(), in.getLong()),
                uuid(in),
                null,
                in.getInt(),
                in.getLong(),
                in.getLong(),
                in.getInt());
    }

    private static List<LogEntry> entries(ByteBuffer in) {
        int count = length(in, ENTRY_BYTES);
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(new LogEntry(
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    oneOf(KINDS, in),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    bytes(in)));
        }
        return entries;
    }

    private static ByteBuffer put(ByteBuffer out, UUID id) {
        return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static UUID uuid(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    private static ByteBuffer put(ByteBuffer out, boolean flag) {
        return out.put((byte) (flag ? 1 : 0));
    }

    private static boolean flag(ByteBuffer in) {
        return oneOf(List.of(false, true), in);
    }

    private static ByteBuffer put(ByteBuffer out, byte[] bytes) {
        return out.putInt(bytes.length).put(bytes);
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] bytes = new byte[length(in, 1)];
        in.get(bytes);
        return bytes;
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> words(ByteBuffer in) {
        String text = new String(bytes(in), StandardCharsets.UTF_8);
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    /** Reads a number of things, and checks it before memory is allocated for them. */
    private static int length(ByteBuffer in, int leastBytesOfEach) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining() / leastBytesOfEach) {
            throw new IllegalArgumentException(
                    "a length of " + length + " exceeds the " + in.remaining() + " bytes left");
        }
        return length;
    }

    private static <T> T oneOf(List<T> values, ByteBuffer in) {
        int code = in.get();
        if (code < 0 || code >= values.size()) {
            throw new IllegalArgumentException("the code " + code + " is none of " + values);
        }
        return values.get(code);
    }
}
