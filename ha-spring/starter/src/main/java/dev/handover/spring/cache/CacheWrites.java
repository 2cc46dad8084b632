package dev.handover.spring.cache;

import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedTransaction;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.cache.CacheEvictions.Seen;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The puts of one cache. One that fails is only a later miss, because it evicts the key. Each change waits until this
 * instance's copy has it, so that no read has to wait. Any thread.
 */
final class CacheWrites {
    private static final Logger LOG = Loggers.of(SharedCacheManager.class);

    /** Bounds the values for which no caller waits. */
    static final int MAX_PENDING_BYTES = 4 << 20;

    /** A delayed put is repeated if the eviction of another key was faster. */
    private static final int MAX_ATTEMPTS = 8;

    private static final int THREADS = 16;
    private static final int MIN_COUNTED_BYTES = 512;

    private static final Duration LONGEST_SWEEP_PAUSE = Duration.ofMinutes(10);
    /** This instance's idea of the group's time can lag. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    private final Environment environment;
    private final String cache;
    private final CacheRecords records;
    private final SharedAccess access;
    private final SharedMap<String, byte[]> map;
    private final CacheEvictions evictions;
    private final @Nullable Duration timeToLive;
    private final FailureLog log;
    private final Executor threads;
    private final Semaphore pendingBytes = new Semaphore(MAX_PENDING_BYTES);
    /** While the group fails, only the holder waits for it, so that misses do not tie up all request threads. */
    private final Semaphore probe = new Semaphore(1);

    private volatile @Nullable HandoverException outage;
    private volatile long sweptNanos;
    private volatile boolean isRejected;
    private final AtomicBoolean hasStored = new AtomicBoolean();

    CacheWrites(
            Environment environment,
            String name,
            SharedAccess access,
            SharedMap<String, byte[]> map,
            CacheEvictions evictions,
            CacheRecords records,
            @Nullable Duration timeToLive) {
        this.environment = environment;
        this.records = records;
        cache = name;
        sweptNanos = environment.nanoTime();
        this.access = access;
        this.map = map;
        this.evictions = evictions;
        this.timeToLive = timeToLive;
        log = new FailureLog(environment, name, "a value may not have been stored");
        threads = environment.newPool("handover-cache", THREADS, Duration.ofSeconds(1));
    }

    /** Returns the value that a caller may get once the copy is confirmed. Never waits. */
    byte @Nullable [] read(Key key) {
        return access.isRecent() && !evictions.isPending(key) ? evictions.peek(key) : null;
    }

    /** Stops or resumes the storing of values. Those that this instance has stored go with all others. */
    void setRejected(boolean value) {
        isRejected = value;
        if (value && hasStored.getAndSet(false)) {
            evictions.clearLater();
        }
    }

    /** Returns null if the value may not be stored, or cannot be encoded, which it logs. */
    byte @Nullable [] encoded(Supplier<byte[]> value) {
        try {
            return isRejected ? null : value.get();
        } catch (RuntimeException e) {
            log.report(e);
            return null;
        }
    }

    /**
     * Stores the value, or else evicts the older one.
     *
     * @param value null if it cannot be stored
     * @param isChange whether the value is known to come from a change, and not from a miss
     * @throws HandoverException if it does, or this instance has an older value, and the group fails
     */
    void put(Key key, byte @Nullable [] value, boolean isChange) {
        boolean replaces = isChange || read(key) != null;
        RuntimeException failure = value == null
                ? null
                : failureOf(replaces, () -> commit(evictions.outdating(key), key, evictions.nameOf(key), value));
        if (value != null && failure == null) {
            return;
        } else if (replaces && !(failure instanceof HandoverException)) {
            evictions.evictAll(List.of(key));
            return;
        }
        evictions.evictLater(key); // another instance may have stored one
        if (replaces && failure != null) {
            throw failure;
        }
    }

    /** Evicts the key, and waits for that if this instance's copy has a value. */
    void supersede(Key key) {
        if (access.isRecent() && evictions.peek(key) != null) {
            evictions.evictAll(List.of(key));
        } else {
            evictions.evictLater(key);
        }
    }

