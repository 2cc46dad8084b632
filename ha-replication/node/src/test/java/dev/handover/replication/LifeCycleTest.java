package dev.handover.replication;

import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.node.NodeShutdown;
import dev.handover.replication.internal.node.Peers;
import dev.handover.replication.transport.Transport;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Starting, joining, watching, leaving, closing. */
@Simulated
@Timeout(60)
class LifeCycleTest {
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<String> threadsOf(String node) {
        return threadNames().stream()
                .filter(name -> name.startsWith("handover-" + node + "-") || name.equals("in-memory-transport-" + node))
                .toList();
    }

    @Test
    void shouldCloseWhileItRecovers() throws Exception {
        cluster.store.reachable(false);
        Running a = cluster.start("recovering");
        assertThat(a.log().status().role()).isEqualTo(Role.RECOVERING);
        a.node().close();
        Await.until("no thread left", () -> threadsOf("recovering").isEmpty());
    }

    @Test
    void shouldWorkWithAStoreThatTwoNodesShareUntilTheLastOneIsClosed() throws Exception {
        ConfigurationStore shared = cluster.store.connect();
        cluster.settings = builder -> builder.configurationStore(shared);
        List<Running> both = cluster.startInSync("a", "b");
        both.get(0).node().close();
        Running b = both.get(1);
        b.log().awaitLeader(LONG).get(20, TimeUnit.SECONDS); // needs the store
        assertThat(text(b.log().submit(bytes("y")).get(10, TimeUnit.SECONDS))).isEqualTo("1");
        b.node().close();
        assertThat(shared.read(GROUP)).as("closed with the last one").failsWithin(LONG);
    }

    @Test
    void shouldRefuseATransportThatAnotherNodeHasAndLeaveThatAlone() throws Exception {
        Transport shared = cluster.network.transport();
        cluster.settings = builder -> builder.transport(shared);
        Running a = cluster.startInSync("a").get(0);
        assertThatThrownBy(() -> cluster.start("b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("used by another node of this process")
                .hasMessageContaining("a transport of its own");
        cluster.settings = builder -> {};
        cluster.startInSync("b"); // over the transport of a
        assertThat(text(a.log().submit(bytes("x")).get(10, TimeUnit.SECONDS))).isEqualTo("1");
    }

    @Test
    void shouldSayWhyNobodyLeads() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        cluster.settings = builder -> builder.commandTimeout(Duration.ofMillis(300));
        Running b = cluster.startInSync("b").get(0);
        cluster.store.reachable(false);
        TestNodes.crash(a.node());
        b.node().internals().runtime().peers().rejected(NodeId.of("a"), "it belongs to another cluster");
        assertThatThrownBy(() -> b.log().submit(bytes("x")).get(20, TimeUnit.SECONDS))
                .hasMessageContaining("no connection with node a: it belongs to another cluster");
    }

    @Test
    void shouldSayOnceThatANodeCannotBeConnectedWith() throws Exception {
        Running a = cluster.start("a");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(Peers.class);
        lines.start();
        logger.addAppender(lines);
        try {
            for (int i = 0; i < 20; i++) { // each side refuses in words of its own
                a.node()
                        .internals()
                        .runtime()
                        .peers()
                        .rejected(NodeId.of("b"), i % 2 == 0 ? "refused here" : "refused there");
            }
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).extracting(ILoggingEvent::getFormattedMessage).hasSize(2);
    }

    @Test
    void shouldNameItselfInMessages() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        assertThat(a.node()).asString().contains("HaNode[a at ", "groups [g]");
        assertThat(new Command(1, 2, 3, bytes("secret")))
                .asString()
                .contains("6 bytes")
                .doesNotContain("secret");
    }

