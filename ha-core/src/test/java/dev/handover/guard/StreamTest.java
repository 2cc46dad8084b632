package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.guard.internal.ReactiveAttempt;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the time limit and the guard's own breaker make of a stream. */
class StreamTest {
    private static final Duration ALMOST = Duration.ofMillis(1999);

    private final ManualTime time = new ManualTime();
    private final GuardBuilder builder = Guard.named("news").time(time);

    private final class Stream extends ReactiveAttempt {
        private final CompletableFuture<Object> result;
        private Runnable onElement;

        Stream(Guard guard, long wanted) {
            result = guard.stage(() -> this);
            requested(wanted);
        }

        @Override
        public boolean isStream() {
            return true;
        }

        @Override
        public void subscribe(Runnable task) {
            onElement = task;
        }

        Stream deliver(int elements) {
            for (int i = 0; i < elements; i++) {
                time.advance(ALMOST);
                onElement.run();
            }
            return this;
        }
    }

    private void assertEndsAtTheLimit(Stream stream) {
        time.advance(ALMOST);
        assertThat(stream.result).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(stream).isCancelled();
        assertThatThrownBy(stream.result::join).hasMessageContaining("2000 ms without an element");
    }

    @Test
    void shouldLimitTheWaitForEachElementByDefault() {
        Guard guard = builder.withoutInterrupts().build();
        assertEndsAtTheLimit(new Stream(guard, Long.MAX_VALUE));
        assertEndsAtTheLimit(new Stream(guard, Long.MAX_VALUE).deliver(10));
        assertThat(guard.status().failed()).isEqualTo(2);
    }

    @Test
    void shouldLimitTheWholeStreamIfTheLimitIsSet() {
        Guard guard = builder.timeLimit(Duration.ofSeconds(2)).build();
        assertThat(new Stream(guard, 10).deliver(2).result).isCompletedExceptionally();
    }

    @Test
    void shouldNotBlameTheServiceForASlowSubscriber() {
        Stream stream = new Stream(builder.build(), 2).deliver(2);
        time.advance(Duration.ofSeconds(61));
        stream.requested(1);
        assertEndsAtTheLimit(stream);
    }

    @Test
    void shouldPauseWhileTheSubscriberProcessesAnElement() {
        Stream stream = new Stream(builder.build(), Long.MAX_VALUE).deliver(1);
        stream.setDelivering(true);
        time.advance(Duration.ofSeconds(61));
        stream.setDelivering(false);
        assertEndsAtTheLimit(stream);
    }

    @Test
    void shouldPauseTheApplicationsTimeLimiterButNoLimitOfTheWholeStream() {
        TimeLimiterRegistry limiters = TimeLimiterRegistry.of(Map.of("news", TimeLimiterConfig.ofDefaults()));
        Stream each = new Stream(
                builder.in(GuardRegistry.sharing(null, null, limiters, null)).build(), 9);
        Stream whole = new Stream(
                Guard.named("all").time(time).timeLimit(Duration.ofSeconds(2)).build(), 9);
        for (Stream stream : List.of(each, whole)) {
            stream.onElement.run();
            stream.setDelivering(true);
        }
        time.advance(Duration.ofMillis(2500));
        assertThat(whole).isCancelled();

        each.setDelivering(false);
        time.advance(Duration.ofMillis(999));
        assertThat(each).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(each).isCancelled();
    }

    @Test
    void shouldCountALongStreamOnceAndNotAsSlow() {
        Guard guard = builder.build();
        new Stream(guard, 10).deliver(5).complete(null);
        new Stream(guard, 10).deliver(5).result.cancel(true);
        new Stream(guard, 10).deliver(5).completeExceptionally(new IOException());
        CircuitBreaker.Metrics calls = guard.circuitBreaker().orElseThrow().getMetrics();
        assertThat(calls.getNumberOfSuccessfulCalls()).isEqualTo(2);
        assertThat(calls.getNumberOfFailedCalls()).isOne();
        assertThat(calls.getNumberOfSlowCalls()).isZero();
    }

    @Test
    void shouldDecideAProbeAtItsFirstElement() {
        Guard guard = builder.build();
        guard.circuitBreaker().orElseThrow().transitionToOpenState();
        guard.circuitBreaker().orElseThrow().transitionToHalfOpenState();
        List<Stream> probes = List.of(new Stream(guard, 9), new Stream(guard, 9), new Stream(guard, 9));
        probes.forEach(probe -> probe.onElement.run());
        assertThat(guard.status().breaker()).isEqualTo("closed");
        assertThat(guard.status().inUse()).isEqualTo(3);

        probes.forEach(probe -> probe.complete(null));
        assertThat(guard.status().succeeded()).isEqualTo(3);
        assertThat(guard.status().inUse()).isZero();
    }
}
