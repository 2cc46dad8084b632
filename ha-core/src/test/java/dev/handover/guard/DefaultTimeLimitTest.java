package dev.handover.guard;

import static dev.handover.guard.BlockingCallers.HANGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Under the default time limit, a blocking call counts by its outcome, and overdue calls are bounded. */
@Timeout(120)
class DefaultTimeLimitTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final ManualTime time = new ManualTime();
    private final BlockingCallers callers = new BlockingCallers(time);
    private final GuardBuilder builder = Guard.named("stock").time(time);

    @AfterEach
    void end() {
        callers.close();
    }

    private static CircuitBreaker breaker(Guard guard) {
        return guard.circuitBreaker().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"2500, closed", "60000, closed", "60001, open"})
    void shouldTakeACallForSlowAfterAMinute(int millis, String state) {
        Guard guard = builder.build();
        callers.calls(guard::call, 10, millis, millis);
        assertThat(guard.status().succeeded()).isEqualTo(10);
        assertThat(guard.status().failed()).isZero();
        assertThat(guard.status().breaker()).isEqualTo(state);
    }

    @Test
    void shouldCountALateCallAsAFailureIfTheSameLimitIsSet() {
        Guard guard = builder.timeLimit(LIMIT).build();
        callers.calls(guard::call, 10, 2500, 2000);
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @Test
    void shouldCountTheTimeOutOfAClient() {
        Guard guard = builder.build();
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> guard.call(() -> {
                        time.advance(Duration.ofSeconds(10));
                        throw new IOException("read timed out");
                    }))
                    .isInstanceOf(IOException.class);
        }
        assertThat(guard.status().failed()).isEqualTo(10);
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @Test
    void shouldCountATimeOutAsSlowIfTheBreakerDoesNotRecordIt() {
        Guard guard = builder.circuitBreaker(settings -> settings.recordExceptions(IOException.class))
                .build();
        for (int i = 0; i < 10; i++) {
            guard.stage(CompletableFuture::new);
        }
        time.advance(LIMIT);
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @ParameterizedTest
    @CsvSource({"25, 200", "100, 200", "10, 10"})
    void shouldRefuseOnlyWhileEnoughCallsAreOverdue(int bound, int max) {
        Guard guard = builder.bulkhead(AdaptiveLimit.between(bound, max)).build();
        callers.calls(guard::call, bound - 1, HANGS, 0);
        time.advance(LIMIT);
        callers.calls(guard::call, 5, 100, 0);
        assertThat(callers.refused).isEqualTo(4);
        assertThat(guard.status().failed()).isZero();
        assertThat(breaker(guard).getMetrics().getNumberOfFailedCalls()).isZero();

        time.advance(LIMIT);
        callers.calls(guard::call, 1, HANGS, 2000);
        assertThatThrownBy(() -> guard.run(() -> {})).hasMessageContaining(bound + " calls still run after");
        assertThat(breaker(guard).getMetrics().getNumberOfFailedCalls()).isOne();

        callers.recover();
        assertThat(guard.get(() -> "tea")).isEqualTo("tea");
    }

    @Test
    void shouldLetAnExecutorRecoverFromOneOutageAndBlockAtMostTwiceAsManyThreads() {
        Guard guard = builder.withoutCircuitBreaker().build();
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletableFuture<String> recovery = new CompletableFuture<>();
        try {
            for (int i = 0; i < 50; i++) {
                assertThat(guard.get(() -> "tea")).isEqualTo("tea");
                CompletableFuture<Boolean> begun = new CompletableFuture<>();
                guard.submit(threads, () -> begun.complete(true) + recovery.join());
                begun.join();
                time.advance(LIMIT);
            }
            assertThatThrownBy(guard.submit(threads, () -> "tea")::join).hasCauseInstanceOf(GuardFullException.class);
        } finally {
            recovery.complete("late");
            threads.shutdown();
        }
        Await.until("the calls have ended", () -> guard.status().givenUp() == 0);
        assertThat(guard.get(() -> "tea")).isEqualTo("tea");
    }

    @Test
    void shouldShowABulkheadAsFullWhileItRefusesBelowItsLimit() {
        Guard guard = builder.build();
        AtomicInteger rejections = new AtomicInteger();
        new Traffic(0, time).peak(call -> callers.call(guard::call, call.millis()));
        guard.bulkhead().orElseThrow().getEventPublisher().onCallRejected(event -> rejections.incrementAndGet());
        callers.calls(guard::call, 25, HANGS, 0);
        time.advance(LIMIT);

        assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(GuardFullException.class);
        assertThat(guard.status().limit()).isGreaterThan(25);
        assertThat(guard.bulkhead().orElseThrow().getMetrics().getAvailableConcurrentCalls())
                .isZero();
        assertThat(rejections).hasValue(1);
        assertThat(guard.control().get(() -> "status")).isEqualTo("status");
    }

    @Test
    void shouldNotCountRefusalsWhileOverdueCallsAreAnswered() {
        Guard guard = builder.build();
        callers.calls(guard::call, 1, 10_000, 10_000);
        callers.calls(guard::call, 400, 10_000, 100);
        assertThat(callers.admitted).as("25 in 10 s, as with Resilience4j").isGreaterThan(100);
        assertThat(breaker(guard).getMetrics().getNumberOfFailedCalls()).isZero();
        assertThat(guard.status().refusedOpen()).isZero();

        callers.calls(guard::call, 350, HANGS, 100);
        assertThat(guard.status().breaker()).as("a slow service can hang, too").isNotEqualTo("closed");
    }

    @Test
    void shouldWaitForSlowProbesAndGiveUpThoseThatHang() {
        Guard guard = builder.build();
        breaker(guard).transitionToOpenState();
        breaker(guard).transitionToHalfOpenState();
        callers.calls(guard::call, 13, 10_000, 1000);
        assertThat(guard.status().breaker()).isEqualTo("closed");

        time.advance(Duration.ofSeconds(10));
        breaker(guard).transitionToOpenState();
        breaker(guard).transitionToHalfOpenState();
        callers.calls(guard::call, 3 + 62, HANGS, 1000);
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @Test
    void shouldCloseAlthoughOneProbeHangs() {
        Guard guard = builder.build();
        breaker(guard).transitionToOpenState();
        breaker(guard).transitionToHalfOpenState();
        callers.calls(guard::call, 1, HANGS, 0);
        callers.calls(guard::call, 25, 10, 100);
        assertThat(guard.status().breaker()).isEqualTo("closed");
    }

    @Test
    void shouldCountOverdueCallsThatTheirCallersInterrupt() {
        Guard guard = builder.build();
        for (int i = 0; i < 10; i++) {
            if (i % 3 == 0) {
                assertThat(guard.get(() -> "tea")).isEqualTo("tea");
            } else {
                assertThatThrownBy(() -> guard.call(() -> {
                            time.advance(Duration.ofSeconds(5));
                            throw new InterruptedException();
                        }))
                        .isInstanceOf(InterruptedException.class);
            }
        }
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @Test
    void shouldNotLetAQuickerLateAnswerShortenThePatience() {
        Guard guard = builder.build();
        callers.calls(guard::call, 1, 20_000, 20_000);
        callers.calls(guard::call, 1, 2100, 2100);
        callers.calls(guard::call, 190, 20_000, 100);
        assertThat(breaker(guard).getMetrics().getNumberOfFailedCalls()).isZero();
    }

    @Test
    void shouldNotCountRefusalsUnderASetLimitWhileMostPermitsAreFree() {
        Guard guard = builder.timeLimit(LIMIT)
                .circuitBreaker(settings -> settings.slidingWindowSize(1000).minimumNumberOfCalls(1000))
                .build();
        new Traffic(0, time).peak(call -> callers.call(guard::call, call.millis()));
        breaker(guard).reset();
        callers.calls(guard::call, 25, HANGS, 0);
        time.advance(LIMIT);
        assertThat(guard.status().limit()).isGreaterThan(50);
        assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(GuardFullException.class);
        assertThat(breaker(guard).getMetrics().getNumberOfFailedCalls()).isEqualTo(25);
    }

    @Test
    void shouldKeepASlowEndpointOutWhileAnotherOneAnswersInTime() throws Exception {
        try (EndpointGroup<String> group = group(Selection.FAIL_OVER)) {
            BlockingCallers.Protection protection = task -> group.call(endpoint -> task.call());
            callers.calls(protection, 5, 20_000, 0);
            time.advance(LIMIT);
            assertThat(group.<String>call(endpoint -> endpoint)).isEqualTo("b");

            time.advance(Duration.ofSeconds(1));
            callers.calls(protection, 1, 2500, 2500);
            assertThat(group.<String>call(endpoint -> endpoint)).isEqualTo("b");
        }
    }

    private EndpointGroup<String> group(Selection selection) {
        return EndpointGroup.<String>named("stock")
                .time(time)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .selection(selection)
                .build();
    }

    @Test
    void shouldEjectNoEndpointForLateAnswers() {
        try (EndpointGroup<String> group = group(Selection.ROUND_ROBIN)) {
            callers.calls(task -> group.call(endpoint -> task.call()), 100, 2500, 200);
            assertThat(callers.refused).isZero();
            assertThat(group.endpoints()).extracting(EndpointStatus::ejections).containsOnly(0L);
        }
    }

    @Test
    void shouldLeaveAnEndpointThatHangsAndReturnAfterAProbe() throws Exception {
        try (EndpointGroup<String> group = group(Selection.FAIL_OVER)) {
            BlockingCallers.Protection protection = task -> group.call(endpoint -> task.call());
            callers.calls(protection, 5, HANGS, 0);
            time.advance(LIMIT);
            assertThat(group.<String>call(endpoint -> endpoint)).isEqualTo("b");

            time.advance(Duration.ofSeconds(1));
            callers.calls(protection, 1, 100, 100);
            assertThat(group.<String>call(endpoint -> endpoint)).isEqualTo("a");
        }
    }
}
