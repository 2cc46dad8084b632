package dev.handover.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.harness.Child;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.admin.VoterClient;
import dev.handover.spring.internal.methods.CatchUpRule;
import java.nio.charset.StandardCharsets;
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
    private static final int CUSTOMERS = 10;
    private static final int KILLED_AT = 5;
    private static final Duration START = Duration.ofSeconds(120);
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final String SURROUNDINGS =
            """
            package page;

            import dev.handover.fencing.JdbcFence;
            import dev.handover.spring.*;
            import java.time.LocalDate;
            import java.util.List;
            import javax.sql.DataSource;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.context.annotation.Bean;
            import org.springframework.jdbc.core.simple.JdbcClient;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.*;
            import org.springframework.transaction.annotation.Transactional;

            @SpringBootApplication
            @EnableScheduling
            public class Application {
                @Bean
                JdbcFence billingFence(DataSource dataSource) {
                    return new JdbcFence(dataSource, "billing");
                }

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
        PageSource.compile(
                directory,
                "Application.java",
                SURROUNDINGS + PageSource.block("java", "@Component\nclass Billing {\n    private final Bills"));
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString())
                .start();
        try (HaNode voter = HaNode.builder(NodeId.of("voter"))
                .voters("self")
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory.resolve("voter"))
                .start()) {
            String voters = "voter=127.0.0.1:" + voter.address().getPort();
            JdbcDataSource source = new JdbcDataSource();
            source.setURL("jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/./shop;DB_CLOSE_DELAY=-1");
            JdbcTemplate jdbc = new JdbcTemplate(source);
            jdbc.execute("CREATE ALIAS BILL FOR '" + NightlyJobPageIT.class.getName() + ".bill'");
            jdbc.execute("CREATE TABLE customer AS SELECT x AS id FROM SYSTEM_RANGE(1, " + CUSTOMERS + ")");
            jdbc.execute(
                    "CREATE TABLE bill (customer BIGINT, night DATE, number INT DEFAULT BILL(), PRIMARY KEY (customer, night))");
            ZonedDateTime due = ZonedDateTime.now(ZONE)
                    .minusHours(1)
                    .withMinute(0)
                    .withSecond(0)
                    .withNano(0);
            String cron = "0 0 " + due.getHour() + " * * *";
            recordTheRunBefore(voter.records(), cron, due.minusDays(1).toInstant());

            Child first = start("a", voters, source.getURL(), cron);
            Await.until(START, () -> "the first instance is in the middle: " + first, () -> BILLS.get() == KILLED_AT);
            Child second = start("b", voters, source.getURL(), cron);
            second.awaitLine("the application runs");
            try (ConfigurationStore store = VoterClient.connect(
                    NettyTransport.listen("127.0.0.1", 0), "default", voters, Duration.ofSeconds(30))) {
                Await.until(() -> "the second instance can lead: " + second, () -> inSync(store) == 2);
            }
            first.kill();
            assertThat(bills(jdbc)).isEqualTo(KILLED_AT - 1);
            KILLED.countDown();

            Await.until(() -> "every customer has a bill: " + second, () -> bills(jdbc) == CUSTOMERS);
            second.awaitLine("attempt 2"); // the run is recorded as finished
            assertThat(jdbc.queryForList("SELECT DISTINCT night FROM bill", String.class))
                    .containsExactly(due.toLocalDate().toString());
            assertThat(BILLS).as("bills, with the one that was rolled back").hasValue(CUSTOMERS + 1);
        } finally {
            database.stop();
        }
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

    private Child start(String name, String voters, String database, String cron) {
        Child process = PageSource.application(directory)
                .with(
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + database,
                        "--handover.voters=" + voters,
                        "--handover.node-id=" + name,
                        "--handover.data-directory=" + directory.resolve(name),
                        "--billing.cron=" + cron)
                .limit(START)
                .start();
        processes.add(process);
        return process;
    }
}
