package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Role;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Drills;
import dev.handover.event.HaEvent;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One switch stops what a cluster does for convenience, and never what keeps it available. */
@Timeout(120)
@Simulated
class AutomaticActionsTest {
    private final TestCluster cluster = new TestCluster();
    /** In which nothing is stopped. */
    private final TestCluster other = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
        other.close();
    }

    private static Running start(TestCluster where, String id, int priority) throws Exception {
        where.settings = builder -> builder.priority(priority).failureTimeout(Duration.ofMillis(300));
        Running started = where.start(id);
        started.log().awaitInSync(Duration.ofSeconds(60)).get(70, TimeUnit.SECONDS);
        return started;
    }

    private static void awaitLeading(Running node) throws Exception {
        Await.until(node.node().id() + " leads", () -> leads(node));
    }

    private static boolean leads(Running node) {
        return node.log().status().role() == Role.LEADER;
    }

    @Test
    void shouldNotTransferToAPreferredLeaderButDrainAndFailOver() throws Exception {
        Running a = start(cluster, "a", 0);
        start(other, "a", 0);
        Drills drills = Continuity.of(a.node()).drills();
        drills.stop("operator", "sales day").get(20, TimeUnit.SECONDS);
        Await.until(
                "a knows",
                () -> Continuity.of(a.node()).automaticActionsStopped().isPresent());
        assertThat(Continuity.of(a.node()).automaticActionsStopped().orElseThrow())
                .startsWith("stopped by operator at ")
                .endsWith("(sales day)");
        assertThat(Continuity.read(a.node().records()).get(20, TimeUnit.SECONDS).automaticActionsStopped())
                .isEqualTo(Continuity.of(a.node()).automaticActionsStopped());

        try (OpsModel page = OpsModel.of(a.node())) {
            assertThat(page.snapshot().items())
                    .filteredOn(item -> item.kind().equals("automatic actions"))
                    .singleElement()
                    .satisfies(item -> assertThat(item.detail()).startsWith("stopped by operator at "));
        }

        Running b = start(cluster, "b", 5);
        awaitLeading(start(other, "b", 5)); // which came later
        assertThat(a.events()).noneMatch(event -> event instanceof HaEvent.Transfer);
        assertThat(leads(a)).isTrue();

        a.node().drain(Duration.ofSeconds(60)).get(70, TimeUnit.SECONDS);
        awaitLeading(b);
        a.node().resume().get(20, TimeUnit.SECONDS);
        cluster.crash("b");
        awaitLeading(a);

        Continuity.of(a.node()).drills().allow("operator").get(20, TimeUnit.SECONDS);
        awaitLeading(start(cluster, "c", 7));
    }
}
