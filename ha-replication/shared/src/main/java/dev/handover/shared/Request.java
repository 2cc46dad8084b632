package dev.handover.shared;

import dev.handover.CommandRejectedException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A change of the shared state. Each has its number in the log and writes itself; {@link RequestCodec} reads it. */
sealed interface Request {
    /** When a map is changed. */
    enum Condition {
        /** Always. */
        NONE,
        /** If the key has no value. */
        ABSENT,
        /** If the entry has this version. */
        VERSION
    }

    /**
     * Sets or removes an entry of a map.
     *
     * @param version of the present entry; only for {@link Condition#VERSION}
     * @param liveMillis how long the entry lives; 0 without end. With {@link Condition#VERSION}, it keeps its time
     * @param value null removes the entry
     */
    record Set(String map, String key, Condition condition, long version, long liveMillis, byte @Nullable [] value)
            implements Request {
        static final int KIND = 1;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(map);
            out.writeUTF(key);
            out.writeByte(condition.ordinal());
            out.writeLong(version);
            out.writeLong(liveMillis);
            out.writeBoolean(value != null);
            if (value != null) {
                out.write(value);
            }
        }
    }

    /** Adds to a counter. */
    record Add(String counter, long delta) implements Request {
        static final int KIND = 2;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(counter);
            out.writeLong(delta);
        }
    }

    /** Sets a counter. */
    record Reset(String counter, long value) implements Request {
        static final int KIND = 3;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(counter);
            out.writeLong(value);
        }
    }

    /**
     * Asks for a lock.
     *
     * @param node the name of the caller's node
     * @param request number that the process has not used before
     * @param queued whether to wait if another request has the lock
     */
    record Lock(String name, String node, UUID process, long request, boolean queued) implements Request {
        static final int KIND = 4;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(name);
            out.writeUTF(node);
            RequestCodec.write(out, process);
            out.writeLong(request);
            out.writeBoolean(queued);
        }
    }

    /** Releases a lock, or withdraws the request for it. */
    record Unlock(String name, UUID process, long request) implements Request {
        static final int KIND = 5;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(name);
            RequestCodec.write(out, process);
            out.writeLong(request);
        }
    }

    /** Says that a process with locks still runs. */
    record Alive(UUID process) implements Request {
        static final int KIND = 6;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            RequestCodec.write(out, process);
        }
    }

    /**
     * Takes all locks from a process, unless it has sent something since.
     *
     * @param seen index of the last command of the process that the sender knows
     */
    record Gone(UUID process, long seen) implements Request {
        static final int KIND = 7;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            RequestCodec.write(out, process);
            out.writeLong(seen);
        }
    }

    /** Says how many bytes of entries a node can hold. */
    record Room(String node, long bytes) implements Request {
        static final int KIND = 8;

        /**
         * Earlier releases keep this value instead of removing the node. It limits nothing, so all answers are equal.
         */
        static final long WITHDRAWN = Long.MAX_VALUE;

        /** Returns the request that removes the announcement of a node. */
        static Room withdrawal(String node) {
            return new Room(node, WITHDRAWN);
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(node);
            out.writeLong(bytes);
        }
    }

    /** Removes those of these entries whose time to live has ended. */
    record Expire(List<Key> keys) implements Request {
        static final int KIND = 9;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeInt(keys.size());
            for (Key key : keys) {
                out.writeUTF(key.map());
                out.writeUTF(key.key());
            }
        }
    }

    /** Names an entry. */
    record Key(String map, String key) {}

    /**
     * Says how many permits an instance has given.
     *
     * @param nanos the time of the limits; see {@link LimitReporter}
     */
    record Use(long nanos, List<Used> limits) implements Request {
        static final int KIND = 10;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeLong(nanos);
            out.writeInt(limits.size());
            for (Used used : limits) {
                out.writeUTF(used.name());
                out.writeLong(used.permits());
                out.writeLong(used.perNanos());
                out.writeLong(used.count());
            }
        }
    }

    /**
     * Permits of one limit.
     *
     * @param permits how many there are in each {@code perNanos}
     * @param count how many were given
     */
    record Used(String name, long permits, long perNanos, long count) {}

    /** Does the same as {@link Use} for limits with a burst or a key, whose debts are too long for that. */
    record UseBursts(BurstReport report) implements Request {
        static final int KIND = 20;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            report.writeTo(out);
        }

        @Override
        public boolean needsLevel() {
            return true;
        }
    }

    /** Changes several entries and counters at once, if conditions hold. */
    record Atomic(Batch batch) implements Request {
        static final int KIND = 11;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            batch.writeTo(out);
        }

        @Override
        public boolean needsLevel() {
            return true;
        }
    }

    /**
     * Stores values in caches, and then evicts what exceeds their sizes.
     *
     * @param change a {@link Set} or an {@link Atomic}
     */
    record Cached(List<CacheSize> sizes, Request change) implements Request {
        static final int KIND = 16;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeInt(sizes.size());
            for (CacheSize size : sizes) {
                out.writeUTF(size.cache());
                out.writeLong(size.bytes());
            }
            change.writeTo(out);
        }

        @Override
        public boolean needsLevel() {
            return true;
        }
    }

    /** The size of a cache, by the name of its map. */
    record CacheSize(String cache, long bytes) {}

    /** Says how many shared states with caches the process of a node has. */
    record Sharers(String node, long states) implements Request {
        static final int KIND = 17;

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(KIND);
            out.writeUTF(node);
            out.writeLong(states);
        }

        @Override
        public boolean needsLevel() {
            return true;
        }
    }

    /** Writes the kind and the fields. */
    void writeTo(DataOutputStream out) throws IOException;

    /** Returns whether earlier releases cannot read this request, so that it needs a feature level. */
    default boolean needsLevel() {
        return false;
    }

    /** Returns the command for the log. */
    default byte[] toBytes() {
        return RequestCodec.encode(this);
    }

    /**
     * Reads a command.
     *
     * @throws CommandRejectedException if these bytes were written by something else
     * @throws IllegalStateException if a newer release has written them; this replica must not continue without them
     */
    static Request of(byte[] command) {
        return RequestCodec.decode(command, 0, command.length);
    }
}
