package dev.handover.shared;

import dev.handover.shared.LimitTable.LimitState;
import dev.handover.shared.LockTable.Claim;
import dev.handover.shared.LockTable.LockState;
import dev.handover.shared.SharedContent.Entry;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Snapshots of the shared state: the header of a {@link Request}, then items that begin with their kind, of which 0 is
 * the end.
 *
 * <p>Fields are written as in {@link RequestCodec}. Kinds from 16 on need feature level 4. A cache is a map whose name
 * begins with {@code handover.cache/}.
 *
 * <pre>
 *  1  entry               map, key, version, time of expiry in ms, length, value
 *  2  counter             name, number
 *  3  lock                name, token, held since in ms, the holder's process and request number,
 *                         count x (process, request number) of those that wait
 *  4  highest token       empty name, token
 *  5  process with locks  its UUID as a name, index of its last command, node
 *  6  room of a node      node, bytes
 *  7  limit               name, permits, period in ns, time until which the permits are used up
 *  8  time of the limits  empty name, ns, log time in ms at which it was set; follows all limits
 * 16  sharers of caches   node, number of shared states with caches in its process, if more than one
 * 20  keys of a limit     name, permits, period in ns, count x (key of 16 bytes, time until which its permits
 *                         are used up, time of one permit in ns)
 * </pre>
 */
final class ContentCodec {
    private static final int END = 0;
    private static final int ENTRY = 1;
    private static final int COUNTER = 2;
    private static final int LOCK = 3;
    private static final int TOKEN = 4;
    private static final int PROCESS = 5;
    private static final int ROOM = 6;
    private static final int LIMIT = 7;
    private static final int LIMIT_TIME = 8;
    private static final int SHARERS = 16;
    private static final int LIMIT_KEYS = 20;

    /** Largest value that a command of Handover can have. */
    private static final int MAX_BYTES = 64 << 20;

    private ContentCodec() {}

    /** Writes one entry. */
    private interface Item<V> {
        void write(String key, V value) throws IOException;
    }

