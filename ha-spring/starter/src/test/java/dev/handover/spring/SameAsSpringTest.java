package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.leadership.LeadershipSource;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ErrorHandler;
import reactor.core.publisher.Mono;

/** On one instance, Spring's ways to schedule do the same with and without {@link LeaderOnly}, or get a warning. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@ExtendWith(OutputCaptureExtension.class)
class SameAsSpringTest {
    @EnableScheduling
    @EnableAsync
    static class Application {}

    /** Counts each method's runs, by the scheduler of their thread. */
    record Seen(Map<String, Integer> runs) {
        void add(String what) {
            runs.merge(what + " on " + Thread.currentThread().getName().replaceAll("\\d", ""), 1, Integer::sum);
        }
    }

    abstract static class Work {
        @Autowired
        Seen seen;

        void ran(String method) {
            seen.add(method);
        }
    }

    static class Plain extends Work {
        @Scheduled(fixedDelay = 20)
        public void fixedDelay() {
            ran("fixedDelay");
        }

        @Scheduled(fixedRateString = "${period}", initialDelayString = "#{5 * 2}")
        public void fixedRate() {
            ran("fixedRate");
        }

        @Scheduled(cron = "* * * * * *")
        public void cron() {
            ran("cron");
        }

        @Scheduled(cron = "${tokyo}")
        public void inSchedulersZone() {
            ran("inSchedulersZone");
        }

        @Scheduled(cron = "${utc}", zone = "UTC")
        public void inOwnZone() {
            ran("inOwnZone");
        }

        @Scheduled(cron = "${utc}", scheduler = "other")
        public void inOtherSchedulersZone() {
            ran("inOtherSchedulersZone");
        }

        @Scheduled(cron = "${utc}")
        public void notInItsHour() {
            ran("notInItsHour");
        }

        @Scheduled(cron = "-")
        public void disabled() {
            ran("disabled");
        }

        @Scheduled(initialDelay = 1)
        public void once() {
            ran("once");
        }

        @Scheduled(fixedDelay = Long.MAX_VALUE)
        public void endless() {
            ran("endless");
        }

        @Scheduled(initialDelay = 1, fixedRate = 1, timeUnit = TimeUnit.HOURS)
        public void later() {
            ran("later");
        }

        @Async("other")
        @Scheduled(fixedDelay = 20)
        public void async() {
            ran("async");
        }

        @Scheduled(cron = "@yearly")
        @Scheduled(fixedDelay = 20)
        public void twoSchedules() {
            ran("twoSchedules");
        }

        @Scheduled(fixedDelay = 20)
        public void fails() throws IOException {
            throw new IOException("no paper");
        }

        @Scheduled(fixedDelay = 20)
        public Mono<Void> reactive() {
            return Mono.fromRunnable(() -> ran("reactive"));
        }
    }

    static class Led extends Work {
        @Scheduled(fixedDelay = 20)
        @LeaderOnly
        public void fixedDelay() {
            ran("fixedDelay");
        }

        @Scheduled(fixedRateString = "${period}", initialDelayString = "#{5 * 2}")
        @LeaderOnly
        public void fixedRate() {
            ran("fixedRate");
        }

        @Scheduled(cron = "* * * * * *")
        @LeaderOnly
        public void cron() {
            ran("cron");
        }

        @Scheduled(cron = "${tokyo}")
        @LeaderOnly
        public void inSchedulersZone() {
            ran("inSchedulersZone");
        }

        @Scheduled(cron = "${utc}", zone = "UTC")
        @LeaderOnly
        public void inOwnZone() {
            ran("inOwnZone");
        }

        @Scheduled(cron = "${utc}", scheduler = "other")
        @LeaderOnly
        public void inOtherSchedulersZone() {
            ran("inOtherSchedulersZone");
        }

        @Scheduled(cron = "${utc}")
        @LeaderOnly
        public void notInItsHour() {
            ran("notInItsHour");
        }

        @Scheduled(cron = "-")
        @LeaderOnly
        public void disabled() {
            ran("disabled");
        }

        @Scheduled(initialDelay = 1)
        @LeaderOnly
        public void once() {
            ran("once");
        }

        @Scheduled(fixedDelay = Long.MAX_VALUE)
        @LeaderOnly
        public void endless() {
            ran("endless");
        }

        @Scheduled(initialDelay = 1, fixedRate = 1, timeUnit = TimeUnit.HOURS)
        @LeaderOnly
        public void later() {
            ran("later");
        }

        @Async("other")
        @Scheduled(fixedDelay = 20)
        @LeaderOnly
        public void async() {
            ran("async");
        }

        @Scheduled(cron = "@yearly")
        @Scheduled(fixedDelay = 20)
        @LeaderOnly
        public void twoSchedules() {
            ran("twoSchedules");
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly
        public void fails() throws IOException {
            throw new IOException("no paper");
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly
        public Mono<Void> reactive() {
            return Mono.fromRunnable(() -> ran("reactive"));
        }
    }

    private static TaskScheduler scheduler(boolean isPool, String zone, Seen seen) {
        ErrorHandler errors = failure -> seen.add(failure + " from " + failure.getCause());
        if (isPool) {
            ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
            pool.setClock(Clock.system(ZoneId.of(zone)));
            pool.setThreadNamePrefix(zone);
            pool.setErrorHandler(errors);
            return pool;
        }
        SimpleAsyncTaskScheduler simple = new SimpleAsyncTaskScheduler();
        simple.setClock(Clock.system(ZoneId.of(zone)));
        simple.setThreadNamePrefix(zone);
        simple.setErrorHandler(errors);
        return simple;
    }

    private static ApplicationContextRunner runner(Class<?> work, boolean isPool) {
        Throne throne = new Throne();
        throne.give(1);
        Seen seen = new Seen(new ConcurrentHashMap<>());
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withPropertyValues("period=PT0.02S", "tokyo=" + thisHour("Asia/Tokyo"), "utc=" + thisHour("UTC"))
                .withBean("taskScheduler", TaskScheduler.class, () -> scheduler(isPool, "Asia/Tokyo", seen))
                .withBean("other", TaskScheduler.class, () -> scheduler(isPool, "UTC", seen))
                .withBean("jobs", LeadershipSource.class, () -> throne)
                .withBean(Seen.class, () -> seen)
                .withBean("work", work);
    }

    private static String thisHour(String zone) {
        int hour = ZonedDateTime.now(ZoneId.of(zone)).getHour();
        return "* * " + hour + "," + (hour + 1) % 24 + " * * *";
    }

    /** Returns what has run where, and whether more than once. */
    private static Map<String, Boolean> behaviour(ApplicationContext context) {
        Map<String, Integer> runs = context.getBean(Seen.class).runs;
        Await.until(
                () -> "ten methods repeat, and two run once: " + runs,
                () -> runs.size() >= 12
                        && runs.values().stream().filter(count -> count > 1).count() >= 10);
        return runs.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue() > 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRunTheSameMethodsOnTheSameSchedulers(boolean isPool, CapturedOutput log) {
        runner(Plain.class, isPool).run(plain -> runner(Led.class, isPool)
                .run(led -> assertThat(behaviour(led)).isEqualTo(behaviour(plain))));
        assertThat(log)
                .contains("Led.once is scheduled once", "Led.endless is scheduled once")
                .doesNotContain("is called by a scheduler", "A SchedulingConfigurer");
    }

    static class Unscheduled extends Work {
        @LeaderOnly
        public void clean() {
            ran("clean");
        }
    }

    @Test
    void shouldWarnAtTheStartOfAConfiguredTask(CapturedOutput log) {
        runner(Unscheduled.class, true)
                .withBean(SchedulingConfigurer.class, () -> tasks -> tasks.addCronTask(() -> {}, "@yearly"))
                .run(context -> assertThat(log).contains("A SchedulingConfigurer", "[Unscheduled.clean]"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRunAndWarnOnceIfTheApplicationSchedulesIt(boolean isPool, CapturedOutput log) {
        runner(Unscheduled.class, isPool).run(context -> {
            Unscheduled work = context.getBean(Unscheduled.class);
            work.clean();
            assertThat(log).doesNotContain("is called by a scheduler");
            context.getBean("other", TaskScheduler.class).scheduleAtFixedRate(work::clean, Duration.ofMillis(20));
            Await.until("three runs", () -> context.getBean(Seen.class).runs.getOrDefault("clean on UTC", 0) > 2);
        });
        assertThat(log).containsOnlyOnce("Unscheduled.clean is called by a scheduler");
    }
}
