package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.HandoverException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Calls that exceed their time limit on a thread, and calls that find a thread too late. */
class OverdueCallTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final ManualTime time = new ManualTime();
    private final Guard guard =
            Guard.named("rates").time(time).bulkhead(20).timeLimit(LIMIT).build();

    private CircuitBreaker.State breaker() {
        return guard.circuitBreaker().orElseThrow().getState();
    }

    /** Calls within each other, as calls of several threads that hang at the same time. */
    private String hang(int calls) {
        return guard.get(() -> {
            if (calls > 1) {
                return hang(calls - 1);
            }
            assertThat(breaker()).isEqualTo(CircuitBreaker.State.CLOSED);
            time.advance(LIMIT);
            assertThat(breaker()).isEqualTo(CircuitBreaker.State.OPEN);
            assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(GuardOpenException.class);
            assertThat(guard.status().inUse()).as("permits of calls that go on").isEqualTo(10);
            return "1.25";
        });
    }

    @Test
    void shouldOpenWhileCallsHang() {
        assertThat(hang(10)).as("the result, late as it is").isEqualTo("1.25");
        assertThat(guard.status().failed()).isEqualTo(10);
        assertThat(guard.status().succeeded()).as("counted once").isZero();
        assertThat(guard.status().inUse()).isZero();
        assertThat(guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfBufferedCalls())
                .isEqualTo(10);
    }

    @Test
    void shouldCountACallOnceHoweverItEndsAfterItsLimit() {
        for (Exception end : List.of(new IOException("at last"), new InterruptedException())) {
            assertThatThrownBy(() -> guard.call(() -> {
                        time.advance(LIMIT);
                        throw end;
                    }))
                    .isSameAs(end);
        }
        assertThat(guard.status().failed()).isEqualTo(2);
        assertThat(guard.status().inUse()).isZero();
    }

    @Test
    void shouldLeaveOutAnEndpointWhileItsCallsHang() throws Exception {
        EndpointGroup<String> group = EndpointGroup.<String>named("stock")
                .time(time)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .selection(Selection.FAIL_OVER)
                .guard(settings -> settings.timeLimit(LIMIT))
                .build();
        assertThat(hang(group, 5)).isEqualTo("b");
        assertThat(group.endpoints().get(0).ejections()).isEqualTo(1);
        group.close();
    }

    private String hang(EndpointGroup<String> group, int calls) throws Exception {
        return group.call(endpoint -> {
            assertThat(endpoint).isEqualTo("a");
            if (calls > 1) {
                return hang(group, calls - 1);
            }
            time.advance(LIMIT);
            return group.call(next -> next);
        });
    }

    /** Carries out its tasks when the test says so. */
    private static final class Queue extends AbstractExecutorService {
        private final Deque<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void runAll() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }

    @Test
    void shouldNotBeginWhatFindsAThreadAfterItsLimit() {
        Queue executor = new Queue();
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Integer> late = guard.submit(executor, begun::incrementAndGet);
        time.passWithLateTimers(LIMIT);
        CompletableFuture<Integer> inTime = guard.submit(executor, begun::incrementAndGet);
        executor.runAll();

        assertThat(begun).hasValue(1);
        assertThat(inTime).isCompletedWithValue(1);
        assertThat(late).as("until the timer runs").isNotDone();
        time.advance(Duration.ZERO);
        assertThat(late.handle((value, failure) -> Guard.unwrapped(failure))
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join())
                .isInstanceOfSatisfying(GuardTimeoutException.class, failure -> assertThat(failure.retry())
                        .isEqualTo(HandoverException.Retry.SAFE));
        assertThat(guard.status().failed())
                .as("the service answered while it waited")
                .isZero();
    }
}
