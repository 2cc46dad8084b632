package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.HaNode;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.SharedTable;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Instances and tools on a copy of the database, in the same network as the original. */
class CopiedDatabaseTest {
    private final Pods pods = new Pods();
    private final SimulatedDatabase copy = new SimulatedDatabase(pods.simulator);

    @AfterEach
    void end() {
        pods.close();
    }

    private Pod beginOnCopy() {
        Consumer<HaNode.Builder> before = pods.settings;
        pods.settings = builder -> builder.database(copy.dataSource(pods.all.get(pods.all.size() - 1).process), "shop");
        Pod pod = pods.begin();
        pods.settings = before;
        return pod;
    }

    private DatabaseStore store(SimulatedDatabase database) {
        return new DatabaseStore(database.dataSource(pods.simulator.newProcess("store")), "shop");
    }

    @Test
    void shouldBecomeAnotherCluster() {
        List<Pod> production = pods.start(2);
        production.get(0).put("k", "before");
        pods.pass(3);
        copy.restore(pods.database.backup());
        long epoch = production.get(0).status(Pods.STATE).epoch();

        Pod staging = beginOnCopy();
        pods.pass(8);

        assertThat(staging.status(Pods.STATE).leaderless()).contains("copy of the database");
        pods.awaitServing(staging, Duration.ofSeconds(50));
        staging.put("k", "staging");
        assertThat(production.get(1).get("k")).isEqualTo("before");
        assertThat(production.get(0).status(Pods.STATE).epoch()).isEqualTo(epoch);
    }

    @Test
    void shouldReconnectKnownPeersWithoutTheDatabaseOrTheirRows() {
        pods.writesThrough = false;
        SimulatedDatabase.Backup empty = pods.database.backup();
        List<Pod> both = pods.start(2);
        pods.database.restore(empty);
        pods.database.freeze();

        pods.network.resetConnections(both.get(0).host, both.get(1).host);
        pods.pass(1);

        both.get(1).put("k", "v");
        assertThat(both.get(0).get("k")).isEqualTo("v");
    }

    @Test
    void shouldAdmitANodeWithoutAnIncarnationOnlyWhereItRenewsItsRow() {
        NodeId old = NodeId.of("old");
        UUID incarnation = new UUID(1, 1);
        pods.simulator
                .world()
                .join(store(pods.database).membership().announce(new Member(old, "h", 1, 2, 1, Map.of(), Map.of())));
        copy.restore(pods.database.backup());
        SharedTable original = store(pods.database).registers().members().sharedTable();
        DatabaseStore onCopy = store(copy);
        onCopy.membership().announce(new Member(NodeId.of("new"), "s", 1, 2, 1, Map.of(), Map.of()));
        SharedTable copied = onCopy.registers().members().sharedTable();

        pods.pass(8);
        assertThat(original.admits(old, incarnation)).isTrue();
        assertThat(original.admits(old, new UUID(2, 2)))
                .as("another process with its id")
                .isFalse();
        assertThat(copied.admits(old, incarnation)).isFalse();

        copy.restore(pods.database.backup()); // has a higher version of the row
        pods.pass(3);
        assertThat(copied.admits(old, incarnation)).isFalse();
    }

    @Test
    void shouldNotLetAToolOnTheCopyAskTheOriginal() {
        Pod production = pods.start(1).get(0);
        copy.restore(pods.database.backup());

        long begunNanos = pods.simulator.nowNanos();
        assertThat(status(production, pods.database)).containsEntry("role", "LEADER");
        assertThat(Duration.ofNanos(pods.simulator.nowNanos() - begunNanos)).isLessThan(Duration.ofMillis(200));
        assertThatThrownBy(() -> status(production, copy)).hasMessageContaining("a copy of the database");
    }

    private Map<String, String> status(Pod asked, SimulatedDatabase database) {
        Pod tool = pods.new Pod();
        SimulatedProcess process = tool.process;
        return tool.call(() -> {
            try (DatabaseStore store = new DatabaseStore(database.dataSource(process), "shop");
                    AdminClient client = new AdminClient(
                            pods.network.transport(process, "tool", 7101),
                            "shop",
                            Map.of(asked.node.id(), asked.node.address()),
                            Duration.ofSeconds(5),
                            store)) {
                return client.ask(asked.node.id(), Pods.STATE, AdminVerb.STATUS, "");
            }
        });
    }

    @Test
    void shouldNameTheAddressesAndSettingsIfItReachesNoPeer() {
        pods.start(1);
        pods.network.cutOneWay("pod-0", "pod-1");
        pods.network.cutOneWay("pod-1", "pod-0");

        Pod second = pods.begin();
        pods.pass(10);

        String[] named = {"at pod-0:7101", "advertises pod-1:7101", "handover.cluster", "advertised-host"};
        assertThat(second.status(Pods.STATE).leaderless()).contains(named);
        assertThatThrownBy(() -> second.put("k", "v")).hasMessageContainingAll(named);
    }
}
