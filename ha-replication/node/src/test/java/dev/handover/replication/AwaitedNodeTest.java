package dev.handover.replication;

import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.NotLeaderException;
import dev.handover.RedundancyException;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.status.AwaitedNodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A group that cannot serve before another node is started: callers and the log name the node. */
@Simulated
@Timeout(60)
class AwaitedNodeTest {
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void shortTimeouts() {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static void submit(Running node) throws Exception {
        node.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
    }

    private void stop(String id) {
        cluster.running.remove(id).node().close();
    }

    /** What callers who write, read and wait are told. */
    private static List<HandoverException> refusals(Running node) throws Exception {
        return List.of(
                refusal(node.log().submit(bytes("y"))),
                refusal(node.log().read(Consistency.LINEARIZABLE, () -> 1)),
                refusal(node.log().awaitInSync(Duration.ofSeconds(1))));
    }

    private static HandoverException refusal(CompletableFuture<?> refused) throws Exception {
        return (HandoverException) refused.handle((result, failure) -> failure).get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldNameTheNodeThatHasTheDataToTheSameProgramUnderANewNodeId() throws Exception {
        submit(cluster.startInSync("first").get(0));
        stop("first");
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = (Logger) LoggerFactory.getLogger(AwaitedNodes.class);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        logger.addAppender(appender);
        try {
            Running second = cluster.start("second");
            for (HandoverException refusal : refusals(second)) {
                assertThat(refusal)
                        .isInstanceOf(NotLeaderException.class)
                        .hasMessageContaining("Only node first has all data of group g")
                        .hasMessageContaining(": start node first with its data directory")
                        .hasMessageContaining("give it the node id first")
                        .hasMessageContaining("--begin-empty");
            }
            Await.until("the log says so", () -> !lines.isEmpty());
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(lines).singleElement().asString().startsWith("[g second] Only node first has all data");
        cluster.start("first"); // the remedy
        cluster.running.get("second").log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
    }

    @Test
    void shouldNameTheNodeThatIsAheadAndHowToContinueWithoutIt() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        stop("b");
        submit(both.get(0));
        stop("a");
        Running b = cluster.start("b");
        assertThat(refusals(b)).allSatisfy(refusal -> assertThat(refusal)
                .hasMessageContaining(": start node a with its data directory")
                .hasMessageContaining("ha-admin recover b=")
                .hasMessageNotContaining("--begin-empty"));
    }

    @Test
    void shouldNameTheNodeThatIsMissingForMinInSync() throws Exception {
        cluster.settings =
                builder -> builder.commandTimeout(Duration.ofSeconds(1)).minInSync(2);
        Running a = cluster.start("a");
        // A leader that loses its follower still answers reads. So a must found the group, and b must take over.
        Await.until(
                "a has founded the group",
                () -> cluster.store.configuration(TestCluster.GROUP).isPresent());
        List<Running> both = List.of(a, cluster.start("b"));
        for (Running node : both) {
            node.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        }
        cluster.crash("a");
        Await.until(
                "b is alone",
                () -> cluster.store
                                .configuration(TestCluster.GROUP)
                                .orElseThrow()
                                .inSync()
                                .size()
                        == 1);
        List<HandoverException> refusals = refusals(both.get(1));
        assertThat(refusals.get(0)).isInstanceOf(RedundancyException.class);
        assertThat(refusals).allSatisfy(refusal -> assertThat(refusal)
                .hasMessageContaining("minInSync is 2, and in sync are only [b]: start one of the missing nodes [a]"));
    }

    @Test
    void shouldBlameNoNodeThatIsConnected() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        assertThat(both).allSatisfy(node -> assertThat(node.node()
                        .internals()
                        .runtime()
                        .replica(TestCluster.GROUP)
                        .awaited())
                .isEmpty());
    }
}
