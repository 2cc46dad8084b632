package dev.handover.spring.cache;

import dev.handover.internal.Environment;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.spring.internal.cachetypes.DeclaredType;
import dev.handover.spring.internal.cachetypes.TypedCache;
import dev.handover.spring.internal.cachetypes.ValueTypes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** One cache of a {@link SharedCacheManager}, or a view of it for one method. */
final class SharedCache implements TypedCache {
    private static final boolean HAS_REACTOR = isPresent("reactor.core.scheduler.Schedulers");
    private static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronization");

    /** A value that is being loaded or stored. Callers on this instance share it. */
    private final class Load {
        final CompletableFuture<@Nullable Object> value = environment.newFuture();
        /** The thread that runs the method, which must not wait for itself; null for a method with a future. */
        final @Nullable Thread loader;

        final CacheEvictions.Seen seen;

        Load(Key id, @Nullable Thread loader) {
            seen = evictions.see(id);
            this.loader = loader;
        }
    }

    private final Environment environment;
    private final String name;
    private final SharedMap<String, byte[]> map;
    private final Codec<Object> codec;
    private final CacheEvictions evictions;
    private final CacheWrites writes;
    private final FailureLog badKeys;
    private final FailureLog badReads;
    /** A put or an eviction removes the load of its key, whose value is then not stored. */
    private final Map<Key, Load> loads;
    /** Whether a method with a future or a publisher uses this cache. Its puts may come from an event loop. */
    private final AtomicBoolean asynchronous;

    private final ValueTypes types;
    private final DeclaredType expected;

    SharedCache(
            Environment environment,
            SharedState shared,
            String name,
            SharedMap<String, byte[]> map,
            Codec<Object> codec,
            @Nullable Duration timeToLive) {
        this.environment = environment;
        this.name = name;
        this.map = map;
        this.codec = codec;
        evictions = new CacheEvictions(environment, shared, name, map, codec);
        writes = new CacheWrites(environment, name, shared.internals(), map, evictions, timeToLive);
        badKeys = new FailureLog(environment, name, "a call bypasses the cache");
        badReads = new FailureLog(environment, name, "a value cannot be read, which counts as a miss");
        loads = new ConcurrentHashMap<>();
        asynchronous = new AtomicBoolean();
        types = new ValueTypes();
        expected = DeclaredType.ANY;
    }

    private SharedCache(SharedCache cache, DeclaredType expected) {
        this.expected = expected;
        environment = cache.environment;
        name = cache.name;
        map = cache.map;
        codec = cache.codec;
        evictions = cache.evictions;
        writes = cache.writes;
        badKeys = cache.badKeys;
        badReads = cache.badReads;
        loads = cache.loads;
        asynchronous = cache.asynchronous;
        types = cache.types;
    }

