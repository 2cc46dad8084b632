package dev.handover.replication.internal.state;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Sessions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Encodes the sessions of a snapshot (R17). Equal tables give equal bytes.
 *
 * <pre>
 * format u8 = 1 | count i32 | count x, by ascending id:
 *   id i64 | time-out i64 | deadline i64 | answered below i64 | number of results i32
 *   | for each result: sequence i64 | length i32 | bytes
 * </pre>
 *
 * A result is a {@code MarkedAnswer}. Session 0, which never expires and has no commands, lists skipped entries, with
 * the index as sequence and the epoch as an i64 in the bytes. Releases that do not know skipped entries keep this
 * session unchanged.
 *
 * <p>Session 2^63 - 3 has, as "answered below", the mark of the last barrier. It has expired, so every
 * release drops it with the next entry, and never writes an outdated one. Its only result has the mark of the build
 * that wrote the snapshot as its sequence, and the index from which that build can replay the log as an i64 (O8).
 */
public final class SessionsCodec {
    private static final int FORMAT = 1;
    private static final long MARK_SESSION = LogEntry.OUTCOMES_SESSION - 1;

    private SessionsCodec() {}

    static List<Sessions.Kept> withMarks(List<Sessions.Kept> sessions, long mark, long buildMark, long neededIndex) {
        sessions.removeIf(session -> session.id() == MARK_SESSION);
        if (buildMark != 0) {
            byte[] index = ByteBuffer.allocate(Long.BYTES).putLong(neededIndex).array();
            sessions.add(
                    new Sessions.Kept(MARK_SESSION, 1, Long.MIN_VALUE, mark, new TreeMap<>(Map.of(buildMark, index))));
        }
        return sessions;
    }

    /** O8: returns the index from which this build can replay the log; empty unless that build wrote the snapshot. */
    static OptionalLong neededIndexOf(Sessions restored, long buildMark) {
        return restored.kept().stream()
                .filter(session ->
                        session.id() == MARK_SESSION && session.results().containsKey(buildMark))
                .mapToLong(session ->
                        ByteBuffer.wrap(session.results().get(buildMark)).getLong())
                .findAny();
    }

    static long markOf(Sessions restored) {
        return restored.kept().stream()
                .filter(session -> session.id() == MARK_SESSION)
                .mapToLong(Sessions.Kept::answeredBelow)
                .sum();
    }

    public static void write(List<Sessions.Kept> sessions, DataOutput out) throws IOException {
        out.writeByte(FORMAT);
        out.writeInt(sessions.size());
        for (Sessions.Kept session : sessions) {
            out.writeLong(session.id());
            out.writeLong(session.timeoutMillis());
            out.writeLong(session.deadlineMillis());
            out.writeLong(session.answeredBelow());
            out.writeInt(session.results().size());
            for (Map.Entry<Long, byte[]> result : session.results().entrySet()) {
                out.writeLong(result.getKey());
                out.writeInt(result.getValue().length);
                out.write(result.getValue());
            }
        }
    }

    /** @throws IOException if the format is unknown, for example that of a later release */
    public static Sessions read(DataInput in) throws IOException {
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException("sessions of format " + format + ", this release reads " + FORMAT
                    + ": a later release wrote the snapshot; start that one");
        }
        int count = in.readInt();
        List<Sessions.Kept> sessions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            long timeout = in.readLong();
            long deadline = in.readLong();
            long answeredBelow = in.readLong();
            int size = in.readInt();
            TreeMap<Long, byte[]> results = new TreeMap<>();
            for (int r = 0; r < size; r++) {
                long sequence = in.readLong();
                int length = in.readInt();
                if (length < 0) {
                    throw new IOException("a result of " + length + " bytes in session " + id);
                }
                byte[] result = new byte[length];
                in.readFully(result);
                results.put(sequence, result);
            }
            sessions.add(new Sessions.Kept(id, timeout, deadline, answeredBelow, results));
        }
        return Sessions.of(sessions);
    }
}
