package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.GroupId;
import dev.handover.disposable.Pods.Pod;
import dev.handover.shared.SharedState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A healthy start and stop log a few plain lines, however many groups a node has. */
class HealthyLogTest {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.handover");
    private static final String MANY = "This node has many jobs, partitions or state machines. A line that they have"
            + " in common is logged for one of them; set DEBUG to see each";

    private final Pods pods = new Pods();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        LOG.addAppender(lines);
    }

    @AfterEach
    void end() {
        LOG.detachAppender(lines);
        pods.close();
    }

    @Test
    void shouldLogWhoLeadsAndWhoCanTakeOver() {
        Pod first = start();
        assertThat(newLines())
                .containsExactlyInAnyOrder(
                        MANY,
                        "[state pod-0] an acknowledged write is",
                        "[state pod-0] leads in epoch N; no other instance is ready to take over",
                        "[job pod-0] leads in epoch N; no other instance is ready to take over");

        Pod second = start();
        assertThat(newLines())
                .containsExactlyInAnyOrder(
                        MANY,
                        "[state pod-1] an acknowledged write is",
                        "[state pod-0] leads in epoch N; pod-1 is ready to take over",
                        "[job pod-0] leads in epoch N; pod-1 is ready to take over",
                        "[state pod-1] is a FOLLOWER; pod-0 leads",
                        "[job pod-1] is a FOLLOWER; pod-0 leads");

        first.stop();
        assertThat(newLines())
                .containsExactlyInAnyOrder(
                        "[state pod-0] is a FOLLOWER; pod-1 leads",
                        "[job pod-0] is a FOLLOWER; pod-1 leads",
                        "[state pod-1] leads in epoch N; no other instance is ready to take over",
                        "[job pod-1] leads in epoch N; no other instance is ready to take over");

        second.stop();
        assertThat(newLines())
                .containsExactlyInAnyOrder(
                        "[state pod-1] stops; no other instance is ready to take over",
                        "[job pod-1] stops; no other instance is ready to take over");

        start();
        assertThat(newLines())
                .containsExactlyInAnyOrder(
                        MANY,
                        "[state pod-2] an acknowledged write is",
                        "[state pod-2] leads in epoch N; no other instance is ready to take over",
                        "[job pod-2] leads in epoch N; no other instance is ready to take over");
    }

    @Test
    void shouldLogTheFailoverOfEachGroupWithState() {
        Pod first = start();
        pods.pass(5);
        start();
        newLines();

        first.process.kill();

        assertThat(newLines())
                .filteredOn(line -> line.contains("take-over SERVING"))
                .hasSize(11 + 1); // the elections have one line in common
    }

    /** Starts an instance with 11 groups that have state, and 11 elections. */
    private Pod start() {
        Pod pod = pods.begin();
        return pod.call(() -> {
            for (int i = 0; i < 10; i++) {
                pod.node.join(GroupId.of("state-" + i), SharedState.stateMachine());
                pod.node.leadership("job-" + i);
            }
            return pod;
        });
    }

    /**
     * Returns the new lines at INFO and above, without the parts that vary. Checkpoints of the audit trail and the
     * journal's line are left out, because they depend on timing.
     */
    private List<String> newLines() {
        pods.pass(5);
        List<String> texts = new ArrayList<>();
        for (ILoggingEvent line : lines.list) {
            String text = line.getFormattedMessage().replaceAll("(an acknowledged write is).*", "$1");
            if (line.getLevel().isGreaterOrEqual(Level.INFO) && !text.matches(".*(; checkpoint|the journal) .*")) {
                for (Pod pod : pods.all) {
                    text = text.replace(pod.node.id().value(), pod.host);
                }
                texts.add(text.replaceAll("\\[(state|job)-\\d+ ", "[$1 ").replaceAll("epoch \\d+", "epoch N"));
            }
        }
        lines.list.clear();
        return texts;
    }
}