    private boolean commit(SharedTransaction put, Key key, String name, byte[] value) {
        evictions.beforePut(key);
        records.add(put, cache);
        byte[] entry = EntryFormat.entry(key, value);
        boolean isDone;
        try {
            isDone = (timeToLive == null ? put.put(map, name, entry) : put.put(map, name, entry, timeToLive)).commit();
        } finally {
            hasStored.set(true); // before the check, so that either the check or setRejected removes the value
            if (isRejected) {
                evictions.evictLater(key);
            }
        }
        if (isDone) {
            evictions.afterPut(key, name);
        }
        return isDone;
    }

    /**
     * Stores a value that was determined earlier, unless its key was written or evicted since. Never throws.
     *
     * @param mayReplace says whether the value may be newer than one that was stored meanwhile, which is then evicted
     */
    void putDelayed(Seen seen, byte[] value, BooleanSupplier mayReplace) {
        Key key = seen.key();
        RuntimeException failure = failureOf(false, () -> {
            if (!commitIfStill(seen, value)) {
                byte[] other = evictions.peek(key);
                boolean mayExist = other != null || key instanceof Key.Opaque; // under a key that cannot be read here
                if (mayExist && !Arrays.equals(other, value) && mayReplace.getAsBoolean()) {
                    evictions.evictAll(List.of(key));
                }
            }
        });
        if (failure != null && mayReplace.getAsBoolean()) {
            evictions.evictLater(key);
        }
    }

    private boolean commitIfStill(Seen first, byte[] value) {
        Seen seen = first;
        for (int attempt = 0; seen != null && attempt < MAX_ATTEMPTS; attempt++) {
            if (commit(evictions.ifStill(seen), seen.key(), seen.name(), value)) {
                return true;
            }
            access.awaitOwnChanges();
            seen = evictions.seeAgain(seen);
        }
        return false;
    }

    /** Returns and logs why the write has failed or was left out; null after its success. */
    private @Nullable RuntimeException failureOf(boolean isUrgent, Runnable write) {
        HandoverException known = isUrgent ? null : outage;
        if (known != null && !(access.isRecent() && probe.tryAcquire())) {
            log.report(known);
            return known;
        }
        try {
            write.run();
            access.awaitOwnChanges();
            outage = null;
            return null;
        } catch (RuntimeException e) {
            if (e instanceof HandoverException ofGroup) {
                outage = ofGroup;
            }
            log.report(e);
            return e;
        } finally {
            if (known != null) {
                probe.release();
            }
        }
    }

    /**
     * Stores the value if there is none, and returns the present one. Throws if it fails.
     *
     * @param decoder returns null for a value that counts as absent
     */
    <T> @Nullable T putIfAbsent(Key key, byte[] value, Function<byte[], @Nullable T> decoder) {
        if (evictions.isPending(key)) {
            evictions.evictAll(List.of(key));
        }
        while (true) { // repeated only if the write of another caller has succeeded
            SharedTransaction put = evictions.exclusive(key);
            String name = evictions.nameOf(key);
            put.get(map, name);
            byte[] stored = evictions.peek(key);
            T present = stored == null ? null : decoder.apply(stored);
            if (present != null || commit(put, key, name, value)) {
                return present;
            }
        }
    }

    /**
     * Removes the entries that other settings or releases have given a longer life, at most once in each time to live.
     * The first time is after that pause, too, so that a release begins with warm caches. Never throws.
     */
    void removeOutliving() {
        long now = environment.nanoTime();
        Duration age = Duration.ofNanos(now - sweptNanos);
        if (timeToLive == null
                || age.compareTo(timeToLive) < 0 && age.compareTo(LONGEST_SWEEP_PAUSE) < 0
                || !access.isRecent()
                || CacheEvictions.followsOtherSite(access)) {
            return;
        }
        try {
            evictions.removeEntries(access.keysOutliving(map, timeToLive.plus(CLOCK_MARGIN)));
            sweptNanos = now;
        } catch (HandoverException e) {
            LOG.debug("cache '{}': entries with a longer time to live stay until the next attempt", cache, e);
        }
    }

    /** Runs the task for a value on another thread. Returns false, and logs why, if it does not. */
    boolean later(byte[] value, Runnable task) {
        int counted = Math.min(Math.max(value.length, MIN_COUNTED_BYTES), MAX_PENDING_BYTES);
        if (!pendingBytes.tryAcquire(counted)) {
            log.report(new OverloadedException("too many earlier values still wait for the group"));
            return false;
        }
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                pendingBytes.release(counted);
            }
        });
        return true;
    }
}
