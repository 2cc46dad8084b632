package dev.handover.replication;

import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.Role;
import dev.handover.coordination.MemberAttributes;
import dev.handover.ops.OpsHealth.Answer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What status and health checks say while the leader tasks of a group can run nowhere. */
@Timeout(60)
@Simulated
class LeaderlessTest {
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void stop(String id) {
        cluster.running.remove(id).node().close();
    }

    private static Answer live(HaNode node) throws Exception {
        try (OpsModel model = OpsModel.of(node)) {
            return Await.get(model.health().live());
        }
    }

    /** Waits until the node is unhealthy but alive, and returns the reason. */
    private static String reason(Running node) throws Exception {
        Await.until("it reports no leader", () -> node.log().status().leaderless() != null);
        try (OpsModel model = OpsModel.of(node.node())) {
            Answer ready = Await.get(model.health().ready(null));
            assertThat(ready.ok()).isFalse();
            assertThat(ready.detail()).contains(node.log().status().leaderless());
        }
        assertThat(live(node.node())).matches(Answer::ok);
        return node.log().status().leaderless();
    }

    @Test
    void shouldNameTheRemediesAfterAllInstancesWereReplacedUntilTheLastOneIsBack() throws Exception {
        cluster.startInSync("old");
        stop("old");
        Running next = cluster.start("new");
        assertThat(reason(next)).contains("start node old", "--begin-empty", "handover.store=database");

        cluster.start("old");
        next.log().awaitInSync(LONG).get();
        Await.until("it is healthy", () -> next.log().status().leaderless() == null);
    }

    @Test
    void shouldNameForcedRecoveryOnANodeThatHasAnOlderCopy() throws Exception {
        cluster.startInSync("a", "b");
        stop("b");
        stop("a");
        assertThat(reason(cluster.start("b"))).contains("start node a", "ha-admin recover");
    }

    @Test
    void shouldNotWarnOnTheSlowerOfTwoNodesThatBothStop() throws Exception {
        Running b = cluster.startInSync("a", "b").get(1);
        Logger log = (Logger) LoggerFactory.getLogger("dev.handover.replication");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            Await.get(b.node().prepareClose(LONG));
            sleep(Duration.ofMillis(100)); // until the announcement arrives, the leader would hand over to this node
            stop("a");
            Await.until("it reports no leader", () -> b.log().status().leaderless() != null);
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
    }

    @Test
    void shouldReportASurvivorThatCannotLeadAlone() throws Exception {
        Running c = cluster.startInSync("a", "b", "c").get(2);
        Await.until("a spare member", () -> c.log().status().configuration().commitsWithoutOne());
        sleep(Duration.ofSeconds(30)); // the group rests
        cluster.crash("a");
        cluster.crash("b");
        assertThat(reason(c)).contains("needs two of its in-sync replicas");
    }

    @Test
    void shouldReportALastCopyThatRunsButHasLeftTheGroup() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        a.log().close();
        assertThat(reason(cluster.start("b"))).contains("has no leader");
    }

    @Test
    void shouldNameTheStoreIfTheFailoverWaitsForIt() throws Exception {
        Running b = cluster.startInSync("a", "b").get(1);
        cluster.store.reachable(false);
        sleep(Duration.ofSeconds(30));
        assertThat(b.log().status().leaderless()).isNull();
        cluster.crash("a");
        assertThat(reason(b)).contains("needs the configuration store, which does not answer");

        cluster.store.reachable(true);
        Await.until("it is healthy", () -> b.log().status().leaderless() == null);
        assertThat(b.log().status().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void shouldStayHealthyDuringFailoversAndARollingRestart() throws Exception {
        List<String> reported = new CopyOnWriteArrayList<>();
        List<String> names = List.of("a", "b", "c");
        cluster.startInSync("a", "b", "c").forEach(node -> collect(node, reported));
        for (int i = 0; i < 2 * names.size(); i++) {
            String name = names.get(i % names.size());
            if (i < names.size()) {
                stop(name);
            } else {
                cluster.crash(name);
            }
            sleep(Duration.ofSeconds(10));
            Running again = cluster.start(name);
            collect(again, reported);
            again.log().awaitInSync(LONG).get();
        }
        assertThat(reported).isEmpty();
    }

    private static void collect(Running node, List<String> reported) {
        node.log().onStatus(status -> {
            if (status.leaderless() != null) {
                reported.add(status.leaderless());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailLivenessForAStoppedReplicaOnlyIfTheNodeIsDisposable(boolean disposable) throws Exception {
        cluster.settings = builder -> builder.attribute(MemberAttributes.DISPOSABLE, String.valueOf(disposable));
        try (HaNode elected = cluster.node("a")) {
            elected.leadership(GROUP.value());
            ReplicatedLog election = elected.log(GROUP).orElseThrow();
            election.awaitInSync(LONG).get();
            assertThat(live(elected)).matches(Answer::ok);

            cluster.startInSync("b").get(0).log().submit(new byte[1]); // an election has no state machine for it
            Await.until("it has stopped itself", () -> election.status().fault() != null);

            assertThat(live(elected).ok()).isEqualTo(!disposable);
        }
    }
}
