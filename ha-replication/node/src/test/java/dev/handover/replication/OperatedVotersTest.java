package dev.handover.replication;

import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.InSimulation.now;
import static dev.handover.replication.InSimulation.parkUntilInterrupted;
import static dev.handover.replication.VotingNodes.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Trouble;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.memory.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What operators do with a cluster works without another service, too. */
@Simulated
@Timeout(180)
class OperatedVotersTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Consumer<HaNode.Builder> DRILLED =
            builder -> builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO));

    private final Path directory = SimulatedTests.directory();

    private VotingNodes nodes;

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Starts the voters with the group, which the first one leads. */
    private List<HaNode> start(Consumer<HaNode.Builder> settings) throws Exception {
        nodes = new VotingNodes(directory);
        List<HaNode> started = nodes.startVoters(settings);
        for (HaNode node : started) {
            join(node);
        }
        return started;
    }

    private static ReplicatedLog join(HaNode node) throws Exception {
        ReplicatedLog log = node.join(GROUP, command -> command.payload());
        log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return log;
    }

    private static void submit(HaNode node) throws Exception {
        node.log(GROUP).orElseThrow().submit("x".getBytes(UTF_8)).get(20, TimeUnit.SECONDS);
    }

    private static boolean leads(HaNode node) {
        return node.status(GROUP).orElseThrow().role() == Role.LEADER;
    }

    private static DrillReport drill(HaNode node, DrillKind kind) throws Exception {
        return Continuity.of(node).drill(kind, GROUP).get(90, TimeUnit.SECONDS);
    }

    private static String refusals(HaNode node, DrillKind kind) throws Exception {
        return Continuity.of(node)
                .drills()
                .plan(kind, GROUP)
                .get(20, TimeUnit.SECONDS)
                .refusals()
                .toString();
    }

    @Test
    void shouldDrillTransfersAndIsolationAndRecordThem() throws Exception {
        List<HaNode> started = start(DRILLED);
        HaNode a = started.get(0);
        HaNode b = started.get(1);
        submit(a);

        DrillReport isolated = drill(a, DrillKind.ISOLATE);
        assertThat(isolated.outcome()).as(isolated.toString()).isEqualTo(DrillReport.Outcome.PASSED);
        a.log(GROUP).orElseThrow().awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(RecordedProofs.awaitProof(b, Failure.SILENT).drill()).isTrue();
        assertThat(RecordedProofs.proof(b, Failure.STORE_AWAY).last())
                .as("the store was not away")
                .isNull();

        Await.until("it has another leader", () -> leads(b) || leads(started.get(2)));
        HaNode leader = leads(b) ? b : started.get(2);
        Await.until("everybody is there", () -> refusals(leader, DrillKind.HAND_OVER)
                .equals("[]"));
        DrillReport moved = drill(leader, DrillKind.HAND_OVER);
        assertThat(moved.outcome()).as(moved.toString()).isEqualTo(DrillReport.Outcome.PASSED);
    }

    @Test
    void shouldRefuseADrillWithoutWhichTooFewVotersWouldBeLeft() throws Exception {
        nodes = new VotingNodes(directory);
        List<HaNode> started = nodes.startVoters(builder ->
                builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO).withSupervised(true)));
        HaNode a = started.get(0);
        HaNode d = nodes.start("d", DRILLED);
        HaNode e = nodes.start("e", DRILLED);
        for (HaNode node : List.of(a, d, e)) { // three copies, and the voters b and c have none
            join(node);
        }
        Await.until("it is possible", () -> refusals(a, DrillKind.EXIT).equals("[]"));
        nodes.crash("b");
        Await.until("b is missing", () -> !VotingNodes.status(a).missing().isEmpty());
        for (DrillKind kind : List.of(DrillKind.ISOLATE, DrillKind.EXIT)) {
            assertThat(refusals(a, kind))
                    .contains("node a is a voter, and most voters would be missing without it: [b] do not answer");
        }
        assertThat(refusals(a, DrillKind.HAND_OVER)).as("it costs no voter").isEqualTo("[]");
        a.log(GROUP).orElseThrow().transferTo(NodeId.of("d")).get(20, TimeUnit.SECONDS);
        Await.until("d leads", () -> leads(d));
        assertThat(refusals(d, DrillKind.ISOLATE)).as("d is no voter").isEqualTo("[]");
    }

    @Test
    void shouldRecordThatAnotherNodeReplacedAProcessThatADrillHasEnded() throws Exception {
        CompletableFuture<Void> exited = newFuture();
        List<HaNode> started = start(builder -> TestNodes.exit(
                builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO).withSupervised(true)), () -> {
                    exited.complete(null);
                    parkUntilInterrupted(); // a process that has ended does no more
                }));
        HaNode b = started.get(1);
        Continuity.of(started.get(0)).drill(DrillKind.EXIT, GROUP);
        exited.get(20, TimeUnit.SECONDS);
        nodes.crash("a");
        Await.until("the end is recorded", () -> Continuity.of(b).export().contains("drill ended"));
        assertThat(RecordedProofs.awaitProof(b, Failure.KILLED).drill()).isTrue();
    }

    @Test
    void shouldRecordAnOutageOfTheVotersWithItsCause() throws Exception {
        nodes = new VotingNodes(directory);
        nodes.startVoters(builder -> {});
        HaNode d = nodes.start("d", builder -> {});
        HaNode e = nodes.start("e", builder -> {});
        join(d);
        join(e);
        nodes.crash("a");
        nodes.crash("b");
        Await.until("d knows", () -> !d.storeStatus().reachable());
        submit(d);
        submit(e);
        nodes.start("a", builder -> {});
        Await.until("the store answers again", () -> d.storeStatus().reachable());

        Proof away = RecordedProofs.awaitProof(d, Failure.STORE_AWAY);
        assertThat(away.recovery()).as("callers were served meanwhile").isLessThan(Duration.ofMillis(100));
        Await.until("the incident is over", () -> Continuity.of(d).incidents().stream()
                .anyMatch(one -> !one.isOpen()));
        Incident incident = Continuity.of(d).incidents().get(0);
        assertThat(incident.troubles()).extracting(Trouble::kind).containsOnly(Trouble.Kind.STORE);
        assertThat(incident.causes()).extracting(Clue::evidence).anySatisfy(evidence -> assertThat(evidence)
                .contains("voter a: not connected; voter b: not connected. Most voters are missing"));
    }

    @Test
    void shouldDrainANode() throws Exception {
        List<HaNode> started = start(builder -> {});
        HaNode a = started.get(0);
        Await.until("a leads", () -> leads(a));
        a.drain(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(leads(a)).isFalse();
        assertThat(started.get(1).members())
                .filteredOn(member -> member.node().equals(a.id()))
                .singleElement()
                .matches(member -> !member.attributes().isEmpty());
        a.resume().get(20, TimeUnit.SECONDS);
    }

    /** One that was killed stays announced for ten seconds. */
    @Test
    void shouldForgetANodeThatWasClosed() throws Exception {
        nodes = new VotingNodes(directory);
        HaNode a = nodes.startVoters(builder -> {}).get(0);
        HaNode d = nodes.start("d", builder -> {});
        Await.until("d is announced", () -> isAnnounced(a, d));
        d.close();
        Await.until("d is forgotten", Duration.ofSeconds(5), () -> !isAnnounced(a, d));
    }

    private static boolean isAnnounced(HaNode by, HaNode node) {
        return by.members().stream().anyMatch(member -> member.node().equals(node.id()));
    }

    @Test
    void shouldNameTheNodeWhoseClockIsWrong() throws Exception {
        nodes = new VotingNodes(directory);
        nodes.startVoters(builder -> {});
        HaNode d = nodes.start("d", builder -> {});
        HaNode e = nodes.start(
                "e",
                builder -> TestNodes.clock(
                        builder,
                        () -> now().toEpochMilli() + Duration.ofHours(3).toMillis()));
        join(d);
        join(e);
        Await.until(
                "e knows that its clock is wrong",
                () -> !Continuity.of(e).clocks().wrong().isEmpty());
        ClockCheck clocks = Continuity.of(e).clocks();
        assertThat(clocks.wrong()).containsOnlyKeys(e.id());
        assertThat(clocks.problem()).startsWith("the clock of node e is 3 h ahead of those of ");
    }

    /** The disks of a and b are lost with the group's data, and c was not in sync. The voters are on other nodes. */
    @Test
    void shouldContinueWithTheLastCopy() throws Exception {
        StorageOptions small =
                StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0);
        nodes = new VotingNodes(directory);
        nodes.startVoters(builder -> {});
        HaNode d = nodes.start("d", builder -> builder.storage(small));
        HaNode e = nodes.start("e", builder -> builder.storage(small));
        join(d);
        join(e);
        submit(d);
        nodes.crash("e");
        submit(d); // e is removed, and lacks this
        try (ConfigurationStore store = nodes.connect()) {
            assertThatThrownBy(() -> plan(store, "e"))
                    .isInstanceOf(RecoveryRefusedException.class)
                    .hasMessageContaining("node d runs with replica d/");
            nodes.crash("d");
            Configuration made = recover(store);
            assertThat(made.leader().node()).isEqualTo(NodeId.of("e"));
            assertThat(store.read(GROUP).get(20, TimeUnit.SECONDS).orElseThrow().configuration())
                    .isEqualTo(made);
        }
        submit(joined(nodes.start("e", builder -> builder.storage(small))));
        HaNode old = nodes.start("d", builder -> builder.storage(small));
        assertThatThrownBy(() -> join(old))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("replaced by a forced recovery");
    }

    private static HaNode joined(HaNode node) throws Exception {
        join(node);
        return node;
    }

    private ForcedRecovery plan(ConfigurationStore store, String node) throws Exception {
        return ForcedRecovery.plan(
                directory.resolve(node).resolve(GROUP.value()), store, false, List.of(), List.of(), LIMIT);
    }

    /** A killed node stays announced for some seconds. */
    private Configuration recover(ConfigurationStore store) throws Exception {
        Await.until("d is no longer announced", () -> {
            try {
                plan(store, "e").close();
                return true;
            } catch (RecoveryRefusedException e) {
                return false;
            }
        });
        try (ForcedRecovery recovery = plan(store, "e")) {
            return recovery.carryOut(GROUP.value());
        }
    }
}
