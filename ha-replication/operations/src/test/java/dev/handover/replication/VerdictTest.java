package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The verdict of the operations page is that of the whole cluster, has each cause once, and claims nothing unknown. */
@Tag(Tier.SLOW)
class VerdictTest {
    private static final GroupId ORDERS = GroupId.of("orders");

    private final WatchedCluster cluster = new WatchedCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<Problem> urgent(OpsVerdict verdict) {
        return verdict.problems().stream()
                .filter(problem -> problem.state() != State.NOTICE)
                .toList();
    }

    private void startHealthy(String... nodes) {
        cluster.start(nodes);
        cluster.running.keySet().forEach(node -> cluster.await(node, verdict -> verdict.state() == State.HEALTHY));
    }

    /** Waits until the page of this node has one problem, which has this line. */
    private Problem only(String node, String line) {
        return urgent(cluster.await(node, verdict -> urgent(verdict).stream()
                        .map(problem -> problem.state().id() + ": " + problem.title())
                        .toList()
                        .equals(List.of(line))))
                .get(0);
    }

    @Test
    void shouldNameLostNodesOnceWithAllTheirEffects() {
        startHealthy("a", "b", "c");
        assertThat(cluster.verdict("b").headline()).isEqualTo("Healthy. Group orders serves. All 3 nodes are up.");
        cluster.simulator.sleep(Duration.ofSeconds(15)); // the nodes read each other's profiles

        cluster.kill("a");
        Problem one = only("b", "critical: Node a is missing");
        assertThat(only("c", "critical: Node a is missing")).isEqualTo(one);
        assertThat(one.detail())
                .isEqualTo("Group orders has 2 copies left. If another voter fails, no failover is possible.");
        assertThat(one.remedy()).startsWith("Start node a (on vm-a)");
        assertThat(one.command()).isEqualTo("ha-admin member remove --group orders --node a --address b:7101");
        assertThat(cluster.verdict("c").summary()).isEqualTo("Group orders serves. 2 of 3 nodes are up.");

        String leader = cluster.running
                .get("b")
                .node()
                .status(ORDERS)
                .orElseThrow()
                .leader()
                .value();
        String last = leader.equals("b") ? "c" : "b";
        cluster.kill(leader);
        Problem two = only(last, "down: Nodes a and " + leader + " are missing");
        assertThat(two.detail()).startsWith("Group orders has no leader. Most voters are missing");
        assertThat(two.command())
                .isEqualTo("ha-admin recover " + last + "=/data --lost a," + leader + " --voters "
                        + WatchedCluster.VOTERS);
        cluster.simulator.sleep(Duration.ofSeconds(2));
        assertThat(cluster.model(last).snapshot().timeline())
                .anyMatch(event -> event.text().equals("this node reaches no leader"));

        startHealthy("a", leader);
    }

    private static boolean namesCutOffNode(OpsVerdict verdict) {
        return verdict.problems().stream().anyMatch(problem -> problem.title().contains("not reach the leader"));
    }

    private HaNode launchFourth() {
        cluster.voters = null;
        startHealthy("a", "b", "c");
        HaNode node = cluster.launch("d").node();
        cluster.simulator.sleep(Duration.ofSeconds(9));
        return node;
    }

    @Test
    void shouldNotCallANodeCutOffThatHasJustJoined() {
        HaNode fourth = launchFourth();
        cluster.database.latency(Duration.ofMillis(300), Duration.ofMillis(500));
        fourth.join(ORDERS, cluster.machines.apply("d"));
        for (int i = 0; i < 100; i++) {
            assertThat(List.of(cluster.verdict("a"), cluster.verdict("d"))).noneMatch(VerdictTest::namesCutOffNode);
            cluster.simulator.sleep(Duration.ofMillis(100));
        }
    }

    @Test
    void shouldReportANewNodeThatNeverReachesTheLeader() {
        HaNode fourth = launchFourth();
        cluster.network.cutOneWay("a", "d");
        cluster.network.cutOneWay("d", "a");
        cluster.database.cut(cluster.running.get("d").process());
        fourth.join(ORDERS, cluster.machines.apply("d"));

        assertThat(cluster.await("b", VerdictTest::namesCutOffNode).state()).isEqualTo(State.CRITICAL);
        assertThat(fourth.status(ORDERS).orElseThrow().epoch()).isZero();
    }

    @Test
    void shouldShowOneCommandAfterMostVotersHaveLostTheirDisks() {
        startHealthy("a", "b", "c");
        cluster.kill("a", "b", "c");
        cluster.loseDisks("a", "b");
        cluster.start("a", "b", "c");
        cluster.simulator.sleep(Duration.ofSeconds(30));

        Problem problem = only("c", "down: Voters a, b and c do not vote");
        assertThat(problem.detail()).startsWith("Group orders has no leader.").doesNotContain("ha-admin recover");
        assertThat(problem.purpose()).endsWith("on each host, with the node and the directory of that host:");
        assertThat(cluster.running.get("c").node().voterStatus().orElseThrow().problem())
                .contains("'" + problem.command() + "'");
    }