    @Test
    void shouldUnderstandForEver() throws Exception {
        Running a = cluster.start("a");
        for (Duration ever : List.of(ChronoUnit.FOREVER.getDuration(), Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThat(a.log().awaitInSync(ever).get(20, TimeUnit.SECONDS).role())
                    .isEqualTo(Role.LEADER);
            assertThat(a.log().awaitLeader(ever).get(20, TimeUnit.SECONDS).role())
                    .isEqualTo(Role.LEADER);
            Map<String, Consumer<HaNode.Builder>> settings = Map.of(
                    "commandTimeout", builder -> builder.commandTimeout(ever),
                    "sessionTimeout", builder -> builder.sessionTimeout(ever),
                    "drainTimeout", builder -> builder.drainTimeout(ever),
                    "failureTimeout", builder -> builder.failureTimeout(ever),
                    "heartbeat", builder -> builder.heartbeat(ever),
                    "snapshotInterval", builder -> builder.snapshotInterval(ever),
                    "readLeases", builder -> builder.readLeases(ever));
            settings.forEach((name, setting) -> {
                cluster.settings = setting;
                assertThatThrownBy(() -> cluster.node("b"))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(name + " " + ever + " is not between ");
            });
            assertThatThrownBy(() -> a.node().drain(ever)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void shouldCloseFromItsOwnThreads() throws Exception {
        Running a = cluster.startInSync("own").get(0);
        CompletableFuture<Void> closed =
                a.log().submit(bytes("x")).thenRun(() -> a.node().close());
        closed.get(10, TimeUnit.SECONDS);
        Await.until("no thread left", () -> threadsOf("own").isEmpty());
    }

    @Test
    void shouldRefuseToJoinTwiceAndJoinAgainAfterLeaving() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("x")).get(10, TimeUnit.SECONDS);
        assertThatThrownBy(() -> a.node().join(GROUP, new Journal()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("already");
        a.log().close();
        Journal again = new Journal();
        ReplicatedLog log = a.node().join(GROUP, again);
        log.awaitInSync(LONG).get(20, TimeUnit.SECONDS);
        assertThat(again.commands).containsExactly("x");
        assertThat(text(log.submit(bytes("y")).get(10, TimeUnit.SECONDS))).isEqualTo("2");
    }

    @Test
    void shouldServeSeveralGroups() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        Journal other = new Journal();
        ReplicatedLog second = a.node().join(GroupId.of("second"), other);
        assertThat(text(second.submit(bytes("s")).get(10, TimeUnit.SECONDS))).isEqualTo("1");
        assertThat(text(a.log().submit(bytes("f")).get(10, TimeUnit.SECONDS))).isEqualTo("1");
        second.close();
        assertThat(text(a.log().submit(bytes("g")).get(10, TimeUnit.SECONDS))).isEqualTo("2");
        assertThat(other.commands).containsExactly("s");
    }

    @Test
    void shouldHangUpAMomentAfterLeaving() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        nodes.get(1).node().close();
        List<HaEvent> events = nodes.get(0).events();
        Await.until("b is gone", () -> events.stream().anyMatch(LifeCycleTest::isLoss));
        HaEvent left = events.stream()
                .filter(event -> event instanceof HaEvent.ConfigurationChanged changed
                        && changed.configuration().inSync().size() == 1)
                .reduce((earlier, later) -> later)
                .orElseThrow();
        HaEvent lost = events.stream().filter(LifeCycleTest::isLoss).findFirst().orElseThrow();
        assertThat(Duration.between(left.at(), lost.at())).isGreaterThanOrEqualTo(NodeShutdown.DISCONNECT_DELAY);
    }

    private static boolean isLoss(HaEvent event) {
        return event instanceof HaEvent.PeerConnection connection && connection.lost() != null;
    }

    @Test
    void shouldTellStatusAndEvents() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        List<GroupStatus> seen = new CopyOnWriteArrayList<>();
        nodes.get(1).log().onStatus(seen::add);
        Await.until("status as it is", () -> !seen.isEmpty());
        assertThat(seen.get(0).role()).isEqualTo(Role.FOLLOWER);
        assertThat(seen.get(0).leader()).isEqualTo(NodeId.of("a"));
        cluster.crash("a");
        Await.until("b leads", () -> seen.stream().anyMatch(status -> status.role() == Role.LEADER));
        List<HaEvent> events = nodes.get(1).events();
        Await.until("b serves", () -> events.stream()
                .anyMatch(e -> e instanceof HaEvent.TakeOver t && t.step() == TakeOverStep.SERVING));
        List<TakeOverStep> steps = events.stream()
                .filter(HaEvent.TakeOver.class::isInstance)
                .map(e -> ((HaEvent.TakeOver) e).step())
                .toList();
        assertThat(steps)
                .containsExactly(TakeOverStep.SUSPECTED, TakeOverStep.PROPOSED, TakeOverStep.WON, TakeOverStep.SERVING);
        assertThat(nodes.get(1).journal().leadership).hasSize(1);
    }

    @Test
    void shouldTellTheStateMachineThatItLeadsAfterEverythingBeforeIsApplied() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        for (int i = 0; i < 50; i++) {
            nodes.get(0).log().submit(bytes("c" + i)).get(10, TimeUnit.SECONDS);
        }
        cluster.crash("a");
        Await.until("b is told", () -> !nodes.get(1).journal().leadership.isEmpty());
        assertThat(nodes.get(1).journal().leadership).containsExactly("leader 3 after 50");
    }

