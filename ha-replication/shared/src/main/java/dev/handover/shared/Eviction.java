package dev.handover.shared;

import dev.handover.shared.Request.CacheSize;
import dev.handover.shared.SharedContent.Entry;
import dev.handover.shared.SharedContent.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Removes entries of caches after each command, until each written cache fits the size in the command, and all fit the
 * room that is left. For room, the largest cache gives way. Within a cache, expired entries go first, then those that
 * were written longest ago.
 *
 * <p>The sorted sets are derived from the content alone, and break all ties by name. So all replicas evict the same
 * entries, whatever their hash functions are and wherever they began with a snapshot. Used by the thread that applies
 * commands.
 */
final class Eviction {
    /** How many entries a command evicts beyond the bytes that it has added, so that none stalls the node. */
    static final int MAX_EXTRA = 1000;

    private record Slot(String key, long version, long dueMillis) {
        static final Comparator<Slot> BY_AGE =
                Comparator.comparingLong(Slot::version).thenComparing(Slot::key);
        static final Comparator<Slot> BY_END =
                Comparator.comparingLong(Slot::dueMillis).thenComparing(Slot::key);
    }

    /** The entries of one cache in the order of eviction. */
    private static final class Order {
        final String name;
        final TreeSet<Slot> byAge = new TreeSet<>(Slot.BY_AGE);
        final TreeSet<Slot> byEnd = new TreeSet<>(Slot.BY_END);
        long bytes;

        Order(String name) {
            this.name = name;
        }

        void replace(String key, @Nullable Entry before, @Nullable Entry after) {
            if (before != null) {
                Slot slot = new Slot(key, before.version(), before.dueMillis());
                byAge.remove(slot);
                byEnd.remove(slot);
            }
            if (after != null) {
                Slot slot = new Slot(key, after.version(), after.dueMillis());
                byAge.add(slot);
                if (slot.dueMillis != Trie.Timed.NEVER) {
                    byEnd.add(slot);
                }
            }
        }

        String next(long millis) {
            return (!byEnd.isEmpty() && byEnd.first().dueMillis <= millis ? byEnd : byAge).first().key;
        }
    }

    /** An entry that the present command has set. */
    private record Written(String cache, String key, long bytes) {}

    private final Map<String, Order> orders = new HashMap<>();
    private final TreeSet<Order> bySize =
            new TreeSet<>(Comparator.<Order>comparingLong(order -> -order.bytes).thenComparing(order -> order.name));
    /** The maps that the orders describe. */
    private Trie<Table> ordered = Trie.empty();

    private volatile boolean behind;

    /** Returns whether the caches still exceed their room, so that further commands are needed. Any thread. */
    boolean isBehind() {
        return behind;
    }

    /** Takes over the state of a snapshot. */
    void restore(SharedContent content) {
        orders.clear();
        bySize.clear();
        ordered = Trie.empty();
        follow(content, 0);
        behind = content.caches().bytes() > content.cacheRoom();
    }

    /**
     * Returns the state after a command without the entries that have to go.
     *
     * @param sizes of the caches that the command has written
     */
    SharedContent evict(SharedContent before, SharedContent after, List<CacheSize> sizes, long index, long millis) {
        if (after.caches().bytes() == 0 && orders.isEmpty()) {
            ordered = after.maps();
            return after;
        }
        Round round = new Round(after, Math.max(0, after.bytes() - before.bytes()), millis);
        long room = after.cacheRoom();
        Map<String, Long> most = new HashMap<>();
        sizes.forEach(size -> most.put(size.cache(), size.bytes()));
        for (Written entry : follow(after, index)) {
            round.owed += entry.bytes;
            if (entry.bytes > Math.min(room, most.getOrDefault(entry.cache, room))) {
                round.remove(Objects.requireNonNull(orders.get(entry.cache)), entry.key); // instead of all others
            }
        }
        for (CacheSize size : sizes) {
            Order order = orders.get(size.cache());
            while (order != null && order.bytes > size.bytes() && round.mayContinue()) {
                round.removeNext(order);
            }
        }
        while (round.content.caches().bytes() > room && round.mayContinue()) {
            round.removeNext(bySize.first());
        }
        ordered = round.content.maps();
        behind = round.content.caches().bytes() > room;
        return round.content;
    }

    /** Brings the orders up to date. Returns the entries with this version, in an order that must decide nothing. */
    private List<Written> follow(SharedContent content, long version) {
        List<Written> written = new ArrayList<>();
        content.maps().differences(ordered, (name, old, table) -> {
            if (Caches.isCache(name)) {
                Order order = orders.computeIfAbsent(name, Order::new);
                if (table != null) {
                    table.entries().differences(old == null ? Trie.empty() : old.entries(), (key, before, after) -> {
                        order.replace(key, before, after);
                        if (after != null && after.version() == version) {
                            written.add(new Written(
                                    name, key, SharedContent.size(key, after.value()) + Caches.ORDER_BYTES));
                        }
                    });
                }
                resize(order, table);
            }
        });
        ordered = content.maps();
        return written;
    }

    private void resize(Order order, @Nullable Table table) {
        bySize.remove(order);
        order.bytes = table == null ? 0 : table.bytes();
        if (table == null) {
            orders.remove(order.name);
        } else {
            bySize.add(order);
        }
    }

    /** The evictions of one command. */
    private final class Round {
        private final long millis;
        private int extra = MAX_EXTRA;
        SharedContent content;
        /** The bytes that the command has added, less those that were evicted. */
        long owed;

        Round(SharedContent content, long owed, long millis) {
            this.content = content;
            this.owed = owed;
            this.millis = millis;
        }

        boolean mayContinue() {
            return owed > 0 || extra > 0;
        }

        void removeNext(Order order) {
            if (owed <= 0) {
                extra--;
            }
            remove(order, order.next(millis));
        }

        void remove(Order order, String key) {
            order.replace(key, content.map(order.name).get(key), null);
            owed -= content.caches().bytes();
            content = content.with(order.name, key, null);
            owed += content.caches().bytes();
            resize(order, content.maps().get(order.name));
        }
    }
}
