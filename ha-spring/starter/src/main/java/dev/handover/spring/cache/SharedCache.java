package dev.handover.spring.cache;

import dev.handover.internal.Environment;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.cache.CacheEvictions.Seen;
import dev.handover.spring.internal.cacheaccess.CacheCounts;
import dev.handover.spring.internal.cachecalls.CachedCall;
import dev.handover.spring.internal.cachecalls.EventLoops;
import dev.handover.spring.internal.cachetypes.DeclaredType;
import dev.handover.spring.internal.cachetypes.TypedCache;
import dev.handover.spring.internal.cachetypes.ValueTypes;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.util.ClassUtils;

/** One cache of a {@link SharedCacheManager}, or a view of it for one call of a method. */
final class SharedCache implements TypedCache {
    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronization", SharedCache.class.getClassLoader());

    /** What a put means. */
    private enum Put {
        /** The result of a method after a miss. */
        FILL,
        /** The result of a {@code @CachePut}. */
        CHANGE,
        UNKNOWN
    }

    /** A value that is being loaded or stored. Callers on this instance share it. */
    private final class Load {
        final CompletableFuture<@Nullable Object> value = environment.newFuture();
        final Seen seen;
        /** The thread that runs the method, which must not wait for itself; null for a method with a future. */
        final @Nullable Thread loader;
        /** Whether the value may come from a change, and not from a miss. */
        final boolean mayReplace;
        /** Null until the value is being stored. */
        volatile byte @Nullable [] bytes;

        Load(Seen seen, @Nullable Thread loader, boolean mayReplace) {
            this.seen = seen;
            this.loader = loader;
            this.mayReplace = mayReplace;
        }

        /** Returns whether a further caller may take its result, once the copy is confirmed. */
        boolean mayJoin() {
            return bytes == null && evictions.isUntouched(seen);
        }
    }

    private final Environment environment;
    private final SharedAccess access;
    private final String name;
    private final SharedMap<String, byte[]> map;
    private final Codec<Object> codec;
    private final CacheEvictions evictions;
    private final CacheWrites writes;
    private final CacheCounts counts;
    private final FailureLog badKeys;
    private final FailureLog badReads;
    /** A put or an eviction removes the load of its key, whose value is then not stored. */
    private final Map<Key, Load> loads;
    /** Whether a method with a future or a publisher uses this object. Its puts may come from an event loop. */
    private volatile boolean asynchronous;

    private final ValueTypes types;
    private final DeclaredType expected;
    private final Put puts;
    /** What the copy had at the miss of a view that fills. */
    private volatile @Nullable Seen missed;
    /** The same without a view, if the miss was the thread's last call. Its put is then most likely a fill. */
    private final ThreadLocal<@Nullable Seen> lastMiss;

    SharedCache(
            Environment environment,
            SharedState shared,
            String name,
            SharedMap<String, byte[]> map,
            Codec<Object> codec,
            CacheRecords records,
            @Nullable Duration timeToLive) {
        this.environment = environment;
        this.name = name;
        this.map = map;
        this.codec = codec;
        access = shared.internals();
        evictions = new CacheEvictions(environment, shared, name, map, codec);
        writes = new CacheWrites(environment, name, access, map, evictions, records, timeToLive);
        counts = new CacheCounts(name, () -> access.sizeOfCache(name));
        badKeys = new FailureLog(environment, name, "a call bypasses the cache");
        badReads = new FailureLog(environment, name, "a value cannot be read, which counts as a miss");
        loads = new ConcurrentHashMap<>();
        types = new ValueTypes();
        expected = DeclaredType.ANY;
        puts = Put.UNKNOWN;
        lastMiss = new ThreadLocal<>();
    }

    private SharedCache(SharedCache cache, DeclaredType expected, Put puts) {
        this.expected = expected;
        this.puts = puts;
        access = cache.access;
        environment = cache.environment;
        name = cache.name;
        map = cache.map;
        codec = cache.codec;
        evictions = cache.evictions;
        writes = cache.writes;
        counts = cache.counts;
        badKeys = cache.badKeys;
        badReads = cache.badReads;
        loads = cache.loads;
        types = cache.types;
        lastMiss = cache.lastMiss;
    }

