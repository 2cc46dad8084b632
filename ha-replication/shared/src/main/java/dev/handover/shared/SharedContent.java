package dev.handover.shared;

import dev.handover.CommandRejectedException;
import dev.handover.shared.LockTable.LockState;
import dev.handover.shared.LockTable.Process;
import dev.handover.shared.internal.inspection.Inspectable;
import dev.handover.shared.internal.inspection.Item;
import dev.handover.shared.internal.inspection.Question;
import dev.handover.shared.internal.locks.JobLocks;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The whole shared state at one moment. Changes return a new object.
 *
 * @param maps entries by name of the map and key
 * @param bytes estimated size of the entries of all maps that are not caches
 * @param room how many bytes of entries each node can hold, by its name; see {@link Quota}
 * @param limits rate limits that are in use
 */
record SharedContent(
        Trie<Table> maps,
        long bytes,
        Trie<Long> counters,
        LockTable lockTable,
        Trie<Long> room,
        LimitTable limits,
        Caches caches)
        implements Inspectable {
    /** An empty state whose hash function is not random, for tests. */
    static final SharedContent EMPTY = emptyLike(Trie.empty());

    /** Estimated memory for an entry besides its key and value. */
    private static final int OVERHEAD = 100;

    /**
     * @param version index of the command that has written it
     * @param dueMillis when its time to live ends, in log time; {@link Trie.Timed#NEVER} if it has none
     */
    record Entry(byte[] value, long version, long dueMillis) implements Trie.Timed {
        /** Returns the end of a time to live that begins at this time. One that is not above 0 has no end. */
        static long due(long millis, long liveMillis) {
            return liveMillis <= 0 || liveMillis > NEVER - millis ? NEVER : millis + liveMillis;
        }
    }

    /**
     * A map that has entries.
     *
     * @param bytes estimated size of the entries
     */
    record Table(Trie<Entry> entries, long bytes) implements Trie.Timed {
        @Override
        public long dueMillis() {
            return entries.dueMillis();
        }
    }

    /** Returns an empty state. All its maps, also those that are added later, use this hash function. */
    static SharedContent empty(KeyHash hash) {
        return emptyLike(Trie.empty(hash));
    }

    /** Returns an empty state with the same hash function. */
    SharedContent cleared() {
        return emptyLike(maps);
    }

    private static SharedContent emptyLike(Trie<?> model) {
        LimitTable none = new LimitTable(model.cleared(), new KeyedLimits(model.cleared(), 0), 0, 0);
        LockTable unlocked = new LockTable(model.cleared(), 0, model.cleared());
        return new SharedContent(
                model.cleared(), 0, model.cleared(), unlocked, model.cleared(), none, new Caches(0, model.cleared()));
    }

    Trie<Entry> map(String name) {
        Table table = maps.get(name);
        return table == null ? Trie.empty() : table.entries;
    }

    /** Returns the entry; null if there is none, or its time to live has ended at this time. */
    @Nullable
    Entry living(String name, String key, long millis) {
        Entry entry = map(name).get(key);
        return entry == null || entry.dueMillis <= millis ? null : entry;
    }

    /** Returns whether this map is the lock of a job that runs. */
    boolean isHeldByJob(String name) {
        boolean[] isHeld = {false};
        map(name).forEach((key, entry) -> isHeld[0] |= JobLocks.isHeldBy(name, key));
        return isHeld[0];
    }

    long bytesOf(String map) {
        Table table = maps.get(map);
        return table == null ? 0 : table.bytes;
    }

    long counter(String name) {
        Long value = counters.get(name);
        return value == null ? 0 : value;
    }

    long counterBytes() {
        return counters.bytes(OVERHEAD);
    }

    long lockBytes() {
        return locks().bytes(3 * OVERHEAD);
    }

    long limitBytes() {
        return limits.all().bytes(OVERHEAD);
    }

    /** Returns the estimated size of everything but the entries of maps. */
    long otherBytes() {
        return maps.bytes(2 * OVERHEAD)
                + counterBytes()
                + lockBytes()
                + limitBytes()
                + limits.keyed().bytes();
    }

    /** Returns how many bytes the maps may have: the least of what the nodes have announced. */
    long limit() {
        long[] least = {Long.MAX_VALUE};
        room.forEach((node, most) -> least[0] = Math.min(least[0], most));
        return least[0];
    }

    /** Returns how many bytes the caches may have. */
    long cacheRoom() {
        return caches.room(room, bytes);
    }

    static long size(String key, byte @Nullable [] value) {
        return value == null ? 0 : OVERHEAD + 2L * key.length() + value.length;
    }

    /** Sets an entry, or removes it if the value is null. */
    SharedContent with(String name, String key, @Nullable Entry entry) {
        Table known = maps.get(name);
        Table table = known == null ? new Table(maps.cleared(), 0) : known;
        Entry before = table.entries.get(key);
        Trie<Entry> changed = entry == null ? table.entries.remove(key) : table.entries.put(key, entry);
        long more = size(key, entry == null ? null : entry.value) - size(key, before == null ? null : before.value);
        if (Caches.isCache(name)) {
            more += (long) Caches.ORDER_BYTES * (changed.size() - table.entries.size());
        }
        Trie<Table> next =
                changed.size() == 0 ? maps.remove(name) : maps.put(name, new Table(changed, table.bytes + more));
        return withMaps(next, name, more);
    }

    /** Returns the state after the map with this name has grown by this number of bytes. */
    private SharedContent withMaps(Trie<Table> next, String name, long more) {
        return Caches.isCache(name)
                ? new SharedContent(next, bytes, counters, lockTable, room, limits, caches.plus(more))
                : new SharedContent(next, bytes + more, counters, lockTable, room, limits, caches);
    }

    /** Removes the entry if its time to live has ended. */
    SharedContent expired(String name, String key, long millis) {
        Entry entry = maps.dueMillis() > millis ? null : map(name).get(key);
        return entry == null || entry.dueMillis > millis ? this : with(name, key, null);
    }

    /** Removes all entries of a map, in a time that does not depend on their number. */
    SharedContent withoutMap(String name) {
        Table table = maps.get(name);
        return table == null ? this : withMaps(maps.remove(name), name, -table.bytes);
    }

    /** Adds to a counter. Throws a {@link CommandRejectedException} if it would overflow. */
    SharedContent added(String name, long delta) {
        long value = counter(name);
        if (delta > 0 ? value > Long.MAX_VALUE - delta : value < Long.MIN_VALUE - delta) {
            throw new CommandRejectedException("counter '" + name + "' is " + value + ", to which " + delta
                    + " cannot be added: the result would not fit into 64 bits");
        }
        return withCounter(name, value + delta);
    }

    /** Sets a counter. One that is 0 takes no memory. */
    SharedContent withCounter(String name, long value) {
        Trie<Long> next = value == 0 ? counters.remove(name) : counters.put(name, value);
        return new SharedContent(maps, bytes, next, lockTable, room, limits, caches);
    }

    SharedContent withRoom(String node, long most) {
        boolean withdrawn = most == Request.Room.WITHDRAWN;
        Trie<Long> next = withdrawn ? room.remove(node) : room.put(node, most);
        Caches left = withdrawn ? caches.withSharers(node, 1) : caches;
        return new SharedContent(maps, bytes, counters, lockTable, next, limits, left);
    }

    SharedContent withSharers(String node, long states) {
        Caches next = caches.withSharers(node, states);
        return new SharedContent(maps, bytes, counters, lockTable, room, limits, next);
    }

    SharedContent withLocks(LockTable next) {
        return next == lockTable ? this : new SharedContent(maps, bytes, counters, next, room, limits, caches);
    }

    Trie<LockState> locks() {
        return lockTable.all();
    }

    Trie<Process> processes() {
        return lockTable.processes();
    }

    SharedContent withLimits(LimitTable next) {
        return new SharedContent(maps, bytes, counters, lockTable, room, next, caches);
    }

    // ---- for operators

    @Override
    public void forEachName(Question question, Consumer<String> consumer) {
        Trie<?> all =
                switch (question.subject()) {
                    case MAPS -> maps;
                    case ENTRIES, VALUE, REMOVAL, CLEARING -> map(question.map());
                    case COUNTERS -> counters;
                    case LOCKS -> locks();
                };
        all.forEach((name, value) -> consumer.accept(name));
    }

    @Override
    public @Nullable Item item(Question question, String name, long millis) {
        return switch (question.subject()) {
            case MAPS -> {
                Table table = maps.get(name);
                yield table == null ? null : new Item.MapSize(name, table.entries.size(), table.bytes);
            }
            case ENTRIES, VALUE, REMOVAL, CLEARING -> {
                Entry entry = living(question.map(), name, millis);
                yield entry == null
                        ? null
                        : new Item.Entry(name, entry.version, entry.dueMillis, entry.value.length, entry.value);
            }
            case COUNTERS -> new Item.Counter(name, counter(name));
            case LOCKS -> {
                LockState lock = locks().get(name);
                yield lock == null ? null : lockTable.describe(name, lock);
            }
        };
    }
}
