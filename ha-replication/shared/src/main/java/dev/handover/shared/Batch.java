package dev.handover.shared;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Conditions and changes that take effect together or not at all. All conditions refer to the state before the first
 * change. Changes apply in their order, so the last one for a key wins.
 *
 * <pre>
 * batch  = count:int check* count:int change*
 * check  = map:utf key:utf version:long
 * change = 1 map:utf key:utf liveMillis:long length:int value
 *        | 2 map:utf key:utf
 *        | 3 counter:utf delta:long
 *        | 4 map:utf
 * </pre>
 *
 * A further kind of change needs a new kind of request, because this release rejects it as damage.
 */
record Batch(List<Check> checks, List<Change> changes) {
    /** As a time to live: the entry has no end. */
    static final long ENDLESS = 0;
    /** As a time to live: the entry keeps its end. A new entry has none. */
    static final long KEPT = -1;

    static final int PUT = 1;
    static final int REMOVE = 2;
    static final int ADD = 3;
    static final int CLEAR = 4;

    /**
     * A condition on one entry. An entry whose time to live has ended is absent.
     *
     * @param version the version that the entry must have, {@link #ABSENT} or {@link #PRESENT}
     */
    record Check(String map, String key, long version) {
        /** No entry has this version, because the first command has index 1. */
        static final long ABSENT = 0;

        static final long PRESENT = -1;

        /** Returns whether an entry with this version, or {@link #ABSENT}, meets the condition. */
        boolean accepts(long actual) {
            return version == PRESENT ? actual != ABSENT : actual == version;
        }
    }

    /** One step of a batch. */
    sealed interface Change {}

    /**
     * Sets an entry.
     *
     * @param liveMillis its time to live, {@link #ENDLESS} or {@link #KEPT}
     */
    record Put(String map, String key, long liveMillis, byte[] value) implements Change {}

    /** Removes an entry, if there is one. */
    record Remove(String map, String key) implements Change {}

    /** Adds to a counter. */
    record Add(String counter, long delta) implements Change {}

    /** Removes all entries of a map. */
    record Clear(String map) implements Change {}

    Batch {
        checks = List.copyOf(checks);
        changes = List.copyOf(changes);
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(checks.size());
        for (Check check : checks) {
            out.writeUTF(check.map);
            out.writeUTF(check.key);
            out.writeLong(check.version);
        }
        out.writeInt(changes.size());
        for (Change change : changes) {
            write(out, change);
        }
    }

    private static void write(DataOutputStream out, Change change) throws IOException {
        if (change instanceof Put put) {
            out.writeByte(PUT);
            out.writeUTF(put.map);
            out.writeUTF(put.key);
            out.writeLong(put.liveMillis);
            out.writeInt(put.value.length);
            out.write(put.value);
        } else if (change instanceof Remove remove) {
            out.writeByte(REMOVE);
            out.writeUTF(remove.map);
            out.writeUTF(remove.key);
        } else if (change instanceof Add add) {
            out.writeByte(ADD);
            out.writeUTF(add.counter);
            out.writeLong(add.delta);
        } else {
            out.writeByte(CLEAR);
            out.writeUTF(((Clear) change).map);
        }
    }

    /** Reads a batch from a stream over an array, whose {@code available()} is exact. */
    static Batch read(DataInputStream in) throws IOException {
        List<Check> checks = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            checks.add(new Check(in.readUTF(), in.readUTF(), atLeast(Check.PRESENT, in.readLong())));
        }
        List<Change> changes = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            changes.add(readChange(in));
        }
        return new Batch(checks, changes);
    }

    private static Change readChange(DataInputStream in) throws IOException {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case PUT -> new Put(in.readUTF(), in.readUTF(), atLeast(KEPT, in.readLong()), in.readNBytes(count(in)));
            case REMOVE -> new Remove(in.readUTF(), in.readUTF());
            case ADD -> new Add(in.readUTF(), in.readLong());
            case CLEAR -> new Clear(in.readUTF());
            default -> throw new IOException("unknown kind of change " + kind);
        };
    }

    /** Reads a number of items or bytes, which cannot exceed the number of remaining bytes. */
    private static int count(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > in.available()) {
            throw new IOException("impossible count " + count);
        }
        return count;
    }

    private static long atLeast(long least, long number) throws IOException {
        if (number < least) {
            throw new IOException("impossible number " + number);
        }
        return number;
    }
}
