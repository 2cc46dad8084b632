package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cacheaccess.CacheCounts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Gives each shared cache Micrometer's {@code cache.*} meters, with the tags that Spring Boot gives other caches.
 * Spring Boot itself measures only the caches that exist at the start.
 */
final class CacheMeters implements MeterBinder {
    private final ListableBeanFactory beans;

    CacheMeters(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        beans.getBeansOfType(SharedCacheManager.class).forEach((bean, manager) -> {
            String name = bean.replaceFirst("(?i)(?<=.)cacheManager$", "");
            manager.internals().onCache(counts -> new OfCache(counts, name).bindTo(registry));
        });
    }

    private static final class OfCache extends CacheMeterBinder<CacheCounts> {
        private final CacheCounts counts;

        OfCache(CacheCounts counts, String manager) {
            super(counts, counts.name(), Tags.of("name", counts.name(), "cache.manager", manager));
            this.counts = counts;
        }

        @Override
        protected Long size() {
            return (long) counts.size().getAsInt();
        }

        @Override
        protected long hitCount() {
            return counts.hits().sum();
        }

        @Override
        protected Long missCount() {
            return counts.misses().sum();
        }

        @Override
        protected Long evictionCount() {
            return counts.evictions().sum();
        }

        @Override
        protected long putCount() {
            return counts.puts().sum();
        }

        @Override
        protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}
    }
}
