package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import dev.handover.shared.internal.adapters.SharedAccess;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cache.SharedCacheAutoConfiguration;
import dev.handover.spring.internal.cache.UnsharedCachesAutoConfiguration;
import dev.handover.spring.internal.lifecycle.TestContextMark;
import dev.handover.spring.internal.serialization.SerializationAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** When an application gets the shared cache manager, and how its properties apply. */
@ExtendWith(OutputCaptureExtension.class)
class CacheManagerBeanTest {
    private static final String ON = "handover.cache.enabled=true";

    record Offer<T>(Map<String, List<T>> lines) implements Serializable {}

    @EnableCaching
    static class Catalog {
        private final AtomicInteger runs = new AtomicInteger();

        @Cacheable("prices")
        public int price(String article, int amount) {
            return runs.incrementAndGet();
        }

        @Cacheable("prices")
        public Optional<Offer<String>> offer(int number) {
            return Optional.of(new Offer<>(Map.of("tea", List.of("new"))));
        }

        @Cacheable("prices")
        public Flux<String> names(int number) {
            return Flux.just("new");
        }

        @Cacheable(cacheNames = "prices", key = "'slow'")
        public int slow(Runnable meanwhile) {
            meanwhile.run();
            return runs.incrementAndGet();
        }

        @CachePut(cacheNames = "prices", key = "'slow'")
        public int set(int price) {
            return price;
        }

        @CacheEvict("prices")
        public void change(String article, int amount) {}

        @Cacheable(cacheNames = "prices", sync = true)
        public CompletableFuture<Integer> later(String article) {
            return CompletableFuture.completedFuture(runs.incrementAndGet());
        }

