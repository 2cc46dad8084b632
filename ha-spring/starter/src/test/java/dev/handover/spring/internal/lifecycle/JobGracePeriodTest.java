package dev.handover.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class JobGracePeriodTest {
    @ParameterizedTest
    @CsvSource({
        ",,,,, 20, 2",
        ", PT25S,,,, 25, 25",
        ", PT15S,,,, 20, 15",
        ",, true, 60s,, 60, 60",
        ",, true, 5s,, 20, 5",
        ", PT5S, true, 60s,, 60, 60",
        ",, false, 60s,, 20, 2",
        ",, true,,, 30, 30",
        ",,,, 45s, 45, 45",
        ",,,, 5s, 20, 5",
        ", PT5S,,, 45s, 45, 5",
        "PT3S, PT25S, true, 60s, 45s, 3, 3",
        "PT90S,,,,, 90, 90"
    })
    void shouldBeShortenedOnlyByItsOwnProperty(
            Duration own, Duration drain, String awaits, String period, String phase, int ofRuns, int ofOtherCalls) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("spring.task.scheduling.shutdown.await-termination", awaits);
        settings.put("spring.task.scheduling.shutdown.await-termination-period", period);
        settings.put("spring.lifecycle.timeout-per-shutdown-phase", phase);
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
            context.refresh();
            assertThat(JobGracePeriod.of(context, own, drain))
                    .isEqualTo(new JobGracePeriod(Duration.ofSeconds(ofRuns), Duration.ofSeconds(ofOtherCalls)));
        }
    }

    @Test
    void shouldCoverTheExecutorOfAsyncJobs() {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setAwaitTerminationSeconds(40);
        new ApplicationContextRunner()
                .withBean(ThreadPoolTaskExecutor.class, () -> pool)
                .run(context -> assertThat(
                                JobGracePeriod.of(context, null, null).ofRuns())
                        .hasSeconds(40));
        new ApplicationContextRunner()
                .withPropertyValues("spring.task.execution.shutdown.await-termination=true")
                .run(context -> assertThat(
                                JobGracePeriod.of(context, null, null).ofRuns())
                        .hasSeconds(30));
    }

    @Test
    void shouldBeThatOfTheApplicationsOwnScheduler() {
        ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
        pool.setAwaitTerminationSeconds(40);
        SimpleAsyncTaskScheduler simple = new SimpleAsyncTaskScheduler();
        simple.setTaskTerminationTimeout(40_000);
        for (TaskScheduler scheduler : List.of(pool, simple)) {
            new ApplicationContextRunner()
                    .withBean(TaskScheduler.class, () -> scheduler)
                    .run(context -> assertThat(
                                    JobGracePeriod.of(context, null, null).ofRuns())
                            .hasSeconds(40));
        }
    }

    @Test
    void shouldNotBeShortenedByAnExecutor() {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setAwaitTerminationSeconds(5);
        new ApplicationContextRunner()
                .withBean(ThreadPoolTaskExecutor.class, () -> pool)
                .withPropertyValues(
                        "spring.task.execution.shutdown.await-termination=true",
                        "spring.task.execution.shutdown.await-termination-period=5s")
                .run(context -> assertThat(
                                JobGracePeriod.of(context, null, null).ofRuns())
                        .hasSeconds(20));
    }
}
