package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.ops.OpsHealth;
import dev.handover.ops.OpsModel;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.memory.TestNodes;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The health of disposable nodes with an election, while they replace others that do not answer. */
@Timeout(60)
class DisposableHealthTest {
    private final Simulator simulator = new Simulator(1);
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(250_000));
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    /** The token of each run of the job. */
    private final List<Long> runs = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        simulator.close();
    }

    private HaNode start(SimulatedProcess process, String host) {
        Path disk = process.mount(new SimulatedDisk());
        HaNode node = HaNode.builder()
                .temporaryDirectory(disk)
                .configurationStore(new DatabaseStore(database.dataSource(process), "default"))
                .transport(network.transport(process, host, 7101))
                .storage(new StorageOptions(64 << 10, 0))
                .start();
        node.join(GroupId.of("billing"), command -> new byte[0])
                .leadership()
                .runWhileLeading(leading -> runs.add(leading.epoch()));
        return node;
    }

    private static GroupStatus status(HaNode node) {
        return node.status(GroupId.of("billing")).orElseThrow();
    }

    private boolean isLive(HaNode node) {
        try (OpsModel model = OpsModel.of(node)) {
            return simulator.world().join(model.health().live()).ok();
        }
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        TestNodes.await(simulator.world(), Duration.ofMinutes(1), () -> what, condition);
    }

    @Test
    void shouldStayHealthyWhileTheDatabaseWithholdsARecordOfOutcomes() throws Exception {
        HaNode node = start(simulator.newProcess("only"), "only");
        CompletableFuture<Void> applied = new CompletableFuture<>();
        ReplicatedLog log = node.join(GroupId.of("orders"), command -> {
            database.freeze();
            applied.complete(null);
            return new byte[0];
        });
        simulator.world().join(log.awaitInSync(Duration.ofMinutes(1)));
        try (OpsModel model = OpsModel.of(node)) {
            CompletableFuture<byte[]> answer = log.submit(new byte[1]);
            simulator.world().join(applied);

            for (var check :
                    List.of(model.health().leader("orders"), model.health().inSync("orders", Duration.ofSeconds(10)))) {
                assertThat(simulator.world().join(check)).returns(true, OpsHealth.Answer::ok);
            }
            assertThat(answer).isNotDone();
        }
    }

    @Test
    void shouldBeAliveButNotHealthyUntilItContinuesAndHaveTheOldInstanceReplaced() throws Exception {
        SimulatedProcess frozen = simulator.newProcess("old");
        HaNode old = start(frozen, "old");
        await("the job runs", () -> runs.size() == 1);
        frozen.pause();
        database.table(ArchiveTable.NAME, "default").clear(); // so that the old replica has more than the new history

        HaNode next = start(simulator.newProcess("new"), "new");
        simulator.sleep(Duration.ofSeconds(10));
        for (int second = 10; second < 30; second++) {
            assertThat(status(next).leaderless()).contains("continues by itself");
            assertThat(isLive(next)).isTrue();
            simulator.sleep(Duration.ofSeconds(1));
        }
        await("the job runs again", () -> runs.size() == 2 && status(next).leaderless() == null);
        assertThat(runs.get(1)).isGreaterThan(runs.get(0));
        assertThat(isLive(next)).isTrue();

        frozen.resume();
        await("the old replica has stopped itself", () -> status(old).fault() != null);
        assertThat(isLive(old)).isFalse();
        assertThat(runs).hasSize(2);
    }
}
