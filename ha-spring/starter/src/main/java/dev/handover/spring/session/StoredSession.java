package dev.handover.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.typed.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A session in the shared map. Its times have a fixed size, so that a full shared state accepts a new access.
 *
 * @param createdMillis by the wall clock of some instance; it decides nothing
 * @param accessedMillis by the wall clock of some instance; it decides nothing
 * @param accessedLogMillis the same access in the time of the log, on which all instances agree
 * @param timeoutMillis negative for none
 * @param attributes encoded; never modified
 */
record StoredSession(
        String id,
        long createdMillis,
        long accessedMillis,
        long accessedLogMillis,
        long timeoutMillis,
        @Nullable String principal,
        SortedMap<String, byte[]> attributes) {

    static final Codec<StoredSession> CODEC = new Format();

    /** The lifetime of a session without a timeout. A shared map takes it for no time to live. */
    static final long FOREVER = Long.MAX_VALUE;

    private static final long LONGEST_TIMEOUT_MILLIS = TimeUnit.DAYS.toMillis(100 * 365);
    private static final long LONGEST_WRITE_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(1);
    /** Outlasts an outage of the database for the default store lease, and the reconnection. */
    private static final long OUTAGE_MILLIS = TimeUnit.SECONDS.toMillis(40);

    private static final int WRITES_PER_TIMEOUT = 20;
    private static final long FIRST_VISIT_MILLIS = 1000;
    /** What a shared map counts for an entry with the key of a session. */
    private static final long KEY_BYTES = 164;
    /** The same with the parts of a session that have a fixed size. */
    private static final long ENTRY_BYTES = KEY_BYTES + 40;

    /** Returns the age from which the stored access is replaced by a new one. */
    long writeIntervalMillis() {
        return timeoutMillis < 0
                ? LONGEST_WRITE_INTERVAL_MILLIS
                : Math.min(timeoutMillis / WRITES_PER_TIMEOUT, LONGEST_WRITE_INTERVAL_MILLIS);
    }

    /**
     * Returns how long the session lives after the stored access. The last real access may be one interval later, and
     * another interval is left for the write of an access that comes just in time. That is at least the time of
     * an outage, unless the timeout itself is hardly longer.
     */
    long lifetimeMillis() {
        long forWrite =
                Math.max(writeIntervalMillis(), timeoutMillis < TimeUnit.MINUTES.toMillis(1) ? 0 : OUTAGE_MILLIS);
        return timeoutMillis < 0 || timeoutMillis > LONGEST_TIMEOUT_MILLIS
                ? FOREVER
                : timeoutMillis + writeIntervalMillis() + forWrite;
    }

    /** Returns the time to live that is left at this time of the log; zero or less if the session has ended. */
    long remainingMillis(long logMillis) {
        long lifetime = lifetimeMillis();
        return lifetime == FOREVER ? FOREVER : lifetime - Math.max(0, logMillis - accessedLogMillis);
    }

    /** Returns whether it can have expired at this time of the log. Preview 12 stored no time for an outage. */
    boolean mayHaveExpired(long logMillis) {
        return lifetimeMillis() != FOREVER
                && logMillis - accessedLogMillis >= timeoutMillis + 2 * writeIntervalMillis();
    }

    /** Returns about how much of the shared state's room it takes, with its place in the index. */
    long bytes() {
        long bytes = ENTRY_BYTES + id.length() + (principal == null ? 0 : ENTRY_BYTES + principal.length());
        for (Map.Entry<String, byte[]> attribute : attributes.entrySet()) {
            bytes += attribute.getKey().length() + attribute.getValue().length + Short.BYTES + Integer.BYTES;
        }
        return bytes;
    }

    /**
     * The head of a session, which is quick to read.
     *
     * @param wasUsedAgain whether a request is known that came well after the first
     */
    record Outline(long bytes, long accessedLogMillis, boolean wasUsedAgain, boolean isAnonymous) {
        static final Codec<Outline> CODEC = new Codec<>() {
            @Override
            public byte[] encode(Outline outline) {
                throw new UnsupportedOperationException("an outline is only read");
            }

            @Override
            public Outline decode(byte[] bytes) throws IOException {
                DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
                if (in.readUnsignedByte() != Format.VERSION) {
                    return new Outline(bytes.length, 0, true, false); // a later release knows better
                }
                in.skipNBytes(in.readUnsignedShort());
                long created = in.readLong();
                boolean wasUsedAgain = in.readLong() - created > FIRST_VISIT_MILLIS;
                long accessedLog = in.readLong();
                in.skipNBytes(Long.BYTES);
                return new Outline(KEY_BYTES + bytes.length, accessedLog, wasUsedAgain, !in.readBoolean());
            }
        };
    }

    /** Leaves out the id, which is a secret. */
    @Override
    public String toString() {
        return "StoredSession" + attributes.keySet();
    }

    /** A version, the components in their order, and the number of attributes before these. */
    private static final class Format implements Codec<StoredSession> {
        private static final int VERSION = 1;

        @Override
        public byte[] encode(StoredSession session) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(VERSION);
            out.writeUTF(session.id);
            out.writeLong(session.createdMillis);
            out.writeLong(session.accessedMillis);
            out.writeLong(session.accessedLogMillis);
            out.writeLong(session.timeoutMillis);
            out.writeBoolean(session.principal != null);
            if (session.principal != null) {
                write(session.principal.getBytes(UTF_8), out);
            }
            out.writeInt(session.attributes.size());
            for (Map.Entry<String, byte[]> attribute : session.attributes.entrySet()) {
                out.writeUTF(attribute.getKey());
                write(attribute.getValue(), out);
            }
            return bytes.toByteArray();
        }

        private static void write(byte[] bytes, DataOutputStream out) throws IOException {
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        @Override
        public StoredSession decode(byte[] bytes) throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException("a session has format " + version + ", but this release reads only " + VERSION);
            }
            String id = in.readUTF();
            long created = in.readLong();
            long accessed = in.readLong();
            long accessedLog = in.readLong();
            long timeout = in.readLong();
            String principal = in.readBoolean() ? new String(in.readNBytes(in.readInt()), UTF_8) : null;
            SortedMap<String, byte[]> attributes = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                attributes.put(in.readUTF(), in.readNBytes(in.readInt()));
            }
            return new StoredSession(id, created, accessed, accessedLog, timeout, principal, attributes);
        }
    }
}
