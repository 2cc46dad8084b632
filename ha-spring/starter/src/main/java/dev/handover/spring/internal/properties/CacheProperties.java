package dev.handover.spring.internal.properties;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/**
 * Caches that all instances share.
 *
 * @param enabled Whether the caches of @Cacheable are shared. The application needs @EnableCaching, and must not have
 *     its own CacheManager or set spring.cache.type.
 * @param maxSize Memory for each cache on each instance, beyond which its oldest entries are evicted. Default: 32MB.
 * @param timeToLive Time after which an entry is removed, or never. Without it, the expiry in
 *     spring.cache.caffeine.spec or spring.cache.redis.time-to-live applies. Entries outlive restarts. Default: 1h.
 * @param caches Settings of single caches, by their names: handover.cache.caches.NAME.max-size and time-to-live.
 */
public record CacheProperties(
        @DefaultValue("false") boolean enabled,
        @Nullable DataSize maxSize,
        @Nullable Duration timeToLive,
        @DefaultValue Map<String, Single> caches) {
    static final String PREFIX = "handover.cache";
    public static final String ENABLED = PREFIX + ".enabled";

    /** A smaller size was probably written without its unit. */
    private static final DataSize SMALLEST = DataSize.ofKilobytes(1);

    /**
     * Settings of one cache.
     *
     * @param maxSize Memory for the cache with this name. Default: handover.cache.max-size.
     * @param timeToLive Time after which an entry of this cache is removed, or never. Default:
     *     handover.cache.time-to-live.
     */
    public record Single(@Nullable DataSize maxSize, @Nullable Duration timeToLive) {}

    public CacheProperties {
        check(PREFIX, maxSize, timeToLive);
        caches.forEach((name, own) -> check(PREFIX + ".caches." + name, own.maxSize, own.timeToLive));
    }

    private static void check(String prefix, @Nullable DataSize size, @Nullable Duration time) {
        if (size != null && size.compareTo(SMALLEST) < 0) {
            throw new InvalidPropertyException(
                    prefix + ".max-size",
                    size + " is too small for a cache",
                    "Write a size with its unit, for example 32MB.");
        }
        if (time != null && time.isNegative()) {
            throw new InvalidPropertyException(
                    prefix + ".time-to-live", time + " is negative", "Use a duration such as 10m, or never.");
        }
    }

    /** Binds these properties alone, because a test without a node has no {@link HandoverProperties}. */
    public static CacheProperties of(Environment environment) {
        return Binder.get(environment)
                .bindOrCreate(
                        PREFIX,
                        Bindable.of(CacheProperties.class),
                        new LenientBindHandler(BindHandler.DEFAULT, environment));
    }
}
