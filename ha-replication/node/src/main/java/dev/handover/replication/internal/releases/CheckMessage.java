package dev.handover.replication.internal.releases;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message about the check of commands. It travels as a chunk of a snapshot with a fixed id, as in the last release.
 * Later releases may append fields and add kinds; both are ignored.
 *
 * <pre>
 *  question  1 u8 | id i64 | count u16 | (length i32 | command)*
 *  verdict   2 u8 | id i64 | veto u8 | fingerprint text | release text | count u16 | (position u16 | reason text)*
 *            and if there are known parts: count u16 | (position u16 | length i32 | part)*
 *  text      as DataOutput.writeUTF writes it
 * </pre>
 */
sealed interface CheckMessage {
    /** No snapshot has this id, because it is not a random UUID. */
    UUID CHUNK_ID = new UUID(0x636F6D6D616E6473L, 0x636865636B000001L);

    int QUESTION = 1;
    int VERDICT = 2;
    int MAX_COMMANDS = 256;

    /** Id of a verdict that only reports the sender's build and veto. */
    long NOTICE = 0;

    /** Id of a notice that asks for one in return. */
    long GREETING = -1;

    /** Id of a question without commands, which shows whether the receiver answers. */
    long PROBE = -2;

    /** Whether the refusals of a replica count. The order is part of the format. */
    enum Veto {
        HELD,
        /** Its colour is not live. */
        WAIVED,
        /** It has stopped, has not joined, or has no check. */
        NONE
    }

    /** Asks whether the receiver can read these commands. */
    record Question(long id, List<byte[]> commands) implements CheckMessage {
        @Override
        public void write(DataOutputStream out) throws IOException {
            out.writeByte(QUESTION);
            out.writeLong(id);
            out.writeShort(commands.size());
            for (byte[] command : commands) {
                out.writeInt(command.length);
                out.write(command);
            }
        }

        private static Question read(DataInputStream in) throws IOException {
            long id = in.readLong();
            List<byte[]> commands = new ArrayList<>();
            for (int left = within(in.readUnsignedShort(), MAX_COMMANDS); left > 0; left--) {
                commands.add(in.readNBytes(within(in.readInt(), in.available())));
            }
            return new Question(id, commands);
        }
    }

    /**
     * Answers a question with the reason for each unreadable command, by its position.
     *
     * @param known the part that was understood, for those refusals that the asking node may overrule
     */
    record Verdict(long id, Veto veto, Build build, Map<Integer, String> refusals, Map<Integer, byte[]> known)
            implements CheckMessage {
        Verdict(long id, Veto veto, Build build, Map<Integer, String> refusals) {
            this(id, veto, build, refusals, Map.of());
        }

        @Override
        public void write(DataOutputStream out) throws IOException {
            out.writeByte(VERDICT);
            out.writeLong(id);
            out.writeByte(veto.ordinal());
            out.writeUTF(build.fingerprint());
            out.writeUTF(build.release());
            out.writeShort(refusals.size());
            for (Map.Entry<Integer, String> refusal : refusals.entrySet()) {
                out.writeShort(refusal.getKey());
                out.writeUTF(refusal.getValue());
            }
            if (!known.isEmpty()) {
                out.writeShort(known.size());
            }
            for (Map.Entry<Integer, byte[]> part : known.entrySet()) {
                out.writeShort(part.getKey());
                out.writeInt(part.getValue().length);
                out.write(part.getValue());
            }
        }

        private static Verdict read(DataInputStream in) throws IOException {
            long id = in.readLong();
            Veto veto = Veto.values()[within(in.readUnsignedByte(), Veto.values().length - 1)];
            Build build = new Build(in.readUTF(), in.readUTF());
            Map<Integer, String> refusals = new TreeMap<>();
            for (int left = within(in.readUnsignedShort(), MAX_COMMANDS); left > 0; left--) {
                refusals.put(in.readUnsignedShort(), in.readUTF());
            }
            Map<Integer, byte[]> known = new TreeMap<>();
            for (int left = in.available() < 2 ? 0 : within(in.readUnsignedShort(), MAX_COMMANDS); left > 0; left--) {
                known.put(in.readUnsignedShort(), in.readNBytes(within(in.readInt(), in.available())));
            }
            return new Verdict(id, veto, build, refusals, known);
        }
    }

    void write(DataOutputStream out) throws IOException;

    default Message.SnapshotChunk encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Message.SnapshotChunk(CHUNK_ID, 0, bytes.toByteArray());
    }

    /** Returns null for bytes that this release cannot read, which count as a lost message. */
    static @Nullable CheckMessage decode(byte[] bytes) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        try {
            return switch (in.readUnsignedByte()) {
                case QUESTION -> Question.read(in);
                case VERDICT -> Verdict.read(in);
                default -> null;
            };
        } catch (IOException e) {
            Loggers.of(CheckMessage.class).debug("a malformed message about the check of commands is ignored", e);
            return null;
        }
    }

    static String cut(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars);
    }

    private static int within(int value, int max) throws IOException {
        if (value < 0 || value > max) {
            throw new IOException(value + " is not in 0.." + max);
        }
        return value;
    }
}
