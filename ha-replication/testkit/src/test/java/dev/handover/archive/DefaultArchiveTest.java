package dev.handover.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.maintenance.Completion;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Disposable nodes, and the archive that they keep in their database. */
class DefaultArchiveTest {
    private static final GroupId GROUP = GroupId.of("orders");

    private final Simulator simulator = new Simulator(Long.getLong("seed", 1));
    private final SimulatedDatabase database = new SimulatedDatabase(simulator);
    private final SimulatedNetwork network = new SimulatedNetwork(simulator, Duration.ofNanos(200_000));
    private final ArchiveStore archive = new DatabaseArchiveStore(database.dataSource(simulator.world()), "shop");
    private final List<Node> nodes = new ArrayList<>();
    private int started;

    private record Node(SimulatedProcess process, HaNode node, ReplicatedLog log) {
        boolean uploads() {
            return node.archiveStatus(GROUP).orElseThrow().uploads();
        }
    }

    private static final class Stateless implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return (StateSnapshot.Handle) out -> out.write(1);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.readAllBytes();
        }
    }

    @AfterEach
    void close() {
        simulator.close();
    }

    private void start(int count) {
        for (int i = 0; i < count; i++) {
            SimulatedProcess process = simulator.newProcess("n" + ++started);
            HaNode node = HaNode.builder()
                    .database(database.dataSource(process), "shop")
                    .transport(network.transport(process, process.toString(), 7101))
                    .temporaryDirectory(process.mount(new SimulatedDisk()))
                    .storage(new StorageOptions(64 << 10, 0))
                    .snapshotBytes(8 << 10)
                    .start();
            ReplicatedLog log = node.join(GROUP, new Stateless());
            log.awaitInSync(Duration.ofMinutes(1)).join();
            nodes.add(new Node(process, node, log));
        }
    }

    private void writeFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nodes.get(0).log.submit(new byte[100]).join();
            simulator.sleep(Duration.ofMillis(1300));
        }
    }

    private void assertComplete() throws IOException {
        simulator.sleep(Duration.ofMillis(250)); // the last entry is the record, which follows its command by this time
        assertThat(ArchiveHistory.list(archive, GROUP))
                .singleElement()
                .returns(nodes.get(0).log.status().commitIndex(), Completion::restorableTo);
    }

    @Test
    void shouldOnlyCheckTheTableOfAnIdleGroup() throws IOException {
        start(4);
        writeFor(3);
        simulator.sleep(Duration.ofSeconds(10));
        long before = database.statements(ArchiveTable.NAME);

        simulator.sleep(Duration.ofMinutes(3));

        assertThat(database.statements(ArchiveTable.NAME) - before)
                .as("three statements in ten seconds")
                .isLessThanOrEqualTo(3 * 18);
        assertComplete();
    }

    @Test
    void shouldStayCompleteAndSmallWhileNodesAreReplaced() throws IOException {
        start(3);
        for (int round = 0; round < 20; round++) {
            start(1);
            // The next uploader merges at once. One that stays does so only after 64 objects.
            Node old = round % 2 == 1
                    ? nodes.stream().filter(Node::uploads).findFirst().orElseThrow()
                    : nodes.get(simulator.world().random().nextInt(3));
            nodes.remove(old);
            if (round % 4 < 2) {
                old.node.close();
            }
            old.process.kill();
            writeFor(5);

            assertComplete();
            assertThat(database.rowNames(ArchiveTable.NAME, "shop")).hasSizeLessThan(30);
        }
    }

    @Test
    void shouldCloseTheHoleOfABackupThatHasTheSameConfiguration() throws IOException {
        start(3);
        writeFor(8);
        SimulatedDatabase.Backup backup = database.backup();
        writeFor(8);

        database.restore(backup);
        writeFor(4);

        assertComplete();
    }

    @Test
    void shouldRemoveTheEarlierHistoryWithinTwoSecondsOfARestart() throws IOException {
        start(1);
        writeFor(2);
        nodes.get(0).log.snapshot().join();
        nodes.remove(0).process.kill();

        start(1);
        simulator.sleep(Duration.ofSeconds(2));

        assertComplete();
    }

    @Test
    void shouldNotHoldUpANodeThatIsNotTheLast() {
        start(4);
        writeFor(2);
        nodes.get(0).log.submit(new byte[1]).join();
        long begun = simulator.nowNanos();

        nodes.get(1).node.close();

        assertThat(Duration.ofNanos(simulator.nowNanos() - begun)).isLessThan(Duration.ofMillis(500));
    }
}
