package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.jobs.Jobs;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A run finishes while Spring stops the web server, and before it closes what the run needs. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class StopOrderTest {
    private static final int PHASE_OF_WEB_SERVER = SmartLifecycle.DEFAULT_PHASE - 1024;
    private static final int PHASE_OF_CONNECTIONS = 0;
    private static final long PHASE_TIMEOUT_MILLIS = 100;

    /** Where the run executes. Spring's phases wait only for the first. */
    enum Runner {
        POOL,
        POOL_THAT_STOPS_LATE,
        THREAD_FOR_EACH_RUN,
        ASYNC,
        PLAIN_JAVA
    }

    static class Report {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final CountDownLatch drained = new CountDownLatch(1);

        @Autowired
        ObjectProvider<DataSource> database;

        @Autowired
        ObjectProvider<SharedState> state;

        void write() throws InterruptedException {
            JdbcTemplate jdbc = new JdbcTemplate(database.getObject());
            SharedState shared = state.getObject();
            seen.add("run begins");
            drained.await();
            Thread.sleep(3 * PHASE_TIMEOUT_MILLIS); // longer than Spring waits for a phase
            int rows = jdbc.update(
                    "INSERT INTO report VALUES (?)", shared.counter("reports").add(1));
            seen.add("run has written " + rows);
        }
    }

    @EnableScheduling
    static class ScheduledJob {
        @Autowired
        Report report;

        @LeaderOnly("reports")
        @Scheduled(cron = "* * * * * *")
        public void run() throws InterruptedException {
            report.write();
        }
    }

    @EnableScheduling
    @EnableAsync
    static class AsyncJob {
        @Autowired
        Report report;

        @Async
        @LeaderOnly("reports")
        @Scheduled(cron = "* * * * * *")
        public void run() throws InterruptedException {
            report.write();
        }
    }

    private record Phase(int getPhase, Runnable atStop) implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            atStop.run();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDrainTheWebServerWhileARunFinishes(Runner runner, @TempDir Path directory) {
        Report report = new Report();
        try (Instances instances = new Instances(directory)) {
            var context = instances.start("a", beans -> register(beans, runner, report), Instances.ONE_VOTER);
            context.getBean(DefaultLifecycleProcessor.class).setTimeoutPerShutdownPhase(PHASE_TIMEOUT_MILLIS);
            new JdbcTemplate(context.getBean(DataSource.class)).execute("CREATE TABLE report (number BIGINT)");
            if (runner == Runner.PLAIN_JAVA) {
                Jobs.recurring(context.getBean(HaNode.class), "reports")
                        .fixedDelay(Duration.ofHours(1))
                        .execute(run -> report.write());
            }
            Await.until("a run", () -> !report.seen.isEmpty());

            instances.stop("a");
        }

        assertThat(report.seen)
                .containsExactly("run begins", "web server drains", "run has written 1", "connections close");
    }

    private static void register(GenericApplicationContext beans, Runner runner, Report report) {
        beans.registerBean(Report.class, () -> report);
        beans.registerBean(JobLifecycleTest.Database.class);
        beans.registerBean(
                "web",
                Phase.class,
                () -> new Phase(PHASE_OF_WEB_SERVER, () -> {
                    report.seen.add("web server drains");
                    report.drained.countDown();
                }));
        beans.registerBean(
                "connections",
                Phase.class,
                () -> new Phase(PHASE_OF_CONNECTIONS, () -> report.seen.add("connections close")));
        if (runner == Runner.ASYNC) {
            beans.registerBean(AsyncJob.class);
        } else if (runner != Runner.PLAIN_JAVA) {
            beans.registerBean(ScheduledJob.class);
        }
        if (runner == Runner.THREAD_FOR_EACH_RUN) {
            beans.registerBean(SimpleAsyncTaskScheduler.class);
        } else if (runner != Runner.ASYNC) {
            ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
            pool.setWaitForTasksToCompleteOnShutdown(runner == Runner.POOL_THAT_STOPS_LATE);
            beans.registerBean(ThreadPoolTaskScheduler.class, () -> pool);
        }
    }
}