    @Override
    public Cache expecting(DeclaredType type, boolean fills) {
        return new SharedCache(this, type, fills ? Put.FILL : Put.CHANGE);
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

    CacheEvictions evictions() {
        return evictions;
    }

    CacheWrites writes() {
        return writes;
    }

    CacheCounts counts() {
        return counts;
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

    /** Encodes and counts a value that is put. */
    private byte[] encode(@Nullable Object value) {
        counts.puts().increment();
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
        ValueWrapper hit = noteMiss(key, read(keyOf(key)));
        lastMiss.set(hit == null && puts == Put.UNKNOWN ? see(key) : null);
        return hit;
    }

    private @Nullable Seen see(Object key) {
        Key id = keyToWrite(key);
        return id != null && id.isStorable() ? evictions.see(id) : null;
    }

    private @Nullable ValueWrapper noteMiss(Object key, @Nullable ValueWrapper hit) {
        if (hit == null && puts == Put.FILL) {
            missed = see(key);
        }
        return counted(hit);
    }

    private @Nullable ValueWrapper counted(@Nullable ValueWrapper hit) {
        (hit == null ? counts.misses() : counts.hits()).increment();
        return hit;
    }

    private @Nullable ValueWrapper read(@Nullable Key id) {
        return read(id, () -> CompletableFuture.completedFuture(!EventLoops.isCurrent() && access.awaitConfirmation()))
                .join();
    }

    /** Returns the hit or null. It asks for a confirmation only for a value that no lease covers. */
    private CompletableFuture<@Nullable ValueWrapper> read(
            @Nullable Key id, Supplier<CompletableFuture<Boolean>> confirmation) {
        if (id == null || id instanceof Key.Text && !id.isStorable()) {
            return CompletableFuture.completedFuture(null);
        }
        CacheTransaction transaction = HAS_TRANSACTIONS ? CacheTransaction.of(writes) : null;
        if (transaction != null && transaction.hasChanged(id)) {
            return CompletableFuture.completedFuture(decode(transaction.read(id)));
        }
        Supplier<byte @Nullable []> filled = transaction == null ? null : transaction.filled(id);
        Supplier<byte @Nullable []> value = filled != null ? filled : () -> unconfirmed(id);
        Load load = loads.get(id);
        boolean mayBeReplaced = filled != null || load != null && load.mayReplace;
        byte[] current = mayBeReplaced ? null : orMiss(() -> evictions.peekCurrent(id));
        return current != null || orMiss(value) == null
                ? CompletableFuture.completedFuture(decode(current))
                : confirmation.get().thenApply(confirmed -> confirmed ? decode(orMiss(value)) : null);
    }

    /** Returns the value that is being stored, unless a change has overtaken it, or else that of the copy. */
    private byte @Nullable [] unconfirmed(Key id) {
        Load load = loads.get(id);
        byte[] own = load == null ? null : load.bytes;
        if (load == null || own == null) {
            return writes.read(id);
        } else if (evictions.isUntouched(load.seen)) {
            return own;
        }
        byte[] stored = writes.read(id);
        return load.mayReplace && !Arrays.equals(stored, own) ? null : stored;
    }

    private byte @Nullable [] orMiss(Supplier<byte @Nullable []> lookUp) {
        try {
            return lookUp.get();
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
        ValueWrapper hit = counted(read(keyOf(key)));
        if (hit != null) {
            return cast(hit.get());
        }
        Key id = keyToWrite(key);
        if (id == null || !id.isStorable()) {
            return call(key, loader);
        }
        while (true) {
            Load own = new Load(evictions.see(id), Thread.currentThread(), false);
            if (transaction() != null) { // the value may come from rows that are not committed
                T value = call(key, loader);
                fill(own.seen, value, false);
                return value;
            }
            Load other = loads.putIfAbsent(id, own);
            if (other == null) {
                return load(key, loader, own);
            } else if (other.loader == Thread.currentThread()
                    || EventLoops.isCurrent()
                    || !access.awaitConfirmation()
                    || !other.mayJoin()) {
                ValueWrapper present = read(id);
                return present == null ? call(key, loader) : cast(present.get());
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

    private <T> @Nullable T load(Object key, Callable<T> loader, Load own) {
        try {
            ValueWrapper present = read(own.seen.key()); // an earlier load may have ended since the miss
            T value = present == null ? loaded(own, call(key, loader)) : cast(present.get());
            end(own, value, null);
            return value;
        } catch (RuntimeException | Error e) {
            end(own, null, e);
            throw e;
        }
    }

    private <T> T loaded(Load own, T value) {
        storeLater(own, writes.encoded(() -> encode(value)));
        return value;
    }

    private void end(Load own, @Nullable Object value, @Nullable Throwable failure) {
        if (own.bytes == null) {
            loads.remove(own.seen.key(), own);
        }
        if (failure == null) {
            own.value.complete(value);
        } else {
            own.value.completeExceptionally(failure);
        }
    }

    private static <T> T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    /**
     * Returns how a look-up of this thread gets a confirmation. Spring calls the method on the thread that reports a
     * miss, so the answer comes later only if the method can be invoked first.
     */
    private Supplier<CompletableFuture<Boolean>> confirmation() {
        CachedCall call = CachedCall.ofPublisher();
        return () -> {
            if (!EventLoops.isCurrent()) {
                return CompletableFuture.completedFuture(access.awaitConfirmation());
            }
            CompletableFuture<Boolean> answer = access.confirmation();
            return call == null || answer.isDone()
                    ? CompletableFuture.completedFuture(answer.getNow(false))
                    : call.continueAfter(answer);
        };
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        asynchronous = true;
        CompletableFuture<?> hit = read(keyOf(key), confirmation()).thenApply(found -> noteMiss(key, found));
        return hit.isDone() && hit.join() == null ? null : hit;
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        asynchronous = true;
        Supplier<CompletableFuture<Boolean>> confirmation = confirmation();
        return read(keyOf(key), confirmation)
                .thenApply(this::counted)
                .thenCompose(hit -> hit == null
                        ? loadOnce(keyToWrite(key), confirmation, loader)
                        : CompletableFuture.completedFuture(cast(hit.get())));
    }

    private <T> CompletableFuture<T> readOr(
            @Nullable Key id,
            Supplier<CompletableFuture<Boolean>> confirmation,
            Supplier<CompletableFuture<T>> loader) {
        return read(id, confirmation)
                .thenCompose(hit -> hit == null ? loader.get() : CompletableFuture.completedFuture(cast(hit.get())));
    }

    @SuppressWarnings("unchecked") // Spring's interface leaves the type to the caller
    private <T> CompletableFuture<T> loadOnce(
            @Nullable Key id,
            Supplier<CompletableFuture<Boolean>> confirmation,
            Supplier<CompletableFuture<T>> loader) {
        if (id == null || !id.isStorable()) {
            return loader.get();
        }
        Load own = new Load(evictions.see(id), null, false);
        Load other = loads.putIfAbsent(id, own);
        if (other != null) {
            return confirmation
                    .get()
                    .thenCompose(confirmed -> confirmed && other.mayJoin()
                            ? (CompletableFuture<T>) other.value
                            : readOr(id, confirmation, loader));
        }
        // An earlier load may have ended since the miss.
        readOr(id, confirmation, () -> Objects.requireNonNull(loader.get(), "the loader has returned no future")
                        .thenApply(value -> loaded(own, value)))
                .whenComplete((value, failure) -> end(own, value, failure));
        return (CompletableFuture<T>) own.value;
    }

    // ---- changes

    @Override
    public void put(Object key, @Nullable Object value) {
        Key id = keyToWrite(key);
        Seen miss = puts == Put.FILL ? missed : lastMiss.get();
        lastMiss.remove();
        if (id == null || puts == Put.FILL && !id.isStorable()) {
            return;
        } else if (!id.isStorable()) {
            supersede(id);
            return;
        } else if (puts == Put.FILL) {
            fill(miss != null && miss.key().equals(id) ? miss : evictions.see(id), value, false);
            return;
        } else if (puts == Put.UNKNOWN
                && miss != null
                && miss.key().equals(id)
                && Arrays.equals(miss.entry(), evictions.see(id).entry())) {
            fill(miss, value, true);
            return;
        }
        byte[] bytes = writes.encoded(() -> encode(value));
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            loads.remove(id);
            transaction.put(id, bytes);
        } else if (asynchronous && writes.read(id) == null && !loads.containsKey(id)) {
            Load own = new Load(evictions.see(id), null, true);
            own.value.complete(value);
            loads.put(id, own);
            storeLater(own, bytes);
        } else {
            loads.remove(id);
            if (puts == Put.CHANGE || writes.read(id) != null) {
                evictions.refuseToQueue(() -> evictions.evictLater(id));
            }
            writes.put(id, bytes, puts == Put.CHANGE);
        }
    }

    /**
     * Stores the value of a miss in the background, unless its key is written or evicted first.
     *
     * @param mayReplace whether it may be a change after all, so that no other value may stay
     */
    private void fill(Seen miss, @Nullable Object value, boolean mayReplace) {
        byte[] bytes = writes.encoded(() -> encode(value));
        CacheTransaction transaction = transaction();
        Runnable store = () -> {
            Load own = new Load(miss, null, mayReplace);
            own.value.complete(value);
            if (loads.merge(miss.key(), own, (other, next) -> mayReplace ? next : other) == own) {
                storeLater(own, bytes);
            }
        };
        if (transaction == null) {
            store.run();
        } else if (transaction.hasChanged(miss.key())) {
            transaction.put(miss.key(), bytes);
        } else if (bytes != null) {
            transaction.fill(miss, bytes, store);
        }
    }

    /** Evicts the entry of an equal key, which a put should have replaced. It waits only if it knows of one. */
    private void supersede(Key id) {
        loads.remove(id);
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.put(id, null);
        } else {
            writes.supersede(id);
        }
    }

    private void storeLater(Load load, byte @Nullable [] bytes) {
        load.bytes = bytes;
        // If the miss only lacked a confirmation, a write would suspend the key's leases and cause further misses.
        boolean isNeedless = !load.mayReplace && decode(orMiss(() -> writes.read(load.seen.key()))) != null;
        if (bytes == null || isNeedless || !writes.later(bytes, () -> store(load, bytes))) {
            if (load.mayReplace) {
                evictions.evictLater(load.seen.key());
            }
            loads.remove(load.seen.key(), load);
        }
    }

    private void store(Load load, byte[] value) {
        Key id = load.seen.key();
        try {
            if (loads.get(id) == load) {
                writes.putDelayed(load.seen, value, () -> load.mayReplace && loads.get(id) == load);
            }
        } finally {
            loads.remove(id, load);
        }
    }

    /** Returns whether no value is being loaded or stored. */
    boolean isIdle() {
        return loads.isEmpty();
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
        counts.evictions().increment();
        lastMiss.remove();
        loads.remove(id);
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.evicted(id);
        }
        CachedCall call = CachedCall.ofPublisher();
        boolean hasBegun = call != null
                && call.beginsBefore(
                        () -> evictNow(id, false), (errors, e) -> errors.handleCacheEvictError(e, this, key));
        return !hasBegun && evictNow(id, reports);
    }

    private boolean evictNow(Key id, boolean reports) {
        evictions.refuseToQueue(() -> evictions.evictLater(id));
        if (reports) {
            return evictions.evict(id);
        }
        evictions.evictAll(List.of(id));
        return false;
    }

    @Override
    public void clear() {
        counts.evictions().add(counts.size().getAsInt());
        lastMiss.remove();
        loads.clear();
        CacheTransaction transaction = transaction();
        if (transaction != null) {
            transaction.cleared();
        }
        Runnable clearing = () -> {
            evictions.refuseToQueue(evictions::clearLater);
            evictions.clear();
        };
        CachedCall call = CachedCall.ofPublisher();
        if (call == null || !call.beginsBefore(clearing, (errors, e) -> errors.handleCacheClearError(e, this))) {
            clearing.run();
        }
    }

    @Override
    public String toString() {
        return "SharedCache[" + name + "]";
    }
}
