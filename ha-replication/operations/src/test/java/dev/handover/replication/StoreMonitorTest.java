package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** What a running node tells about its configuration store: that it is away, is back, or has an older state. */
@Timeout(120)
@Simulated
class StoreMonitorTest {
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.handover.replication");

    private final Environment environment = TestEnvironment.current();
    private final TestCluster cluster = new TestCluster();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        LOG.addAppender(lines);
    }

    @AfterEach
    void close() {
        LOG.detachAppender(lines);
        cluster.close();
    }

    private List<String> linesAbout(String text, Level level) {
        synchronized (lines) {
            return List.copyOf(lines.list).stream()
                    .filter(line -> line.getLevel() == level)
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.contains(text))
                    .toList();
        }
    }

    private static List<HaEvent.Coordination> coordination(Running node) {
        return node.events().stream()
                .filter(HaEvent.Coordination.class::isInstance)
                .map(HaEvent.Coordination.class::cast)
                .toList();
    }

    @Test
    void shouldReportAStoreThatIsAwayWhileNothingElseFails() throws Exception {
        Running a = cluster.startInSync("a", "b").get(0);
        List<GroupId> others = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            others.add(GroupId.of("idle" + i));
            a.node().join(others.get(i), new Journal()).awaitInSync(LONG).get(20, TimeUnit.SECONDS);
        }
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(a.node())) {
            metrics.bindTo(registry);
            assertThat(reachable(registry)).containsOnly(1.0).hasSize(6);

            cluster.store.reachable(false);
            Await.until("all groups report the outage", LONG, () -> {
                Await.get(a.log().submit(bytes("x"))); // writes go on
                return coordination(a).size() >= 6;
            });
            assertThat(coordination(a)).noneMatch(HaEvent.Coordination::reachable);
            assertThat(a.node().storeStatus().reachable()).isFalse();
            assertThat(a.node().storeStatus().detail()).contains("the store cannot be reached");
            assertThat(reachable(registry)).containsOnly(0.0).hasSize(6);

            cluster.store.reachable(true);
            Await.until("it is back", () -> coordination(a).size() == 12);
            assertThat(a.node().storeStatus()).isEqualTo(new StoreStatus(true, "", Set.of(), Map.of()));
            assertThat(reachable(registry)).containsOnly(1.0).hasSize(6);
        }
        assertThat(linesAbout("[a] the configuration store does not answer", Level.WARN))
                .hasSize(1);
        assertThat(linesAbout("[a] the configuration store answers again after ", Level.INFO))
                .hasSize(1);
    }

    @Test
    void shouldReportAStoreThatRefusesTheNode() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(a.node())) {
            metrics.bindTo(registry);
            assertThat(reachable(registry)).containsOnly(1.0);
            cluster.store.refusal("NOAUTH at /handover/groups/g/config");
            Await.until("it is reported", () -> coordination(a).size() == 1);
            assertThat(coordination(a).get(0).reachable()).isFalse();
            assertThat(coordination(a).get(0).detail()).contains("refuses this node", "NOAUTH");
            assertThat(reachable(registry)).containsOnly(0.0);
            assertThat(a.node().storeStatus().refused()).containsOnlyKeys(GROUP);

            Running b = cluster.start("b");
            Await.until(
                    "also of a node that cannot begin", () -> coordination(b).size() == 1);

            cluster.store.refusal(null);
            Await.until("it is over", () -> coordination(a).size() == 2);
            assertThat(coordination(a).get(1).reachable()).isTrue();
            assertThat(reachable(registry)).containsOnly(1.0);
            b.log().awaitInSync(LONG).get(20, TimeUnit.SECONDS);
        }
        assertThat(linesAbout("[a] the configuration store refuses this node: NOAUTH", Level.WARN))
                .hasSize(1);
    }

    private static List<Double> reachable(SimpleMeterRegistry registry) {
        return registry.find("handover.store.reachable").gauges().stream()
                .map(gauge -> gauge.value())
                .toList();
    }

    @Test
    void shouldTellCallersThatTheStoreKeepsTheGroupWithoutALeader() throws Exception {
        Running b = cluster.startInSync("a", "b").get(1);
        cluster.store.reachable(false);
        Await.until("it is reported", () -> coordination(b).size() == 1);
        cluster.crash("a");
        assertThatThrownBy(() -> b.log().submit(bytes("x")).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("No leader can be elected, because the configuration store does not answer");
    }

    @Test
    void shouldAskOneQuestionForAllGroups() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        for (int i = 0; i < 30; i++) {
            a.node()
                    .join(GroupId.of("idle" + i), new Journal())
                    .awaitInSync(LONG)
                    .get(20, TimeUnit.SECONDS);
        }
        long before = cluster.store.reads();
        long since = environment.nanoTime();
        Await.until("three more questions", () -> cluster.store.reads() >= before + 3);
        assertThat(environment.nanoTime() - since)
                .as("two pauses of two seconds at least")
                .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(3500));
    }

    @Test
    void shouldNotBelieveAStoreThatWasRestoredFromAnOlderState() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        Optional<VersionedConfiguration> old = cluster.store.backup(GROUP);
        Running b = cluster.start("b");
        b.log().awaitInSync(LONG).get(20, TimeUnit.SECONDS);
        Await.until(
                "a knows it", () -> a.log().status().configuration().inSync().size() == 2);
        Optional<VersionedConfiguration> newest = cluster.store.backup(GROUP);

        cluster.store.restore(GROUP, old);
        Await.until(
                "both notice it",
                () -> rolledBack(a).size() == 1 && rolledBack(b).size() == 1);
        assertThat(rolledBack(b).get(0)).matches(event -> !event.over() && event.storedEpoch() < event.seenEpoch());
        assertThat(b.node().storeStatus().rolledBack()).containsExactly(GROUP);
        assertThat(linesAbout("the configuration store was rolled back or wiped", Level.WARN))
                .hasSize(2);
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS); // by both copies

        cluster.crash("a");
        assertThatThrownBy(() -> b.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotLeaderException.class)
                .hasMessageContaining("restored from an older state");
        assertThat(b.log().status().role()).isNotEqualTo(Role.LEADER);
        assertThat(cluster.store.backup(GROUP)).as("nothing was changed there").isEqualTo(old);

        cluster.store.restore(GROUP, newest);
        Await.until("it is over", () -> rolledBack(b).size() == 2);
        assertThat(rolledBack(b).get(1).over()).isTrue();
        assertThat(b.log().submit(bytes("z")).get(20, TimeUnit.SECONDS)).isNotEmpty();
        assertThat(b.journal().commands).containsExactly("x", "z");
    }

    @Test
    void shouldNoticeThatTheStoreWasWiped() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        cluster.store.restore(GROUP, Optional.empty());
        Await.until("noticed", () -> rolledBack(a).size() == 1);
        assertThat(rolledBack(a).get(0).storedEpoch()).isZero();
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldStopWhenAnotherNodeFoundsTheGroupAnewInAWipedStore() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.store.restore(GROUP, Optional.empty());
        cluster.network.cut(NodeId.of("a"), NodeId.of("c")); // otherwise c finds the history on a, and waits
        Running c = cluster.start("c");
        Await.until("a has stopped", () -> a.log().status().role() == Role.FAULTED);
        assertThat(a.log().status().fault()).contains("two histories", "epoch 1");
        assertThat(c.log().submit(bytes("y")).get(20, TimeUnit.SECONDS)).isNotEmpty();
    }

    private static List<HaEvent.StoreRolledBack> rolledBack(Running node) {
        return node.events().stream()
                .filter(HaEvent.StoreRolledBack.class::isInstance)
                .map(HaEvent.StoreRolledBack.class::cast)
                .toList();
    }
}
