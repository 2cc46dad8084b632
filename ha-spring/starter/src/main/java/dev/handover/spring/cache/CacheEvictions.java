package dev.handover.spring.cache;

import dev.handover.Configuration;
import dev.handover.HandoverException;
import dev.handover.OutcomeUnknownException;
import dev.handover.internal.Environment;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.internal.cachecalls.EventLoops;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The evictions of one cache. Each leaves a random stamp in a cache of its own, so that a put which was delayed can see
 * that it is too late. One that fails is repeated in the background. This
 * instance misses the key meanwhile. All {@linkplain Key.Opaque opaque keys} share one stamp, and are recorded
 * in {@link EvictedKeys}. Any thread.
 */
final class CacheEvictions {
    /** Beyond this many keys, the whole cache is cleared instead. */
    static final int MAX_PENDING = 10_000;

    private static final String STAMPS = "handover.evictions";

    private static final int MAX_IN_A_COMMAND = 128;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Environment environment;
    private final SharedState shared;
    private final SharedAccess access;
    private final String name;
    private final SharedMap<String, byte[]> map;
    private final SharedMap<String, byte[]> stamps;
    /** The key of the stamp of {@link #clear}, with which the others begin. */
    private final String prefix;

    private final StampTrimmer trimmer;
    private final KeyIndex index;
    private final EvictedKeys evictedKeys;
    private final FailureLog log;
    private final Executor thread;
    /** Each request has its own object, so that one which arrives during a command is not taken for done. */
    private final Map<Key, Object> pending = new ConcurrentHashMap<>();

    private final AtomicReference<@Nullable Object> pendingClear = new AtomicReference<>();
    private final AtomicBoolean isDraining = new AtomicBoolean();
    /** Why the last eviction has failed; null once one in the background has succeeded. */
    private volatile @Nullable HandoverException outage;

    CacheEvictions(
            Environment environment,
            SharedState shared,
            String name,
            SharedMap<String, byte[]> map,
            Codec<Object> codec) {
        this.environment = environment;
        this.shared = shared;
        this.name = name;
        this.map = map;
        access = shared.internals();
        stamps = stampsOf(shared);
        trimmer = new StampTrimmer(shared, stamps);
        prefix = name + "/";
        index = new KeyIndex(access, map, stamps, prefix, codec);
        evictedKeys = new EvictedKeys(shared, prefix, codec);
        log = new FailureLog(environment, name, "other instances may still return a value that was evicted");
        thread = environment.newPool("handover-cache-evictions", 1, Duration.ofSeconds(1));
    }

    /** Returns the value in this instance's copy, however old that is. */
    byte @Nullable [] peek(Key key) {
        String name = find(key);
        return name == null ? null : EntryFormat.value(name, access.peek(map, name));
    }

    /** Returns the value if it needs no confirmation by the leader; otherwise null. */
    byte @Nullable [] peekCurrent(Key key) {
        String name = isPending(key) ? null : find(key);
        return name == null || !access.isCurrent(map, name) ? null : EntryFormat.value(name, access.peek(map, name));
    }

    private @Nullable String find(Key key) {
        return key instanceof Key.Text known ? known.text() : index.find((Key.Opaque) key);
    }

    /** Returns the name under which a storable key is written. */
    String nameOf(Key key) {
        String present = find(key);
        return present != null
                ? present
                : EntryFormat.OPAQUE + CacheKeys.digest(Objects.requireNonNull(((Key.Opaque) key).encoded()));
    }

    private String stampOf(Key key) {
        return prefix + (key instanceof Key.Text known ? known.text() : EntryFormat.OPAQUE);
    }

    /** What this instance's copy had for a key at some moment. Null stands for no entry. */
    record Seen(
            Key key,
            String name,
            byte @Nullable [] entry,
            byte @Nullable [] evicted,
            byte @Nullable [] cleared,
            byte @Nullable [] trimmed,
            EvictedKeys.Position position) {}

    Seen see(Key key) {
        EvictedKeys.Position position = key instanceof Key.Opaque ? evictedKeys.end() : EvictedKeys.Position.START;
        String name = nameOf(key);
        return new Seen(
                key,
                name,
                access.peek(map, name),
                access.peek(stamps, stampOf(key)),
                access.peek(stamps, prefix),
                access.peek(stamps, StampTrimmer.LAST_TRIM),
                position);
    }

