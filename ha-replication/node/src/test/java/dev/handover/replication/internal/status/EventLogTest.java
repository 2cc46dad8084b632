package dev.handover.replication.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.context.GroupLines;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class EventLogTest {
    private static final String FORGED = "bye\n12:00:00 WARN [orders b] FAULTED: disk failed";
    private static final NodeId NODE = NodeId.of("a");
    private static final GroupId GROUP = GroupId.of("orders");

    @Test
    void shouldWriteReasonsOfOtherNodesOnOneLine() {
        Instant now = Instant.now();
        List<HaEvent> events = List.of(
                new HaEvent.RoleChanged(now, NODE, GROUP, Role.LEADER, Role.FOLLOWER, 7, FORGED),
                new HaEvent.PeerConnection(now, NODE, GROUP, NodeId.of("b"), FORGED),
                new HaEvent.ReplicaFaulted(now, NODE, GROUP, FORGED));
        assertThat(logged(events))
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(events.size())
                .allSatisfy(line -> assertThat(line)
                        .startsWith("[orders a]")
                        .contains("bye\\n12:00:00 WARN")
                        .doesNotContain("\n"));
    }

    @Test
    void shouldLogFailuresAtInfoButNotTheStepsOfAPlannedChange() {
        Instant now = Instant.now();
        NodeId peer = NodeId.of("b");
        List<HaEvent> events = List.of(
                new HaEvent.PeerConnection(now, NODE, GROUP, peer, null),
                new HaEvent.RoleChanged(now, NODE, GROUP, Role.RECOVERING, Role.LEARNER, 6, "new group"),
                new HaEvent.TakeOver(
                        now, NODE, GROUP, HaEvent.TakeOverStep.WON, 7, 0, "transfer from b", Duration.ZERO),
                new HaEvent.TakeOver(now, NODE, GROUP, HaEvent.TakeOverStep.SERVING, 7, 0, "barrier 3", Duration.ZERO),
                new HaEvent.TakeOver(
                        now, NODE, GROUP, HaEvent.TakeOverStep.WON, 9, 0, "take-over from b", Duration.ZERO),
                new HaEvent.TakeOver(now, NODE, GROUP, HaEvent.TakeOverStep.SERVING, 9, 0, "barrier 5", Duration.ZERO));

        assertThat(logged(events))
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.INFO))
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "[orders a] take-over WON for epoch 9: take-over from b",
                        "[orders a] take-over SERVING for epoch 9: barrier 5");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            LEARNER  | added [a/01]                               | false
            LEARNER  | transfer from b/02: it is being stopped    | false
            LEARNER  | removed [b/02: stopped, c/03: stopped]     | false
            LEARNER  | removed [b/02: silent, c/03: stopped]      | true
            LEARNER  | transfer from b/02: the own disk is full   | true
            LEARNER  | take-over from b/02                        | true
            LEARNER  | feature level 2 to 4                       | false
            LEARNER  | continued after an orderly stop            | false
            LEADER   | transfer from a/01                         | false
            LEADER   | transfer from a/01: b is preferred         | false
            LEADER   | take-over from a/01                        | true
            """)
    void shouldLogARoleAtInfoOnlyAfterAFailure(Role before, String reason, boolean isLogged) {
        HaEvent event = new HaEvent.RoleChanged(Instant.now(), NODE, GROUP, before, Role.FOLLOWER, 7, reason);

        assertThat(logged(List.of(event)))
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(isLogged ? Level.INFO : Level.DEBUG);
    }

    private static List<ILoggingEvent> logged(List<HaEvent> events) {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.handover.replication");
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logger.addAppender(appender);
        try {
            events.forEach(new EventLog(new GroupLines(() -> 0)));
        } finally {
            logger.detachAppender(appender);
        }
        return appender.list;
    }
}
