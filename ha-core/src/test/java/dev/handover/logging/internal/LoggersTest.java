package dev.handover.logging.internal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

class LoggersTest {
    private static final String FORGED = "b\r\n12:00:00 ERROR the disk is full\u001b[2J\u2028\u202e";
    private static final String ESCAPED = "b\\r\\n12:00:00 ERROR the disk is full\\u001b[2J\\u2028\\u202e";

    private String caller = "";
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            caller = event.getCallerData()[0].getMethodName(); // known only now
            super.append(event);
        }
    };
    private final ch.qos.logback.classic.Logger target =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(LoggersTest.class);
    private final Logger log = Loggers.of(LoggersTest.class);

    @BeforeEach
    void listen() {
        target.setAdditive(false);
        target.setLevel(Level.INFO);
        appender.start();
        target.addAppender(appender);
    }

    @AfterEach
    void end() {
        target.detachAppender(appender);
        target.setAdditive(true);
        target.setLevel(null);
    }

    private List<String> written() {
        return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void shouldWriteWhatComesFromElsewhereOnOneLine() {
        log.info("{} has left", FORGED);
        log.warn("{} and {}", 7, new StringBuilder(FORGED));
        log.error("{} {} {}", "a", FORGED, List.of(FORGED));
        log.info(FORGED);
        log.info("all of {}", (Object) new String[] {"a", FORGED});
        log.atWarn().addArgument(FORGED).log("fluent {}");
        log.info(MarkerFactory.getMarker("audit"), "marked {}", FORGED);
        log.info("{} of {}", null, true);
        assertThat(written())
                .containsExactly(
                        ESCAPED + " has left",
                        "7 and " + ESCAPED,
                        "a " + ESCAPED + " [" + ESCAPED + "]",
                        ESCAPED,
                        "all of [a, " + ESCAPED + "]",
                        "fluent " + ESCAPED,
                        "marked " + ESCAPED,
                        "null of true");
    }

    @Test
    void shouldKeepStackTracesButNoLineOfTheirMessages() {
        IOException cause = new IOException("no\nERROR forged");
        IllegalStateException failure = new IllegalStateException("outer", cause);
        failure.addSuppressed(new IOException("beside\nERROR forged"));
        log.warn("{} failed", "a", failure);
        PatternLayout layout = new PatternLayout();
        layout.setContext((LoggerContext) LoggerFactory.getILoggerFactory());
        layout.setPattern("%m%n%ex");
        layout.start();
        assertThat(layout.doLayout(appender.list.get(0)).lines())
                .noneMatch(line -> line.startsWith("ERROR"))
                .anyMatch(line -> line.contains("java.lang.IllegalStateException: outer"))
                .anyMatch(line -> line.contains("java.io.IOException: no\\nERROR forged"))
                .anyMatch(line -> line.contains("java.io.IOException: beside\\nERROR forged"))
                .anyMatch(line -> line.contains("at dev.handover.logging.internal.LoggersTest."));
    }

    @Test
    void shouldPassOnExceptionsAsTheyAreIfTheirMessagesAreOneLine() {
        IllegalStateException failure = new IllegalStateException("plain");
        failure.addSuppressed(new IOException(failure)); // a circle
        log.warn("failed", failure);
        log.warn("{} failed", "a", failure);
        assertThat(appender.list)
                .extracting(event -> event.getThrowableProxy().getClassName())
                .containsExactly(IllegalStateException.class.getName(), IllegalStateException.class.getName());
    }

    @Test
    void shouldDoTheSameWithTheApiOfSlf4j17() {
        Logger older = OlderSlf4jLogger.around(target);
        older.debug("not {}", "seen");
        older.info(MarkerFactory.getMarker("audit"), "marked {}", FORGED);
        older.info("all of {}", (Object) new String[] {"a", FORGED});
        Loggers.log(older, org.slf4j.event.Level.WARN, "{} {} {}", 1, null, "{}", new IOException());
        older.error(FORGED, new IOException());
        assertThat(written()).containsExactly("marked " + ESCAPED, "all of [a, " + ESCAPED + "]", "1 null {}", ESCAPED);
        assertThat(appender.list)
                .filteredOn(event -> event.getThrowableProxy() != null)
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.WARN, Level.ERROR);
        assertThat(caller).isEqualTo("shouldDoTheSameWithTheApiOfSlf4j17");
    }

    @Test
    void shouldNameTheCallerAndObeyTheLevel() {
        log.debug("not {}", "seen");
        log.info("seen");
        assertThat(written()).containsExactly("seen");
        assertThat(caller).isEqualTo("shouldNameTheCallerAndObeyTheLevel");
    }
}
