package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardOpenException;
import dev.handover.guard.GuardRegistry;
import dev.handover.spring.internal.methods.MethodProtectionInitializer;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerAspect;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerConfigurationProperties;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** {@link Guarded} with fallbacks, placeholders, {@code @Async}, method security and Resilience4j's annotations. */
@Tag(Tier.SLOW)
@Timeout(120)
class GuardedCombinationsTest {
    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withUserConfiguration(Checked.class)
            .withConfiguration(AutoConfigurations.of(HandoverGuardsAutoConfiguration.class));
    private final ApplicationContextRunner runner = empty.withBean(Stock.class)
            .withPropertyValues(
                    "shop.guard=stock",
                    "handover.guards.stock.time-limit=0",
                    "handover.guards.stock.retry.max-attempts=2");

    static class Stock {
        @Guarded(value = "${shop.guard}", fallbackMethod = "unknown")
        public String now(String item, Exception failure) throws Exception {
            throw failure;
        }

        @SuppressWarnings("UnusedMethod") // called as a fallback
        private String unknown(String item, Exception given, IOException failure) {
            return item + " " + (given == failure);
        }

        String unknown(CallNotPermittedException refusal) {
            return refusal.getCausingCircuitBreakerName() + " is open";
        }

        @Guarded(value = "stock", idempotent = true, fallbackMethod = "later")
        public CompletableFuture<String> future(Callable<String> call) throws Exception {
            return CompletableFuture.completedFuture(call.call());
        }

        @Async
        @Guarded(value = "stock", idempotent = true, fallbackMethod = "later")
        public CompletableFuture<String> async(Callable<String> call) throws Exception {
            return CompletableFuture.completedFuture(call.call());
        }

        CompletableFuture<String> later(Exception failure) {
            return CompletableFuture.completedFuture(failure.getClass().getSimpleName());
        }

        @Guarded(value = "stock", idempotent = true, fallbackMethod = "rest")
        public Flux<String> flux() {
            return Flux.just("tea").concatWith(Mono.error(new IOException()));
        }

        Flux<String> rest(IOException failure) {
            return Flux.just("unknown");
        }

        @PreAuthorize("denyAll()")
        @Guarded(value = "stock", fallbackMethod = "any")
        public String denied() {
            return "secret";
        }

        @CircuitBreaker(name = "outer", fallbackMethod = "any")
        @Guarded("stock")
        public String stacked() {
            return "tea";
        }

        String any(Exception failure) {
            return "fallback";
        }
    }

    @Import(MethodProtectionInitializer.Registrar.class)
    static class Checked {}

    static class Mistyped {
        @Guarded(value = "stock", fallbackMethod = "unknown")
        public String stock(int item) {
            return "tea";
        }

        String unknown(int item) {
            return "none";
        }
    }

    static class Migrated {
        @Guarded("#root.args[0]")
        public void byTenant(String tenant) {}

        @Guarded("prices")
        public void price() {}

        @Guarded(value = "stock", idempotent = true)
        public void stock() {}
    }

    static class Namesake {
        @CircuitBreaker(name = "stock", configuration = "small")
        public void call() {}
    }

    @EnableCaching
    @EnableMethodSecurity
    static class Caching {}

    static class Salaries {
        @PreAuthorize("hasAuthority('staff')")
        @Cacheable("salaries")
        @Guarded("stock")
        public String all() {
            return "secret";
        }
    }

    @EnableAsync(proxyTargetClass = true)
    static class Asynchronous {}

    @EnableMethodSecurity
    @EnableAspectJAutoProxy
    static class Aspects {
        @Bean
        CircuitBreakerAspect breakers() {
            return new CircuitBreakerAspect(
                    new CircuitBreakerConfigurationProperties(),
                    CircuitBreakerRegistry.ofDefaults(),
                    List.of(),
                    ResilienceSide.FALLBACKS,
                    ResilienceSide.NAMES);
        }
    }

    @AfterEach
    void logOut() {
        SecurityContextHolder.clearContext();
    }

    private static Guard guard(BeanFactory context) {
        return context.getBean(GuardRegistry.class).find("stock").orElseThrow();
    }

    @Test
    void shouldCallTheFallbackForTheClosestException() {
        runner.run(context -> {
            Stock stock = context.getBean(Stock.class);
            assertThat(stock.now("tea", new EOFException())).isEqualTo("tea true");
            assertThatThrownBy(() -> stock.now("tea", new IllegalStateException("other")))
                    .hasMessage("other");
            assertThat(stock.flux().collectList().block()).containsExactly("tea", "unknown");
            assertThat(guard(context).status().failed()).isEqualTo(3);
            guard(context).circuitBreaker().orElseThrow().transitionToForcedOpenState();
            assertThat(stock.now("tea", new IOException())).isEqualTo("stock is open");
            assertThat(stock.future(() -> "tea")).isCompletedWithValue("GuardOpenException");
            assertThatThrownBy(() -> stock.flux().blockLast()).isInstanceOf(GuardOpenException.class);
        });
    }

    @Test
    void shouldNotStartWithoutTheFallbackOrThePlaceholder() {
        empty.withBean(Mistyped.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("no fallback method 'unknown'"));
        empty.withBean(Stock.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("${shop.guard}")
                .hasStackTraceContaining("Stock.now of bean"));
    }

