package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.leadership.LeadershipSource;
import dev.handover.spring.internal.methods.LeaderOnlyMeters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import reactor.core.publisher.Mono;

/** Ticks and calls of one scheduled method, on a scheduler that has a thread for each task. */
@Timeout(120)
class JobCallsTest {
    private final Throne throne = new Throne();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final Runs runs = new Runs();

    @EnableScheduling
    @EnableAsync
    static class Application {}

    /** Runs that last until the test ends them. */
    static class Runs {
        final AtomicInteger begun = new AtomicInteger();
        final CompletableFuture<Integer> end = new CompletableFuture<>();

        CompletableFuture<Integer> begin() {
            begun.incrementAndGet();
            return end.copy();
        }
    }

    abstract static class Mailer {
        @Autowired
        Runs runs;
    }

    static class Plain extends Mailer {
        @LeaderOnly
        @Scheduled(fixedRate = 5)
        public int send() {
            return runs.begin().join();
        }
    }

    static class OnAnotherThread extends Mailer {
        @Async
        @LeaderOnly
        @Scheduled(fixedRate = 5)
        public void send() {
            runs.begin().join();
        }
    }

    static class WithFuture extends Mailer {
        @LeaderOnly
        @Scheduled(fixedDelay = 5)
        public Future<Integer> send() {
            return runs.begin();
        }
    }

    static class Reactive extends Mailer {
        @LeaderOnly
        @Scheduled(fixedRate = 5)
        public Mono<Integer> send() {
            return Mono.fromFuture(runs.begin());
        }
    }

    static class TwoSchedules extends Mailer {
        @LeaderOnly
        @Scheduled(fixedRate = 5)
        @Scheduled(fixedDelay = 5)
        public int send() {
            return runs.begin().join();
        }
    }

    static class Overlapping extends Mailer {
        @LeaderOnly(overlap = true)
        @Scheduled(fixedRate = 20)
        public void send() {
            runs.begin().join();
        }
    }

    static class Once extends Mailer {
        @LeaderOnly
        @Scheduled(initialDelay = 1)
        public int send() {
            return runs.begin().join();
        }
    }

    private void run(Class<?> job, Consumer<ApplicationContext> test) {
        List<Throwable> errors = new CopyOnWriteArrayList<>();
        SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
        scheduler.setErrorHandler(errors::add);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withBean(SimpleAsyncTaskScheduler.class, () -> scheduler)
                .withBean("mails", LeadershipSource.class, () -> throne)
                .withBean(MeterRegistry.class, () -> registry)
                .withBean(Runs.class, () -> runs)
                .withBean(job)
                .run(context -> {
                    try {
                        assertThat(context).hasNotFailed();
                        test.accept(context);
                        assertThat(errors).isEmpty();
                    } finally {
                        runs.end.complete(0);
                    }
                });
    }

    private void awaitSkipped(int ticks) {
        Await.despiteExceptions(
                "ticks are skipped",
                () -> registry.get(LeaderOnlyMeters.NAME)
                                .tag("outcome", "skipped")
                                .counter()
                                .count()
                        >= ticks);
    }

    @ParameterizedTest
    @ValueSource(classes = {OnAnotherThread.class, WithFuture.class, Reactive.class, TwoSchedules.class})
    void shouldSkipTicksUntilTheWorkOfARunHasEnded(Class<?> job) {
        throne.give(1);
        run(job, context -> {
            Await.until("a run", () -> runs.begun.get() > 0);
            awaitSkipped(3);
            assertThat(runs.begun).hasValue(1);

            runs.end.complete(0);

            Await.until("further runs", () -> runs.begun.get() > 2);
        });
    }

    @Test
    void shouldLetACallWaitForTheRun() {
        throne.give(1);
        run(Plain.class, context -> {
            Await.until("a run", () -> runs.begun.get() > 0);
            FutureTask<Integer> call = new FutureTask<>(context.getBean(Plain.class)::send);
            Thread caller = new Thread(call);
            caller.start();
            Await.until("the call waits", () -> caller.getState() == Thread.State.TIMED_WAITING);
            assertThat(runs.begun).hasValue(1);

            runs.end.complete(7);

            assertThat(call).succeedsWithin(Await.LIMIT).isEqualTo(7);
        });
    }

    static class Interruptible extends Mailer {
        @LeaderOnly
        @Scheduled(fixedDelay = 5)
        public void send() throws Exception {
            try {
                runs.begin().get();
            } catch (InterruptedException e) {
                runs.end.complete(1);
            }
        }
    }

    @Test
    void shouldInterruptARunWhenALeadershipWithoutAPatienceEnds() {
        throne.give(1);
        run(Interruptible.class, context -> {
            Await.until("a run", () -> runs.begun.get() > 0);
            throne.take();
            assertThat(runs.end).succeedsWithin(Await.LIMIT).isEqualTo(1);
        });
    }

    @Test
    void shouldLetRunsOverlapIfThatIsAllowed() {
        throne.give(1);
        run(Overlapping.class, context -> Await.until("three at a time", () -> runs.begun.get() >= 3));
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Once.class})
    void shouldSkipAJobThatReturnsACountWithoutAnError(Class<?> job) {
        run(job, context -> {
            awaitSkipped(1);
            assertThat(runs.begun).hasValue(0);
        });
    }
}
