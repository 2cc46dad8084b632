package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.coordination.Reachability;
import dev.handover.election.LeaderElection;
import dev.handover.leadership.Leadership;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What ZooKeeper's client and Curator write into the log while ZooKeeper is away. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class QuietClientTest {
    private static final Logger LIBRARIES = (Logger) LoggerFactory.getLogger("org.apache");

    @TempDir
    Path directory;

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private Level level;
    private int port;

    @BeforeEach
    void listen() {
        port = FreePort.next();
        lines.start();
        level = LIBRARIES.getLevel();
        LIBRARIES.setLevel(Level.WARN);
        LIBRARIES.setAdditive(false);
        LIBRARIES.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        LIBRARIES.detachAppender(lines);
        LIBRARIES.setAdditive(true);
        LIBRARIES.setLevel(level);
    }

    /** Long enough for some thirty attempts of an ordinary client. */
    private static void awaitTimeout(ZooKeeperConfigurationStore store) {
        assertThatThrownBy(() -> Await.get(store.read(GroupId.of("g")))).cause().isInstanceOf(IOException.class);
    }

    private EmbeddedZooKeeper start() throws Exception {
        return EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .clientAddress("127.0.0.1", port)
                .start();
    }

    private ZooKeeperConfigurationStore connect() {
        return ZooKeeperConfigurationStore.builder("127.0.0.1:" + port)
                .operationTimeout(Duration.ofSeconds(3))
                .build();
    }

    /** Of the client; the server's own lines are another matter. */
    private List<String> complaints() {
        return List.copyOf(lines.list).stream()
                .filter(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .filter(line -> !line.getLoggerName().contains(".server."))
                .map(line -> line.getLoggerName() + " " + line.getFormattedMessage())
                .toList();
    }

    @Test
    void shouldLogNoMoreThanTheFirstFailures() throws Exception {
        List<Reachability> reached = new CopyOnWriteArrayList<>();
        try (ZooKeeperConfigurationStore store = connect()) {
            store.watchReachability(reached::add);
            Await.until("the reason is told", () -> reached.stream()
                    .anyMatch(now -> now.detail().contains("127.0.0.1:" + port + " cannot be")));
            awaitTimeout(store);
            assertThat(complaints()).hasSizeLessThanOrEqualTo(1);
            try (EmbeddedZooKeeper first = start()) {
                Await.until("connected", () -> reached.get(reached.size() - 1).reachable());
                assertThat(first.connectString()).endsWith(":" + port);
            }
            Await.until("lost", () -> !reached.get(reached.size() - 1).reachable());
            awaitTimeout(store);
            assertThat(complaints()).hasSizeLessThanOrEqualTo(3);
            try (EmbeddedZooKeeper again = start()) {
                Await.until(
                        "connected again", () -> reached.get(reached.size() - 1).reachable());
                assertThat(again.connectString()).endsWith(":" + port);
            }
        }
    }

    @Test
    void shouldLetAnElectionWaitForZooKeeperQuietly() throws Exception {
        try (LeaderElection election = LeaderElection.builder("127.0.0.1:" + port, "/jobs/billing")
                        .candidate("a")
                        .sessionTimeout(Duration.ofSeconds(4))
                        .start();
                ZooKeeperConfigurationStore clock = connect()) {
            awaitTimeout(clock);
            awaitTimeout(clock);
            assertThat(complaints()).as("one of each client").hasSizeLessThanOrEqualTo(2);
            try (EmbeddedZooKeeper zooKeeper = start()) {
                Await.until("it leads", () -> election.current() instanceof Leadership.Leading);
                assertThat(zooKeeper.connectString()).endsWith(":" + port);
            }
        }
    }
}