    @Test
    void shouldNotBeHealthyBesideCriticalRisks() {
        cluster.settings = builder -> builder.attribute("host", "esx-4");
        cluster.start("a", "b", "c");
        OpsVerdict verdict = cluster.await(
                "a",
                seen -> urgent(seen).size() == 2
                        && seen.state() == State.CRITICAL
                        && seen.summary().startsWith("Group orders serves"));
        assertThat(urgent(verdict).get(0).title()).isEqualTo("Replicas on one host: group orders");
        assertThat(verdict.problems())
                .filteredOn(problem -> problem.title().equals("Failure not tested: planned hand-over"))
                .singleElement()
                .matches(problem ->
                        problem.remedy().isEmpty() && problem.command().startsWith("ha-admin drill "));
    }

    @Test
    void shouldShowWhatOnlyAnotherNodeSeesWithoutWritingEachChangeOfAFigure() {
        cluster.voters = null;
        startHealthy("a", "b", "c");
        AtomicInteger calls = new AtomicInteger();
        var item = cluster.model("c")
                .items(() -> List.of(new OpsItem(
                        "queues", "mail\t<b>", OpsLevel.BAD, calls.incrementAndGet() + " waiting", new TreeMap<>())));
        Problem seen = only("a", "critical: mail <b> (queues) needs attention");
        assertThat(seen.detail()).endsWith(" waiting. Seen on node c.");

        cluster.simulator.sleep(Duration.ofMinutes(1));
        assertThat(urgent(cluster.verdict("a"))).containsExactly(seen);

        item.close();
        cluster.await("a", verdict -> verdict.state() == State.HEALTHY);
    }

    @Test
    void shouldShowAStoppedReplicaAndAGroupThatThisNodeHasNotJoined() {
        cluster.voters = null;
        startHealthy("a", "b");
        cluster.groups = List.of("billing");
        startHealthy("c", "d");

        cluster.failDisk("d");
        cluster.running.get("c").node().log(GroupId.of("billing")).orElseThrow().submit(new byte[1]);
        Problem fault = only("a", "critical: The replica on node d has stopped itself");
        assertThat(fault.detail()).isEqualTo("Group billing has only one copy left.");
        assertThat(fault.remedy()).startsWith("Node d reports: ");

        cluster.kill("c", "d");
        only("a", "down: Nodes c and d are missing");
        assertThat(cluster.verdict("a").summary()).isEqualTo("1 of 2 groups serves. 2 of 4 nodes are up.");
    }

    @Test
    void shouldNotBeHealthyWhileItCannotKnow() {
        cluster.voters = null;
        cluster.start("a", "b", "c");
        cluster.simulator.sleep(Duration.ofMinutes(2));
        assertThat(cluster.verdict("b").state()).as("nothing was read yet").isEqualTo(State.UNKNOWN);
        cluster.simulator.sleep(Duration.ofMinutes(2));
        assertThat(cluster.verdict("b").state()).as("it has kept reading").isEqualTo(State.HEALTHY);

        cluster.running.get("b").process().pause();
        cluster.simulator.sleep(Duration.ofSeconds(4));
        cluster.running.get("b").process().resume();
        assertThat(cluster.verdict("b").state()).as("after a pause").isNotEqualTo(State.HEALTHY);
        cluster.await("b", verdict -> verdict.state() == State.HEALTHY);

        cluster.model("c").close(); // as a node of an earlier release, it publishes no findings
        only("b", "unknown: Node c does not report its state to this page");

        cluster.database.stop();
        only("b", "critical: The database does not answer");
        assertThat(cluster.verdict("b").summary()).as("the leader reports it").startsWith("Group orders serves.");
        only("a", "critical: The database does not answer");
        assertThat(cluster.verdict("a").summary()).startsWith("Group orders serves.");
        cluster.model("a").close();
        cluster.await("b", verdict -> verdict.summary().startsWith("Group orders is not known to serve."));
    }

    @Test
    void shouldNotCallAGroupDownWhoseFailoverItHasNotRead() {
        cluster.voters = null;
        startHealthy("a", "b");
        cluster.groups = List.of("billing");
        startHealthy("c", "d", "e");
        cluster.kill("c");
        cluster.await("a", verdict -> {
            assertThat(verdict.state()).isNotEqualTo(State.DOWN);
            return verdict.headline().equals("Warning. Node c is missing. Both groups serve. 4 of 5 nodes are up.");
        });
    }

    @Test
    void shouldSayThatReplicasDiffer() {
        cluster.voters = null;
        cluster.machines = name -> command -> new byte[name.equals("b") ? 1 : 2];
        cluster.start("a", "b", "c");
        cluster.await("c", verdict -> {
            cluster.running.get("a").node().log(ORDERS).orElseThrow().submit(new byte[1]);
            return urgent(verdict).stream()
                    .anyMatch(problem -> problem.title().startsWith("Replicas of group orders have differed"));
        });
    }

