package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.replication.Simulated;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Simulated
class AlignmentTest {
    private final TestService service = new TestService();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Alignment.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AfterEach
    void end() {
        logger.setLevel(null);
        logger.detachAppender(lines);
        service.close();
    }

    @Test
    void shouldWarnOnceAMinuteWhileTheLiveColourIsStopping() throws Exception {
        service.startAll("b1", "g1");
        logger.setLevel(Level.DEBUG);
        logger.addAppender(lines);
        lines.start();

        service.instances.get("b1").node.prepareClose(Duration.ofSeconds(10));
        Await.until("green has tried", () -> count(Level.WARN) > 0);
        sleep(Duration.ofSeconds(50));
        assertThat(count(Level.WARN)).isEqualTo(1);
        assertThat(count(Level.DEBUG)).isGreaterThan(100);

        sleep(Duration.ofSeconds(20));
        assertThat(count(Level.WARN)).isEqualTo(2);
    }

    private void sleep(Duration time) throws InterruptedException {
        service.instances.get("g1").node.internals().environment().sleep(time.toNanos());
    }

    private long count(Level level) {
        return lines.list.stream()
                .filter(line -> line.getLevel().equals(level))
                .filter(line -> line.getFormattedMessage().startsWith("[orders g1] could not transfer"))
                .count();
    }
}
