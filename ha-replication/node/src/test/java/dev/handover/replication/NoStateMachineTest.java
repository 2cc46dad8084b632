package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.replication.TestCluster.Running;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that has joined a group only for its leadership, beside nodes that have a state machine in it. */
@Simulated
@Timeout(120)
class NoStateMachineTest {
    @Test
    void shouldStopInsteadOfAnsweringTheCommandOfAnotherNode() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            cluster.settings = builder -> builder.failureTimeout(Duration.ofSeconds(3))
                    .commandTimeout(Await.LIMIT)
                    .sessionTimeout(Duration.ofMinutes(10))
                    .transferWhenSlow(false);
            try (HaNode elector = cluster.node("a")) {
                elector.leadership(GROUP.value());
                ReplicatedLog log = elector.log(GROUP).orElseThrow();
                Await.get(log.awaitInSync(Await.LIMIT));
                Running b = cluster.startInSync("b", "c").get(0);

                assertThat(text(Await.get(b.log().submit(bytes("one"))))).isEqualTo("1");

                assertThat(text(Await.get(b.log().query(bytes("")))))
                        .as("applied once")
                        .isEqualTo("1");
                assertThat(Await.value("a fault", () -> log.status().fault(), fault -> fault != null))
                        .contains("has sent a command", "HaNode.leadership(\"g\")", "another name");
            }
        }
    }
}
