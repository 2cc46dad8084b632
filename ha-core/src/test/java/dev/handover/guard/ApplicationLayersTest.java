package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.guard.internal.ReactiveAttempt;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application's settings of Resilience4j mean in a guard what they mean without it. */
class ApplicationLayersTest {
    private static final Duration LATE = Duration.ofSeconds(3);

    private final ManualTime time = new ManualTime();
    private final CircuitBreakerRegistry breakers = CircuitBreakerRegistry.of(Map.of(
            "stock",
            CircuitBreakerConfig.custom().recordExceptions(IOException.class).build()));

    private GuardBuilder stock(GuardRegistry registry) {
        return Guard.named("stock").time(time).in(registry);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCountTheRealOutcomeOfALateBlockingCall(boolean shared) {
        GuardBuilder builder =
                stock(GuardRegistry.sharing(breakers, null, null, null)).timeLimit(Duration.ofSeconds(1));
        Guard guard =
                (shared ? builder : builder.circuitBreaker(own -> own.recordExceptions(IOException.class))).build();
        assertThatThrownBy(() -> guard.call(() -> {
                    time.advance(LATE);
                    throw new IOException();
                }))
                .isInstanceOf(IOException.class);
        assertThat(breakers.circuitBreaker("stock").getMetrics().getNumberOfFailedCalls())
                .isOne();
        assertThat(breakers.circuitBreaker("stock").getMetrics().getNumberOfSuccessfulCalls())
                .isZero();
    }

    @Test
    void shouldAddNoTimeLimitToTheApplicationsBreaker() {
        CompletableFuture<String> slow =
                stock(GuardRegistry.sharing(breakers, null, null, null)).build().stage(CompletableFuture::new);
        time.advance(LATE);
        assertThat(slow).isNotDone();
    }

    @Test
    void shouldFindChangedDefaultsBeforeTheirFirstUse() {
        GuardRegistry registry = GuardRegistry.sharing(
                null,
                BulkheadRegistry.of(
                        BulkheadConfig.custom().maxConcurrentCalls(7).build()),
                TimeLimiterRegistry.of(
                        TimeLimiterConfig.custom().timeoutDuration(LATE).build()),
                RetryRegistry.of(
                        RetryConfig.custom().retryExceptions(IOException.class).build()));
        Guard guard = stock(registry).build();
        assertThat(guard.status().limit()).isEqualTo(7);
        assertThat(guard.layers().limit()).isEqualTo(LATE);
        assertThat(guard.retry()).isPresent();
        try (var group = EndpointGroup.<String>named("prices")
                .endpoint("a", "a")
                .in(registry)
                .build()) {
            assertThat(group.guard("a").orElseThrow().retry()).isEmpty();
        }
    }

    @Test
    void shouldWaitForTheRateLimiterWithoutBlockingAStage() {
        RateLimiterRegistry rates = RateLimiterRegistry.of(RateLimiterConfig.custom()
                .limitForPeriod(1)
                .limitRefreshPeriod(Duration.ofHours(2))
                .timeoutDuration(Duration.ofHours(5))
                .build());
        rates.rateLimiter("stock");
        Guard guard = stock(GuardRegistry.sharing(null, null, null, null, rates, List.of()))
                .build();
        guard.run(() -> {});
        CompletableFuture<String> second = guard.stage(() -> CompletableFuture.completedFuture("tea"));
        assertThat(second).isNotDone();
        guard.run(() -> {});
        assertThat(time.sleeps()).hasSize(1);
        assertThat(second).isCompletedWithValue("tea");
        assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(GuardFullException.class);
    }

    @Test
    void shouldKeepThePermitOfACallThatContinuesAfterItsTimeOut() {
        Guard guard = stock(GuardRegistry.sharing(
                        null, BulkheadRegistry.of(Map.of("stock", BulkheadConfig.ofDefaults())), null, null))
                .withoutInterrupts()
                .build();
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> result = guard.stage(() -> answer);
        time.advance(LATE);
        assertThat(result).isCompletedExceptionally();
        assertThat(guard.status().inUse()).isOne();
        answer.complete("tea");
        assertThat(guard.status().inUse()).isZero();
    }

    @Test
    void shouldLimitTheWaitForEachElementOfAStream() {
        Guard guard = stock(GuardRegistry.sharing(
                        null, null, TimeLimiterRegistry.of(Map.of("stock", TimeLimiterConfig.ofDefaults())), null))
                .build();
        CompletableFuture<Object> result = guard.stage(() -> new ReactiveAttempt() {
            @Override
            public void subscribe(Runnable onElement) {
                for (int i = 0; i < 5; i++) {
                    time.advance(Duration.ofMillis(700));
                    onElement.run();
                }
            }
        });
        assertThat(result).isNotDone();
        time.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(strings = {"breaker", "bulkhead", "limiter", "retry", "rate"})
    void shouldLetABurstOfSlowCallsSucceedWhicheverLayerIsConfigured(String layer) {
        GuardRegistry registry = GuardRegistry.sharing(
                CircuitBreakerRegistry.of(Map.of("breaker", CircuitBreakerConfig.ofDefaults())),
                BulkheadRegistry.of(Map.of(
                        "bulkhead",
                        BulkheadConfig.custom().maxConcurrentCalls(40).build())),
                TimeLimiterRegistry.of(Map.of(
                        "limiter",
                        TimeLimiterConfig.custom()
                                .timeoutDuration(LATE.plus(LATE))
                                .build())),
                RetryRegistry.of(Map.of("retry", RetryConfig.ofDefaults())),
                RateLimiterRegistry.of(Map.of("rate", RateLimiterConfig.ofDefaults())),
                List.of());
        Guard guard = Guard.named(layer).time(time).in(registry).build();
        CompletableFuture<String> answer = new CompletableFuture<>();

        List<CompletableFuture<String>> calls = Stream.generate(() -> guard.<String>stage(answer::copy))
                .limit(40)
                .toList();
        time.advance(LATE);
        answer.complete("tea");

        assertThat(calls).allSatisfy(call -> assertThat(call).isCompletedWithValue("tea"));
    }

    @Test
    void shouldKeepABulkheadThatIsSetBesideTheApplicationsBreaker() {
        assertThat(stock(GuardRegistry.sharing(breakers, null, null, null))
                        .bulkhead(7)
                        .build()
                        .status()
                        .limit())
                .isEqualTo(7);
    }
}
