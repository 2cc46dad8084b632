package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.HandoverException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that answer later. */
@Timeout(20)
class AsyncGuardTest {
    private final ManualTime time = new ManualTime();

    private Guard guard(UnaryOperator<GuardBuilder> settings) {
        return settings.apply(Guard.named("inventory").time(time).bulkhead(2).timeLimit(Duration.ofSeconds(1)))
                .build();
    }

    private static int available(Guard guard) {
        return guard.bulkhead().orElseThrow().getMetrics().getAvailableConcurrentCalls();
    }

    private static Throwable failureOf(CompletableFuture<?> result) {
        assertThat(result).isCompletedExceptionally();
        return result.handle((value, failure) -> Guard.unwrapped(failure))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    @Test
    void shouldHoldAPermitUntilTheStageCompletes() {
        Guard guard = guard(g -> g);
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> result = guard.stage(() -> answer);
        assertThat(available(guard)).isEqualTo(1);
        answer.complete("tea");
        assertThat(result).isCompletedWithValue("tea");
        assertThat(available(guard)).isEqualTo(2);
        time.advance(Duration.ofSeconds(5));
        assertThat(time.waiting()).isZero();
    }

    @Test
    void shouldFreeThePermitOfWhatTakesTooLongAndCountItAsFailure() {
        Guard guard = guard(g -> g);
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> result = guard.stage(() -> answer);
        time.advance(Duration.ofMillis(999));
        assertThat(result).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(failureOf(result)).isInstanceOfSatisfying(GuardTimeoutException.class, failure -> {
            assertThat(failure.guard()).isEqualTo("inventory");
            assertThat(failure.limit()).isEqualTo(Duration.ofSeconds(1));
        });
        assertThat(available(guard)).isEqualTo(2);
        assertThat(answer).isCancelled();
        assertThat(guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfFailedCalls())
                .isEqualTo(1);
        assertThat(time.waiting()).isZero();
    }

    @Test
    void shouldFreeThePermitOfWhatNobodyWaitsForAndBlameNobody() {
        Guard guard = guard(g -> g);
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> result = guard.stage(() -> answer);
        result.cancel(true);
        assertThat(available(guard)).isEqualTo(2);
        assertThat(answer).isCancelled();
        assertThat(guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfBufferedCalls())
                .isZero();
    }

    @Test
    @NeedsBreakerClock
    void shouldFreeThePermitOfAProbeThatWasCancelled() {
        Guard guard = guard(g -> g.bulkhead(10));
        guard.circuitBreaker().orElseThrow().transitionToOpenState();
        time.advance(Duration.ofSeconds(2));
        for (int i = 0; i < 20; i++) { // three at a time, if they did not give back what they took
            CompletableFuture<String> result = guard.stage(CompletableFuture::new);
            assertThat(result).isNotDone();
            result.cancel(false);
        }
    }

    @Test
    void shouldRefuseWithoutCalling() {
        Guard guard = guard(g -> g);
        guard.stage(CompletableFuture::new);
        guard.stage(CompletableFuture::new);
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<Integer> third =
                guard.stage(() -> CompletableFuture.completedFuture(calls.incrementAndGet()));
        assertThat(failureOf(third)).isInstanceOf(GuardFullException.class);
        assertThat(calls).hasValue(0);
    }

    @Test
    void shouldFailWithWhatTheSupplierThrows() {
        Guard guard = guard(g -> g);
        CompletableFuture<String> result = guard.stage(() -> {
            throw new IllegalStateException("no connection");
        });
        assertThat(failureOf(result)).hasMessage("no connection");
        CompletableFuture<String> missing = guard.stage(() -> null);
        assertThat(failureOf(missing)).isInstanceOf(NullPointerException.class);
        CompletableFuture<String> wrapped =
                guard.stage(() -> CompletableFuture.failedFuture(new CompletionException(new IOException("down"))));
        assertThat(failureOf(wrapped)).isInstanceOf(IOException.class);
        assertThat(available(guard)).isEqualTo(2);
    }

    @Test
    void shouldRetryAfterWaitsThatHoldNothing() {
        Guard guard = guard(g -> g.retry(3)).idempotent();
        List<CompletableFuture<String>> answers = new ArrayList<>();
        CompletableFuture<String> result = guard.stage(() -> {
            answers.add(new CompletableFuture<>());
            return answers.get(answers.size() - 1);
        });
        answers.get(0).completeExceptionally(new IOException("down"));
        assertThat(available(guard)).isEqualTo(2);
        assertThat(answers).hasSize(1);
        time.advance(Duration.ofMillis(75));
        assertThat(answers).hasSize(2);
        time.advance(Duration.ofSeconds(1)); // the second one times out
        time.advance(Duration.ofMillis(150));
        assertThat(answers).hasSize(3);
        answers.get(2).complete("tea");
        assertThat(result).isCompletedWithValue("tea");
        assertThat(available(guard)).isEqualTo(2);
    }

    @Test
    void shouldNotTryAgainWhatWasCancelledWhileItWaited() {
        Guard guard = guard(g -> g.retry(3)).idempotent();
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<String> result = guard.stage(() -> {
            calls.incrementAndGet();
            return CompletableFuture.failedFuture(new IOException("down"));
        });
        result.cancel(true);
        time.advance(Duration.ofSeconds(10));
        assertThat(calls).hasValue(1);
        assertThat(available(guard)).isEqualTo(2);
    }

    @Test
    void shouldForgetWhatHasEndedBeforeItsTime() {
        Guard guard = guard(g -> g.bulkhead(10));
        for (int i = 0; i < 10_000; i++) {
            guard.stage(() -> CompletableFuture.completedFuture(1));
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            guard.stage(() -> answer);
            answer.complete(1);
        }
        assertThat(guard.layers().deadlines.size()).isLessThanOrEqualTo(1);
        assertThat(time.waiting()).isEqualTo(1);
    }

    @Test
    void shouldInterruptTheExecutorsThreadWhenTheTimeIsOver() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try {
            Guard guard = Guard.named("inventory")
                    .bulkhead(1)
                    .timeLimit(Duration.ofMillis(50))
                    .build();
            CountDownLatch interrupted = new CountDownLatch(1);
            CompletableFuture<String> result = guard.submit(executor, () -> {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    interrupted.countDown();
                    throw e;
                }
                return "late";
            });
            assertThatThrownBy(() -> result.get(10, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(GuardTimeoutException.class);
            assertThat(interrupted.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(available(guard)).isEqualTo(1);
            assertThat(guard.<String>submit(executor, () -> "tea").get(10, TimeUnit.SECONDS))
                    .isEqualTo("tea");
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void shouldCallItFullWhenTheExecutorTakesNoMore() throws Exception {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>());
        try {
            Guard guard = guard(g -> g.bulkhead(10));
            CountDownLatch end = new CountDownLatch(1);
            CompletableFuture<String> first = guard.submit(executor, () -> {
                end.await();
                return "tea";
            });
            assertThat(failureOf(guard.submit(executor, () -> "second")))
                    .isInstanceOf(GuardFullException.class)
                    .hasMessageContaining("executor");
            assertThat(available(guard)).isEqualTo(9);
            end.countDown();
            assertThat(Await.get(first)).isEqualTo("tea");
            assertThat(guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfFailedCalls())
                    .isZero();
        } finally {
            executor.shutdownNow();
        }
    }

    /** An executor of one thread that is busy until the latch is open. */
    private static ExecutorService busy(CountDownLatch until) {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        executor.execute(() -> {
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return executor;
    }

    @Test
    void shouldNeverCarryOutWhatWasGivenUpBeforeItBegan() throws Exception {
        for (UnaryOperator<GuardBuilder> interrupts :
                List.<UnaryOperator<GuardBuilder>>of(g -> g, GuardBuilder::withoutInterrupts)) {
            CountDownLatch free = new CountDownLatch(1);
            ExecutorService executor = busy(free);
            try {
                Guard guard = guard(interrupts);
                AtomicInteger calls = new AtomicInteger();
                CompletableFuture<Integer> late = guard.submit(executor, calls::incrementAndGet);
                CompletableFuture<Integer> cancelled = guard.submit(executor, calls::incrementAndGet);
                cancelled.cancel(true);
                time.advance(Duration.ofSeconds(1));
                assertThat(failureOf(late)).isInstanceOfSatisfying(GuardTimeoutException.class, failure -> {
                    assertThat(failure.retry()).isEqualTo(HandoverException.Retry.SAFE);
                    assertThat(failure).hasMessageContaining("not carried out");
                });
                free.countDown();
                assertThat(executor.submit(() -> "after them").get(10, TimeUnit.SECONDS))
                        .isEqualTo("after them");
                assertThat(calls).hasValue(0);
                assertThat(available(guard)).isEqualTo(2);
                assertThat(guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfFailedCalls())
                        .as("the one that waited in vain, but not the one that was cancelled at once")
                        .isOne();
            } finally {
                executor.shutdownNow();
            }
        }
    }

    @Test
    void shouldTryAgainWhatFoundNoThreadEvenIfItIsNotIdempotent() throws Exception {
        CountDownLatch free = new CountDownLatch(1);
        ExecutorService executor = busy(free);
        try {
            Guard guard = guard(g -> g.retry(3));
            AtomicInteger calls = new AtomicInteger();
            CompletableFuture<Integer> result = guard.submit(executor, calls::incrementAndGet);
            time.advance(Duration.ofSeconds(1));
            time.advance(Duration.ofMillis(75));
            free.countDown();
            assertThat(result.get(10, TimeUnit.SECONDS)).isEqualTo(1);
            assertThat(calls).hasValue(1);
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void shouldLeaveAThreadAloneWithoutInterruptsWhoeverGivesUp() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try {
            Guard guard = guard(GuardBuilder::withoutInterrupts);
            CountDownLatch begun = new CountDownLatch(1);
            CountDownLatch free = new CountDownLatch(1);
            CompletableFuture<String> end = new CompletableFuture<>();
            CompletableFuture<String> result = guard.submit(executor, () -> {
                begun.countDown();
                try {
                    free.await();
                    end.complete("well");
                } catch (InterruptedException e) {
                    end.complete("interrupted");
                }
                return "";
            });
            assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
            result.cancel(true);
            free.countDown();
            assertThat(end.get(10, TimeUnit.SECONDS)).isEqualTo("well");
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void shouldGiveUpTheOthersInTimeWhateverACallbackDoes() throws Exception {
        Guard guard = Guard.named("callbacks")
                .bulkhead(10)
                .timeLimit(Duration.ofMillis(50))
                .build();
        CountDownLatch free = new CountDownLatch(1);
        AtomicInteger interrupted = new AtomicInteger();
        Thread test = Thread.currentThread();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            results.add(guard.stage(CompletableFuture::new));
            boolean waits = i == 1;
            results.get(i).whenComplete((value, failure) -> {
                if (Thread.currentThread() == test) {
                    return; // it was given up before this callback was there
                }
                if (Thread.currentThread().isInterrupted()) {
                    interrupted.incrementAndGet();
                }
                Thread.currentThread().interrupt();
                if (waits) {
                    Thread.interrupted();
                    try {
                        free.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }
                throw new AssertionError("of a callback");
            });
        }
        for (CompletableFuture<String> result : results) {
            assertThatThrownBy(() -> result.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(GuardTimeoutException.class);
        }
        free.countDown();
        assertThat(interrupted).hasValue(0);
    }

    /** Parallel streams around a slow service do this. With fewer than three processors, the JDK uses other threads. */
    @Test
    void shouldGiveUpACallInTimeWhileTheApplicationBlocksTheCommonPool() throws Exception {
        CountDownLatch slowService = new CountDownLatch(1);
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
            ForkJoinPool.commonPool().execute(() -> awaitUninterruptibly(slowService));
        }
        try {
            Guard guard = Guard.named("rates").timeLimit(Duration.ofMillis(10)).build();
            assertThatThrownBy(() -> guard.stage(CompletableFuture::new).get(10, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(GuardTimeoutException.class);
        } finally {
            slowService.countDown();
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldAnswerWhateverListenersAndPredicatesThrow() {
        GuardRegistry registry = GuardRegistry.create();
        Guard guard = Guard.named("listened")
                .in(registry)
                .time(time)
                .bulkhead(2)
                .circuitBreaker(breaker -> breaker.recordException(failure -> {
                    throw new AssertionError("of a predicate");
                }))
                .retry(retry -> retry.retryOnException(failure -> {
                    throw new AssertionError("of a predicate");
                }))
                .build()
                .idempotent();
        guard.bulkhead().orElseThrow().getEventPublisher().onEvent(event -> {
            throw new AssertionError("of a listener");
        });
        guard.timeLimiter().orElseThrow().getEventPublisher().onEvent(event -> {
            throw new AssertionError("of a listener");
        });
        for (int i = 0; i < 5; i++) {
            assertThat(guard.stage(() -> CompletableFuture.completedFuture("tea")))
                    .isCompletedWithValue("tea");
            assertThat(failureOf(guard.stage(() -> CompletableFuture.failedFuture(new IOException("down")))))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> guard.call(() -> {
                        throw new IOException("down");
                    }))
                    .isInstanceOf(IOException.class);
            CompletableFuture<String> late = guard.stage(CompletableFuture::new);
            time.advance(Duration.ofSeconds(2));
            assertThat(failureOf(late)).isInstanceOf(GuardTimeoutException.class);
        }
        assertThat(available(guard)).isEqualTo(2);
    }
}
