package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Registration;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.spring.internal.scheduling.LeaderOnlyScheduling;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import io.micrometer.observation.tck.TestObservationRegistry;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.test.util.AopTestUtils;

/** Jobs with {@link LeaderOnly} and {@link CatchUp} run as they do without these annotations. */
@Timeout(120)
class ScheduledJobsTest {
    private final InMemoryConfigurationStore memory = new InMemoryConfigurationStore();

    @AfterEach
    void close() {
        memory.close();
    }

    @EnableScheduling
    static class Application {}

    private ApplicationContextRunner runner(LeadershipSource leadership, Class<?> jobs) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withBean("jobs", LeadershipSource.class, () -> leadership)
                .withBean(ConfigurationStore.class, memory::connect)
                .withBean("work", jobs);
    }

    private static Throne leading() {
        Throne throne = new Throne();
        throne.give(1);
        return throne;
    }

    static class Jobs {
        private final CountDownLatch end = new CountDownLatch(1);
        private final AtomicInteger longRuns = new AtomicInteger();
        private final Set<String> meanwhile = ConcurrentHashMap.newKeySet();

        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void longRun() throws InterruptedException {
            longRuns.incrementAndGet();
            end.await();
        }

        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void caughtUp() {
            ran("caught up");
        }

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        public void cron(@Epoch long epoch) {
            ran("cron");
        }

        @LeaderOnly
        @Scheduled(fixedRate = 50)
        public void rate(Leadership.Leading leading) {
            ran("rate");
        }

        @LeaderOnly
        @Scheduled(fixedDelay = 50)
        public void delay() {
            ran("delay");
        }

        private void ran(String job) {
            if (longRuns.get() > 0) {
                meanwhile.add(job);
            }
        }
    }

    /** Spring Boot takes the {@code SimpleAsyncTaskScheduler} for virtual threads. */
    @ParameterizedTest
    @ValueSource(strings = {"simple", "pool", "executor"})
    @Tag(Tier.SYSTEM)
    void shouldRunOtherJobsDuringALongOne(String scheduler) {
        ApplicationContextRunner runner = runner(leading(), Jobs.class);
        runner = switch (scheduler) {
            case "simple" -> runner.withBean(SimpleAsyncTaskScheduler.class);
            case "pool" ->
                runner.withBean(ThreadPoolTaskScheduler.class, () -> {
                    ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
                    pool.setPoolSize(2);
                    return pool;
                });
            default ->
                runner.withBean(
                        ScheduledExecutorService.class,
                        () -> Executors.newScheduledThreadPool(2),
                        definition -> definition.setDestroyMethodName("shutdownNow"));
        };
        runner.run(context -> {
            Jobs jobs = AopTestUtils.getUltimateTargetObject(context.getBean(Jobs.class));
            try {
                Await.until(() -> "all four jobs run, not only " + jobs.meanwhile, () -> jobs.meanwhile.size() == 4);
                assertThat(jobs.longRuns).hasValue(1);
            } finally {
                jobs.end.countDown();
            }
        });
    }

    static class Job {
        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void bill() {}
    }

    @Test
    void shouldListAJobWithItsOwnScheduleAndItsNextRun() {
        runner(new Throne(), Job.class).run(context -> {
            var task = context.getBean(LeaderOnlyScheduling.class)
                    .getScheduledTasks()
                    .iterator()
                    .next();
            assertThat(((CronTask) task.getTask()).getExpression()).isEqualTo("* * * * * *");
            Await.until("the next run is known", () -> task.nextExecution() != null);
        });
    }

    static class Observed extends Job {
        @LeaderOnly
        @Scheduled(fixedDelay = 50)
        public void fail(@Epoch long epoch) {
            throw new IllegalStateException("no paper");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldObserveRunsAsSpringDoes() {
        TestObservationRegistry registry = TestObservationRegistry.create();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        registry.observationConfig().observationFilter(run -> {
            seen.add(run.getName() + " "
                    + run.getLowCardinalityKeyValue("code.function").getValue() + " "
                    + run.getLowCardinalityKeyValue("outcome").getValue());
            return run;
        });
        runner(leading(), Observed.class)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setObservationRegistry(registry))
                .run(context -> Await.until(() -> "both are observed: " + seen, () -> seen.size() == 2));
        assertThat(seen).contains("tasks.scheduled.execution bill SUCCESS", "tasks.scheduled.execution fail ERROR");
    }

    /** Leads all the time. Only the second confirmation, that right before the method, comes too late. */
    private static final class ConfirmedLate implements LeadershipSource {
        private final AtomicInteger confirmations = new AtomicInteger();

        @Override
        public Leadership current() {
            return new Leadership.Leading(1, () -> confirmations.incrementAndGet() != 2);
        }

        @Override
        public Registration listen(Consumer<? super Leadership> listener) {
            listener.accept(current());
            return () -> {};
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNotRecordARunAsFinishedWhoseMethodWasSkipped() {
        runner(new ConfirmedLate(), Noting.class).run(context -> {
            Noting job = AopTestUtils.getUltimateTargetObject(context.getBean(Noting.class));
            assertThat(Await.get(job.first).previous())
                    .as("the last finished run")
                    .isNull();
            assertThat(Await.get(job.first).attempt()).isOne();
        });
    }

    static class Noting {
        private final CompletableFuture<ScheduledRun> first = new CompletableFuture<>();

        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void bill(ScheduledRun run) {
            first.complete(run);
        }
    }
}
