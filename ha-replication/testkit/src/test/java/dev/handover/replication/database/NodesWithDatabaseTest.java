package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.event.HaEvent;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes with ids and data directories, whose configuration store is a database. */
class NodesWithDatabaseTest extends DatabaseScenario {
    private static final GroupId GROUP = GroupId.of("orders");

    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(200_000));
    private final Map<String, SimulatedDisk> disks = new TreeMap<>();
    private final List<HaEvent.StoreRolledBack> rollbacks = new ArrayList<>();

    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Command command) {
            return ByteBuffer.allocate(8).putLong(++count).array();
        }
    }

    private record Node(SimulatedProcess process, HaNode node, ReplicatedLog log) {
        long count() throws Exception {
            return ByteBuffer.wrap(Await.get(log.submit(new byte[1]))).getLong();
        }
    }

    private HaNode.Builder builder(SimulatedProcess process, String name, String host) {
        return HaNode.builder(NodeId.of(name))
                .database(database.dataSource(process), CLUSTER)
                .transport(network.transport(process, host, 7101))
                .dataDirectory(dataOf(process, host));
    }

    private Path dataOf(SimulatedProcess process, String host) {
        return process.mount(disks.computeIfAbsent(host, any -> new SimulatedDisk()))
                .resolve("data");
    }

    private Node start(String name, String host) {
        SimulatedProcess process = simulator.newProcess(host);
        HaNode node = builder(process, name, host).start();
        node.events().subscribe(event -> {
            if (event instanceof HaEvent.StoreRolledBack back) {
                rollbacks.add(back);
            }
        });
        return new Node(process, node, node.join(GROUP, new Counter()));
    }

    private List<Node> cluster(int size) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            nodes.add(start("n" + i, "n" + i));
            Await.get(nodes.get(i).log.awaitInSync(Duration.ofSeconds(30)));
        }
        return nodes;
    }

    private Duration since(long begunNanos) {
        return Duration.ofNanos(simulator.nowNanos() - begunNanos);
    }

    @Test
    void shouldJoinLeaveAndFailOverWithoutWaitingForAPoll() throws Exception {
        List<Node> nodes = cluster(3);
        for (int round = 0; round < 3; round++) {
            pass(10);
            long begunNanos = simulator.nowNanos();
            Node added = start("extra" + round, "extra" + round);
            Await.until("all list it", () -> nodes.stream()
                    .allMatch(one -> one.node.members().size() == 4));
            assertThat(since(begunNanos)).isLessThan(Duration.ofMillis(300));
            Await.get(added.log.awaitInSync(Duration.ofSeconds(1)));
            added.node.close();
            simulator.sleep(Duration.ofMillis(100));
            assertThat(nodes).allMatch(one -> one.node.members().size() == 3);
        }
        assertThat(nodes.get(0).count()).isEqualTo(1);

        long begunNanos = simulator.nowNanos();
        nodes.get(0).process.kill();

        assertThat(nodes.get(1).count()).isEqualTo(2);
        assertThat(since(begunNanos)).isLessThan(Duration.ofMillis(60));
    }

    @Test
    void shouldServeAndStayConnectedWhileTheDatabaseIsAway() throws Exception {
        List<Node> nodes = cluster(3);
        database.freeze();
        for (int second = 1; second <= 60; second++) {
            assertThat(nodes.get(second % 3).count()).isEqualTo(second);
            pass(1);
        }
        assertThat(nodes.get(1).node.storeStatus().reachable()).isFalse();

        database.thaw();
        pass(5);

        assertThat(nodes)
                .allMatch(one ->
                        one.node.storeStatus().reachable() && one.node.members().size() == 3);
    }

    @Test
    void shouldStopASecondProcessWithTheSameId() throws Exception {
        List<Node> nodes = cluster(2);
        Node copy = start("n1", "elsewhere");

        Await.until("the copy stops", () -> copy.log.status().fault() != null);

        assertThat(copy.log.status().fault()).contains("is in use", "n1:7101");
        copy.node.close();
        assertThat(nodes.get(1).count()).isEqualTo(1);
        assertThat(rows()).contains("m/n1");
    }

    @Test
    void shouldIgnoreARestoredBackupUntilTheNewestDataIsBack() throws Exception {
        List<Node> nodes = cluster(2);
        SimulatedDatabase.Backup old = database.backup();
        Await.get(nodes.get(0).log.transferTo(NodeId.of("n1")));
        SimulatedDatabase.Backup newest = database.backup();

        database.restore(old);
        pass(5);
        assertThat(rollbacks).hasSize(2).noneMatch(HaEvent.StoreRolledBack::over);
        assertThat(nodes.get(0).count()).as("the leader continues").isEqualTo(1);

        database.restore(newest);
        pass(5);
        assertThat(rollbacks.subList(2, 4)).allMatch(HaEvent.StoreRolledBack::over);
        nodes.get(1).process.kill();
        assertThat(nodes.get(0).count()).isEqualTo(2);
    }

    @Test
    void shouldCompareAllGroupsAsSoonAsARestoreIsNoticed() throws Exception {
        Node node = cluster(1).get(0);
        SimulatedDatabase.Backup old = database.backup();
        for (int group = 0; group < 10; group++) {
            Await.get(node.node.join(GroupId.of("g" + group), new Counter()).awaitInSync(Duration.ofSeconds(30)));
        }
        pass(5);

        database.restore(old);
        pass(4);

        assertThat(rollbacks).hasSize(10);
    }

    @Test
    void shouldContinueAfterAForcedRecoveryIfTheNewestDataIsLost() throws Exception {
        List<Node> nodes = cluster(2);
        SimulatedDatabase.Backup old = database.backup();
        Await.get(nodes.get(0).log.transferTo(NodeId.of("n1")));
        nodes.get(0).count();
        long epoch = nodes.get(1).log.status().epoch();
        database.restore(old);
        pass(5);
        nodes.forEach(one -> one.node.close());

        try (DatabaseStore store = open();
                ForcedRecovery recovery = ForcedRecovery.plan(
                        dataOf(process(store), "n1").resolve("orders"),
                        store,
                        true,
                        List.of(),
                        List.of(),
                        Duration.ofSeconds(10))) {
            recovery.carryOut("orders");
        }

        Node recovered = start("n1", "n1");
        assertThat(recovered.count()).isEqualTo(2);
        assertThat(recovered.log.status().epoch()).isGreaterThan(epoch);
    }

    private double statementsOfANodeInASecond(List<Node> nodes, List<ReplicatedLog> busy) throws Exception {
        long before = database.statements();
        long begunNanos = simulator.nowNanos();
        for (int i = 0; i < 150; i++) {
            busy.forEach(log -> log.submit(new byte[1]));
            simulator.sleep(Duration.ofMillis(200));
        }
        return (database.statements() - before) * 1e9 / since(begunNanos).toNanos() / nodes.size();
    }

    @Test
    void shouldSendAboutOneStatementASecondFromEachNode() throws Exception {
        List<Node> nodes = cluster(3);
        List<ReplicatedLog> logs = new ArrayList<>();
        for (int group = 0; group < 10; group++) {
            GroupId id = GroupId.of("g" + group);
            logs.add(nodes.get(group % 3).node.join(id, new Counter()));
            Await.get(logs.get(group).awaitInSync(Duration.ofSeconds(30)));
        }
        pass(30);

        // Polls and renewals; one node also notes commits each second; all nodes do so every two seconds.
        assertThat(statementsOfANodeInASecond(nodes, List.of())).isLessThan(0.9);
        assertThat(statementsOfANodeInASecond(nodes, List.of(nodes.get(0).log))).isLessThan(0.9 + 1.0 / 3);
        assertThat(statementsOfANodeInASecond(nodes, logs)).isLessThan(0.9 + 0.5);
    }

    @Test
    void shouldRefuseASecondStore() {
        HaNode.Builder both = builder(simulator.newProcess("a"), "a", "a").voters("self");
        assertThatThrownBy(both::start).hasMessageContaining("both database and voters are set");
    }
}
