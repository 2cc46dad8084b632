package dev.handover.replication;

import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.coordination.MemberAttributes;
import dev.handover.leadership.Leadership;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.protocol.FollowerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** R29 on whole nodes: who is in sync and who stands by. */
@Simulated
class StandbyTest {
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void limit() {
        cluster.settings = builder -> builder.replicas(3);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Running start(String id, Consumer<HaNode.Builder> settings) throws Exception {
        cluster.settings = settings;
        return cluster.startInSync(id).get(0);
    }

    private static Configuration configuration(Running node) {
        return node.log().status().configuration();
    }

    private static List<String> members(Running node) {
        return configuration(node).inSync().stream()
                .map(id -> id.node().value())
                .toList();
    }

    private static Role role(Running node) {
        return node.log().status().role();
    }

    private void pass(int seconds) throws InterruptedException {
        cluster.environment.sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Asserts that no further change follows. */
    private void assertSettled(Running node, int size) throws InterruptedException {
        Await.until(size + " members", () -> members(node).size() == size);
        pass(2);
        long epoch = configuration(node).epoch();
        pass(60);
        assertThat(configuration(node).epoch()).isEqualTo(epoch);
        assertThat(members(node)).hasSize(size);
    }

    @Test
    void shouldServeOnStandbysThatComeAndGoWithoutANewEpoch() throws Exception {
        Running a = cluster.startInSync("a", "b", "c").get(0);
        pass(1);
        long epoch = configuration(a).epoch();

        Running d = cluster.startInSync("d", "e", "f").get(0);
        assertThat(text(d.log().submit(bytes("1")).get())).isEqualTo("1");
        assertThat(d.log()
                        .read(Consistency.LINEARIZABLE, d.journal().commands::size)
                        .get())
                .isOne();
        pass(1);

        assertThat(role(d)).isEqualTo(Role.STANDBY);
        assertThat(d.log().status().redundancy().level()).isEqualTo(Redundancy.Level.FULL);
        assertThat(d.log().status().redundancy().missing()).isEmpty();
        assertThat(a.log().status().followers().stream().filter(FollowerStatus::standby))
                .hasSize(3);
        cluster.crash("e");
        cluster.running.remove("f").node().close();
        pass(5);
        assertThat(configuration(a).epoch()).isEqualTo(epoch);
        assertThat(role(d)).as("after a rest").isEqualTo(Role.STANDBY);
    }

    /** The wait before a return doubles with each removal, until it outlasts the time after which a group rests. */
    @Test
    void shouldAdmitAReplicaAfterItsWaitAlthoughTheGroupIsIdle() throws Exception {
        Running a = cluster.startInSync("a", "b", "c").get(0);
        for (int removal = 0; removal < 4; removal++) {
            List.of("a", "b").forEach(other -> cluster.network.cutSilently(NodeId.of("c"), NodeId.of(other)));
            a.log().submit(bytes("x")).get();
            Await.until("c is removed", () -> members(a).size() == 2);

            cluster.network.heal();
            pass(10);

            assertThat(members(a)).containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void shouldFillAFreePlaceFromAnotherZoneOrHost() throws Exception {
        String[] places = {"a 1 h1", "b 2 h2", "c 3 h3", "d 1 h1", "e 2 h2", "f 3 h3", "g 1 h1", "h 2 h4", "i 2 h2"};
        for (String place : places) {
            String[] words = place.split(" ");
            start(words[0], builder -> builder.replicas(3)
                    .attribute(MemberAttributes.ZONE, words[1])
                    .attribute(MemberAttributes.HOST, words[2]));
        }
        Running b = cluster.running.get("b");

        cluster.crash("c");
        Await.until("the only other node of zone 3 is in sync", () -> members(b).equals(List.of("a", "b", "f")));
        cluster.crash("f");
        Await.until("the only other host is in sync", () -> members(b).equals(List.of("a", "b", "h")));
        assertThat(b.log().status().redundancy().level()).isEqualTo(Redundancy.Level.FULL);
    }

    /** Starts nodes that are given as "id zone host", and returns the first one. */
    private Running startAt(String... places) throws Exception {
        for (String place : places) {
            String[] words = place.split(" ");
            start(words[0], builder -> builder.replicas(3)
                    .attribute(MemberAttributes.ZONE, words[1])
                    .attribute(MemberAttributes.HOST, words[2]));
        }
        return cluster.running.get(places[0].split(" ")[0]);
    }

    @ParameterizedTest
    @CsvSource({
        "b 1 h1, c 1 h1, d 1 h2, e 1 h3, d e, 4",
        "b 1 h2, c 1 h3, d 2 h4, e 3 h5, d e, 4",
        "b 1 h1, c 1 h2, d 1 h1, e 1 h3, c e, 2",
        "b 2 h2, c 1 h3, d 1 h1, e 2 h2, b c, 0",
        "b 1 h1, c 1 h1, d 1 h1, e 1 h1, b c, 0"
    })
    @Tag(Tier.SLOW)
    @Tag(Tier.EXTENDED)
    void shouldMoveToOtherHostsAndZonesWithoutLosingAMemberOrTheTerm(
            String b, String c, String d, String e, String followers, int changes) throws Exception {
        Running a = startAt("a 1 h1", b, c);
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<Leadership.Leading> job = new AtomicReference<>();
        a.log().leadership().runWhileLeading(leading -> {
            runs.incrementAndGet();
            job.set(leading);
            cluster.environment.sleep(TimeUnit.DAYS.toNanos(1));
        });
        pass(2);
        long epoch = configuration(a).epoch();
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        a.log().onStatus(status -> sizes.add(status.configuration().inSync().size()));
        startAt(d, e);
        pass(30);
        assertSettled(a, 3);
        assertThat(members(a)).containsExactlyInAnyOrder(("a " + followers).split(" "));
        assertThat(configuration(a).epoch()).isEqualTo(epoch + changes);
        assertThat(sizes).allMatch(size -> size >= 3);
        assertThat(runs).hasValue(1);
        assertThat(job.get().isValid()).isTrue();
    }

    @Test
    void shouldTakeContainersOnOneKernelForOneHost() {
        Map<String, String> announced = ReplicaLimits.announce(Map.of(), 3, false);
        assertThat(ReplicaLimits.withKernel(announced, () -> "k1")).containsEntry("handover.kernel", "k1");
        assertThat(ReplicaLimits.withKernel(announced, () -> "")).isEqualTo(announced);
        assertThat(ReplicaLimits.withKernel(Map.of(), () -> "k1"))
                .as("without a limit")
                .isEmpty();
    }

    @Test
    void shouldMoveToAnotherKernelIfHostsAreNotNamed() throws Exception {
        for (String id : List.of("a", "b", "c", "d")) {
            start(id, builder -> builder.replicas(3).attribute("handover.kernel", id.equals("d") ? "k2" : "k1"));
        }
        pass(10);
        assertThat(members(cluster.running.get("a"))).hasSize(3).contains("d");
    }

    @Test
    void shouldMoveBackToAHostThatWasCutOff() throws Exception {
        Running b = startAt("b 1 h1", "a 1 h1", "d 1 h2", "c 1 h1");
        List.of("a", "b", "c").forEach(other -> cluster.network.cutSilently(NodeId.of("d"), NodeId.of(other)));
        Await.until("d is replaced", () -> members(b).containsAll(List.of("a", "b", "c")));
        cluster.network.heal();
        pass(20);
        assertThat(members(b)).hasSize(3).contains("d");
    }

    @Test
    void shouldNotExchangeAMemberForANodeThatDrains() throws Exception {
        Running a = startAt("a 1 h1", "b 1 h1", "c 1 h1");
        HaNode d = startAt("d 1 h2").node();
        d.drain(LONG).get();
        pass(30);
        assertThat(members(a)).containsExactly("a", "b", "c");
        d.resume().get();
        pass(30);
        assertThat(members(a)).hasSize(3).contains("d");
    }

    @Test
    void shouldSpreadThePlacesOfManyGroupsOverTheStandbys() throws Exception {
        List<ReplicatedLog> led = new ArrayList<>();
        for (Running node : cluster.startInSync("a", "b", "c", "d", "e", "f")) {
            for (int i = 0; i < 20; i++) {
                ReplicatedLog log = node.node().join(GroupId.of("g" + i), new TestCluster.Journal());
                if (log.awaitInSync(LONG).get().role() == Role.LEADER) {
                    led.add(log);
                }
            }
        }

        cluster.running.remove("c").node().close();

        assertThat(led.stream()
                        .flatMap(log -> log.status().redundancy().inSync().stream())
                        .map(NodeId::value))
                .containsOnly("a", "b", "d", "e", "f");
    }

    @Test
    void shouldKeepThreeInSyncByDefaultIfNodesAreDisposable() throws Exception {
        cluster.settings = builder -> {};

        assertThat(HaNode.builder().options().topology().copies().limit()).isEqualTo(3);
        assertThat(HaNode.builder().minInSync(4).options().topology().copies().limit())
                .isEqualTo(4);
        assertThat(members(cluster.startInSync("a", "b", "c", "d").get(3)))
                .as("otherwise")
                .hasSize(4);
    }

    @Test
    void shouldFillThePlaceOfALeaderThatHasDied() throws Exception {
        Running d = cluster.startInSync("a", "b", "c", "d").get(3);

        cluster.crash("a");

        assertThat(text(d.log().submit(bytes("1")).get())).isEqualTo("1");
        Await.until("d is in sync", () -> members(d).equals(List.of("b", "c", "d")));
    }

    @Test
    void shouldFillThePlaceOfAMemberBeforeAnOperatorRemovesIt() throws Exception {
        cluster.settings = builder -> builder.replicas(2).minInSync(2);
        Running a = cluster.start("a");
        Await.until("a has founded the group", () -> role(a).leads());
        cluster.startInSync("b", "c");
        pass(1);

        a.log().removeMember(NodeId.of("b")).get();

        assertThat(members(a)).containsExactly("a", "c");
    }

    @Test
    void shouldTransferToAStandbyAndThenShrink() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c", "d", "e");

        assertThat(nodes.get(0).log().transferTo(NodeId.of("e")).get().transferred())
                .isTrue();

        assertSettled(nodes.get(4), 3);
        assertThat(nodes).map(StandbyTest::role).containsOnlyOnce(Role.LEADER).endsWith(Role.LEADER);
        assertThat(nodes)
                .map(StandbyTest::role)
                .filteredOn(Role.STANDBY::equals)
                .hasSize(2);
    }

    @Test
    void shouldBeLedByAPreferredStandby() throws Exception {
        cluster.startInSync("a", "b", "c", "d");
        Running e = start("e", builder -> builder.replicas(3).priority(1));

        Await.until("e leads", () -> role(e) == Role.LEADER);

        assertSettled(e, 3);
        assertThat(role(e)).isEqualTo(Role.LEADER);
    }

    @Test
    void shouldDrainAndTransferWithOneReplica() throws Exception {
        cluster.settings = builder -> builder.replicas(1);
        List<Running> nodes = cluster.startInSync("a", "b");
        assertThat(nodes.get(1).log().status().redundancy().level()).isEqualTo(Redundancy.Level.FULL);

        nodes.get(0).node().drain(LONG).get();
        assertSettled(nodes.get(1), 1);
        nodes.get(0).node().resume().get();
        assertThat(nodes.get(1).log().handOver().get().transferred()).isTrue();

        assertSettled(nodes.get(0), 1);
        assertThat(members(nodes.get(0))).containsExactly("a");
    }

    @Test
    void shouldKeepAllInSyncWhileANodeWithoutALimitRuns() throws Exception {
        Running a = cluster.startInSync("a", "b", "c", "d").get(0);

        start("old", builder -> {});
        assertSettled(a, 5);
        cluster.running.remove("old").node().close();

        assertSettled(a, 3);
    }

    @Test
    void shouldNeitherAdmitALearnerNorLetItLiftTheLimit() throws Exception {
        Running a = cluster.startInSync("a", "b", "c", "d").get(0);
        cluster.settings = builder -> builder.learner(true);
        Running learner = cluster.start("learner");
        learner.log().awaitReady(LONG).get();
        assertSettled(a, 3);

        cluster.crash("c");
        cluster.crash("d");

        assertSettled(a, 2);
        assertThat(role(learner)).isEqualTo(Role.LEARNER);
    }

    @Test
    void shouldNotStandByWhileItIsCutOff() throws Exception {
        Running d = cluster.startInSync("a", "b", "c", "d").get(3);

        List.of("a", "b", "c").forEach(other -> cluster.network.cutSilently(NodeId.of("d"), NodeId.of(other)));
        Await.until("d is a learner", () -> role(d) == Role.LEARNER);
        assertThat(d.log()
                        .awaitInSync(Duration.ofSeconds(1))
                        .handle((status, failure) -> failure)
                        .get())
                .isNotNull();
        cluster.network.heal();

        assertThat(d.log().awaitInSync(LONG).get().role()).isEqualTo(Role.STANDBY);
    }

    @Test
    void shouldRefuseALimitWithWhichNothingCouldBeWritten() {
        cluster.settings = builder -> builder.replicas(0);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.start("a"))
                .withMessageStartingWith("replicas 0 is below 1");
        cluster.settings = builder -> builder.replicas(2).minInSync(3);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.start("a"))
                .withMessageContaining("below minInSync 3");
    }
}