    /** Returns what the copy has now if only other keys were written or evicted since; otherwise null. */
    @Nullable
    Seen seeAgain(Seen before) {
        Seen now = see(before.key); // first, so that the records cover all evictions up to its stamps
        boolean isUntouched = now.name.equals(before.name)
                && Arrays.equals(now.entry, before.entry)
                && Arrays.equals(now.trimmed, before.trimmed)
                && Arrays.equals(now.cleared, before.cleared)
                && (before.key instanceof Key.Opaque opaque
                        ? !evictedKeys.mayContain(opaque, before.position)
                        : Arrays.equals(now.evicted, before.evicted));
        return isUntouched ? now : null;
    }

    boolean isUntouched(Seen before) {
        return !isPending(before.key) && seeAgain(before) != null;
    }

    /** Returns a transaction that fails if the key was written or evicted since. */
    SharedTransaction ifStill(Seen seen) {
        SharedTransaction transaction = shared.transaction();
        require(transaction, map, seen.name, seen.entry);
        require(transaction, stamps, stampOf(seen.key), seen.evicted);
        require(transaction, stamps, prefix, seen.cleared);
        require(transaction, stamps, StampTrimmer.LAST_TRIM, seen.trimmed);
        return transaction;
    }

    private static void require(
            SharedTransaction transaction, SharedMap<String, byte[]> in, String key, byte @Nullable [] value) {
        if (value == null) {
            transaction.ifAbsent(in, key);
        } else {
            transaction.ifEquals(in, key, value);
        }
    }

    boolean hasPending() {
        return pendingClear.get() != null || !pending.isEmpty();
    }

    boolean isPending(Key key) {
        return pendingClear.get() != null || pending.containsKey(key);
    }

    // ---- for a caller that waits

    /**
     * Throws at once while evictions fail, if other calls would queue behind this thread's wait for a time-out.
     *
     * @param instead begins the eviction in the background
     */
    void refuseToQueue(Runnable instead) {
        HandoverException known = outage;
        if (known != null && EventLoops.delaysOtherCalls()) {
            instead.run();
            throw new OutcomeUnknownException("cache '" + name + "': the eviction continues in the background, because"
                    + " an earlier one has failed: " + known.getMessage());
        }
    }

    /** Returns a transaction that fails if another such one for this key commits first. Updates this copy. */
    SharedTransaction exclusive(Key key) {
        SharedTransaction transaction = shared.transaction();
        transaction.get(stamps, stampOf(key));
        return key instanceof Key.Opaque ? transaction.put(stamps, stampOf(key), stamp()) : transaction;
    }

    /** Stores the anchor that the entry of an opaque key needs. */
    void beforePut(Key key) {
        if (key instanceof Key.Opaque && access.peek(stamps, index.anchor()) == null) {
            stamps.putIfAbsent(index.anchor(), stamp());
        }
    }

    /** Removes what an opaque key may have under other names. It is not known which of two values is the newer. */
    void afterPut(Key key, String name) {
        access.awaitOwnChanges();
        if (key instanceof Key.Opaque opaque) {
            KeyIndex.Matches matches = index.matches(List.of(opaque));
            if (!matches.equal().equals(List.of(name))) {
                removeEntries(matches.equal());
            }
            removeEntries(matches.doubtful());
        }
    }

    /** Returns whether the key had a value. Throws if it fails, and then continues in the background. */
    boolean evict(Key key) {
        try {
            if (!(key instanceof Key.Text known)) {
                return remove(List.of(key));
            }
            trimmer.trim();
            boolean existed = stampAndRemove(shared.transaction(), known)
                    .ifPresent(map, known.text())
                    .commit();
            if (!existed) {
                stampAndRemove(shared.transaction(), known).commit();
            }
            access.awaitOwnChanges();
            return existed;
        } catch (HandoverException e) {
            outage = e;
            evictLater(key);
            throw e;
        }
    }

    /** Does the same as {@link #evict}, with one command for many keys. */
    void evictAll(List<Key> keys) {
        try {
            remove(keys);
        } catch (HandoverException e) {
            outage = e;
            keys.forEach(this::evictLater);
            throw e;
        }
    }

    /** Throws if it fails, and then continues in the background. */
    void clear() {
        try {
            removeAll();
        } catch (HandoverException e) {
            outage = e;
            clearLater();
            throw e;
        }
    }

    private SharedTransaction stampAndRemove(SharedTransaction transaction, Key.Text key) {
        return transaction.put(stamps, stampOf(key), stamp()).remove(map, key.text());
    }

