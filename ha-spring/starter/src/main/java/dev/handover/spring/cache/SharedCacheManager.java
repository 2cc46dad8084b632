package dev.handover.spring.cache;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.typed.Codec;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.MockCheck;
import dev.handover.spring.internal.cacheaccess.CacheAccess;
import dev.handover.spring.internal.properties.UnknownProperties;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Keeps Spring's caches in {@linkplain SharedState#cache caches of a shared state}, so that a put or an eviction
 * reaches all instances. Hits come from this instance's copy. With {@code handover.cache.enabled=true}, this is a bean
 * that uses Java serialization. Declare your own for another codec or group:
 *
 * <pre>{@code
 * SharedCacheManager caches = new SharedCacheManager(shared, codec);
 * caches.configure("prices", 64L << 20, Duration.ofMinutes(10));
 * }</pre>
 *
 * <p>A value that cannot be read or stored is a miss, and is logged at most once a minute for each cache. A put that
 * fails evicts the older value. If the group fails, it throws for a {@code @CachePut}, and if this instance has an
 * older value. So do {@code evict}, {@code clear} and {@code putIfAbsent}. A failed eviction is repeated in the
 * background. A hit needs a read lease, or the leader's confirmation within 100 ms, so an instance that is cut off
 * finds nothing. Null values are cached. Any thread.
 *
 * <p>In one of Spring's transactions that can write, values are stored after the commit, and evictions are repeated
 * then. {@code putIfAbsent} takes effect at once.
 *
 * <p>Keys are compared as their {@code equals} does. A key with an {@code equals} of its own is stored with its entry.
 * If the codec cannot restore it, calls with it bypass the cache, and {@code putIfAbsent} throws an {@link
 * IllegalArgumentException}.
 *
 * <p>A {@code @Cacheable} method does not wait for the put after a miss. Evictions wait on every thread. If this
 * manager is a bean, those of methods that return a future or a publisher do so without blocking an event loop. {@code
 * retrieve} waits for a confirmation as {@code get} does, so that a loader runs on its caller's thread.
 */
public final class SharedCacheManager implements CacheManager {
    private static final Logger LOG = Loggers.of(SharedCacheManager.class);

    /** The size of a cache unless another one is configured: 32 MiB. */
    public static final long DEFAULT_MAX_BYTES = 32L << 20;

    /** The time to live of entries unless another one is configured: one hour. */
    public static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofHours(1);

    private record Settings(long maxBytes, @Nullable Duration timeToLive) {
        Settings {
            if (maxBytes < 1 || timeToLive != null && (timeToLive.isNegative() || timeToLive.isZero())) {
                throw new IllegalArgumentException("a cache cannot have " + maxBytes + " bytes and a time to live of "
                        + timeToLive + "; choose values above zero, or null for no time to live");
            }
        }
    }

    private final Environment environment;
    private final SharedState shared;
    private final Codec<Object> codec;
    private final Map<String, Settings> settings = new ConcurrentHashMap<>();
    private final Map<String, Cache> caches = new ConcurrentHashMap<>();
    private final CacheUpkeep upkeep;
    private volatile Settings defaults = new Settings(DEFAULT_MAX_BYTES, DEFAULT_TIME_TO_LIVE);
    private volatile @Nullable Set<String> only;

    /**
     * Creates a manager that has a cache for every name. Does not block.
     *
     * @param codec for the values of all caches, and for keys with an {@code equals} of their own; it never gets null
     */
    public SharedCacheManager(SharedState shared, Codec<Object> codec) {
        this(Environment.SYSTEM, shared, codec);
    }

    SharedCacheManager(Environment environment, SharedState shared, Codec<Object> codec) {
        this.environment = environment;
        this.shared = MockCheck.requireReal(Objects.requireNonNull(shared, "shared"), "caches");
        this.codec =
                codec instanceof FilteredSerialization java ? java.exact() : Objects.requireNonNull(codec, "codec");
        upkeep = new CacheUpkeep(environment, shared, this::getCache);
    }

    /**
     * Sets the size and time to live of caches that have no settings of their own.
     *
     * @param timeToLive null if entries stay until they are evicted
     * @throws IllegalStateException if a cache is in use already
     */
    public void setDefaults(long maxBytes, @Nullable Duration timeToLive) {
        checkUnused();
        defaults = new Settings(maxBytes, timeToLive);
    }

    /** Does the same as {@link #setDefaults} for the cache with this name. */
    public void configure(String name, long maxBytes, @Nullable Duration timeToLive) {
        checkUnused();
        settings.put(name, new Settings(maxBytes, timeToLive));
    }

    /**
     * Creates the caches with these names, and refuses all others from now on. Call it after the other setters.
     *
     * @throws IllegalStateException if a cache is in use already
     */
    public void setCacheNames(Collection<String> names) {
        checkUnused();
        only = Set.copyOf(names);
        names.forEach(this::getCache);
    }

    private void checkUnused() {
        if (!caches.isEmpty()) {
            throw new IllegalStateException("the caches " + getCacheNames()
                    + " exist already; configure the SharedCacheManager before setCacheNames and before its first use");
        }
    }

    @Override
    public @Nullable Cache getCache(String name) {
        Cache known = caches.get(name);
        Set<String> allowed = only;
        if (known != null || allowed != null && !allowed.contains(name)) {
            return known;
        }
        return caches.computeIfAbsent(name, this::create);
    }

    private Cache create(String name) {
        String meant = settings.containsKey(name) ? null : UnknownProperties.similar(name, settings.keySet());
        if (meant != null) {
            LOG.warn(
                    "Cache '{}' has the default size and time to live, and there are settings for '{}'"
                            + " (handover.cache.caches). If they are meant for it, correct the name",
                    name,
                    meant);
        }
        Settings own = settings.getOrDefault(name, defaults);
        SharedMap<String, byte[]> map = shared.cache(name, EntryFormat.BYTES, own.maxBytes);
        SharedCache cache = new SharedCache(environment, shared, name, map, codec, upkeep.records(), own.timeToLive);
        upkeep.add(cache);
        return cache;
    }

    /**
     * Returns the names of {@link #setCacheNames}, or else those of the caches that this instance has used. A bean adds
     * those that the bean with its name has filled on other instances.
     */
    @Override
    public List<String> getCacheNames() {
        upkeep.filled().forEach(this::getCache);
        return caches.keySet().stream().sorted().toList();
    }

    /**
     * Returns what the auto-configuration needs. Not for applications.
     *
     * @hidden
     */
    public CacheAccess internals() {
        return upkeep;
    }
}
