package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.RunResult;
import dev.handover.leadership.Leadership;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.transport.Transport;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** Jobs while instances start and stop. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class JobLifecycleTest {
    private static final GroupId WEEKLY = GroupId.of("weekly");
    private static final String JOB_PATIENCE = "--handover.job-patience=60s";

    private final Events events = new Events(new CopyOnWriteArrayList<>());
    private Instances instances;

    record Events(List<String> seen) {}

    @BeforeEach
    void begin(@TempDir Path directory) {
        instances = new Instances(directory);
    }

    @AfterEach
    void end() {
        instances.close();
    }

    @EnableScheduling
    static class Scheduling {}

    static class Weekly {
        @Autowired
        Events events;

        @LeaderOnly("weekly")
        @Scheduled(fixedDelay = 7, timeUnit = TimeUnit.DAYS)
        public void clean() {
            events.seen.add("cleaned");
        }
    }

    static class Migration implements ApplicationRunner {
        @Autowired
        Events events;

        @Override
        @LeaderOnly("migration")
        public void run(ApplicationArguments arguments) {
            events.seen.add("migrated");
        }
    }

    static class Export {
        @LeaderOnly("export")
        public Object run(Callable<?> work) throws Exception {
            return work.call();
        }
    }

    private ConfigurableApplicationContext start(String name, String setting, Class<?>... beans) {
        return instances.start(
                name,
                Instances.beans(beans).andThen(context -> context.registerBean(Events.class, () -> events)),
                Instances.ONE_VOTER,
                JOB_PATIENCE,
                setting);
    }

    private void awaitReady(String name) {
        Await.until(
                name + " is ready",
                () -> instances.bean(name, ApplicationAvailability.class).getReadinessState()
                        == ReadinessState.ACCEPTING_TRAFFIC);
    }

    private static FutureTask<?> inBackground(Callable<?> work) {
        FutureTask<?> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void shouldRunWorkAtTheStartAndContinueAndShowTheScheduleAfterARestart() {
        double begun = System.currentTimeMillis() / 1e3;
        start("a", "", Scheduling.class, Weekly.class, Migration.class);
        Await.until("the first run", () -> events.seen.contains("cleaned"));
        instances.stop("a");

        var context = start("a", "", Scheduling.class, Weekly.class, SimpleMeterRegistry.class);

        MeterRegistry registry = context.getBean(MeterRegistry.class);
        ToDoubleFunction<String> figure =
                name -> registry.get("handover.job." + name).gauge().value();
        Await.until(
                "it leads",
                () -> context.getBean(HaNode.class).leadership("weekly").isLeader());
        Await.despiteExceptions(
                "the next run is in a week",
                () -> Math.abs(figure.applyAsDouble("next.due") - figure.applyAsDouble("last.success") - 7 * 86_400)
                        < 60);
        assertThat(figure.applyAsDouble("last.start")).isBetween(begun, figure.applyAsDouble("last.success"));
        assertThat(figure.applyAsDouble("last.duration")).isBetween(0.0, 60.0);
        assertThat(figure.applyAsDouble("overdue")).isZero();
        Await.until("the page shows it", () -> context.getBean(OpsModel.class)
                .snapshot()
                .toJson()
                .matches("(?s).*weekly/Weekly.clean.*last success: 2.*"));
        assertThat(events.seen).containsExactly("migrated", "cleaned");
    }

    @Test
    void shouldRankAnInstanceWithoutASchedulerLastOnlyForScheduledJobs() {
        HaNode web = start("a", "", Weekly.class, Export.class).getBean(HaNode.class);
        start("b", "", Scheduling.class, Weekly.class, Export.class);
        Await.until("both are ranked", () -> web.leaderRanks(WEEKLY).size() == 2);

        Await.until(
                "the worker ranks first",
                () -> web.leaderRanks(WEEKLY).get(web.id())
                        < web.leaderRanks(WEEKLY).get(NodeId.of("b")));
        assertThat(web.leaderRanks(GroupId.of("export")).values()).containsOnly(0);
    }

    @Test
    void shouldJoinTheElectionOfADisposableInstanceWithoutASchedulerOnlyForACall() {
        try (InMemoryNetwork network = new InMemoryNetwork()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            HandoverAutoConfiguration.class, HandoverMethodsAutoConfiguration.class))
                    .withPropertyValues("handover.store=database", "spring.application.name=shop")
                    .withUserConfiguration(Database.class, Weekly.class)
                    .withBean(Transport.class, network::transport)
                    .withBean(Events.class, () -> events)
                    .run(context -> {
                        assertThat(context.getBean(HaNode.class).groups()).isEmpty();
                        context.getBean(Weekly.class).clean();
                        assertThat(events.seen).containsExactly("cleaned");
                    });
        }
    }

    static class Switched {
        @Autowired
        Events events;

        @LeaderOnly("mails")
        @Scheduled(cron = "${mails.cron:-}")
        public void send() {
            events.seen.add("sent");
        }
    }

    @Test
    void shouldRunAJobWhoseBeanIsCreatedAgainWithItsScheduleSwitchedOn() {
        try (InMemoryNetwork network = new InMemoryNetwork()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            HandoverAutoConfiguration.class, HandoverMethodsAutoConfiguration.class))
                    .withPropertyValues("handover.store=database", "spring.application.name=shop")
                    .withUserConfiguration(Database.class, Scheduling.class, Switched.class)
                    .withBean(Transport.class, network::transport)
                    .withBean(Events.class, () -> events)
                    .run(context -> {
                        assertThat(context.getBean(HaNode.class).groups()).isEmpty();
                        TestPropertyValues.of("mails.cron=* * * * * *").applyTo(context);
                        context.getAutowireCapableBeanFactory().createBean(Switched.class);
                        Await.until("a run", () -> events.seen.contains("sent"));
                    });
        }
    }

    @Test
    void shouldMoveAnIdleJobWhileAnotherOneFinishes() throws Exception {
        Export export = start("a", "--handover.drain-timeout=100s", Scheduling.class, Weekly.class, Export.class)
                .getBean(Export.class);
        Await.until("the first run", () -> !events.seen.isEmpty());
        awaitReady("a");
        HaNode next =
                start("b", "", Scheduling.class, Weekly.class, Export.class).getBean(HaNode.class);
        awaitReady("b");
        FutureTask<?> job = inBackground(() -> export.run(() -> {
            events.seen.add("begins");
            Await.until(
                    "the idle job has moved", () -> next.leadership("weekly").isLeader());
            return inBackground(() -> export.run(() -> events.seen.add(
                            "export has moved: " + next.leadership("export").isLeader())))
                    .get();
        }));
        Await.until("the export runs", () -> events.seen.contains("begins"));

        instances.stop("a");

        job.get();
        assertThat(events.seen).containsExactly("cleaned", "begins", "export has moved: false");
    }

    static class Letters {
        @Autowired
        Events events;

        @Autowired
        Export export;

        @LeaderOnly("letters")
        @Scheduled(fixedDelay = 1000)
        public void send() throws Exception {
            export.run(() -> {
                events.seen.add("begins");
                Await.until("the stop has ended the task", () -> events.seen.contains("task ends"));
                Thread.sleep(2500); // longer than a method without a schedule may take by itself
                return events.seen.add("sent");
            });
        }
    }

    @Test
    void shouldEndTasksAtOnceAndEndlessCallsAfterAScheduledRun() throws Exception {
        var context = start("a", "", Scheduling.class, Export.class, Letters.class);
        CountDownLatch waiting = new CountDownLatch(2);
        Function<String, Boolean> endless = name -> {
            waiting.countDown();
            assertThat(catchThrowable(new CountDownLatch(1)::await)).isInstanceOf(InterruptedException.class);
            return events.seen.add(name + " ends");
        };
        context.getBean(HaNode.class).leadership("feed").runWhileLeading(leading -> assertThat(endless.apply("task"))
                .isTrue());
        inBackground(() -> context.getBean(Export.class).run(() -> endless.apply("call")));
        waiting.await();
        Await.until("a run", () -> events.seen.contains("begins"));

        long begunNanos = System.nanoTime();
        instances.stop("a");

        assertThat(events.seen).containsExactly("begins", "task ends", "sent", "call ends");
        assertThat(System.nanoTime() - begunNanos).isLessThan(TimeUnit.SECONDS.toNanos(20));
    }

    @Test
    void shouldNeedNoThreadForAJobThatIsIdle() throws Exception {
        BooleanSupplier listens = () -> Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("handover-export-leadership"));

        start("a", "", Export.class).getBean(Export.class).run(() -> {
            Await.until("a long run is watched", listens::getAsBoolean);
            return 0;
        });

        Await.until("the thread ends", () -> !listens.getAsBoolean());
    }

    static class LongStart implements ApplicationRunner {
        @Autowired
        Events events;

        @Override
        @LeaderOnly("start")
        public void run(ApplicationArguments arguments) {
            Await.until("the scheduled method runs meanwhile", () -> events.seen.remove("once"));
            events.seen.add("started");
        }

        @LeaderOnly("start")
        @Scheduled(initialDelay = 1, fixedDelay = Long.MAX_VALUE)
        public void once() {
            events.seen.add("once");
        }
    }

    @Test
    void shouldRunAJobWithAnEndlessPeriodInEachStartThatLeadsEarly() {
        start("a", "", Scheduling.class, LongStart.class);
        instances.stop("a");
        start("a", "", Scheduling.class, LongStart.class);

        assertThat(events.seen).containsExactly("started", "started");
    }

    static class Billing {
        @Autowired
        Events events;

        @Autowired
        ApplicationContext context;

        @LeaderOnly("billing")
        @CatchUp("1h")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        public void bill(Leadership.Leading leading) {
            var leadership =
                    context.getBean(LeadershipSources.class).get("billing").jobs();
            events.seen.add("begins");
            Await.until("the stop", () -> events.seen.contains("asks") ? !leading.isValid() : leadership.isSuspended());
        }
    }

    @ParameterizedTest
    @CsvSource({"asks, OPEN", "goes on, DONE"})
    void shouldRepeatARunAfterAStopOnlyIfItCanHaveEndedEarly(String conduct, String state) throws Exception {
        events.seen.add(conduct);
        start("a", "--handover.drain-timeout=60s", Scheduling.class, Billing.class);
        Await.until("a run", () -> events.seen.contains("begins"));
        instances.stop("a");

        var stored = start("a", "")
                .getBean(HaNode.class)
                .records()
                .read("job:billing:" + Billing.class.getCanonicalName() + ".bill");

        assertThat(Await.get(stored).orElseThrow().content())
                .asString(StandardCharsets.UTF_8)
                .contains("\nstate=" + state + "\n");
    }

    @EnableTransactionManagement
    static class Database {
        @Bean
        EmbeddedDatabase dataSource() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        DataSourceTransactionManager transactionManager(DataSource source) {
            return new DataSourceTransactionManager(source);
        }
    }

    static class Ledger {
        @Autowired
        DataSource source;

        @Transactional
        public Object book(String entry, Callable<?> rest) throws Exception {
            new JdbcTemplate(source).update("INSERT INTO ledger VALUES (?)", entry);
            return rest.call();
        }
    }

    static class Limited {
        @Autowired
        DataSource source;

        @Transactional
        @LeaderOnly(value = "limited", timeLimit = "${limit}")
        @Scheduled(cron = "@yearly")
        public void book(Leadership.Leading leading) {
            new JdbcTemplate(source).update("INSERT INTO ledger VALUES ('half')");
            while (leading.isValid()) {
                LockSupport.parkNanos(1_000_000);
            }
        }

        @LeaderOnly(value = "limited", timeLimit = "${limit}")
        @Scheduled(fixedDelay = 7, timeUnit = TimeUnit.DAYS)
        public Mono<Void> fetch() {
            return Mono.never();
        }
    }

    @Test
    void shouldFailAndRollBackARunAtItsTimeLimitAndStayReady() {
        var context =
                start("a", "--limit=300ms", Scheduling.class, Database.class, Limited.class, SimpleMeterRegistry.class);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("CREATE TABLE ledger (entry VARCHAR)");
        JobBoard board = JobBoard.of(context.getBean(HaNode.class));

        Await.despiteExceptions(
                "the job is listed", () -> board.runNow("Limited.book", "ann").join() == null);

        Await.until(() -> "both have failed: " + board.jobs(), () -> board.jobs().stream()
                .allMatch(job -> job.consecutiveFailures() == 1 && !job.running()));
        assertThat(board.jobs())
                .extracting(job -> job.runs().get(0).outcome())
                .containsOnly(RunResult.Outcome.TIMED_OUT);
        assertThat(jdbc.queryForList("SELECT entry FROM ledger")).isEmpty();
        assertThat(context.getBean(MeterRegistry.class)
                        .get("handover.job.consecutive.failures")
                        .gauges())
                .extracting(Gauge::value)
                .containsExactly(1.0, 1.0);
        awaitReady("a");
    }

    @Test
    void shouldRefuseATimeLimitThatItCannotRead() {
        assertThat(catchThrowable(() -> start("a", "--limit=soon", Scheduling.class, Database.class, Limited.class)))
                .hasStackTraceContaining("has a timeLimit, and 'soon'");
    }

    @Test
    void shouldMeasureThePauseAndTheRemovalOfAJobOnAnInstanceWithoutIt() throws Exception {
        start("a", "", Export.class);
        var worker = start("b", "--spring.application.version=7", Scheduling.class, Weekly.class);
        Await.until(
                "the job is listed",
                () -> !JobBoard.of(instances.bean("a", HaNode.class)).jobs().isEmpty());
        HaNode successor = start("c", "", Export.class).getBean(HaNode.class);
        MeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(successor)) {
            metrics.bindTo(registry);
            Await.despiteExceptions("its run is shown", () -> JobBoard.of(successor)
                    .refresh()
                    .join()
                    .get(0)
                    .runs()
                    .get(0)
                    .version()
                    .equals("7"));
            Await.get(JobBoard.of(successor).pause("weekly", "ann"));
            Await.despiteExceptions(
                    "the pause",
                    () -> registry.get("handover.job.paused").gauge().value() == 1);
            Await.until(
                    "the worker knows its successor",
                    () -> worker.getBean(HaNode.class).members().size() == 3);

            instances.stop("b");

            Await.until(
                    "only the removal is measured",
                    () -> registry.find("handover.job.removed")
                                            .tag("group", "weekly")
                                            .gauge()
                                    != null
                            && registry.find("handover.job.paused").gauge() == null);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackOnlyTheTransactionsThatItsInterruptCuts(boolean isStop) throws Exception {
        var context =
                start("a", isStop ? "--handover.drain-timeout=200ms" : "", Export.class, Database.class, Ledger.class);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("CREATE TABLE ledger (entry VARCHAR)");
        Ledger ledger = context.getBean(Ledger.class);
        Export export = context.getBean(Export.class);
        CountDownLatch waiting = new CountDownLatch(3);
        Callable<?> bank = () -> {
            waiting.countDown();
            return new CompletableFuture<>().get();
        };
        List<FutureTask<?>> jobs = List.of(
                inBackground(() -> ledger.book("of the caller", () -> export.run(bank))),
                inBackground(() -> export.run(() -> ledger.book("caught", () -> catchThrowable(bank::call)))),
                inBackground(() -> export.run(() -> {
                    ledger.book("before", () -> 0);
                    try {
                        return ledger.book("thrown", bank);
                    } finally {
                        ledger.book("after", () -> 0);
                    }
                })));
        waiting.await();

        if (isStop) {
            context.stop();
        } else {
            start("b", "", Export.class);
            awaitReady("b");
            Await.get(context.getBean(HaNode.class).leadership("export").handOver("it is asked to"));
        }

        assertThat(jobs).allSatisfy(job -> assertThat(job)
                .failsWithin(Await.LIMIT)
                .withThrowableThat()
                .withMessageContaining("is rolled back"));
        assertThat(jdbc.queryForList("SELECT entry FROM ledger", String.class)).containsExactly("before", "after");
    }
}
