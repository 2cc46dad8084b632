package dev.handover.spring.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SharedAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The recently evicted {@linkplain Key.Opaque opaque keys}. They share one stamp, so a delayed put looks here whether
 * an eviction was of its own key. All caches record theirs in one further cache, which drops the oldest first. So
 * nothing is missing after a record that is still there. Any thread.
 *
 * <pre>
 * prefix of the cache, id = number of keys i32
 * id, index               = encoded key
 * </pre>
 *
 * Keys are entries of their own, because one that exceeds the room of all caches is dropped out of order. A missing key
 * stands for any.
 */
final class EvictedKeys {
    private static final Logger LOG = Loggers.of(EvictedKeys.class);
    private static final String NAME = "handover.evicted-keys";
    private static final long BYTES = 2 << 20;
    /** Keeps a command with many keys below the limit of its size. */
    private static final int MAX_BYTES_IN_A_COMMAND = 128 << 10;
    /** The name of the record that is written into an empty cache. */
    private static final String FIRST = "first";

    /** The place of a record. */
    record Position(long version, String name) {
        static final Position START = new Position(0, FIRST);
    }

    private final SharedAccess access;
    private final SharedMap<String, byte[]> records;
    private final String prefix;
    private final Codec<Object> codec;
    private final Runnable update;

    // Guarded by this.
    private final Map<String, Position> byName = new HashMap<>();
    private final NavigableSet<Position> byAge =
            new TreeSet<>(Comparator.comparingLong(Position::version).thenComparing(Position::name));

    EvictedKeys(SharedState shared, String prefix, Codec<Object> codec) {
        this.prefix = prefix;
        this.codec = codec;
        access = shared.internals();
        records = shared.cache(NAME, EntryFormat.BYTES, BYTES);
        update = access.follow(records, this::changed);
    }

    private void changed(String name, byte @Nullable [] key, long version) {
        Position now = new Position(version, name);
        Position before = key == null ? byName.remove(name) : byName.put(name, now);
        if (before != null) {
            byAge.remove(before);
        }
        if (key != null) {
            byAge.add(now);
        }
    }

    /** Returns the position of the newest record in this instance's copy. */
    synchronized Position end() {
        update.run();
        return byAge.isEmpty() ? Position.START : byAge.last();
    }

    /** Lets a transaction record its keys. */
    void add(SharedTransaction eviction, List<Key.Opaque> keys, byte[] stamp) {
        if (end().equals(Position.START)) {
            records.putIfAbsent(FIRST, new byte[0]);
        }
        String id = HexFormat.of().formatHex(stamp);
        eviction.put(
                records,
                prefix + id,
                ByteBuffer.allocate(Integer.BYTES).putInt(keys.size()).array());
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i).encoded();
            if (key != null && key.length <= MAX_BYTES_IN_A_COMMAND / keys.size()) {
                eviction.put(records, id + i, key);
            }
        }
    }

    /** Returns false only if this instance's copy shows that the key was not evicted after a position. */
    boolean mayContain(Key.Opaque key, Position since) {
        List<Position> later;
        synchronized (this) {
            update.run();
            if (since.equals(Position.START) ? !byName.containsKey(FIRST) : !byAge.contains(since)) {
                return true;
            }
            later = List.copyOf(byAge.tailSet(since, false));
        }
        return later.stream().anyMatch(one -> one.name.startsWith(prefix) && mayEvict(one.name, key));
    }

    private boolean mayEvict(String name, Key.Opaque key) {
        byte[] count = access.peek(records, name);
        String id = name.substring(name.lastIndexOf('/') + 1);
        return count == null
                || IntStream.range(0, ByteBuffer.wrap(count).getInt())
                        .anyMatch(i -> mayEqual(key, access.peek(records, id + i)));
    }

    private boolean mayEqual(Key.Opaque key, byte @Nullable [] evicted) {
        try {
            return evicted == null || key.mayEqual(new Key.Opaque(codec.decode(evicted.clone())));

        } catch (IOException | RuntimeException e) {
            LOG.debug("An evicted key of another release cannot be read, so a delayed put is dropped", e);
            return true;
        }
    }
}
