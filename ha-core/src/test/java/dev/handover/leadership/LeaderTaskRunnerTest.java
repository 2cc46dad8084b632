package dev.handover.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.Tier;
import dev.handover.TransferRefusedException;
import dev.handover.leadership.internal.LeaderTaskRunner;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class LeaderTaskRunnerTest {
    /** Leads when the test says so. */
    private static final class Source implements LeadershipSource {
        final List<Consumer<? super Leadership>> listeners = new CopyOnWriteArrayList<>();
        final LinkedBlockingQueue<String> offers = new LinkedBlockingQueue<>();
        volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);
        volatile Leadership now = new Leadership.Following(null, 0);

        void lead(long epoch) {
            tell(new Leadership.Leading(epoch, () -> true));
        }

        void tell(Leadership next) {
            now = next;
            listeners.forEach(listener -> listener.accept(next));
        }

        @Override
        public Leadership current() {
            return now;
        }

        @Override
        public Registration listen(Consumer<? super Leadership> listener) {
            listeners.add(listener);
            listener.accept(now);
            return () -> listeners.remove(listener);
        }

        @Override
        public CompletableFuture<Void> handOver(String reason) {
            offers.add(reason);
            return answer;
        }
    }

    private final Source source = new Source();

    private static void await(CountDownLatch latch) throws InterruptedException {
        assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldOfferTheLeadershipAfterAFewFailuresInARow() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    runs.incrementAndGet();
                    throw new IllegalStateException("pwd=tea");
                },
                3)) {
            source.lead(7);
            assertThat(source.offers.poll(20, TimeUnit.SECONDS))
                    .isEqualTo("its task failed 3 times in a row, last with java.lang.IllegalStateException: pwd=***");
            assertThat(runs).hasValue(3);
            source.tell(new Leadership.Following("b", 8));
            source.lead(9); // the other one had no success either
            int before = runs.get();
            Await.until("four more runs", () -> runs.get() >= before + 4);
            assertThat(source.offers).as("not to and fro").isEmpty();
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldAskAgainWhenNobodyElseWasThere() throws Exception {
        source.answer = CompletableFuture.failedFuture(new TransferRefusedException("there is no other candidate"));
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    throw new StackOverflowError("as the test wants it");
                },
                2)) {
            source.lead(7);
            assertThat(source.offers.poll(20, TimeUnit.SECONDS)).contains("failed 2 times");
            assertThat(source.offers.poll(20, TimeUnit.SECONDS)).contains("failed 3 times");
            assertThat(runner.stopAndAwait(ChronoUnit.FOREVER.getDuration())).isTrue();
        }
    }

    @Test
    void shouldNotCountTheEndOfALeadershipAsAFailure() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    runs.incrementAndGet();
                    new CountDownLatch(1).await();
                },
                1)) {
            for (int epoch = 1; epoch <= 3; epoch++) {
                source.lead(epoch);
                int expected = epoch;
                Await.until("run " + epoch, () -> runs.get() >= expected);
                source.tell(new Leadership.Following("b", epoch));
                assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
            }
        }
        assertThat(source.offers).isEmpty();
    }

    /** ZooKeeper was slow for a moment, say, and nobody else leads. */
    @Test
    void shouldRepeatATaskThatReturnsBecauseTheLeadershipIsNotValid() throws Exception {
        AtomicBoolean valid = new AtomicBoolean(true);
        AtomicInteger refusals = new AtomicInteger();
        LinkedBlockingQueue<String> course = new LinkedBlockingQueue<>();
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    course.add("begins");
                    while (leading.isValid()) {
                        Thread.sleep(1);
                    }
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER)) {
            source.tell(new Leadership.Leading(5, () -> valid.get() || refusals.incrementAndGet() < 0));
            assertThat(course.poll(20, TimeUnit.SECONDS)).isEqualTo("begins");
            valid.set(false);
            Await.until("the runner has asked repeatedly", () -> refusals.get() > 3);
            assertThat(course).isEmpty();
            valid.set(true);
            assertThat(course.poll(20, TimeUnit.SECONDS)).isEqualTo("begins");
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
        }
    }

    /** Leads, and answers only the first check with false. */
    private void leadWithOneDoubt() {
        AtomicInteger checks = new AtomicInteger();
        source.tell(new Leadership.Leading(5, () -> checks.incrementAndGet() > 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartATaskAgainThatHasReturnedAfterASingleDoubt(boolean asksTheSource) throws Exception {
        CountDownLatch twice = new CountDownLatch(2);
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    twice.countDown();
                    while (asksTheSource ? source.isLeader() : leading.isValid()) {
                        Thread.sleep(1);
                    }
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER)) {
            leadWithOneDoubt();
            await(twice);
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepTheAnswerForTheRunAndRestartATaskThatOnlyWaits() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        LinkedBlockingQueue<Integer> working = new LinkedBlockingQueue<>();
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    int run = runs.incrementAndGet();
                    while (!leading.isValid()) {
                        Thread.sleep(1);
                    }
                    working.add(run);
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER)) {
            leadWithOneDoubt();
            assertThat(working.poll(20, TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
        }
    }

    @Test
    void shouldNotRepeatATaskThatReturnsWithItsThreadInterrupted() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        LinkedBlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    runs.incrementAndGet();
                    interrupted.add(Thread.currentThread().isInterrupted());
                    Thread.currentThread().interrupt();
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER)) {
            source.lead(1);
            assertThat(interrupted.poll(20, TimeUnit.SECONDS)).isFalse();
            source.lead(2);
            assertThat(interrupted.poll(20, TimeUnit.SECONDS))
                    .as("a new run begins afresh")
                    .isFalse();
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    void shouldSurviveAnExceptionThatCannotBeLogged() throws Exception {
        CountDownLatch second = new CountDownLatch(2);
        try (LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    second.countDown();
                    throw new IllegalStateException() {
                        private static final long serialVersionUID = 1L;

                        @Override
                        public String getMessage() {
                            throw new IllegalArgumentException("as the test wants it");
                        }
                    };
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER)) {
            source.lead(1);
            await(second);
            assertThat(runner.stopAndAwait(Duration.ofSeconds(20))).isTrue();
        }
    }

    @Test
    void shouldCloseOnAnInterruptedThreadAndKeepTheInterrupt() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        AtomicInteger ended = new AtomicInteger();
        LeaderTaskRunner runner = new LeaderTaskRunner(
                "r",
                source,
                leading -> {
                    begun.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        Thread.sleep(100); // its clean-up takes a while
                        ended.incrementAndGet();
                    }
                },
                LeaderTaskRunner.DEFAULT_FAILURES_BEFORE_HAND_OVER);
        source.lead(1);
        await(begun);
        Thread.currentThread().interrupt();
        runner.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(ended).hasValue(1);
    }

    @Test
    void shouldRefuseANegativeNumberOfFailures() {
        assertThatThrownBy(() -> new LeaderTaskRunner("r", source, leading -> {}, -1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-1");
    }
}