    @Test
    void shouldApplyInsideMethodSecurityAndResilience4j() {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("ada", ""));
        runner.withUserConfiguration(Aspects.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            assertThatThrownBy(stock::denied).isInstanceOf(AccessDeniedException.class);
            assertThat(guard(context).status().failed()).isZero();
            List<String> users = new CopyOnWriteArrayList<>();
            Await.get(stock.future(() -> {
                users.add(SecurityContextHolder.getContext().getAuthentication().getName());
                throw new IOException();
            }));
            assertThat(users).containsExactly("ada", "ada");
            guard(context).circuitBreaker().orElseThrow().transitionToForcedOpenState();
            assertThat(stock.stacked()).isEqualTo("fallback");
        });
    }

    @Test
    void shouldCheckAccessBeforeTheCacheAnswers() {
        empty.withUserConfiguration(Caching.class)
                .withBean(Salaries.class)
                .withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager())
                .run(context -> {
                    Salaries salaries = context.getBean(Salaries.class);
                    SecurityContextHolder.getContext()
                            .setAuthentication(new TestingAuthenticationToken("clerk", "", "staff"));
                    assertThat(salaries.all()).isEqualTo("secret");
                    guard(context).circuitBreaker().orElseThrow().transitionToForcedOpenState();
                    assertThat(salaries.all()).as("from the cache").isEqualTo("secret");

                    SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("guest", ""));

                    assertThatThrownBy(salaries::all).isInstanceOf(AccessDeniedException.class);
                });
    }

    @Test
    void shouldNotThrottleAGuardThatNoRateLimiterNames() {
        RateLimiterConfig one = RateLimiterConfig.custom()
                .limitForPeriod(1)
                .limitRefreshPeriod(Duration.ofHours(1))
                .timeoutDuration(Duration.ZERO)
                .build();
        runner.withBean(RateLimiterRegistry.class, () -> RateLimiterRegistry.of(one))
                .withPropertyValues("resilience4j.ratelimiter.configs.default.limit-for-period=1")
                .run(context -> assertThat(Stream.generate(context.getBean(Stock.class)::stacked)
                                .limit(3))
                        .containsOnly("tea"));
    }

    @Test
    void shouldRetryAnAsyncMethodOnItsThread() {
        runner.withUserConfiguration(Asynchronous.class).run(context -> {
            List<Thread> threads = new CopyOnWriteArrayList<>();
            assertThat(Await.get(context.getBean(Stock.class).async(() -> {
                        threads.add(Thread.currentThread());
                        throw new IOException();
                    })))
                    .isEqualTo("IOException");
            assertThat(threads).hasSize(2).containsOnly(threads.get(0));
        });
    }

    @Test
    void shouldGiveUpAnAsyncMethodThatBlocks() {
        runner.withUserConfiguration(Asynchronous.class)
                .withPropertyValues("handover.guards.stock.time-limit=100ms")
                .run(context -> {
                    assertThat(Await.get(context.getBean(Stock.class).async(new CompletableFuture<String>()::get)))
                            .isEqualTo("GuardTimeoutException");
                    assertThat(guard(context).status().inUse()).isZero();
                });
    }

    @Test
    void shouldFindTheSettingsOfAnAnnotationThatWasNotCalledYet() {
        CircuitBreakerConfig small =
                CircuitBreakerConfig.custom().slidingWindowSize(3).build();
        runner.withBean(Namesake.class)
                .withBean(CircuitBreakerRegistry.class, () -> CircuitBreakerRegistry.of(Map.of("small", small)))
                .withBean(BulkheadRegistry.class, BulkheadRegistry::ofDefaults)
                .withPropertyValues("resilience4j.bulkhead.configs.default.max-concurrent-calls=25")
                .run(context -> {
                    assertThat(guard(context).circuitBreaker().orElseThrow().getCircuitBreakerConfig())
                            .isSameAs(small);
                    assertThat(guard(context).status().limit()).isEqualTo(25);
                });
    }

    @Test
    void shouldAnswerTheCallerOfAnAsyncMethodThatIgnoresInterrupts() {
        runner.withUserConfiguration(Asynchronous.class, Aspects.class)
                .withPropertyValues("handover.guards.stock.time-limit=100ms")
                .run(context -> {
                    CompletableFuture<String> hanging = new CompletableFuture<>();
                    try {
                        assertThat(Await.get(context.getBean(Stock.class).async(hanging::join)))
                                .isEqualTo("GuardTimeoutException");
                    } finally {
                        hanging.complete("late");
                    }
                });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnAtTheStartOfSpelAndOfARetryThatNeverApplies(CapturedOutput output) {
        empty.withBean(Migrated.class)
                .withBean(
                        RetryRegistry.class,
                        () -> RetryRegistry.of(
                                Map.of("prices", RetryConfig.ofDefaults(), "stock", RetryConfig.ofDefaults())))
                .run(context -> assertThat(output.getAll()
                                .lines()
                                .filter(line -> line.contains("WARN") && line.contains("Migrated.")))
                        .satisfiesExactly(
                                line -> assertThat(line).contains("Migrated.byTenant", "SpEL is not evaluated"),
                                line -> assertThat(line).contains("Migrated.price", "idempotent = true")));
    }
}