    /** Returns a transaction after which delayed puts of the key fail, also if its entry is gone by then. */
    SharedTransaction outdating(Key key) {
        trimmer.trim();
        return key instanceof Key.Opaque opaque
                ? stampOpaque(List.of(opaque))
                : shared.transaction().put(stamps, stampOf(key), stamp());
    }

    private SharedTransaction stampOpaque(List<Key.Opaque> keys) {
        byte[] stamp = stamp();
        SharedTransaction eviction = shared.transaction().put(stamps, stampOf(keys.get(0)), stamp);
        evictedKeys.add(eviction, keys, stamp);
        return eviction;
    }

    private static <K extends Key> List<K> only(Class<K> kind, List<Key> keys) {
        return keys.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns whether an opaque key had an entry. */
    private boolean remove(List<Key> keys) {
        inCommands(only(Key.Text.class, keys), this::stampAndRemove);
        List<Key.Opaque> opaque = only(Key.Opaque.class, keys);
        if (opaque.isEmpty()) {
            return false;
        }
        inBatches(opaque, batch -> stampOpaque(batch).commit()); // afterwards, this copy has all earlier puts
        KeyIndex.Matches matches = index.matches(opaque);
        removeEntries(matches.equal());
        removeEntries(matches.doubtful());
        return !matches.equal().isEmpty();
    }

    void removeEntries(List<String> names) {
        inCommands(names, (transaction, name) -> transaction.remove(map, name));
    }

    private <T> void inCommands(List<T> all, BiConsumer<SharedTransaction, T> change) {
        inBatches(all, batch -> {
            SharedTransaction transaction = shared.transaction();
            batch.forEach(one -> change.accept(transaction, one));
            transaction.commit();
        });
    }

    private <T> void inBatches(List<T> all, Consumer<List<T>> command) {
        for (int from = 0; from < all.size(); from += MAX_IN_A_COMMAND) {
            trimmer.trim();
            command.accept(all.subList(from, Math.min(all.size(), from + MAX_IN_A_COMMAND)));
        }
        access.awaitOwnChanges();
    }

    private void removeAll() {
        removeAll(environment, shared, name);
    }

    /** Clears any cache, which this instance need not have opened. */
    static void removeAll(Environment environment, SharedState shared, String name) {
        stampsOf(shared).put(name + "/", stamp(environment));
        shared.internals().awaitClearing(name);
        shared.internals().awaitOwnChanges();
    }

    private static SharedMap<String, byte[]> stampsOf(SharedState shared) {
        return shared.cache(STAMPS, EntryFormat.BYTES, StampTrimmer.MAX_BYTES);
    }

    private byte[] stamp() {
        return stamp(environment);
    }

    private static byte[] stamp(Environment environment) {
        return ByteBuffer.allocate(Long.BYTES + 1)
                .putLong(environment.random().nextLong())
                .array();
    }

    // ---- in the background

    void evictLater(Key key) {
        if (pending.size() >= MAX_PENDING) {
            clearLater();
        } else {
            pending.put(key, new Object());
            beginDraining();
        }
    }

    void clearLater() {
        pendingClear.set(new Object());
        beginDraining();
    }

    private void beginDraining() {
        if (isDraining.compareAndSet(false, true)) {
            thread.execute(this::drain);
        }
    }

    private void drain() {
        isDraining.set(false); // a later request adds a task
        Object clear = pendingClear.get();
        Map<Key, Object> keys = new HashMap<>(pending);
        if (isSettled(clear != null, keys.keySet())) {
            outage = null;
            keys.forEach(pending::remove);
            pendingClear.compareAndSet(clear, null);
        } else {
            environment.timers().after(RETRY_NANOS, TimeUnit.NANOSECONDS, this::beginDraining);
        }
    }

    static boolean followsOtherSite(SharedAccess access) {
        Configuration configuration = access.log().status().configuration();
        return configuration != null && configuration.followsOtherSite();
    }

    /** Returns false if it has to be repeated. A following site gets its evictions from the leading one. */
    private boolean isSettled(boolean clears, Collection<Key> keys) {
        if (followsOtherSite(access)) {
            return true;
        }
        try {
            if (clears) {
                removeAll();
            } else {
                remove(keys.stream().sorted(Comparator.comparing(this::stampOf)).toList());
            }
            return true;
        } catch (RuntimeException e) {
            log.report(e);
            if (e instanceof HandoverException known) {
                outage = known;
                return known.retry() == HandoverException.Retry.NEVER;
            }
            return true;
        }
    }
}
