package dev.handover.spring;

import dev.handover.guard.GuardRegistry;
import dev.handover.spring.internal.methods.GuardBeans;
import dev.handover.spring.internal.methods.GuardedInterceptor;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.bulkhead.ThreadPoolBulkheadRegistry;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.core.ContextAwareScheduledThreadPoolExecutor;
import io.github.resilience4j.core.Registry;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.ratelimiter.RequestNotPermitted;
import io.github.resilience4j.ratelimiter.annotation.RateLimiter;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.spring6.bulkhead.configure.BulkheadAspect;
import io.github.resilience4j.spring6.bulkhead.configure.BulkheadConfigurationProperties;
import io.github.resilience4j.spring6.bulkhead.configure.ReactorBulkheadAspectExt;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerAspect;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerConfigurationProperties;
import io.github.resilience4j.spring6.circuitbreaker.configure.ReactorCircuitBreakerAspectExt;
import io.github.resilience4j.spring6.fallback.FallbackDecorators;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import io.github.resilience4j.spring6.ratelimiter.configure.RateLimiterAspect;
import io.github.resilience4j.spring6.ratelimiter.configure.RateLimiterConfigurationProperties;
import io.github.resilience4j.spring6.ratelimiter.configure.ReactorRateLimiterAspectExt;
import io.github.resilience4j.spring6.retry.configure.ReactorRetryAspectExt;
import io.github.resilience4j.spring6.retry.configure.RetryAspect;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import io.github.resilience4j.spring6.spelresolver.SpelResolver;
import io.github.resilience4j.spring6.timelimiter.configure.ReactorTimeLimiterAspectExt;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterAspect;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterConfigurationProperties;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.aop.aspectj.annotation.AspectJProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A service with its own registries, behind either {@link Guarded} or Resilience4j's aspects. */
final class ResilienceSide implements AutoCloseable {
    static final String NAME = "stock";
    static final SpelResolver NAMES = (method, arguments, name) -> name;
    static final FallbackExecutor FALLBACKS = new FallbackExecutor(NAMES, new FallbackDecorators(List.of()));

    final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();
    final BulkheadRegistry bulkheads = BulkheadRegistry.ofDefaults();
    final TimeLimiterRegistry limiters = TimeLimiterRegistry.ofDefaults();
    final RetryRegistry retries = RetryRegistry.ofDefaults();
    final RateLimiterRegistry rates = RateLimiterRegistry.ofDefaults();
    final AtomicLong seconds = new AtomicLong();
    final ExecutorService threads = Executors.newCachedThreadPool();
    final Service service;
    private final ContextAwareScheduledThreadPoolExecutor timers =
            ContextAwareScheduledThreadPoolExecutor.newScheduledThreadPool()
                    .corePoolSize(1)
                    .build();
    private volatile GuardBeans guards;

    @Retry(name = NAME)
    @CircuitBreaker(name = NAME)
    @RateLimiter(name = NAME)
    @Bulkhead(name = NAME)
    static class Service {
        @Guarded(value = NAME, idempotent = true)
        public String blocking(Supplier<CompletableFuture<String>> remote) {
            try {
                return remote.get().join();
            } catch (CompletionException e) {
                throw (RuntimeException) e.getCause();
            }
        }

        @Guarded(value = NAME, idempotent = true)
        @TimeLimiter(name = NAME)
        public CompletableFuture<String> future(Supplier<CompletableFuture<String>> remote) {
            return remote.get();
        }

        @Async
        @Guarded(value = NAME, idempotent = true)
        @TimeLimiter(name = NAME)
        public CompletableFuture<String> async(Supplier<CompletableFuture<String>> remote) {
            return remote.get();
        }

        @Guarded(value = NAME, idempotent = true)
        @TimeLimiter(name = NAME)
        public Mono<String> mono(Supplier<CompletableFuture<String>> remote) {
            return Mono.fromFuture(remote);
        }

        @Guarded(value = NAME, idempotent = true)
        @TimeLimiter(name = NAME)
        public Flux<String> flux(Supplier<CompletableFuture<String>> remote) {
            return Mono.fromFuture(remote).flatMapMany(first -> Flux.just("first " + first, "second"));
        }
    }