    static void write(SharedContent content, OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream, 1 << 16));
        out.writeInt(RequestCodec.HEADER);
        each(
                content.maps(),
                (name, map) -> each(map.entries(), (key, entry) -> {
                    out.writeByte(ENTRY);
                    out.writeUTF(name);
                    out.writeUTF(key);
                    out.writeLong(entry.version());
                    out.writeLong(entry.dueMillis());
                    out.writeInt(entry.value().length);
                    out.write(entry.value());
                }));
        each(content.counters(), (name, value) -> number(out, COUNTER, name, value));
        each(content.room(), (node, most) -> number(out, ROOM, node, most));
        each(content.caches().sharers(), (node, states) -> number(out, SHARERS, node, states));
        each(content.processes(), (id, process) -> {
            number(out, PROCESS, id, process.seen());
            out.writeUTF(process.node());
        });
        each(content.locks(), (name, lock) -> {
            number(out, LOCK, name, lock.token());
            out.writeLong(lock.sinceMillis());
            write(out, lock.holder());
            out.writeInt(lock.waiting().size());
            for (Claim claim : lock.waiting()) {
                write(out, claim);
            }
        });
        each(content.limits().all(), (name, limit) -> {
            number(out, LIMIT, name, limit.permits());
            out.writeLong(limit.perNanos());
            out.writeLong(limit.usedUpNanos());
        });
        each(content.limits().keyed().all(), (name, limit) -> {
            out.writeByte(LIMIT_KEYS);
            out.writeUTF(name);
            KeyedLimits.write(out, limit);
        });
        number(out, LIMIT_TIME, "", content.limits().nanos());
        out.writeLong(content.limits().millis());
        number(out, TOKEN, "", content.lockTable().lastToken());
        out.writeByte(END);
        out.flush();
    }

    private static <V> void each(Trie<V> trie, Item<V> item) throws IOException {
        try {
            trie.forEach((key, value) -> {
                try {
                    item.write(key, value);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void number(DataOutputStream out, int kind, String name, long value) throws IOException {
        out.writeByte(kind);
        out.writeUTF(name);
        out.writeLong(value);
    }

    private static void write(DataOutputStream out, Claim claim) throws IOException {
        RequestCodec.write(out, claim.process());
        out.writeLong(claim.request());
    }

    /** Adds the items of a snapshot to an empty state. */
    static SharedContent read(DataInputStream in, SharedContent empty) throws IOException {
        int header = in.readInt();
        if (header != RequestCodec.HEADER) {
            throw new IOException(
                    header >>> 8 == RequestCodec.HEADER >>> 8
                            ? "a newer release has written this snapshot, in format " + (header & 0xff)
                                    + "; upgrade this node"
                            : "this is no snapshot of SharedState: it begins with " + Integer.toHexString(header));
        }
        SharedContent content = empty;
        while (true) {
            int kind = in.readUnsignedByte();
            if (kind == END) {
                return content;
            }
            content = read(in, kind, content);
        }
    }

    /** Reads the items after the header, and keeps only the locks. Passes on the map and key of each entry. */
    static LockTable skim(DataInputStream in, BiConsumer<String, String> keys) throws IOException {
        return skimItems(in, item -> item.maps()
                .forEach((name, map) -> map.entries().forEach((key, entry) -> keys.accept(name, key))));
    }

    private static LockTable skimItems(DataInputStream in, Consumer<SharedContent> items) throws IOException {
        SharedContent locks = SharedContent.EMPTY;
        for (int kind = in.readUnsignedByte(); kind != END; kind = in.readUnsignedByte()) {
            SharedContent item = read(in, kind, locks);
            items.accept(item);
            locks = locks.withLocks(item.lockTable());
        }
        return locks.lockTable();
    }

    /** Reads the items after the header, and passes on only the counters. */
    static void skimCounters(DataInputStream in, BiConsumer<String, Long> counters) throws IOException {
        skimItems(in, item -> item.counters().forEach(counters::accept));
    }

    private static SharedContent read(DataInputStream in, int kind, SharedContent c) throws IOException {
        String name = in.readUTF();
        switch (kind) {
            case ENTRY -> {
                String key = in.readUTF();
                long version = in.readLong();
                long dueMillis = in.readLong();
                return c.with(name, key, new Entry(bytes(in), version, dueMillis));
            }
            case COUNTER -> {
                return c.withCounter(name, in.readLong());
            }
            case ROOM -> {
                return c.withRoom(name, in.readLong());
            }
            case SHARERS -> {
                return c.withSharers(name, in.readLong());
            }
            case PROCESS -> {
                long seen = in.readLong();
                return c.withLocks(c.lockTable().withProcess(name, in.readUTF(), seen));
            }
            case LOCK -> {
                long token = in.readLong();
                long sinceMillis = in.readLong();
                return c.withLocks(
                        c.lockTable().withLock(name, new LockState(claim(in), token, sinceMillis, claims(in))));
            }
            case LIMIT, LIMIT_KEYS, LIMIT_TIME -> {
                return c.withLimits(read(in, kind, name, c.limits()));
            }
            case TOKEN -> {
                return c.withLocks(c.lockTable().withLastToken(in.readLong()));
            }
            default -> throw new IOException("unknown kind " + kind + " in a snapshot of SharedState");
        }
    }

    private static LimitTable read(DataInputStream in, int kind, String name, LimitTable limits) throws IOException {
        if (kind == LIMIT) {
            LimitState limit = new LimitState(in.readLong(), in.readLong(), in.readLong());
            return new LimitTable(limits.all().put(name, limit), limits.keyed(), 0, 0);
        }
        return kind == LIMIT_KEYS
                ? new LimitTable(limits.all(), limits.keyed().read(in, name), 0, 0)
                : new LimitTable(limits.all(), limits.keyed(), in.readLong(), in.readLong());
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_BYTES) {
            throw new IOException("a value of " + length + " bytes is damaged");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static Claim claim(DataInputStream in) throws IOException {
        return new Claim(RequestCodec.readId(in), in.readLong());
    }

    private static List<Claim> claims(DataInputStream in) throws IOException {
        List<Claim> claims = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            claims.add(claim(in));
        }
        return List.copyOf(claims);
    }
}
