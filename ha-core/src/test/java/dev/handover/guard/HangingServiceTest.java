package dev.handover.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.guard.internal.ReactiveAttempt;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that has answered in 100 ms, and then hangs: what counts as a failure, and how many threads it blocks. */
@Timeout(120)
class HangingServiceTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final ManualTime time = new ManualTime();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ExecutorService oneThread = Executors.newSingleThreadExecutor();
    private final CompletableFuture<String> recovery = new CompletableFuture<>();
    private final AtomicInteger blocked = new AtomicInteger();

    enum Caller {
        OR_TIMEOUT(result -> result.completeExceptionally(new TimeoutException())),
        COMPLETE_ON_TIMEOUT(result -> result.complete("default")),
        CANCEL(result -> result.cancel(true));

        @SuppressWarnings("ImmutableEnumChecker") // has no state
        private final Consumer<CompletableFuture<String>> givesUp;

        Caller(Consumer<CompletableFuture<String>> givesUp) {
            this.givesUp = givesUp;
        }
    }

    @AfterEach
    void end() {
        recovery.complete("late");
        threads.shutdownNow();
        oneThread.shutdownNow();
    }

    private GuardBuilder stock() {
        return Guard.named("stock").time(time);
    }

    private Guard afterGoodCalls(GuardBuilder builder) {
        Guard guard = builder.build();
        for (int i = 0; i < 60; i++) {
            guard.run(() -> time.advance(Duration.ofMillis(100)));
        }
        return guard;
    }

    /** Ignores interrupts, as a read from a socket does. */
    private String hang() {
        blocked.incrementAndGet();
        return recovery.join();
    }

    /** Returns when the call hangs or was refused. */
    private CompletableFuture<String> begun(Supplier<CompletableFuture<String>> call) {
        int before = blocked.get();
        CompletableFuture<String> result = call.get();
        Await.until("the call hangs or is refused", () -> blocked.get() > before || result.isDone());
        return result;
    }

    private CompletableFuture<String> blocking(Guard guard) {
        return begun(() -> CompletableFuture.supplyAsync(() -> guard.get(this::hang), threads));
    }

    private void giveUp(Caller caller, int millis, CompletableFuture<String> result) {
        time.advance(Duration.ofMillis(millis));
        caller.givesUp.accept(result);
    }

    private static void refuse(Guard guard, int calls) {
        for (int i = 0; i < calls; i++) {
            assertThatThrownBy(() -> guard.run(() -> {})).isInstanceOf(GuardFullException.class);
        }
    }

    private static int failures(Guard guard) {
        return guard.circuitBreaker().orElseThrow().getMetrics().getNumberOfFailedCalls();
    }

    @Test
    @NeedsBreakerClock
    void shouldCountRefusalsOnceTheCallsThatHoldThePermitsAreOverdue() {
        Guard guard = afterGoodCalls(stock().bulkhead(20));
        for (int i = 0; i < 20; i++) {
            blocking(guard);
        }
        refuse(guard, 100);
        assertThat(failures(guard)).as("so far, it is a burst").isZero();
        time.advance(LIMIT);
        refuse(guard, 25);
        assertThat(guard.serviceStatus().state()).isEqualTo(ServiceStatus.State.DOWN);

        recovery.complete("late");
        Await.until("the calls have ended", () -> guard.status().inUse() == 0);
        time.advance(LIMIT);
        for (int i = 0; i < 3; i++) {
            guard.run(() -> {});
        }
        assertThat(guard.status().breaker()).isEqualTo("closed");
        assertThat(guard.layers().late.overdue()).isZero();
    }

    @Test
    void shouldNotBlameAFewOverdueCallsForABurst() {
        Guard guard = afterGoodCalls(stock().bulkhead(3).withoutInterrupts());
        blocking(guard);
        guard.stage(CompletableFuture::new);
        guard.stage(CompletableFuture::new);
        time.advance(LIMIT);
        guard.stage(CompletableFuture::new);
        guard.stage(CompletableFuture::new);
        refuse(guard, 100);
        assertThat(failures(guard)).as("the time-outs of the stages").isEqualTo(2);
    }

    @Test
    void shouldNotRaiseAnAdaptiveLimitForCallsThatHang() {
        Guard guard = stock().build();
        for (int i = 0; i < 19; i++) {
            guard.run(() -> {});
        }
        for (int i = 0; i < 18; i++) {
            blocking(guard);
        }
        time.advance(LIMIT);
        for (int i = 0; i < 100; i++) {
            guard.run(() -> time.advance(Duration.ofMillis(20)));
        }
        assertThat(guard.status().limit()).isEqualTo(25);
    }

    @ParameterizedTest
    @EnumSource
    void shouldCountCallsThatAreGivenUpOnlyAfterASilenceOfTheTimeLimit(Caller caller) {
        Guard guard = afterGoodCalls(stock());
        CompletableFuture<String> answer = new CompletableFuture<>();
        giveUp(caller, 1900, guard.stage(() -> answer));
        assertThat(answer).isCancelled();
        giveUp(caller, 1999, guard.stage(CompletableFuture::new));
        assertThat(failures(guard)).isZero();

        giveUp(caller, 1, guard.stage(CompletableFuture::new));
        giveUp(caller, 1, guard.stageOrElse(CompletableFuture::new, failure -> "fallback"));
        assertThat(failures(guard)).isEqualTo(2);

        guard.run(() -> {});
        time.advance(Duration.ofHours(1));
        giveUp(caller, 1900, guard.stage(CompletableFuture::new));
        assertThat(guard.status().failed())
                .as("an answer has ended the silence")
                .isEqualTo(2);
        assertThat(guard.status().inUse()).isZero();
    }

    @Test
    void shouldTakeAnIgnoredExceptionForAnAnswer() {
        Guard guard = stock().ignoreExceptions(IOException.class::isInstance).build();
        for (int i = 0; i < 5; i++) {
            giveUp(Caller.CANCEL, 1500, guard.stage(CompletableFuture::new));
            guard.stage(() -> CompletableFuture.failedFuture(new IOException()));
        }
        assertThat(failures(guard)).isZero();
    }

    @Test
    void shouldNotCountCancellationsWithoutATimeLimit() {
        Guard guard = stock().withoutTimeLimit().build();
        for (int i = 0; i < 5; i++) {
            giveUp(Caller.CANCEL, 5000, guard.stage(CompletableFuture::new));
        }
        assertThat(failures(guard)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"10, 0", "1000, 1"})
    void shouldCountABlockingCallThatIsInterruptedInASilence(int millis, int counted) {
        Guard guard = afterGoodCalls(stock());
        giveUp(Caller.CANCEL, 0, guard.stage(CompletableFuture::new));
        time.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> guard.call(() -> {
                    time.advance(Duration.ofMillis(millis));
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);
        assertThat(failures(guard)).isEqualTo(counted);
        assertThat(guard.status().inUse()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldOpenTheApplicationsBreakerAtTheCallersDeadline(boolean recordsTimeOuts) {
        CircuitBreakerConfig settings = CircuitBreakerConfig.custom()
                .recordException(failure ->
                        failure instanceof IOException || (recordsTimeOuts && failure instanceof TimeoutException))
                .build();
        Guard guard = afterGoodCalls(stock().in(
                        GuardRegistry.sharing(CircuitBreakerRegistry.of(Map.of("stock", settings)), null, null, null)));
        for (int i = 0; i < 2 + (recordsTimeOuts ? 50 : 100); i++) { // or else as slow calls
            giveUp(Caller.OR_TIMEOUT, 1000, guard.stage(CompletableFuture::new));
        }
        assertThat(guard.status().breaker()).isEqualTo("open");
    }

    @Test
    void shouldCountCallsThatWaitInVainForAThread() {
        Guard guard = afterGoodCalls(stock());
        begun(() -> guard.submit(oneThread, this::hang));
        giveUp(Caller.OR_TIMEOUT, 1000, guard.submit(oneThread, this::hang));
        guard.submit(oneThread, this::hang);
        time.advance(LIMIT);
        assertThat(failures(guard)).as("not the one that its caller gave up").isEqualTo(2);

        guard.submit(oneThread, this::hang);
        guard.run(() -> {});
        time.advance(LIMIT);
        assertThat(failures(guard)).as("although only some calls hang").isEqualTo(3);
        assertThat(blocked).hasValue(1);
    }

    @Test
    void shouldNotCountABurstThatIsTooLongForThePool() throws Exception {
        Guard guard = afterGoodCalls(stock().bulkhead(100));
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> first = guard.submit(oneThread, answer::join);
        List<CompletableFuture<String>> rest = Stream.generate(() -> guard.<String>submit(oneThread, this::hang))
                .limit(90)
                .toList();
        answer.complete("tea");
        Await.get(first);
        Await.until("the second call runs", () -> blocked.get() == 1);
        time.advance(LIMIT);
        assertThat(rest).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(failures(guard)).as("the call that was running").isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000, 2000})
    void shouldBlockAtMostTwiceTheBulkheadAndThenOpen(int patienceMillis) {
        Guard guard = afterGoodCalls(stock().bulkhead(3));
        for (int i = 0; i < 10; i++) {
            giveUp(Caller.CANCEL, patienceMillis, begun(() -> guard.submit(threads, this::hang)));
            assertThat(guard.status().inUse()).isEqualTo(Math.max(0, Math.min(3, i - 2)));
        }
        assertThat(blocked).hasValue(6);
        assertThat(guard.status().givenUp()).isEqualTo(6);
        assertThat(failures(guard) == 0).as("early cancellations count nothing").isEqualTo(patienceMillis == 0);
        time.advance(LIMIT);
        refuse(guard, 25 - failures(guard));
        assertThat(guard.status().breaker()).isEqualTo("open");

        recovery.complete("late");
        Await.until(
                "all is returned",
                () -> guard.status().givenUp() + guard.status().inUse() == 0);
        assertThat(guard.layers().late.overdue()).isZero();
    }

    @Test
    void shouldReturnAWithheldPermitWhenAnyCallEnds() {
        Guard guard = stock().bulkhead(1).withoutInterrupts().build();
        CompletableFuture<String> oldest = new CompletableFuture<>();
        begun(() -> guard.submit(threads, () -> blocked.incrementAndGet() + oldest.join()));
        time.advance(LIMIT);
        begun(() -> guard.submit(threads, this::hang));
        time.advance(LIMIT);
        refuse(guard, 1);
        oldest.complete("late");
        Await.until("the permit is returned", () -> guard.status().inUse() == 0);
        assertThat(guard.status().givenUp()).isOne();
    }

    @Test
    void shouldWithholdNoPermitForLostReplies() {
        Guard guard = stock().bulkhead(1).withoutInterrupts().build();
        for (int i = 0; i < 5; i++) {
            guard.stage(CompletableFuture::new);
            time.advance(LIMIT);
            assertThat(guard.status().inUse()).isZero();
        }
    }

    @Test
    void shouldKeepTheApplicationsPermitWhileTheThreadIsBlocked() {
        BulkheadRegistry bulkheads = BulkheadRegistry.of(
                Map.of("stock", BulkheadConfig.custom().maxConcurrentCalls(1).build()));
        Guard guard = afterGoodCalls(
                stock().in(GuardRegistry.sharing(null, bulkheads, null, null)).timeLimit(LIMIT));
        begun(() -> guard.submit(threads, this::hang));
        time.advance(LIMIT);
        refuse(guard, 24);
        assertThat(guard.status().breaker()).isEqualTo("open");
        recovery.complete("late");
        Await.until("the permit is returned", () -> guard.status().inUse() == 0);
    }

    @Test
    void shouldSeeAThreadThatIsBlockedInASubscription() {
        Guard guard = stock().build();
        AtomicInteger meanwhile = new AtomicInteger();
        guard.stage(() -> new ReactiveAttempt() {
            @Override
            public void subscribe(Runnable onElement) {
                time.advance(LIMIT);
                meanwhile.set(guard.status().givenUp());
            }
        });
        assertThat(meanwhile).hasValue(1);
        assertThat(guard.status().givenUp()).isZero();
    }

    @Test
    void shouldGuardAStageThatCannotBeCancelled() {
        Guard guard = stock().build();
        assertThat(guard.stage(() -> CompletableFuture.completedStage("tea"))).isCompletedWithValue("tea");
        CompletableFuture<String> result = guard.stage(recovery::minimalCompletionStage);
        time.advance(LIMIT);
        assertThat(result).isCompletedExceptionally();
        assertThat(guard.status().inUse()).isZero();
    }

    private EndpointGroupBuilder<String> group() {
        return EndpointGroup.<String>named("stock")
                .time(time)
                .endpoint("a", "a")
                .endpoint("b", "b")
                .selection(Selection.FAIL_OVER);
    }

    @ParameterizedTest
    @EnumSource
    void shouldEjectAnEndpointWhoseCallersGiveUp(Caller caller) {
        try (EndpointGroup<String> group = group().build()) {
            for (int i = 0; i < 2 + 5; i++) { // the first two are within the time limit
                giveUp(caller, 1000, group.stage(endpoint -> new CompletableFuture<>()));
            }
            assertThat(group.stage(CompletableFuture::completedFuture)).isCompletedWithValue("b");
            assertThat(failures(group.guard("a").orElseThrow())).isEqualTo(5);
            assertThat(group.endpoints()).extracting(EndpointStatus::underWay).containsOnly(0);
        }
    }

    @Test
    void shouldNotCountTheLoserOfAHedge() {
        try (EndpointGroup<String> group =
                group().hedgeAfter(Duration.ofMillis(1500)).build().idempotent()) {
            List<CompletableFuture<String>> results = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                results.add(group.stage(endpoint ->
                        endpoint.equals("a") ? new CompletableFuture<>() : CompletableFuture.completedFuture("b")));
                time.advance(LIMIT);
            }
            assertThat(results).allSatisfy(result -> assertThat(result).isCompletedWithValue("b"));
            assertThat(failures(group.guard("a").orElseThrow())).isZero();
            assertThat(group.endpoints().get(0).ejections()).isZero();
        }
    }
}