    ResilienceSide(boolean guarded) {
        AspectJProxyFactory proxy = new AspectJProxyFactory(new Service());
        if (guarded) {
            proxy.addAdvice(new GuardedInterceptor(() -> guards));
        } else { // in their default order
            proxy.addAspect(new RetryAspect(
                    new RetryConfigurationProperties(),
                    retries,
                    List.of(new ReactorRetryAspectExt()),
                    FALLBACKS,
                    NAMES,
                    timers));
            proxy.addAspect(new CircuitBreakerAspect(
                    new CircuitBreakerConfigurationProperties(),
                    breakers,
                    List.of(new ReactorCircuitBreakerAspectExt()),
                    FALLBACKS,
                    NAMES));
            proxy.addAspect(new RateLimiterAspect(
                    rates,
                    new RateLimiterConfigurationProperties(),
                    List.of(new ReactorRateLimiterAspectExt()),
                    FALLBACKS,
                    NAMES));
            proxy.addAspect(new TimeLimiterAspect(
                    limiters,
                    new TimeLimiterConfigurationProperties(),
                    List.of(new ReactorTimeLimiterAspectExt()),
                    FALLBACKS,
                    NAMES,
                    timers));
            proxy.addAspect(new BulkheadAspect(
                    new BulkheadConfigurationProperties(),
                    ThreadPoolBulkheadRegistry.ofDefaults(),
                    bulkheads,
                    List.of(new ReactorBulkheadAspectExt()),
                    FALLBACKS,
                    NAMES));
        }
        proxy.addAdvisor(0, new AsyncAnnotationAdvisor(threads, null));
        service = proxy.getProxy();
    }

    /** Replaces all layers. With {@code timeOuts}, the time limit is short; otherwise no call reaches it. */
    void configure(SplittableRandom random, boolean timeOuts) {
        List<Class<? extends Throwable>> types = List.of(
                Exception.class,
                RuntimeException.class,
                IllegalStateException.class,
                IllegalArgumentException.class,
                TimeoutException.class,
                BulkheadFullException.class,
                RequestNotPermitted.class,
                CallNotPermittedException.class);
        Predicate<Object> rejected = random.nextBoolean() ? "poor"::equals : result -> false;
        set(
                breakers,
                CircuitBreakerConfig.custom()
                        .slidingWindowSize(random.nextInt(3, 20))
                        .minimumNumberOfCalls(random.nextInt(2, 10))
                        .failureRateThreshold(random.nextInt(30, 101))
                        .slowCallRateThreshold(random.nextInt(30, 101))
                        .slowCallDurationThreshold(Duration.ofSeconds(random.nextInt(1, 6)))
                        .permittedNumberOfCallsInHalfOpenState(random.nextInt(1, 4))
                        .waitDurationInOpenState(Duration.ofDays(1))
                        .currentTimestampFunction(clock -> seconds.get(), TimeUnit.SECONDS)
                        .recordException(types.get(random.nextInt(5))::isInstance)
                        .ignoreException(types.get(random.nextInt(3, 8))::isInstance)
                        .recordResult(rejected)
                        .build());
        set(
                retries,
                RetryConfig.custom()
                        .maxAttempts(random.nextInt(1, 4))
                        .waitDuration(Duration.ofMillis(1))
                        .retryOnException(types.get(random.nextInt(8))::isInstance)
                        .retryOnResult(rejected)
                        .build());
        set(
                bulkheads,
                BulkheadConfig.custom()
                        .maxConcurrentCalls(timeOuts ? 100 : random.nextInt(1, 4))
                        .build());
        set(
                limiters,
                TimeLimiterConfig.custom()
                        .timeoutDuration(timeOuts ? Duration.ofMillis(5) : Duration.ofDays(1))
                        .build());
        set(
                rates,
                RateLimiterConfig.custom()
                        .limitForPeriod(random.nextInt(10, 60))
                        .limitRefreshPeriod(Duration.ofDays(1))
                        .timeoutDuration(Duration.ZERO)
                        .build());
        guards = new GuardBeans(
                new DefaultListableBeanFactory(),
                GuardRegistry.sharing(breakers, bulkheads, limiters, retries, rates, List.of()),
                Map.of());
    }

    private static <C> void set(Registry<?, C> registry, C config) {
        registry.remove(NAME);
        registry.addConfiguration(NAME, config);
    }

    String counts() {
        var breaker = breakers.circuitBreaker(NAME, NAME);
        var calls = breaker.getMetrics();
        var retry = retries.retry(NAME, NAME).getMetrics();
        return "%s %s, retry %s, rate %d"
                .formatted(
                        breaker.getState(),
                        List.of(
                                calls.getNumberOfSuccessfulCalls(),
                                calls.getNumberOfFailedCalls(),
                                calls.getNumberOfSlowCalls(),
                                calls.getNumberOfNotPermittedCalls()),
                        List.of(
                                retry.getNumberOfSuccessfulCallsWithoutRetryAttempt(),
                                retry.getNumberOfSuccessfulCallsWithRetryAttempt(),
                                retry.getNumberOfFailedCallsWithoutRetryAttempt(),
                                retry.getNumberOfFailedCallsWithRetryAttempt()),
                        rates.rateLimiter(NAME, NAME).getMetrics().getAvailablePermissions());
    }

    @Override
    public void close() {
        threads.shutdownNow();
        timers.shutdownNow();
    }
}
