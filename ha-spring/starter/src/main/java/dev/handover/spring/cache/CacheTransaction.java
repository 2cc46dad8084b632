package dev.handover.spring.cache;

import dev.handover.HandoverException;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.cache.CacheEvictions.Seen;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What one of Spring's transactions does to one cache. Its values are stored after the commit, and until then only its
 * own thread sees them. Its evictions are made twice: at once, so that a failure rolls it back, and after the commit,
 * because another caller may have cached the old rows again.
 */
final class CacheTransaction implements TransactionSynchronization {
    private static final Logger LOG = Loggers.of(SharedCacheManager.class);

    /** @param fill stores the value of a miss in the background; null for a value that may come from a change */
    private record Put(Seen seen, byte[] value, @Nullable Runnable fill) {}

    private final CacheWrites writes;
    private final CacheEvictions evictions;
    private final Map<Key, Put> puts = new LinkedHashMap<>();
    private final Set<Key> evicted = new LinkedHashSet<>();
    private boolean isCleared;
    private long bytes;

    private CacheTransaction(CacheWrites writes, CacheEvictions evictions) {
        this.writes = writes;
        this.evictions = evictions;
    }

    /** Returns that of this thread; null if it has not changed the cache. */
    static @Nullable CacheTransaction of(CacheWrites writes) {
        return (CacheTransaction) TransactionSynchronizationManager.getResource(writes);
    }

    /** Returns that of this thread; null if it has no transaction that can write. */
    static @Nullable CacheTransaction join(CacheWrites writes, CacheEvictions evictions) {
        CacheTransaction joined = of(writes);
        if (joined == null
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            joined = new CacheTransaction(writes, evictions);
            TransactionSynchronizationManager.registerSynchronization(joined);
            joined.resume();
        }
        return joined;
    }

    /** Returns whether the values of other callers are outdated for this one. */
    boolean hasChanged(Key key) {
        Put own = puts.get(key);
        return isCleared || evicted.contains(key) || own != null && own.fill == null;
    }

    /** Returns null unless it has filled the key. Any thread may ask for the value, which a later change hides. */
    @Nullable
    Supplier<byte @Nullable []> filled(Key key) {
        Put own = puts.get(key);
        return own == null ? null : () -> evictions.isUntouched(own.seen) ? own.value : null;
    }

    byte @Nullable [] read(Key key) {
        Put own = puts.get(key);
        return own == null ? null : own.value;
    }

    /** @param value null if it cannot be stored */
    void put(Key key, byte @Nullable [] value) {
        if (writes.read(key) != null) {
            evictions.evictAll(List.of(key));
            evicted(key);
        }
        if (value != null && bytes + value.length <= CacheWrites.MAX_PENDING_BYTES) {
            bytes += value.length + key.size();
            evicted.remove(key);
            puts.put(key, new Put(evictions.see(key), value, null));
        } else if (value == null || puts.containsKey(key)) {
            evicted(key);
        }
    }

    /** Notes the value of a miss for a key that this transaction has not changed. It needs no eviction. */
    void fill(Seen seen, byte[] value, Runnable store) {
        if (bytes + value.length <= CacheWrites.MAX_PENDING_BYTES) {
            bytes += value.length + seen.key().size();
            puts.put(seen.key(), new Put(seen, value, store));
        }
    }

    void evicted(Key key) {
        puts.remove(key);
        if (evicted.size() < CacheEvictions.MAX_PENDING) {
            evicted.add(key);
        } else {
            isCleared = true;
        }
    }

    void cleared() {
        puts.clear();
        evicted.clear();
        isCleared = true;
    }

    /** Comes before the application's listeners, which may read the cache or begin a further transaction. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(writes);
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.bindResource(writes, this);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        discardValues();
    }

    private void discardValues() {
        puts.values().removeIf(put -> put.fill != null);
        List.copyOf(puts.keySet()).forEach(this::evicted);
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        if (status == STATUS_ROLLED_BACK) {
            return;
        } else if (status != STATUS_COMMITTED) {
            discardValues();
        }
        try {
            if (isCleared) {
                evictions.clear();
                return;
            }
            evictions.evictAll(List.copyOf(evicted));
        } catch (HandoverException e) {
            LOG.debug("An eviction after a commit continues in the background", e);
        }
        for (Put put : isCleared ? List.<Put>of() : puts.values()) {
            if (put.fill != null) {
                put.fill.run();
            } else {
                writes.putDelayed(put.seen, put.value, () -> true);
            }
        }
    }
}
