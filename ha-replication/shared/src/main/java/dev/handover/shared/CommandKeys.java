package dev.handover.shared;

import dev.handover.replication.internal.OwnCopy;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * Hashes of entries and counters, by which a read under a lease need not wait for the commands of other keys. They are
 * taken from the bytes of {@link RequestCodec} in place, because each replica's event loop does so for each command.
 * Naming too few keys gives stale reads, so an unknown kind changes all.
 */
final class CommandKeys {

    private CommandKeys() {}

    /** Returns the key for reading an entry. Those of caches have none, because any command may evict them. */
    static int ofEntry(String map, String key) {
        return Caches.isCache(map) ? OwnCopy.ALL_KEYS : ofNamed(map, key);
    }

    /** Returns the key of the commands that name an entry. The clearing of a cache names its entry "". */
    static int ofNamed(String map, String key) {
        return of(map.hashCode(), key.hashCode());
    }

    static int ofCounter(String name) {
        return of(0, name.hashCode());
    }

    private static int of(int map, int key) {
        return (map * 0x9E3779B1 + key) & Integer.MAX_VALUE;
    }

    /** Implements {@link OwnCopy.Keys#keysOf}. */
    static void ofCommand(byte[] command, int offset, int length, IntConsumer changed) {
        ByteBuffer in = ByteBuffer.wrap(command, offset, length);
        try {
            int kind = in.getInt() == RequestCodec.HEADER ? in.get() : 0;
            if (kind == Request.Cached.KIND) {
                for (int left = in.getInt(); left > 0; left--) {
                    skipText(in);
                    skip(in, Long.BYTES);
                }
                kind = in.get();
            }
            ofRequest(kind, in, changed);
        } catch (BufferUnderflowException damaged) { // the state machine reports it
            changed.accept(OwnCopy.ALL_KEYS);
        }
    }

    private static void ofRequest(int kind, ByteBuffer in, IntConsumer changed) {
        switch (kind) {
            case Request.Set.KIND -> changed.accept(entry(in));
            case Request.Add.KIND, Request.Reset.KIND -> changed.accept(of(0, hash(in)));
            case Request.Atomic.KIND -> ofBatch(in, changed);
            case Request.Expire.KIND -> {
                for (int left = in.getInt(); left > 0; left--) {
                    changed.accept(entry(in));
                }
            }
            case Request.Lock.KIND,
                    Request.Unlock.KIND,
                    Request.Alive.KIND,
                    Request.Gone.KIND,
                    Request.Room.KIND,
                    Request.Use.KIND,
                    Request.UseBursts.KIND,
                    Request.Sharers.KIND -> {}
            default -> changed.accept(OwnCopy.ALL_KEYS);
        }
    }

    private static void ofBatch(ByteBuffer in, IntConsumer changed) {
        for (int checks = in.getInt(); checks > 0; checks--) {
            changed.accept(entry(in)); // a condition can show its caller that the entry has expired
            skip(in, Long.BYTES);
        }
        for (int left = in.getInt(); left > 0; left--) {
            int kind = in.get();
            if (kind == Batch.PUT) {
                changed.accept(entry(in));
                skip(in, Long.BYTES);
                skip(in, in.getInt());
            } else if (kind == Batch.REMOVE) {
                changed.accept(entry(in));
            } else if (kind == Batch.ADD) {
                changed.accept(of(0, hash(in)));
                skip(in, Long.BYTES);
            } else if (kind == Batch.CLEAR && namesCache(in.duplicate())) {
                changed.accept(of(hash(in), 0));
            } else {
                changed.accept(OwnCopy.ALL_KEYS);
                return;
            }
        }
    }

    private static boolean namesCache(ByteBuffer in) {
        boolean matches = in.getChar() >= Caches.PREFIX.length();
        for (int i = 0; matches && i < Caches.PREFIX.length(); i++) {
            matches = in.get() == Caches.PREFIX.charAt(i);
        }
        return matches;
    }

    private static int entry(ByteBuffer in) {
        return of(hash(in), hash(in));
    }

    /** Returns the {@link String#hashCode} of a text in modified UTF-8, which has one to three bytes for each char. */
    private static int hash(ByteBuffer in) {
        int length = in.getChar();
        int hash = 0;
        for (int end = in.position() + length; in.position() < end; ) {
            int next = in.get() & 0xff;
            if (next >= 0xe0) {
                next = (next & 0x0f) << 12 | (in.get() & 0x3f) << 6 | (in.get() & 0x3f);
            } else if (next >= 0x80) {
                next = (next & 0x1f) << 6 | (in.get() & 0x3f);
            }
            hash = 31 * hash + next;
        }
        return hash;
    }

    private static void skipText(ByteBuffer in) {
        skip(in, in.getChar());
    }

    private static void skip(ByteBuffer in, int bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + bytes);
    }
}
