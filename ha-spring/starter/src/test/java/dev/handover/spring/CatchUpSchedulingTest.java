package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.leadership.Leadership;
import dev.handover.spring.internal.scheduling.LeaderOnlyScheduling;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Scheduled methods whose runs are made up for, in an application. */
@Timeout(120)
class CatchUpSchedulingTest {
    @TempDir
    Path directory;

    @EnableScheduling
    static class Application {}

    static class Jobs {
        private final List<ScheduledRun> runs = new CopyOnWriteArrayList<>();
        private final List<Long> epochs = new CopyOnWriteArrayList<>();

        @LeaderOnly
        @CatchUp("${late:1h}")
        @Scheduled(cron = "${cron:* * * * * *}", zone = "${zone:UTC}")
        public void bill(ScheduledRun run, Leadership.Leading leading, @Epoch long epoch) {
            epochs.add(leading.epoch() == epoch ? epoch : -1);
            runs.add(run);
        }

        public List<ScheduledRun> runs() {
            return runs;
        }

        public List<Long> epochs() {
            return epochs;
        }
    }

    private static ApplicationContextRunner with(ApplicationContextRunner runner, Class<?> jobs) {
        return runner.withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withBean(jobs);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldRunWhereTheGroupIsLed() {
        try (Memory memory = new Memory(directory)) {
            with(memory.runner("a"), Jobs.class)
                    .withBean("orderBook", StateMachinesTest.OrderBook.class)
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        Jobs jobs = context.getBean(Jobs.class);
                        Await.until("three runs", () -> jobs.runs().size() >= 3);
                        assertThat(jobs.runs()).extracting(ScheduledRun::due).doesNotHaveDuplicates();
                        assertThat(jobs.runs().get(1).previous())
                                .isEqualTo(jobs.runs().get(0).due());
                        assertThat(jobs.epochs()).allMatch(epoch -> epoch > 0);
                    });
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldRunWithoutALeaderIfThatIsAllowed() {
        with(new ApplicationContextRunner(), Jobs.class)
                .withPropertyValues("handover.allow-unprotected-methods=true")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Await.until(
                            "two runs", () -> context.getBean(Jobs.class).runs().size() >= 2);
                });
    }

    @Test
    void shouldNotRunWhereTheScheduleIsSwitchedOff() {
        with(new ApplicationContextRunner(), Jobs.class)
                .withPropertyValues("handover.allow-unprotected-methods=true", "cron=-")
                .run(context -> assertThat(
                                context.getBean(LeaderOnlyScheduling.class).getScheduledTasks())
                        .isEmpty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        zone=Berlin | 'Berlin' is no time zone
        zone=       | zone = "
        late=soon   | 'soon'
        late=0s     | no time to catch up in
        cron=daily  | daily
        """)
    void shouldRefuseWhatItCannotRead(String property, String message) {
        with(new ApplicationContextRunner(), Jobs.class)
                .withPropertyValues("handover.allow-unprotected-methods=true", property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasStackTraceContaining("Jobs.bill is @CatchUp, and")
                        .hasStackTraceContaining(message));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldStartAndWarnOfJobsThatThisInstanceDoesNotSchedule(CapturedOutput log) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverMethodsAutoConfiguration.class))
                .withBean(Jobs.class)
                .withPropertyValues("handover.allow-unprotected-methods=true")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).contains("Jobs.bill is @CatchUp, and scheduling is not enabled");
    }

    static class Unscheduled {
        @LeaderOnly
        @CatchUp("1h")
        public void bill() {}
    }

    static class Periodic {
        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(fixedDelay = 1000)
        public void bill() {}
    }

    static class Later {
        @LeaderOnly
        @CatchUp("1h")
        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        public java.util.concurrent.CompletableFuture<Void> bill() {
            return new java.util.concurrent.CompletableFuture<>();
        }
    }

    static class Everywhere {
        @CatchUp("1h")
        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        public void bill() {}
    }

    static class AtMostOnce {
        @LeaderOnly
        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        public void bill(ScheduledRun run) {}
    }

    @ParameterizedTest
    @CsvSource({
        "AtMostOnce, Add for example @CatchUp",
        "Everywhere, Add @LeaderOnly to the method",
        "Unscheduled, Give it one @Scheduled(cron",
        "Periodic, Give it one @Scheduled(cron",
        "Later, Make it a void method"
    })
    void shouldRefuseMethodsThatHaveNoRuns(String type, String remedy) throws ClassNotFoundException {
        with(new ApplicationContextRunner(), Class.forName(getClass().getName() + "$" + type))
                .withPropertyValues("handover.allow-unprotected-methods=true")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(remedy));
    }
}
