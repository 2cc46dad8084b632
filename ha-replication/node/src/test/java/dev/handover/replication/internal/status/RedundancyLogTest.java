package dev.handover.replication.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.replication.Simulated;
import dev.handover.replication.TestCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Simulated
class RedundancyLogTest {
    private static final String LABEL = "[redundancy-log c]";

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.handover.replication");
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final RedundancyLog log = new RedundancyLog(LABEL, Runnable::run, (level, text) -> level);

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
    }

    /** Changes the redundancy, and keeps it from one second to another. */
    private void has(int from, int to, Redundancy.Level level, String... inSync) {
        Redundancy now = new Redundancy(level, Stream.of(inSync).map(NodeId::of).toList(), 1, List.of());
        log.changed(now, "a reason", NodeId.of("stopped")::equals, TimeUnit.SECONDS.toNanos(from));
        for (int second = from; second <= to; second++) {
            log.warnIfOverdue(now, TimeUnit.SECONDS.toNanos(second));
        }
    }

    private List<String> warnings() {
        return warnings(LABEL);
    }

    private List<String> warnings(String part) {
        return lines(Level.WARN, part);
    }

    private List<String> lines(Level level, String part) {
        synchronized (appender) {
            return appender.list.stream()
                    .filter(line -> line.getLevel() == level)
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.contains(part))
                    .toList();
        }
    }

    @Test
    void shouldNotWarnWhileCopiesAreAddedButWhenOneIsLost() {
        has(100, 105, Redundancy.Level.LAST_COPY, "a");
        has(105, 110, Redundancy.Level.REDUCED, "a", "b");
        has(110, 200, Redundancy.Level.FULL, "a", "b", "c");
        assertThat(warnings()).isEmpty();

        has(200, 200, Redundancy.Level.REDUCED, "a", "c");
        assertThat(warnings()).singleElement().asString().contains("redundancy REDUCED: in sync [a, c]");
    }

    @Test
    void shouldReportFullRedundancyOnlyAfterAWarning() {
        has(0, 1, Redundancy.Level.LAST_COPY, "a");
        has(1, 2, Redundancy.Level.FULL, "a", "b");
        assertThat(lines(Level.INFO, LABEL)).isEmpty();

        has(2, 3, Redundancy.Level.LAST_COPY, "a");
        has(3, 4, Redundancy.Level.FULL, "a", "c");
        assertThat(lines(Level.INFO, LABEL)).singleElement().asString().contains("redundancy FULL");
    }

    @Test
    void shouldWarnOfAnOrderlyStopOnlyIfTheCopyDoesNotReturn() {
        has(0, 100, Redundancy.Level.FULL, "a", "stopped");
        has(100, 125, Redundancy.Level.LAST_COPY, "a");
        assertThat(warnings()).isEmpty();

        has(125, 135, Redundancy.Level.LAST_COPY, "a");
        assertThat(warnings()).singleElement().asString().contains("not full after 30 s");
    }

    @Test
    void shouldWarnOfALossBeforeTheRedundancyWasFull() {
        has(0, 1, Redundancy.Level.REDUCED, "a", "b");
        has(1, 1, Redundancy.Level.LAST_COPY, "a");

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("LAST_COPY", "No other instance can take over")
                .doesNotContain("missing []");
    }

    @Test
    void shouldWarnOnceIfCopiesDoNotCome() {
        has(0, 20, Redundancy.Level.REFUSING, "a");
        has(20, 300, Redundancy.Level.REDUCED, "a", "b");

        assertThat(warnings()).singleElement().asString().contains("REDUCED", "not full after 30 s; a reason");
    }

    @Test
    void shouldBeginAgainAfterItsSiteHasFollowed() {
        has(0, 1, Redundancy.Level.FULL, "a", "b");
        log.warnIfOverdue(null, TimeUnit.SECONDS.toNanos(2));
        has(100, 105, Redundancy.Level.LAST_COPY, "a");

        assertThat(warnings()).isEmpty();
    }

    @Test
    void shouldWarnInAClusterOnlyWhenANodeIsLost() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            cluster.startInSync("quiet-a", "quiet-b", "quiet-c").forEach(TestCluster.Running::events);
            assertThat(warnings(" quiet-")).isEmpty();

            cluster.crash("quiet-c");

            Await.until("the loss is a warning", () -> !warnings(" quiet-a] redundancy REDUCED")
                    .isEmpty());
        }
    }
}
