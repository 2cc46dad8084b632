package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FencedException;
import dev.handover.NotLeaderException;
import dev.handover.Tier;
import dev.handover.fencing.FencingGuard;
import dev.handover.fencing.InMemoryFence;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardFullException;
import dev.handover.guard.GuardRegistry;
import dev.handover.guard.GuardTimeoutException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Methods whose work goes on, or only begins, when they have returned. */
@Timeout(60)
class LaterAnswersTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final Throne throne = new Throne();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    HandoverGuardsAutoConfiguration.class, HandoverMethodsAutoConfiguration.class))
            .withBean("throne", Throne.class, () -> throne)
            .withBean("work", Work.class, () -> new Work(executor));

    @AfterEach
    void end() {
        executor.shutdownNow();
    }

    static class Work {
        private final ExecutorService executor;
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicReference<String> ended = new AtomicReference<>("no");
        private final Sinks.Many<Integer> numbers = Sinks.many().multicast().directBestEffort();
        private final CompletableFuture<String> stage = new CompletableFuture<>();
        private final CountDownLatch never = new CountDownLatch(1);

        Work(ExecutorService executor) {
            this.executor = executor;
        }

        public int calls() {
            return calls.get();
        }

        public String ended() {
            return ended.get();
        }

        public Sinks.Many<Integer> numbers() {
            return numbers;
        }

        public CompletableFuture<String> inner() {
            return stage;
        }

        @LeaderOnly
        public Mono<Long> mono(@Epoch long epoch) {
            calls.incrementAndGet();
            return Mono.just(epoch);
        }

        @LeaderOnly
        public Flux<Integer> flux() {
            return numbers.asFlux().doOnCancel(() -> ended.set("cancelled"));
        }

        @LeaderOnly
        public CompletableFuture<String> stage() {
            return stage;
        }

        @LeaderOnly
        public Future<String> future() {
            return executor.submit(() -> {
                ended.set("begun");
                try {
                    never.await();
                } catch (InterruptedException e) {
                    ended.set("interrupted");
                    throw e;
                }
                return "done";
            });
        }

        @Guarded(value = "guard", idempotent = true)
        public Mono<String> guardedMono(int failures) {
            return Mono.defer(() -> calls.incrementAndGet() <= failures
                    ? Mono.error(new IOException("down"))
                    : Mono.deferContextual(context -> Mono.just(context.getOrDefault("who", "nobody"))));
        }

        @Guarded("guard")
        public Mono<String> hanging() {
            return Mono.<String>never().doOnCancel(() -> ended.set("cancelled"));
        }

        @Guarded("guard")
        public Flux<Integer> guardedFlux() {
            calls.incrementAndGet();
            return numbers.asFlux().doOnCancel(() -> ended.set("cancelled"));
        }

        @Guarded("guard")
        public Future<String> guardedFuture(boolean fails) {
            return executor.submit(() -> {
                if (fails) {
                    throw new IOException("down");
                }
                return "done";
            });
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnGuard {
        @Bean
        Guard guard(GuardRegistry registry) {
            return Guard.named("guard")
                    .in(registry)
                    .bulkhead(1)
                    .timeLimit(Duration.ofMillis(500))
                    .retry(settings -> settings.maxAttempts(3).intervalFunction(attempt -> 1L))
                    .build();
        }
    }

    @Test
    void shouldAskForTheLeadershipWhenAMonoIsSubscribedTo() {
        runner.run(context -> {
            Work work = context.getBean(Work.class);
            Mono<Long> mono = work.mono(0);
            assertThatThrownBy(() -> mono.block(LONG)).isInstanceOf(NotLeaderException.class);
            assertThat(work.calls()).as("calls where it does not lead").isZero();
            throne.give(3);
            assertThat(mono.block(LONG)).isEqualTo(3);
            throne.give(4);
            assertThat(mono.subscribeOn(Schedulers.parallel()).block(LONG))
                    .as("on a thread that must not wait")
                    .isEqualTo(4);
            throne.take();
            assertThatThrownBy(() -> mono.block(LONG)).isInstanceOf(NotLeaderException.class);
            assertThat(work.calls()).isEqualTo(2);
        });
    }

    @Test
    void shouldCancelAFluxWhenTheLeadershipEnds() {
        runner.run(context -> {
            throne.give(3);
            Work work = context.getBean(Work.class);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            List<Integer> seen = new java.util.concurrent.CopyOnWriteArrayList<>();
            Disposable subscription = work.flux().subscribe(seen::add, failure::set);
            work.numbers().tryEmitNext(1).orThrow();
            throne.take();
            Await.until("the subscriber knows", () -> failure.get() != null);
            assertThat(failure.get()).isInstanceOf(NotLeaderException.class).hasMessageContaining("epoch 3");
            assertThat(seen).containsExactly(1);
            assertThat(work.ended()).isEqualTo("cancelled");
            assertThat(subscription.isDisposed()).isTrue();
            assertThat(throne.listeners()).isZero();
        });
    }

    @Test
    void shouldCancelAStageAndAFutureWhenTheLeadershipEnds() {
        runner.run(context -> {
            throne.give(3);
            Work work = context.getBean(Work.class);
            CompletableFuture<String> stage = work.stage();
            Future<String> future = work.future();
            Await.until("it has begun", () -> work.ended().equals("begun"));
            assertThat(stage).isNotDone();
            throne.take();
            assertThatThrownBy(() -> stage.get(20, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(NotLeaderException.class);
            assertThat(work.inner()).isCancelled();
            assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS)).hasCauseInstanceOf(NotLeaderException.class);
            Await.until("the thread was interrupted", () -> work.ended().equals("interrupted"));
        });
    }

    @Test
    void shouldCancelWhatTheCallerCancels() {
        runner.run(context -> {
            throne.give(3);
            Work work = context.getBean(Work.class);
            Future<String> future = work.future();
            Await.until("it has begun", () -> work.ended().equals("begun"));
            assertThat(future.cancel(true)).isTrue();
            Await.until("the thread was interrupted", () -> work.ended().equals("interrupted"));
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldCountWhatBecomesOfAMono() {
        runner.withUserConfiguration(OwnGuard.class).run(context -> {
            Work work = context.getBean(Work.class);
            Guard guard = context.getBean(Guard.class);
            Mono<String> mono = work.guardedMono(2).contextWrite(values -> values.put("who", "me"));
            assertThat(work.calls()).as("calls before the subscription").isZero();
            assertThat(mono.block(LONG)).as("after two retries, in its context").isEqualTo("me");
            assertThat(work.calls()).isEqualTo(3);
            assertThat(metrics(guard)).isEqualTo("2 failed, 1 well");

            assertThatThrownBy(() -> work.hanging().block(LONG)).isInstanceOf(GuardTimeoutException.class);
            Await.until("the subscription is cancelled", () -> work.ended().equals("cancelled"));
            assertThat(metrics(guard)).isEqualTo("3 failed, 1 well");
            assertThat(guard.status().inUse()).isZero();
        });
    }

    private static String metrics(Guard guard) {
        var metrics = guard.circuitBreaker().orElseThrow().getMetrics();
        return metrics.getNumberOfFailedCalls() + " failed, " + metrics.getNumberOfSuccessfulCalls() + " well";
    }

    @Test
    void shouldHoldThePermitOfAFluxUntilItEnds() {
        runner.withUserConfiguration(OwnGuard.class).run(context -> {
            Work work = context.getBean(Work.class);
            Guard guard = context.getBean(Guard.class);
            CompletableFuture<List<Integer>> all =
                    work.guardedFlux().collectList().toFuture();
            work.numbers().tryEmitNext(1).orThrow();
            assertThatThrownBy(() -> work.guardedFlux().blockLast(LONG)).isInstanceOf(GuardFullException.class);
            assertThat(work.calls()).isEqualTo(1);
            work.numbers().tryEmitNext(2).orThrow();
            work.numbers().tryEmitError(new IOException("broken off")).orThrow();
            assertThatThrownBy(() -> all.get(20, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
            assertThat(metrics(guard)).isEqualTo("1 failed, 0 well");
            assertThat(work.calls()).as("a stream is not begun again").isEqualTo(1);
            assertThat(guard.status().inUse()).isZero();
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGiveUpAFluxThatHangsAndFreeWhatIsCancelled() {
        runner.withUserConfiguration(OwnGuard.class).run(context -> {
            Work work = context.getBean(Work.class);
            Guard guard = context.getBean(Guard.class);
            assertThatThrownBy(() -> work.guardedFlux().blockLast(LONG)).isInstanceOf(GuardTimeoutException.class);
            assertThat(work.ended()).isEqualTo("cancelled");
            assertThat(metrics(guard)).isEqualTo("1 failed, 0 well");
            work.guardedFlux().subscribe().dispose();
            assertThat(guard.status().inUse()).isZero();
            assertThat(metrics(guard)).as("who cancels learns nothing").isEqualTo("1 failed, 0 well");
        });
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldLimitTheWaitForAnElementButNotTheSubscribersWork() {
        runner.run(context -> {
            Work work = context.getBean(Work.class);
            CompletableFuture<Integer> stream = work.guardedFlux()
                    .doOnNext(number -> assertThatThrownBy(() -> work.hanging().block(LONG)) // takes the time limit
                            .isInstanceOf(GuardTimeoutException.class))
                    .last()
                    .toFuture();
            work.numbers().tryEmitNext(1).orThrow();
            assertThat(context.getBean(GuardRegistry.class)
                            .find("guard")
                            .orElseThrow()
                            .status()
                            .failed())
                    .as("only the subscriber's own call")
                    .isOne();
            assertThatThrownBy(() -> Await.get(stream)).hasMessageContaining("2000 ms without an element");
        });
    }

    @Test
    void shouldCountWhatBecomesOfAFuture() {
        runner.withUserConfiguration(OwnGuard.class).run(context -> {
            Work work = context.getBean(Work.class);
            Guard guard = context.getBean(Guard.class);
            assertThat(work.guardedFuture(false).get(20, TimeUnit.SECONDS)).isEqualTo("done");
            assertThatThrownBy(() -> work.guardedFuture(true).get(20, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(IOException.class);
            assertThat(metrics(guard)).isEqualTo("1 failed, 1 well");
        });
    }

    // a method that Spring puts into a queue

    @EnableAsync
    static class Queued {
        private final AtomicInteger runs = new AtomicInteger();

        @Async("queue")
        @LeaderOnly
        public void run() {
            runs.incrementAndGet();
        }

        @Async("queue")
        @Fenced("fence")
        public CompletableFuture<Long> put(@Epoch long epoch) {
            return CompletableFuture.completedFuture(epoch);
        }

        public int runs() {
            return runs.get();
        }
    }

    @Test
    void shouldAskWhenAQueuedMethodBegins() {
        runner.withBean("queue", ExecutorService.class, () -> executor)
                .withBean("fence", InMemoryFence.class, () -> new InMemoryFence("fence", Duration.ofSeconds(1)))
                .withBean(Queued.class)
                .run(context -> {
                    throne.give(3);
                    Queued queued = context.getBean(Queued.class);
                    CountDownLatch free = new CountDownLatch(1);
                    executor.execute(() -> {
                        try {
                            free.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    });
                    queued.run();
                    throne.take();
                    free.countDown();
                    assertThat(queued.put(5).get(20, TimeUnit.SECONDS)).isEqualTo(5);
                    assertThat(queued.runs())
                            .as("it led when the method was queued, and not when it began")
                            .isZero();
                });
    }

    // jobs that are subscribed to

    @EnableScheduling
    static class ReactiveJob {
        private final AtomicInteger runs = new AtomicInteger();

        @LeaderOnly
        @Scheduled(fixedDelay = 5)
        public Mono<Void> run() {
            return Mono.fromRunnable(runs::incrementAndGet);
        }

        public int runs() {
            return runs.get();
        }
    }

    @Test
    void shouldAskBeforeEachRunOfAReactiveJob() {
        runner.withBean(ReactiveJob.class).run(context -> {
            ReactiveJob job = context.getBean(ReactiveJob.class);
            assertThat(job.runs()).isZero();
            throne.give(3);
            Await.until("it runs where it leads", () -> job.runs() > 1);
            throne.take();
        });
    }

    // a fence that only asks

    static class Register implements FencingGuard {
        private long highest;

        @Override
        public synchronized void admit(long epoch) {
            if (epoch < highest) {
                throw new FencedException("epoch " + epoch + " is older than " + highest);
            }
            highest = epoch;
        }

        @Override
        public synchronized long highest() {
            return highest;
        }
    }

    static class Shelf {
        @Fenced
        public Mono<Long> put(@Epoch long epoch) {
            return Mono.just(epoch);
        }
    }

    @Test
    void shouldAskAFenceWhenAMonoIsSubscribedTo() {
        runner.withBean(Register.class).withBean(Shelf.class).run(context -> {
            Mono<Long> early = context.getBean(Shelf.class).put(3);
            assertThat(early.block(LONG)).isEqualTo(3);
            context.getBean(Register.class).admit(4);
            assertThatThrownBy(() -> early.block(LONG)).isInstanceOf(FencedException.class);
        });
    }
}
