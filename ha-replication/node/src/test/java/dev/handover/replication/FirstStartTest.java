package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A healthy first start does not warn of voters or copies that are yet to come. */
@Simulated
@Timeout(120)
class FirstStartTest extends VotersFixture {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.handover.replication");
    private static final String VOTERS = "x=memory:120,y=memory:121,z=memory:122";

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        LOG.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        LOG.detachAppender(lines);
    }

    private List<String> logged(Level level, String pattern) {
        synchronized (lines) {
            return lines.list.stream()
                    .filter(line -> line.getLevel() == level)
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.matches("\\[(\\S+ )?[xyz]\\] (" + pattern + ").*"))
                    .toList();
        }
    }

    @Test
    void shouldNotWarnWhileTheVotersStartOneByOne() throws Exception {
        ReplicatedLog first = begin("x", VOTERS);
        Await.until("x reports the absent store", () -> !logged(Level.INFO, "waits for the other voters")
                .isEmpty());
        Await.until("x reports the absent voters", () -> !logged(Level.INFO, "voter x")
                .isEmpty());

        for (ReplicatedLog log : List.of(first, begin("y", VOTERS), begin("z", VOTERS))) {
            log.awaitInSync(Duration.ofSeconds(30)).get(40, TimeUnit.SECONDS);
        }

        assertThat(logged(Level.WARN, "voter|redundancy|the configuration store"))
                .isEmpty();
    }
}