    @Test
    void shouldGoOnWhileTheConfigurationStoreIsAway() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        cluster.store.reachable(false);
        for (int i = 0; i < 100; i++) {
            nodes.get(i % 2).log().submit(bytes("c" + i)).get(10, TimeUnit.SECONDS);
            assertThat(text(nodes.get((i + 1) % 2).log().query(bytes("c" + i)).get(10, TimeUnit.SECONDS)))
                    .isEqualTo("true");
        }
        cluster.store.reachable(true);
    }

    @Test
    void shouldNotTalkToNodesOfAnotherCluster() throws Exception {
        cluster.startInSync("a");
        cluster.settings = builder -> builder.cluster("other").commandTimeout(Duration.ofMillis(200));
        Running stranger = cluster.start("b");
        Await.until("b has seen the group", () -> stranger.log().status().configuration() != null);
        assertThatThrownBy(() -> stranger.log().submit(bytes("x")).get(10, TimeUnit.SECONDS))
                .hasMessageContaining("not applied");
        assertThat(cluster.store.configuration(GROUP).orElseThrow().inSync()).hasSize(1);
    }

    @Test
    void shouldNameValueAndRemedyOfWrongSettings() {
        wrong(
                b -> b.failureTimeout(Duration.ofMillis(100)).heartbeat(Duration.ofMillis(50)),
                "failureTimeout",
                "PT0.1S");
        wrong(b -> b.commandTimeout(Duration.ZERO), "commandTimeout", "PT0S");
        wrong(b -> b.sessionTimeout(Duration.ofSeconds(6)), "sessionTimeout", "PT6S");
        wrong(b -> b.maxCommandBytes(0), "maxCommandBytes", "0");
        wrong(b -> b.maxPendingBytes(10), "maxPendingBytes", "10");
        wrong(b -> b.maxPendingCommands(-1), "maxPendingCommands", "-1");
        wrong(b -> b.minInSync(0), "minInSync", "0");
        wrong(b -> b.cluster(""), "cluster", "1 to 64");
        assertThatThrownBy(() -> HaNode.builder(NodeId.of("a")).start()).hasMessageContaining("configurationStore");
    }

    private void wrong(UnaryOperator<HaNode.Builder> setting, String... words) {
        HaNode.Builder builder = TestNodes.logs(
                HaNode.builder(NodeId.of("a"))
                        .configurationStore(cluster.store.connect())
                        .transport(cluster.network.transport())
                        .dataDirectory(SimulatedTests.directory()),
                cluster.logs);
        assertThatThrownBy(() -> setting.apply(builder).start())
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .contains(words);
    }
}
