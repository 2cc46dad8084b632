package dev.handover.shared;

import dev.handover.CommandRejectedException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The format of a {@link Request} in the log: the letters HSS, the format, the kind, and the fields.
 *
 * <p>Kinds, conditions and flags have one byte, counts and lengths four, and other numbers eight. A process is a UUID
 * of 16 bytes. Names and keys are written by {@link DataOutputStream#writeUTF}. Kinds from 11 on need feature level 4.
 *
 * <pre>
 *  1  set or remove an entry   map, key, condition (0 none, 1 absent, 2 this version), version,
 *                              time to live in ms or 0, flag: has a value, the value up to the end
 *  2  add to a counter         name, number
 *  3  set a counter            name, number
 *  4  ask for a lock           name, node, process, request number, flag: waits
 *  5  release or withdraw      name, process, request number
 *  6  a process is alive       process
 *  7  a process is gone        process, index of its last known command
 *  8  room of a node           node, bytes
 *  9  remove expired entries   count x (map, key)
 * 10  permits that were given  time of the limits in ns, count x (name, permits, period in ns, permits given)
 * 11  several changes at once  see {@link Batch}; the version of a check is 0 for absent and -1 for present
 * 16  store in caches          count x (map, size in bytes), then the kind 1 or 11 and its fields
 * 17  sharers of caches        node, number of shared states with caches in its process
 * 20  bursts and keys          see {@link BurstReport}
 * </pre>
 *
 * <p>Kinds below 11 are needed for preview-3/stored-sites.zip.
 */
final class RequestCodec {
    /** The letters HSS, and format 1. */
    static final int HEADER = 'H' << 24 | 'S' << 16 | 'S' << 8 | 1;

    private static final List<Request.Condition> CONDITIONS = List.of(Request.Condition.values());

    private RequestCodec() {}

    static byte[] encode(Request request) {
        ArrayStreams.Out bytes = new ArrayStreams.Out();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(HEADER);
            request.writeTo(out);
        } catch (UTFDataFormatException e) {
            throw new IllegalArgumentException("a name or key is longer than 65,535 bytes in UTF-8", e);
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    static void write(DataOutputStream out, UUID id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    static UUID readId(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    /** Reads a command, and fails as {@link Request#of} describes. */
    static Request decode(byte[] command, int offset, int length) {
        try (DataInputStream in = new DataInputStream(new ArrayStreams.In(command, offset, length))) {
            int header = in.readInt();
            if (header >>> 8 != HEADER >>> 8) {
                throw new CommandRejectedException("this is no command of SharedState; another program writes to its"
                        + " group. Give one of them another group");
            }
            int kind = header == HEADER ? in.readUnsignedByte() : 0;
            Request request = read(in, kind);
            if (request == null) {
                throw new IllegalStateException("a newer release has written a command of format " + (header & 0xff)
                        + " and kind " + kind + "; upgrade this node");
            }
            if (in.read() >= 0) {
                throw new CommandRejectedException("the command has more bytes than kind " + kind + " needs");
            }
            return request;
        } catch (IOException e) {
            throw new CommandRejectedException("the command of " + length + " bytes is damaged");
        }
    }

    private static @Nullable Request read(DataInputStream in, int kind) throws IOException {
        return switch (kind) {
            case Request.Set.KIND ->
                new Request.Set(
                        in.readUTF(),
                        in.readUTF(),
                        condition(in),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean() ? rest(in) : null);
            case Request.Add.KIND -> new Request.Add(in.readUTF(), in.readLong());
            case Request.Reset.KIND -> new Request.Reset(in.readUTF(), in.readLong());
            case Request.Lock.KIND ->
                new Request.Lock(in.readUTF(), in.readUTF(), readId(in), in.readLong(), in.readBoolean());
            case Request.Unlock.KIND -> new Request.Unlock(in.readUTF(), readId(in), in.readLong());
            case Request.Alive.KIND -> new Request.Alive(readId(in));
            case Request.Gone.KIND -> new Request.Gone(readId(in), in.readLong());
            case Request.Room.KIND -> new Request.Room(in.readUTF(), in.readLong());
            case Request.Expire.KIND -> new Request.Expire(keys(in));
            case Request.Use.KIND -> new Request.Use(in.readLong(), limits(in));
            case Request.Atomic.KIND -> new Request.Atomic(Batch.read(in));
            case Request.Cached.KIND -> cached(in);
            case Request.Sharers.KIND -> new Request.Sharers(in.readUTF(), in.readLong());
            case Request.UseBursts.KIND -> new Request.UseBursts(BurstReport.read(in));
            default -> null;
        };
    }

    private static Request.Cached cached(DataInputStream in) throws IOException {
        List<Request.CacheSize> sizes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            Request.CacheSize size = new Request.CacheSize(in.readUTF(), in.readLong());
            if (size.bytes() < 1) {
                throw new IOException("impossible size " + size);
            }
            sizes.add(size);
        }
        int kind = in.readUnsignedByte();
        Request change = kind == Request.Set.KIND || kind == Request.Atomic.KIND ? read(in, kind) : null;
        if (change == null) {
            throw new IOException("a request of kind " + kind + " stores nothing in a cache");
        }
        return new Request.Cached(List.copyOf(sizes), change);
    }

    private static byte[] rest(DataInputStream in) throws IOException {
        byte[] rest = new byte[in.available()];
        in.readFully(rest);
        return rest;
    }

    private static List<Request.Key> keys(DataInputStream in) throws IOException {
        List<Request.Key> keys = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            keys.add(new Request.Key(in.readUTF(), in.readUTF()));
        }
        return List.copyOf(keys);
    }

    private static List<Request.Used> limits(DataInputStream in) throws IOException {
        List<Request.Used> limits = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            Request.Used used = new Request.Used(in.readUTF(), in.readLong(), in.readLong(), in.readLong());
            if (used.permits() < 1 || used.perNanos() < 1 || used.count() < 0) {
                throw new IOException("impossible limit " + used);
            }
            limits.add(used);
        }
        return List.copyOf(limits);
    }

    private static Request.Condition condition(DataInputStream in) throws IOException {
        int number = in.readUnsignedByte();
        if (number >= CONDITIONS.size()) {
            throw new IOException("unknown condition " + number);
        }
        return CONDITIONS.get(number);
    }
}
