package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import dev.handover.spring.internal.properties.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Finds the expiry that the application has set for the provider whose place the shared caches take. */
final class FormerExpiry {
    private static final String SPEC = "spring.cache.caffeine.spec";
    private static final List<String> TIMES_OF_SPEC =
            List.of("expireAfterWrite", "expireAfterAccess", "refreshAfterWrite");
    private static final List<String> TIMES =
            List.of("spring.cache.redis.time-to-live", "spring.cache.couchbase.expiration");

    /** These can set any expiry, for each cache or each value. */
    private static final List<String> FILES = List.of("spring.cache.jcache.config", "spring.cache.infinispan.config");

    private static final List<String> BEANS = List.of(
            "com.github.benmanes.caffeine.cache.Caffeine",
            "com.github.benmanes.caffeine.cache.CaffeineSpec",
            "org.springframework.data.redis.cache.RedisCacheConfiguration",
            "org.springframework.boot.autoconfigure.cache.RedisCacheManagerBuilderCustomizer",
            "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer");

    private FormerExpiry() {}

    /**
     * Returns the shortest one, or the default if there is none.
     *
     * @param customizers names of the beans that customize the managers of other providers
     * @throws InvalidPropertyException if it cannot be read
     */
    static Duration of(Environment environment, ListableBeanFactory beans, List<String> customizers) {
        List<String> unread = new ArrayList<>();
        customizers.forEach(name -> unread.add("the bean " + name));
        FILES.stream()
                .filter(key -> StringUtils.hasText(Settings.text(environment, key)))
                .forEach(unread::add);
        for (String type : BEANS) {
            if (ClassUtils.isPresent(type, null)) {
                for (String name : beans.getBeanNamesForType(ClassUtils.resolveClassName(type, null), true, false)) {
                    unread.add("the bean " + name);
                }
            }
        }
        if (!unread.isEmpty()) {
            throw new InvalidPropertyException(
                    "handover.cache.time-to-live",
                    "is not set, and the shared caches cannot take their expiry from " + String.join(" or ", unread),
                    "Set it to that expiry, such as 10m, or to never. For a single cache, add"
                            + " handover.cache.caches.NAME.time-to-live.");
        }
        List<Duration> times = inSpec(environment);
        for (String key : TIMES) {
            Binder.get(environment).bind(key, Duration.class).ifBound(time -> {
                if (time.toMillis() > 0) { // otherwise it means none
                    times.add(time);
                }
            });
        }
        return times.isEmpty() ? SharedCacheManager.DEFAULT_TIME_TO_LIVE : Collections.min(times);
    }

    /** Reads do not extend the life of a shared entry, so each time counts from its write. */
    private static List<Duration> inSpec(Environment environment) {
        List<Duration> times = new ArrayList<>();
        for (String option : StringUtils.commaDelimitedListToStringArray(Settings.text(environment, SPEC))) {
            String[] parts = option.split("=", 2);
            if (parts.length == 2 && TIMES_OF_SPEC.contains(parts[0].strip())) {
                try {
                    long millis = DurationStyle.detectAndParse(parts[1].strip()).toMillis();
                    times.add(Duration.ofMillis(Math.max(1, millis)));
                } catch (IllegalArgumentException e) {
                    throw new InvalidPropertyException(
                            SPEC, "'" + option + "' has no duration", "Write one such as 10m.");
                }
            }
        }
        return times;
    }
}
