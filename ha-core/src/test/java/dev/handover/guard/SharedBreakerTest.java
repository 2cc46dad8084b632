package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A guard in an application that has its own registry of circuit breakers. */
class SharedBreakerTest {
    private final ManualTime time = new ManualTime();

    private Guard guard(CircuitBreakerConfig defaults) {
        return Guard.named("stock")
                .time(time)
                .in(GuardRegistry.sharing(
                        CircuitBreakerRegistry.of(defaults),
                        null,
                        TimeLimiterRegistry.of(Map.of("stock", TimeLimiterConfig.ofDefaults())),
                        null))
                .build();
    }

    @Test
    void shouldKeepItsOwnDefaultsIfTheApplicationHasNone() {
        assertThat(guard(CircuitBreakerConfig.ofDefaults())
                        .circuitBreaker()
                        .orElseThrow()
                        .getCircuitBreakerConfig()
                        .getSlidingWindowSize())
                .isEqualTo(50);
    }

    @Test
    void shouldOpenAfterATimeOutByTheApplicationsDefaults() {
        Guard guard = guard(CircuitBreakerConfig.custom()
                .slidingWindowSize(1)
                .recordExceptions(TimeoutException.class)
                .build());
        CompletableFuture<String> hanging = guard.stage(CompletableFuture::new);

        time.advance(Duration.ofSeconds(3));

        assertThat(hanging).isCompletedExceptionally();
        assertThat(guard.status().breaker()).isEqualTo("open");
    }
}
