package dev.handover.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.harness.Child;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.spring.internal.methods.CatchUpRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The billing job of docs/guides/jobs.md, as it stands there, in two processes. The first is killed in the middle.
 */
@Timeout(300)
@Tag(Tier.EXTENDED)
public class NightlyJobPageIT {
    private static final String PAGE = "guides/jobs.md";
    private static final int CUSTOMERS = 4;
    private static final int KILLED_AT = 3;
    private static final Duration START = Duration.ofSeconds(120);
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final String SURROUNDINGS =
            """
            package page;

            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;

            @SpringBootApplication
            public class Application {
                public static void main(String[] arguments) {
                    SpringApplication.run(Application.class, arguments);
                    System.out.println("the application runs");
                }
            }

            """;

    private static final AtomicInteger BILLS = new AtomicInteger();
    private static final CountDownLatch KILLED = new CountDownLatch(1);

    @TempDir
    Path directory;

    private final List<Child> processes = new ArrayList<>();

    /** Called by the database for each bill, in this process: holds the first leader in the middle of its work. */
    public static int bill() throws InterruptedException {
        int number = BILLS.incrementAndGet();
        if (number == KILLED_AT) {
            KILLED.await();
        }
        return number;
    }

    @AfterEach
    void end() {
        KILLED.countDown();
        processes.forEach(Child::close);
    }

    @Test
    void shouldBillEveryCustomerOnceThoughTheLeaderIsKilled() throws Exception {
        PageSource.compile(directory, "Application.java", SURROUNDINGS);
        Path classes = PageSource.compile(
                directory, "Billing.java", "package page;\n" + PageSource.block(PAGE, "java", "import dev.handover"));
        Files.writeString(classes.resolve("application.properties"), PageSource.block(PAGE, "properties", ""));
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
                .start();
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/./shop;DB_CLOSE_DELAY=-1");
        try (ConfigurationStore store = new DatabaseStore(source, "billing")) {
            JdbcTemplate jdbc = new JdbcTemplate(source);
            jdbc.execute("CREATE ALIAS BILL FOR '" + NightlyJobPageIT.class.getName() + ".bill'");
            jdbc.execute(PageSource.block(PAGE, "sql", "CREATE TABLE"));
            jdbc.execute("ALTER TABLE bill ADD number INT DEFAULT BILL()");
            ZonedDateTime due = ZonedDateTime.now(ZONE)
                    .minusHours(1)
                    .withMinute(0)
                    .withSecond(0)
                    .withNano(0);
            String cron = "0 0 " + due.getHour() + " * * *";
            recordTheRunBefore(store.records(), cron, due.minusDays(1).toInstant());

            Child first = start(source.getURL(), cron);
            Await.until(START, () -> "the first instance is in the middle: " + first, () -> BILLS.get() == KILLED_AT);
            Child second = start(source.getURL(), cron);
            second.awaitLine("the application runs");
            Await.until(() -> "the second instance can lead: " + second, () -> inSync(store) == 2);
            first.kill();
            assertThat(bills(jdbc)).isEqualTo(KILLED_AT - 1);
            KILLED.countDown();

            Await.until(() -> "every customer has a bill: " + second, () -> bills(jdbc) == CUSTOMERS);
            assertThat(second.awaitLine("makes up for the run")).contains("attempt 2");
            awaitOutput(first, "billed customer 1", due);
            awaitOutput(second, "billed customer 3", due);
            assertThat(jdbc.queryForList("SELECT DISTINCT night FROM bill", String.class))
                    .containsExactly(due.toLocalDate().toString());
            assertThat(BILLS).as("bills, with the one that was rolled back").hasValue(CUSTOMERS + 1);
        } finally {
            database.stop();
        }
    }

    private static void awaitOutput(Child instance, String begin, ZonedDateTime due) throws IOException {
        PageSource.block(PAGE, "text", begin)
                .replace("2027-03-01", due.toLocalDate().toString())
                .lines()
                .forEach(instance::awaitLine);
    }

    private static int inSync(ConfigurationStore store) {
        return store.read(GroupId.of("billing"))
                .orTimeout(30, SECONDS)
                .join()
                .map(stored -> stored.configuration().inSync().size())
                .orElse(0);
    }

    private static int bills(JdbcTemplate jdbc) {
        Integer count = jdbc.queryForObject("SELECT COUNT(*) FROM bill", Integer.class);
        return count == null ? -1 : count;
    }

    /** As if the application had run last night, too. */
    private static void recordTheRunBefore(RecordStore records, String cron, Instant due) throws Exception {
        String schedule = CatchUpRule.cron(cron, ZONE.getId()).toString();
        RecordOutcome stored = records.compareAndSet(
                        "job:billing:page.Billing.bill",
                        RecordStore.NOT_EXISTING,
                        "handover scheduled run 1\nschedule=%s\ndue=%s\nstate=DONE\nattempt=1\nfinished=%s\n"
                                .formatted(schedule, due, due)
                                .getBytes(StandardCharsets.UTF_8))
                .get(30, SECONDS);
        assertThat(stored).isInstanceOf(RecordOutcome.Applied.class);
    }

    private Child start(String database, String cron) {
        Child process = PageSource.application(directory)
                .with(
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + database,
                        "--handover.transport.host=127.0.0.1",
                        "--billing.cron=" + cron)
                .limit(START)
                .start();
        processes.add(process);
        return process;
    }
}
