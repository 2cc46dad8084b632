package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Orderly stops and starts report no missing leader, and a lost leader is still reported. */
class QuietStopTest {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.handover.replication");

    private final Pods pods = new Pods();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Level before = LOG.getLevel();

    @BeforeEach
    void listen() {
        lines.start();
        LOG.setLevel(Level.INFO);
        LOG.addAppender(lines);
    }

    @AfterEach
    void end() {
        LOG.detachAppender(lines);
        LOG.setLevel(before);
        pods.close();
    }

    private List<String> logged(Level least) {
        return lines.list.stream()
                .filter(line -> line.getLevel().isGreaterOrEqual(least))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private static void prepare(Pod pod) {
        pod.call(() -> pod.node.prepareClose(Duration.ofSeconds(5)).join());
    }

    @Test
    void shouldNotMissALeaderInAStartARollingUpdateAndARestart() {
        List<Pod> old = pods.start(2);
        Pod next = pods.start(1).get(0);
        old.forEach(Pod::stop);
        next.stop();
        pods.start(2);

        assertThat(logged(Level.WARN)).isEmpty();
        assertThat(logged(Level.INFO))
                .noneMatch(line -> line.contains("no leader") || line.contains("not connected with a leader"));
    }

    @Test
    void shouldNotWarnOnTheSlowestOfInstancesThatAllStop() {
        List<Pod> two = pods.start(2);
        prepare(two.get(1));
        two.get(0).stop();
        pods.pass(20);
        two.get(1).stop();

        assertThat(logged(Level.WARN)).isEmpty();
    }

    @Test
    void shouldWarnOnAStoppingInstanceThatTakesOverFromAKilledLeader() {
        List<Pod> two = pods.start(2);
        prepare(two.get(1));
        two.get(0).process.kill();
        pods.pass(10);

        assertThat(logged(Level.WARN))
                .anyMatch(line -> line.contains("LAST_COPY") && line.contains("take-over from"))
                .noneMatch(line -> line.contains("has no leader"));
    }

    @Test
    void shouldWarnOnAStoppingInstanceThatCannotReplaceItsKilledLeader() {
        List<Pod> two = pods.start(2);
        prepare(two.get(1));
        pods.database.cut(two.get(1).process);
        two.get(0).process.kill();
        pods.pass(10);

        assertThat(logged(Level.WARN)).anyMatch(line -> line.contains("has no leader"));
    }
}
