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
        ",,,, PT20S",
        "PT25S,,,, PT25S",
        ", true, 60s,, PT60S",
        "PT5S, true, 60s,, PT60S",
        ", false, 60s,, PT20S",
        ", true,,, PT30S",
        ",,, 45s, PT45S",
        "PT5S,,, 45s, PT5S"
    })
    void shouldBeWhatTheApplicationHasSet(Duration drain, String awaits, String period, String phase, Duration grace) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("spring.task.scheduling.shutdown.await-termination", awaits);
        settings.put("spring.task.scheduling.shutdown.await-termination-period", period);
        settings.put("spring.lifecycle.timeout-per-shutdown-phase", phase);
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
            context.refresh();
            assertThat(JobGracePeriod.of(context, drain))
                    .isEqualTo(new JobGracePeriod(grace, grace.toSeconds() == 20 ? Duration.ofSeconds(2) : grace));
        }
    }

    @Test
    void shouldCoverTheExecutorOfAsyncJobs() {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setAwaitTerminationSeconds(40);
        new ApplicationContextRunner()
                .withBean(ThreadPoolTaskExecutor.class, () -> pool)
                .run(context ->
                        assertThat(JobGracePeriod.of(context, null).ofRuns()).hasSeconds(40));
        new ApplicationContextRunner()
                .withPropertyValues("spring.task.execution.shutdown.await-termination=true")
                .run(context ->
                        assertThat(JobGracePeriod.of(context, null).ofRuns()).hasSeconds(30));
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
                    .run(context -> assertThat(JobGracePeriod.of(context, null).ofRuns())
                            .hasSeconds(40));
        }
    }
}