    @Override
    public Cache expecting(DeclaredType type) {
        return new SharedCache(this, type);
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, SharedCache.class.getClassLoader());
    }

    private static boolean mustNotWait() {
        return HAS_REACTOR && Schedulers.isInNonBlockingThread();
    }

    /** Returns null if this thread has no transaction that can write. */
    private @Nullable CacheTransaction transaction() {
        return HAS_TRANSACTIONS ? CacheTransaction.join(writes, evictions) : null;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Object getNativeCache() {
        return map;
    }

    // ---- keys and values

    /** Returns null for a key that equals no stored one. */
    private @Nullable Key keyOf(Object key) {
        try {
            return CacheKeys.of(key);
        } catch (IllegalArgumentException e) {
            badKeys.report(e);
            return null;
        }
    }

    /** Does the same as {@link #keyOf}, and makes the key storable if that is possible. */
    private @Nullable Key keyToWrite(Object key) {
        Key id = keyOf(key);
        try {
            return id == null ? null : storable(id);
        } catch (IllegalArgumentException e) {
            badKeys.report(e);
            return id;
        }
    }

    private Key storable(Key id) {
        if (id instanceof Key.Opaque opaque) {
            try {
                return opaque.storable(codec);
            } catch (IOException | RuntimeException e) {
                throw CacheKeys.refusal(opaque.object().getClass(), String.valueOf(e.getMessage()));
            }
        } else if (id instanceof Key.Text known && known.subclass() != null) {
            throw CacheKeys.refusal(known.subclass(), "its equals may differ from that of the JDK's or Spring's type");
        }
        return id;
    }

    private byte[] encode(@Nullable Object value) {
        return EntryFormat.encode(value, codec);
    }

    private @Nullable ValueWrapper decode(byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        try {
            Object value = EntryFormat.decode(bytes, codec);
            types.check(value, expected);
            return new SimpleValueWrapper(value);
        } catch (IOException | RuntimeException e) {
            badReads.report(e);
            return null;
        }
    }

    // ---- reads

    @Override
    public @Nullable ValueWrapper get(Object key) {
        Key id = keyOf(key);
        return id == null || id instanceof Key.Text && !id.isStorable() ? null : read(id);
    }

    private @Nullable ValueWrapper read(Key id) {
        CacheTransaction transaction = HAS_TRANSACTIONS ? CacheTransaction.of(writes) : null;
        if (transaction != null && transaction.hasChanged(id)) {
            return decode(transaction.read(id));
        }
        Load load = loads.get(id);
        if (load != null && load.value.isDone() && !load.value.isCompletedExceptionally()) {
            return new SimpleValueWrapper(load.value.join());
        }
        try {
            return decode(writes.read(id));
        } catch (RuntimeException e) {
            badReads.report(e);
            return null;
        }
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        ValueWrapper present = get(key);
        Object value = present == null ? null : present.get();
        if (value != null && type != null && !type.isInstance(value)) {
            throw new IllegalStateException(
                    "cache '" + name + "': the value is a " + value.getClass().getName() + ", not a " + type.getName());
        }
        return cast(value);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring's interface leaves the type to the caller
    private static <T> @Nullable T cast(@Nullable Object value) {
        return (T) value;
    }

    @Override
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        ValueWrapper hit = get(key);
        if (hit != null) {
            return cast(hit.get());
        }
        Key id = keyToWrite(key);
        if (id == null || !id.isStorable()) {
            return call(key, loader);
        }
        while (true) {
            CacheTransaction transaction = transaction();
            if (transaction != null) { // the value may come from rows that are not committed
                T value = call(key, loader);
                transaction.put(id, writes.encoded(() -> encode(value)));
                return value;
            }
            Load own = new Load(id, Thread.currentThread());
            Load other = loads.putIfAbsent(id, own);
            if (other == null) {
                return load(key, id, loader, own);
            } else if (other.loader == Thread.currentThread() || mustNotWait()) {
                return call(key, loader);
            }
            try {
                return cast(environment.get(other.value));
            } catch (ExecutionException ofOtherCaller) {
                loads.remove(id, other); // that caller gets its exception, and this one tries for itself
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ValueRetrievalException(key, loader, e);
            }
        }
    }

    private <T> @Nullable T load(Object key, Key id, Callable<T> loader, Load own) {
        try {
            ValueWrapper present = read(id); // an earlier load may have ended since the miss
            T value = present == null ? call(key, loader) : cast(present.get());
            own.value.complete(value);
            if (present != null) {
                loads.remove(id, own);
            } else if (mustNotWait()) {
                storeLater(id, value, own, false);
            } else {
                store(id, writes.encoded(() -> encode(value)), own, false);
            }
            return value;
        } catch (RuntimeException | Error e) {
            own.value.completeExceptionally(e);
            loads.remove(id, own);
            throw e;
        }
    }

    private static <T> T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        asynchronous.set(true);
        ValueWrapper present = get(key);
        return present == null ? null : CompletableFuture.completedFuture(present);
    }

    @Override
    @SuppressWarnings("unchecked") // Spring's interface leaves the type to the caller
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        asynchronous.set(true);
        ValueWrapper present = get(key);
        if (present != null) {
            return (CompletableFuture<T>) CompletableFuture.completedFuture(present.get());
        }
        Key id = keyToWrite(key);
        if (id == null || !id.isStorable()) {
            return loader.get();
        }
        Load own = new Load(id, null);
        Load other = loads.putIfAbsent(id, own);
        if (other == null) {
            begin(id, loader, own);
        }
        return (CompletableFuture<T>) (other == null ? own : other).value.copy(); // a caller may cancel its own
    }

    private <T> void begin(Key id, Supplier<CompletableFuture<T>> loader, Load own) {
        CompletableFuture<T> loading;
        try {
            ValueWrapper present = read(id); // an earlier load may have ended since the miss
            if (present != null) {
                loads.remove(id, own);
                own.value.complete(present.get());
                return;
            }
            loading = Objects.requireNonNull(loader.get(), "the loader has returned no future");
        } catch (RuntimeException | Error e) {
            loading = CompletableFuture.failedFuture(e);
        }
        loading.whenComplete((value, failure) -> {
            if (failure != null) {
                loads.remove(id, own);
                own.value.completeExceptionally(failure);
                return;
            }
            try {
                storeLater(id, value, own, false);
            } finally {
                own.value.complete(value);
            }
        });
    }

    // ---- changes

    @Override
    public void put(Object key, @Nullable Object value) {
        Key id = keyToWrite(key);
        if (id == null) {
            return;
        } else if (!id.isStorable()) {
            supersede(id);
            return;
        }
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            loads.remove(id);
            transaction.put(id, writes.encoded(() -> encode(value)));
        } else if (mustNotWait() || asynchronous.get() && writes.read(id) == null && !loads.containsKey(id)) {
            Load own = new Load(id, null);
            own.value.complete(value);
            loads.put(id, own);
            storeLater(id, value, own, true);
        } else {
            loads.remove(id);
            writes.put(id, writes.encoded(() -> encode(value)));
        }
    }

    /** Evicts the entry of an equal key, which a put should have replaced. It waits only if it knows of one. */
    private void supersede(Key id) {
        loads.remove(id);
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.put(id, null);
        } else if (mustNotWait()) {
            evictions.evictLater(id);
        } else {
            writes.supersede(id);
        }
    }

    /** @param mayReplace whether the value may come from a change, and not from a miss */
    private void storeLater(Key id, @Nullable Object value, Load load, boolean mayReplace) {
        byte[] bytes = writes.encoded(() -> encode(value));
        if (bytes == null || !writes.later(bytes, () -> store(id, bytes, load, mayReplace))) {
            if (mayReplace) {
                evictions.evictLater(id);
            }
            loads.remove(id, load);
        }
    }

    private void store(Key id, byte @Nullable [] value, Load load, boolean mayReplace) {
        try {
            if (value != null && loads.get(id) == load) {
                writes.putDelayed(load.seen, value, () -> mayReplace && loads.get(id) == load);
            }
        } finally {
            loads.remove(id, load);
        }
    }

    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        Key id = storable(CacheKeys.of(key));
        byte[] bytes = encode(value);
        loads.remove(id);
        return writes.putIfAbsent(id, bytes, this::decode);
    }

    @Override
    public void evict(Object key) {
        evict(key, false);
    }

    @Override
    public boolean evictIfPresent(Object key) {
        return evict(key, true);
    }

    /** @param reports whether the result counts, which can cost a second command */
    private boolean evict(Object key, boolean reports) {
        Key id = keyToWrite(key);
        if (id == null) {
            return false;
        }
        loads.remove(id);
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.evicted(id);
        }
        if (mustNotWait()) {
            boolean existed = writes.read(id) != null;
            evictions.evictLater(id);
            return existed;
        } else if (reports) {
            return evictions.evict(id);
        }
        evictions.evictAll(List.of(id));
        return false;
    }

    @Override
    public void clear() {
        loads.clear();
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.cleared();
        }
        if (mustNotWait()) {
            evictions.clearLater();
        } else {
            evictions.clear();
        }
    }

    @Override
    public String toString() {
        return "SharedCache[" + name + "]";
    }
}