    @Test
    void shouldSayThatSnapshotsKeepFailingUntilOneSucceeds() {
        AtomicInteger attempts = new AtomicInteger();
        cluster.voters = null;
        cluster.machines = name -> new StateMachine() {
            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public StateSnapshot snapshot() {
                String text = "x".repeat(attempts.incrementAndGet() <= 2 ? 70_000 : 1);
                return (StateSnapshot.Handle) out -> new DataOutputStream(out).writeUTF(text);
            }
        };
        startHealthy("a", "b");
        for (boolean warns : List.of(false, true, false)) {
            cluster.running.get("a").node().log(ORDERS).orElseThrow().snapshot();
            cluster.simulator.sleep(Duration.ofSeconds(15));
            cluster.await(
                    "b",
                    verdict -> warns
                            == urgent(verdict).stream().anyMatch(problem -> problem.title()
                                    .startsWith("Snapshots of group orders keep failing")));
        }
    }

    @Test
    void shouldSayThatTheStoreIsBehind() {
        cluster.voters = null;
        cluster.start("a");
        cluster.simulator.sleep(Duration.ofSeconds(5));
        SimulatedDatabase.Backup backup = cluster.database.backup();
        startHealthy("b", "c");
        cluster.database.restore(backup);
        cluster.await("b", verdict -> urgent(verdict).stream()
                .anyMatch(problem -> problem.title().equals("The database is behind the nodes")));
    }

    @Test
    void shouldNotMissInstancesThatAStandbyHasReplaced() {
        cluster.voters = null;
        cluster.disposable = true;
        startHealthy("a", "b", "c", "d");
        assertThat(cluster.verdict("a").nodes())
                .flatExtracting(node -> node.roles().keySet())
                .containsExactlyInAnyOrder("leads", "in sync", "in sync", "standby");

        cluster.kill("b");
        cluster.await("a", verdict -> verdict.headline().equals("Healthy. Group orders serves. All 3 nodes are up."));
        cluster.kill("c");
        only("a", "warning: Instance vm-c was lost");
    }

    @Test
    void shouldNotCountAnInstanceThatHasStopped() {
        cluster.voters = null;
        cluster.disposable = true;
        startHealthy("a", "b", "c");
        cluster.running.get("a").node().close();

        cluster.simulator.sleep(Duration.ofSeconds(5));
        for (String name : List.of("b", "c")) {
            assertThat(cluster.verdict(name).summary()).endsWith("Both nodes are up.");
        }
    }

    @Test
    void shouldMissNoInstanceAfterAllHaveStoppedInOrder() {
        cluster.voters = null;
        cluster.disposable = true;
        startHealthy("a", "b", "c");
        cluster.running.values().forEach(one -> one.process()
                .newThread("stop", one.node()::close)
                .start());
        cluster.simulator.sleep(Duration.ofSeconds(30));
        cluster.kill("a", "b", "c");
        cluster.start("d");
        OpsVerdict verdict = cluster.await("d", seen -> seen.summary().equals("Group orders serves. 1 node is up."));
        assertThat(verdict.problems()).noneMatch(problem -> problem.title().contains("was lost"));
    }

    @Test
    void shouldSayOneThingOfManyGroups() {
        cluster.groups = IntStream.range(0, 8).mapToObj(i -> "g" + i).toList();
        cluster.voters = null;
        startHealthy("a", "b", "c");
        cluster.kill("c");
        assertThat(only("a", "warning: Node c is missing").detail())
                .isEqualTo("Groups g0, g1, g2 and 5 more have 2 copies left.");
    }

    @Test
    void shouldKeepTheCauseOfABurstOnTheTimeline() {
        cluster.voters = null;
        cluster.start("a");
        OpsModel model = cluster.model("a");
        model.report(OpsLevel.WARN, "cause", "a", "first", null);
        IntStream.range(0, 256).forEach(i -> model.report(OpsLevel.OK, "effect", "g" + i, "later", null));
        assertThat(model.snapshot().timeline()).hasSize(OpsModel.MAX_EVENTS).anyMatch(event -> event.kind()
                .equals("cause"));
    }

    @Test
    void shouldTellAFollowingSiteFromOneThatHasLostTheOther() {
        String first = "a=a:7101,b=b:7101,c=c:7101";
        String second = "x=x:7101,y=y:7101,z=z:7101";
        cluster.archives = false;
        cluster.voters = second;
        cluster.settings = builder -> builder.otherSite(first).secondSite(true);
        cluster.start("x", "y", "z");
        cluster.voters = first;
        cluster.settings = builder -> builder.otherSite(second);
        cluster.start("a", "b", "c");
        only("x", "warning: No archive: nodes x, y and z");
        assertThat(cluster.verdict("x").summary())
                .isEqualTo("Group orders follows the other site. All 3 nodes are up.");

        cluster.kill("a", "b", "c");
        Problem lost = urgent(cluster.await("x", verdict -> verdict.state() == State.CRITICAL))
                .get(0);
        assertThat(lost.title()).isEqualTo("No leader of the other site answers");
        assertThat(cluster.verdict("x").summary()).startsWith("Group orders is not known to serve.");
        assertThat(lost.command()).startsWith("ha-admin site take-over");
    }
}
