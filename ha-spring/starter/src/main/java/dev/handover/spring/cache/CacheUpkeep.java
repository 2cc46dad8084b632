package dev.handover.spring.cache;

import dev.handover.HandoverException;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.internal.cacheaccess.CacheAccess;
import dev.handover.spring.internal.cacheaccess.CacheCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Looks after all caches of one manager, from its start to its end. */
final class CacheUpkeep implements CacheAccess {
    private static final Logger LOG = Loggers.of(SharedCacheManager.class);
    /** The beginning of the names of the caches with stamps and records. */
    private static final String OWN_CACHES = "handover.";

    private static final long PAUSE_SECONDS = 5;
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Environment environment;
    private final SharedState shared;
    private final Consumer<String> opener;
    private final List<SharedCache> caches = new CopyOnWriteArrayList<>();

    /** The reasons for clearing all caches that are due. */
    private final Set<String> due = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private final List<Consumer<SharedCache>> listeners = new ArrayList<>();
    private @Nullable CacheRecords records;
    private @Nullable Registration timer;
    private boolean isRejected;

    /** @param opener creates the cache with a name, if the manager allows it */
    CacheUpkeep(Environment environment, SharedState shared, Consumer<String> opener) {
        this.environment = environment;
        this.shared = shared;
        this.opener = opener;
    }

    synchronized CacheRecords records() {
        if (records == null) {
            records = new CacheRecords(shared);
        }
        return records;
    }

    synchronized void add(SharedCache cache) {
        caches.add(cache);
        cache.writes().setRejected(isRejected);
        listeners.forEach(listener -> listener.accept(cache));
    }

    /** Returns the caches that any instance has filled; none before the start. */
    List<String> filled() {
        return hasStarted() ? records().filled() : List.of();
    }

    @Override
    public synchronized void start(String beanName, boolean beginsEmpty) {
        if (timer != null) {
            return;
        }
        records().belongTo(beanName);
        if (beginsEmpty) {
            forEachCache(cache -> cache.evictions().clearLater());
        }
        Registration ticks = environment.timers().every(PAUSE_SECONDS, TimeUnit.SECONDS, this::tick);
        // A value that is being stored in the background would otherwise appear in the next test.
        Registration clears = shared.internals().afterClear(() -> caches.forEach(SharedCache::clear));
        timer = () -> {
            ticks.close();
            clears.close();
        };
    }

    private synchronized boolean hasStarted() {
        return timer != null;
    }

    @Override
    public void open(Collection<String> names) {
        if (hasStarted()) {
            names.forEach(opener);
        }
    }

    private void tick() {
        clearIfDue();
        open(filled());
        caches.forEach(cache -> cache.writes().removeOutliving());
    }

    @Override
    public synchronized void setRejected(boolean value) {
        if (value != isRejected) {
            isRejected = value;
            caches.forEach(cache -> cache.writes().setRejected(value));
        }
    }

    @Override
    public void clearOnce(String reason, Duration delay) {
        environment.timers().after(delay.toNanos(), TimeUnit.NANOSECONDS, () -> {
            due.add(reason);
            clearIfDue();
        });
    }

    /** A following site gets the clearing from the leading one. */
    private void clearIfDue() {
        if (due.isEmpty() || !hasStarted()) {
            return;
        }
        SharedAccess access = shared.internals();
        for (String reason : due) {
            if (!access.isRecent() || CacheEvictions.followsOtherSite(access) || !due.remove(reason)) {
                continue;
            }
            try {
                if (!records().wasClearedFor(reason)) {
                    Set<String> names = new TreeSet<>(access.cacheNames());
                    names.removeIf(name -> name.startsWith(OWN_CACHES));
                    names.forEach(name -> CacheEvictions.removeAll(environment, shared, name));
                    records().setClearedFor(reason);
                    LOG.info("The caches {} were cleared: {}", names, reason);
                }
            } catch (HandoverException e) {
                due.add(reason);
                LOG.warn("The caches are not cleared yet ({}). It is tried again: {}", reason, e.getMessage());
            }
        }
    }

    @Override
    public void onCache(Consumer<CacheCounts> listener) {
        forEachCache(cache -> listener.accept(cache.counts()));
    }

    private synchronized void forEachCache(Consumer<SharedCache> listener) {
        listeners.add(listener);
        caches.forEach(listener);
    }

    @Override
    public void close() {
        synchronized (this) {
            if (timer != null) {
                timer.close();
                timer = null;
            }
        }
        long began = environment.nanoTime();
        while (!evicting().isEmpty()
                && environment.nanoTime() - began < CLOSE_NANOS
                && !Thread.currentThread().isInterrupted()) {
            environment.park(POLL_NANOS);
        }
        List<String> left = evicting();
        if (!left.isEmpty()) {
            LOG.warn(
                    "Evictions of the caches {} have not reached the other instances, which can return the old values"
                            + " until they expire. Clear these caches, for example with DELETE /actuator/caches/NAME",
                    left);
        }
    }

    private List<String> evicting() {
        return caches.stream()
                .filter(cache -> cache.evictions().hasPending())
                .map(SharedCache::getName)
                .toList();
    }
}
