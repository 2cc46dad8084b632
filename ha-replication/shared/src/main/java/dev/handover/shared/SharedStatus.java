package dev.handover.shared;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * What a {@link SharedState} has at one moment, according to this instance's copy. The lists are ordered by name and
 * have at most {@link #MOST_ITEMS} items; the totals count all. Later releases may add components.
 *
 * @param group the group that keeps the state
 * @param bytes estimated memory for all maps, counters, locks and limits. Caches do not count, because they give way
 * @param room how large {@code bytes} may become on the instance with the least free memory. {@link Long#MAX_VALUE} if
 *     no instance has announced its memory yet
 * @param totalMaps number of maps that have entries
 * @param totalCounters number of counters that are not 0
 * @param totalLocks number of locks that have an owner
 * @param totalLimits number of rate limits that were used during the last minute. All keys of a limit count as one
 */
public record SharedStatus(
        GroupId group,
        long bytes,
        long room,
        int totalMaps,
        List<MapStatus> maps,
        int totalCounters,
        List<CounterStatus> counters,
        int totalLocks,
        List<LockStatus> locks,
        int totalLimits,
        List<LimitStatus> limits) {
    /** How many items each list has at most. */
    public static final int MOST_ITEMS = 1000;

    /**
     * A map that has entries. The name of a cache begins with {@code handover.cache/}.
     *
     * @param bytes estimated memory for them
     */
    public record MapStatus(String name, int entries, long bytes) {}

    /** A counter that is not 0. */
    public record CounterStatus(String name, long value) {}

    /**
     * A lock that has an owner.
     *
     * @param owner the node on which it was obtained
     * @param since when the owner got it, by the clock of the leader
     * @param waiting number of calls that wait for it, on all instances
     * @param token the owner's fencing token
     */
    public record LockStatus(String name, NodeId owner, Instant since, int waiting, long token) {}

    /**
     * A rate limit, or all its keys together. Later releases may add components.
     *
     * @param permits how many calls all instances may make together in each {@code per}
     * @param keys number of keys that lack permits; 0 for a limit without keys
     */
    public record LimitStatus(String name, long permits, Duration per, int keys) {}

    /**
     * Looks at no more than {@code visits} names of each kind.
     *
     * @param capacity how many bytes this process can hold
     */
    static SharedStatus of(GroupId group, SharedContent content, long capacity, int visits) {
        long least = content.limit();
        Trie<LockTable.LockState> locks = withoutTurns(content.locks(), visits);
        return new SharedStatus(
                group,
                content.bytes() + content.otherBytes(),
                least == Long.MAX_VALUE ? least : Math.max(0, Math.min(least + content.otherBytes(), capacity)),
                content.maps().size(),
                first(
                        content.maps(),
                        visits,
                        (name, map) -> new MapStatus(name, map.entries().size(), map.bytes())),
                content.counters().size(),
                first(content.counters(), visits, CounterStatus::new),
                locks.size(),
                first(
                        locks,
                        visits,
                        (name, lock) -> new LockStatus(
                                name,
                                NodeId.of(content.lockTable().ownerOf(lock)),
                                Instant.ofEpochMilli(lock.sinceMillis()),
                                lock.waiting().size(),
                                lock.token())),
                content.limits().all().size() + content.limits().keyed().all().size(),
                limits(content.limits(), visits));
    }

    private static List<LimitStatus> limits(LimitTable limits, int visits) {
        List<LimitStatus> plain = first(
                limits.all(),
                visits,
                (name, limit) -> new LimitStatus(name, limit.permits(), Duration.ofNanos(limit.perNanos()), 0));
        List<LimitStatus> keyed = first(
                limits.keyed().all(),
                visits,
                (name, limit) -> new LimitStatus(
                        name,
                        limit.permits(),
                        Duration.ofNanos(limit.perNanos()),
                        limit.debts().size()));
        return Stream.concat(plain.stream(), keyed.stream())
                .sorted(Comparator.comparing(LimitStatus::name))
                .limit(MOST_ITEMS)
                .toList();
    }

    /** Leaves out the locks by which calls of {@link SharedMap#compute} take turns. */
    private static Trie<LockTable.LockState> withoutTurns(Trie<LockTable.LockState> locks, int visits) {
        List<String> turns = new ArrayList<>();
        int[] left = {visits};
        locks.forEachWhile((name, lock) -> {
            if (name.startsWith(Updates.TURN_PREFIX)) {
                turns.add(name);
            }
            return --left[0] > 0;
        });
        Trie<LockTable.LockState> rest = locks;
        for (String name : turns) {
            rest = rest.remove(name);
        }
        return rest;
    }

    /** Returns the first items by name, of those that it has looked at. */
    private static <V, T> List<T> first(Trie<V> all, int visits, BiFunction<String, V, T> item) {
        TreeMap<String, V> first = new TreeMap<>();
        int[] left = {visits};
        all.forEachWhile((name, value) -> {
            if (first.size() < MOST_ITEMS) {
                first.put(name, value);
            } else if (name.compareTo(first.lastKey()) < 0) {
                first.pollLastEntry();
                first.put(name, value);
            }
            return --left[0] > 0;
        });
        return first.entrySet().stream()
                .map(one -> item.apply(one.getKey(), one.getValue()))
                .toList();
    }
}
