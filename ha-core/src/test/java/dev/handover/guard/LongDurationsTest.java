package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each setting accepts a duration that means "for ever". */
class LongDurationsTest {
    private final ManualTime time = new ManualTime();

    static List<Duration> forEver() {
        return List.of(
                ChronoUnit.FOREVER.getDuration(),
                Duration.ofSeconds(Long.MAX_VALUE),
                Duration.ofMillis(Long.MAX_VALUE));
    }

    private Guard guard(UnaryOperator<GuardBuilder> settings) {
        return settings.apply(Guard.named("inventory").time(time)).build();
    }

    @ParameterizedTest
    @MethodSource("forEver")
    void shouldNeverGiveUpACall(Duration forEver) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> result = guard(g -> g.timeLimit(forEver)).stage(() -> answer);
        time.advance(Duration.ofDays(1000));
        assertThat(result).isNotDone();
        answer.complete("late");
        assertThat(result).isCompletedWithValue("late");
    }

    @ParameterizedTest
    @MethodSource("forEver")
    void shouldKeepABreakerOpen(Duration forEver) {
        List<Guard> guards = List.of(
                guard(g -> g.circuitBreaker(b -> b.waitDurationInOpenState(forEver)
                        .slowCallDurationThreshold(forEver)
                        .maxWaitDurationInHalfOpenState(forEver))),
                guard(g -> g.circuitBreaker(new BreakerSettings(50, 80, forEver, 50, 10, 3, forEver))));
        for (Guard guard : guards) {
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> guard.call(() -> {
                            throw new IOException("down");
                        }))
                        .isInstanceOf(IOException.class);
            }
            time.advance(Duration.ofDays(1000));
            GuardOpenException refusal = catchThrowableOfType(GuardOpenException.class, () -> guard.call(() -> 1));
            assertThat(refusal.retryAfter()).isGreaterThan(Duration.ofDays(10_000));
            assertThat(guard.status().openFor()).isGreaterThan(Duration.ofDays(10_000));
        }
    }

    @ParameterizedTest
    @MethodSource("forEver")
    void shouldRetryWithoutALongestWait(Duration forEver) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Guard guard = guard(g -> g.retry(new RetrySettings(3, Duration.ofMillis(50), forEver)));
        assertThat(guard.idempotent().<Integer>call(() -> {
                    if (calls.incrementAndGet() < 3) {
                        throw new IOException("down");
                    }
                    return calls.get();
                }))
                .isEqualTo(3);
        assertThat(guard(g -> g.retry(settings -> settings.waitDuration(forEver)))
                        .retry())
                .isPresent();
        assertThat(guard(g -> g.retry(new RetrySettings(3, forEver, forEver))).retry())
                .isPresent();
    }

    @Test
    void shouldReplaceTheDefaultWaitsOfRetries() {
        for (Guard guard : List.of(
                guard(g -> g.retry(settings -> settings.waitDuration(Duration.ofSeconds(7)))),
                guard(g -> g.retry(settings -> settings.intervalBiFunction((attempt, outcome) -> 7000L))))) {
            assertThatThrownBy(() -> guard.idempotent().call(() -> {
                        throw new IOException("down");
                    }))
                    .hasMessage("down");
        }
        assertThat(time.sleeps()).hasSize(4).containsOnly(Duration.ofSeconds(7));
    }

    @ParameterizedTest
    @MethodSource("forEver")
    void shouldNeverHedgeAndNeverReadmitAnEndpoint(Duration forEver) {
        AtomicInteger calls = new AtomicInteger();
        EndpointGroup<String> group = EndpointGroup.<String>named("stock")
                .time(time)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .guard(guard -> guard.withoutTimeLimit().bulkhead(new AdaptiveLimit(20, 4, 200, forEver, 1.5)))
                .hedgeAfter(forEver)
                .outlierEjection(new OutlierEjection(5, 0.5, 20, forEver, 3, forEver, forEver, 0.5))
                .build();
        CompletableFuture<String> unanswered = group.idempotent().stage(endpoint -> {
            calls.incrementAndGet();
            return new CompletableFuture<>();
        });
        time.advance(Duration.ofDays(1000));
        assertThat(calls).hasValue(1);
        unanswered.cancel(true);
        for (int i = 0; i < 20; i++) {
            group.idempotent()
                    .stage(endpoint -> endpoint.equals("a")
                            ? CompletableFuture.failedFuture(new IOException("down"))
                            : CompletableFuture.completedFuture(endpoint));
        }
        time.advance(Duration.ofDays(1000));
        assertThat(group.endpoints()).extracting(EndpointStatus::ejected).containsExactly(true, false);
    }
}
