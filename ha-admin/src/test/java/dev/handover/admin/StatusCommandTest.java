package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is said of groups whose nodes have died, or know more than ZooKeeper. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class StatusCommandTest {
    private static final GroupId GROUP = GroupId.of("g");

    private final Path directory = SimulatedTests.directory();

    private TestZooKeeper zooKeeper;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
    }

    @AfterEach
    void stop() {
        zooKeeper.close();
    }

    private HaNode node(String name) throws Exception {
        HaNode node = TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .start();
        Await.get(node.join(GROUP, Command::payload).awaitInSync(Await.LIMIT));
        return node;
    }

    /** The node stays announced, as in ZooKeeper until its session expires. */
    private void kill(HaNode node) throws Exception {
        ConfigurationStore session = zooKeeper.connect();
        for (Member member : Nodes.announced(session)) {
            if (member.node().equals(node.id())) {
                Await.get(session.membership().announce(member));
            }
        }
        dev.handover.testkit.internal.memory.TestNodes.crash(node);
    }

    private Ran status(String... more) {
        return Ran.command("", "status", more, "--zookeeper", zooKeeper.connectString());
    }

    @SuppressWarnings("unchecked")
    private static List<String> problems(Ran status) {
        return (List<String>) status.json().get("problems");
    }

    @Test
    void shouldSayThatTheLeaderIsDead() throws Exception {
        try (HaNode a = node("a")) {
            assertThat(status("--group", "g").code()).isEqualTo(Admin.OK);
            kill(a);
            Ran dead = status("--group", "g", "--json");
            assertThat(dead.code()).isEqualTo(Admin.PROBLEMS);
            assertThat(problems(dead))
                    .singleElement()
                    .asString()
                    .contains("nobody is known to lead: a leads according to ZooKeeper, but ");
            Ran all = status();
            assertThat(all.code()).isEqualTo(Admin.PROBLEMS);
            assertThat(all.out())
                    .contains("problems: ", "nobody is known to lead: a ")
                    .contains(
                            "Down. Node a is missing",
                            "Group g does not serve.",
                            "down: Node a is missing\n  Group g has no leader.");
        }
    }

    @Test
    void shouldNameAStandbyAndNotMissIt() throws Exception {
        try (HaNode a = limited("a");
                HaNode b = limited("b")) {
            for (HaNode node : List.of(a, b)) {
                node.join(GROUP, command -> command.payload())
                        .awaitInSync(Duration.ofSeconds(60))
                        .get();
            }

            assertThat(status("--group", "g").out()).containsPattern("STANDBY in epoch \\d+, up to date");
            assertThat(status("--group", "g", "--json").out()).contains("\"problems\":[]", "\"missing\":[]");
        }
    }

    private HaNode limited(String name) {
        return TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .replicas(1)
                .start();
    }

    @Test
    void shouldFindNoProblemWhenAnotherNodeHasTakenOver() throws Exception {
        try (HaNode a = node("a");
                HaNode b = node("b")) {
            kill(a);
            Ran status = status("--group", "g", "--json");
            assertThat(status.out()).contains("\"leader\":\"b/", "\"problems\":[]", "\"missing\":[\"a\"]");
            assertThat(status.code()).isEqualTo(Admin.OK);
            kill(b);
            assertThat(status("--group", "g").code()).isEqualTo(Admin.PROBLEMS);
        }
    }

    @Test
    void shouldSayThatZooKeeperIsBehindItsNodes() throws Exception {
        try (HaNode a = node("a");
                ConfigurationStore store = zooKeeper.connect()) {
            VersionedConfiguration first = read(store);
            assertThat(a).isNotNull();
            try (HaNode b = node("b")) { // epochs go on
                assertThat(b).isNotNull();
                VersionedConfiguration newest = read(store);
                assertThat(newest.configuration().epoch())
                        .isGreaterThan(first.configuration().epoch());
                Configuration old = first.configuration();
                store.compareAndSet(
                                GROUP,
                                newest.version(),
                                new Configuration(
                                        old.lineage(),
                                        old.epoch(),
                                        old.leader(),
                                        old.inSync(),
                                        old.minInSync(),
                                        old.featureLevel(),
                                        UUID.randomUUID(),
                                        "restored",
                                        0,
                                        List.of(),
                                        0))
                        .get(20, TimeUnit.SECONDS);
                Ran behind = status("--group", "g", "--json");
                assertThat(problems(behind)).anySatisfy(problem -> assertThat(problem)
                        .contains("ZooKeeper is behind its nodes: it says epoch " + old.epoch() + ", node "));
                assertThat(status().out()).contains("critical: ZooKeeper is behind the nodes");
                assertThat(behind.code()).isEqualTo(Admin.PROBLEMS);
            }
        }
    }

    @Test
    void shouldRepeatWhyALeaderCanCommitNothing() {
        ReplicaId leader = new ReplicaId(NodeId.of("a"), UUID.randomUUID());
        Configuration stored = new Configuration(
                UUID.randomUUID(), 7, leader, List.of(leader), 1, 1, UUID.randomUUID(), "first", 0, List.of(), 0);
        Member member = new Member(leader.node(), "127.0.0.1", 1, 1, 1, Map.of(GROUP, leader.logId()), Map.of());
        Map<String, String> fields = Map.of("role", "LEADER", "epoch", "7", "stalled", "until ZooKeeper answers");
        assertThat(StatusCommand.problems(
                        stored,
                        List.of(new Nodes.Status(member, GROUP, fields, null, false)),
                        StoreDescription.ZOOKEEPER))
                .containsExactly("node a reports: until ZooKeeper answers");
    }

    @Test
    void shouldSayWhereToLookWhileZooKeeperIsAway() {
        String connectString = zooKeeper.connectString();
        zooKeeper.close();
        Ran away = Ran.command("", "status", "--zookeeper", connectString);
        assertThat(away.code()).isEqualTo(Admin.FAILED);
        assertThat(away.out()).startsWith("Unknown. ha-admin does not reach ZooKeeper. No group is known to serve.");
        assertThat(away.err())
                .contains("ZooKeeper did not answer", "a group commits only while its leader and the followers");
    }

    private static VersionedConfiguration read(ConfigurationStore store) throws Exception {
        return store.read(GROUP).get(20, TimeUnit.SECONDS).orElseThrow();
    }

    @Test
    void shouldSayThatThereIsNoGroup() {
        Ran none = status("--json");
        assertThat(none.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(none.json()).containsEntry("groups", List.of());
        assertThat(problems(none)).singleElement().asString().contains("check --zookeeper and --cluster");
        Ran unknown = status("--group", "x", "--json");
        assertThat(unknown.code()).isEqualTo(Admin.FAILED);
        assertThat(unknown.json())
                .containsAllEntriesOf(Map.of(
                        "error",
                        "no group x is stored there; check the name, --zookeeper and --cluster",
                        "kind",
                        "failed",
                        "exitCode",
                        1L));
    }
}