        @Cacheable("prices")
        public Mono<Integer> reactive(long article) {
            return Mono.fromSupplier(runs::incrementAndGet);
        }
    }

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    CacheAutoConfiguration.class,
                    HandoverAutoConfiguration.class,
                    HandoverSharedStateAutoConfiguration.class,
                    SerializationAutoConfiguration.class,
                    SharedCacheAutoConfiguration.class,
                    UnsharedCachesAutoConfiguration.class))
            .withBean(TestContextMark.BEAN, Object.class, Object::new)
            .withUserConfiguration(Catalog.class);

    @Test
    void shouldCacheWithThePropertiesOfThePage() throws IOException {
        runner.withPropertyValues(PageSource.block("properties", ON).split("\n"))
                .withPropertyValues(
                        "handover.voters=self",
                        "handover.cache.caches.tiny.max-size=1KB",
                        "spring.cache.cache-names=prices,tiny")
                .run(context -> {
                    SharedCacheManager manager = context.getBean(SharedCacheManager.class);
                    Catalog catalog = context.getBean(Catalog.class);
                    assertThat(catalog.price("tea", 1) + catalog.price("tea", 1))
                            .isEqualTo(1 + 1);
                    catalog.change("tea", 1);
                    assertThat(catalog.price("tea", 1)).isEqualTo(2);
                    assertThat(catalog.later("tea").join()
                                    + catalog.later("tea").join())
                            .isEqualTo(3 + 3);
                    assertThat(catalog.reactive(1).block() + catalog.reactive(1).block())
                            .isEqualTo(4 + 4);

                    manager.getCache("tiny").put(1, new byte[2000]);
                    assertThat(manager.getCache("tiny").get(1)).isNull();
                    assertThat(manager.getCache("other")).isNull();
                    assertThat(context.getBean(SharedState.class).status().maps())
                            .extracting(map -> map.name())
                            .containsExactly(
                                    "handover.cache/handover.caches",
                                    "handover.cache/handover.evictions",
                                    "handover.cache/prices");
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            spring.cache.cache-names=prices                                             | 3600
            spring.cache.caffeine.spec=maximumSize=5,recordStats                        | 3600
            spring.cache.caffeine.spec=maximumSize=5,expireAfterWrite=2m                | 120
            spring.cache.caffeine.spec=expireAfterAccess=PT5M,expireAfterWrite=1d       | 300
            spring.cache.redis.time-to-live=600000                                      | 600
            spring.cache.redis.time-to-live=2d                                          | 172800
            spring.cache.redis.time-to-live=2d handover.cache.time-to-live=3m           | 180
            spring.cache.redis.time-to-live=2m handover.cache.caches.prices.max-size=1MB | 120
            spring.cache.jcache.config=ehcache.xml handover.cache.time-to-live=never    | 0
            handover.cache.caches.prices.time-to-live=never                             | 0
            handover.cache.time-to-live=0                                               | 0
            """)
    @SuppressWarnings("unchecked")
    void shouldKeepTheExpiryThatTheApplicationHasSet(String settings, long seconds) {
        runner.withPropertyValues(ON).withPropertyValues(settings.split(" ")).run(context -> {
            Cache cache = context.getBean(CacheManager.class).getCache("prices");
            cache.put(1, "value");
            SharedAccess state = context.getBean(SharedState.class).internals();
            var entries = (SharedMap<String, ?>) cache.getNativeCache();

            Duration time = seconds == 0 ? Duration.ofDays(10_000) : Duration.ofSeconds(seconds);
            assertThat(state.keysOutliving(entries, time.minusSeconds(60))).hasSize(1);
            assertThat(state.keysOutliving(entries, time.plusSeconds(60))).hasSize(seconds == 0 ? 1 : 0);
        });
    }

    @Test
    void shouldRefuseAnExpiryThatItCannotRead() {
        runner.withPropertyValues(ON)
                .withPropertyValues("spring.cache.jcache.config=ehcache.xml")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("handover.cache.time-to-live: is not set")
                        .hasStackTraceContaining("spring.cache.jcache.config"));
        runner.withPropertyValues(ON, "spring.cache.caffeine.spec=expireAfterWrite=soon")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("=soon' has no duration"));
    }

    static class Customizing {
        @Bean
        CacheManagerCustomizer<SharedCacheManager> onlyPrices() {
            return manager -> manager.setCacheNames(List.of("prices"));
        }

        @Bean
        CacheManagerCustomizer<ConcurrentMapCacheManager> forAnotherManager() {
            return manager -> manager.setAllowNullValues(false);
        }
    }

    @Test
    void shouldApplyTheCustomizersThatFit() {
        runner.withPropertyValues(ON).withUserConfiguration(Customizing.class).run(context -> assertThat(
                        context.getBean(CacheManager.class).getCache("other"))
                .isNull());
    }

    @Test
    void shouldListAndMeasureDeclaredAndLaterCaches() {
        runner.withPropertyValues(ON).run(context -> {
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean("handoverCacheMeters", MeterBinder.class).bindTo(meters);
            CacheManager manager = context.getBean(CacheManager.class);
            assertThat(manager.getCacheNames()).containsExactly("prices");

            Cache later = manager.getCache("later");
            List.of(1, 2, 3).forEach(key -> later.put(key, "value"));
            later.evict(3);
            List.of(1, 1, 1, 2, 3).forEach(later::get);

            Tags tags = Tags.of("cache", "later", "name", "later", "cache.manager", "cacheManager");
            ToDoubleFunction<RequiredSearch> count =
                    found -> found.tags(tags).functionCounter().count();
            assertThat(count.applyAsDouble(meters.get("cache.gets").tag("result", "hit")))
                    .isEqualTo(4);
            assertThat(count.applyAsDouble(meters.get("cache.gets").tag("result", "miss")))
                    .isOne();
            assertThat(count.applyAsDouble(meters.get("cache.puts"))).isEqualTo(3);
            assertThat(count.applyAsDouble(meters.get("cache.evictions"))).isOne();
            assertThat(meters.get("cache.size").tags(tags).gauge().value()).isEqualTo(2);
            assertThat(meters.get("cache.size").tag("cache", "prices").gauge().value())
                    .isZero();
        });
    }

    @Test
    void shouldSayThatEvictionsDoNotReachTheServersWithoutHandover(CapturedOutput output) {
        runner.withPropertyValues("handover.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
        runner.withPropertyValues(ON).run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).doesNotContain("do not reach the shared caches");

        runner.withPropertyValues(ON, "handover.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output.getAll()).containsOnlyOnce("do not reach the shared caches");
    }

    @Test
    void shouldKeepACachePutThatOvertakesAMethodAfterItsMiss() {
        runner.withPropertyValues(ON).run(context -> {
            Catalog catalog = context.getBean(Catalog.class);

            assertThat(catalog.slow(() -> catalog.set(320))).isOne();

            assertThat(catalog.slow(() -> {})).isEqualTo(320);
        });
    }

    @Test
    void shouldChangeNothingWithoutItsProperty(CapturedOutput output) {
        runner.run(context ->
                assertThat(context.getBean(CacheManager.class)).isInstanceOf(ConcurrentMapCacheManager.class));
        runner.withPropertyValues(ON, "spring.cache.type=none")
                .run(context -> assertThat(context.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class));
        assertThat(output.getAll()).doesNotContain("no cache is shared");
    }

    @Test
    void shouldGiveWayToOtherManagersAndSaySo(CapturedOutput output) {
        runner.withPropertyValues(ON, "spring.cache.type=simple")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SharedCacheManager.class));
        runner.withPropertyValues(ON).withBean(NoOpCacheManager.class).run(context -> assertThat(context)
                .hasSingleBean(CacheManager.class));
        assertThat(output.getAll()).contains("Remove spring.cache.type=simple", "own CacheManager");
    }

    @Test
    void shouldRefuseASizeWithoutAUnit() {
        runner.withPropertyValues(ON, "handover.cache.caches.prices.max-size=500")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("handover.cache.caches.prices.max-size: 500B is too small"));
    }

    @Test
    void shouldMissAValueThatDoesNotFitTheMethod() {
        runner.withPropertyValues(ON).run(context -> {
            Cache cache = context.getBean(CacheManager.class).getCache("prices");
            Catalog catalog = context.getBean(Catalog.class);
            cache.put(new SimpleKey("tea", 1), null);
            cache.put("tea", "text");
            cache.put(1, new Offer<>(Map.of("tea", List.of("fits"))));
            cache.put(2, new Offer<>(Map.of("tea", List.of(320L))));
            cache.put(3, List.of("fits"));
            cache.put(4, List.of(320L));

            assertThat(catalog.price("tea", 1)).isOne();
            assertThat(catalog.later("tea").join()).isEqualTo(2);
            assertThat(catalog.offer(1).orElseThrow().lines()).containsValue(List.of("fits"));
            assertThat(catalog.offer(2).orElseThrow().lines()).containsValue(List.of("new"));
            assertThat(catalog.names(3).blockLast()).isEqualTo("fits");
            assertThat(catalog.names(4).blockLast()).isEqualTo("new");
        });
    }

    static class WarmUp {
        @Bean
        SmartInitializingSingleton firstCall(Catalog catalog) {
            return () -> catalog.price("tea", 1);
        }
    }

    @Test
    void shouldCheckTheValuesOfAMethodThatWasCalledDuringTheStart() {
        runner.withPropertyValues(ON).withUserConfiguration(WarmUp.class).run(context -> {
            Cache cache = context.getBean(CacheManager.class).getCache("prices");
            assertThat(cache.get(new SimpleKey("tea", 1), Integer.class)).isOne();
            cache.put(new SimpleKey("tea", 1), "text");

            assertThat(context.getBean(Catalog.class).price("tea", 1)).isEqualTo(2);
            assertThat(context.getBean(CacheAspectSupport.class).getCacheOperationSource())
                    .isSameAs(context.getBean(CacheOperationSource.class));
        });
    }
}
