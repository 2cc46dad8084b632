package dev.handover.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import dev.handover.testkit.internal.files.SimulatedDisk;
import dev.handover.testkit.internal.network.SimulatedNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that archives into a directory, on simulated time. */
@Timeout(60)
class SimulatedArchiveTest {
    private static final GroupId GROUP = GroupId.of("orders");

    /** A node whose group has had one command, and has been idle since. */
    private static final class Run implements AutoCloseable {
        final Simulator simulator = new Simulator(1);
        final Path root;
        final ArchiveStore store;
        final HaNode node;
        final ReplicatedLog log;

        Run(boolean archives) throws IOException {
            SimulatedProcess process = simulator.newProcess("a");
            root = process.mount(new SimulatedDisk());
            store = FileArchiveStore.open(Files.createDirectory(root.resolve("archive")));
            HaNode.Builder builder = HaNode.builder(NodeId.of("a"))
                    .voters("a=a:1")
                    .transport(new SimulatedNetwork(simulator, Duration.ofMillis(1)).transport(process, "a", 1))
                    .dataDirectory(root.resolve("data"));
            node = (archives ? builder.archive(store) : builder).start();
            log = node.join(GROUP, command -> new byte[0]);
            log.awaitInSync(Duration.ofSeconds(30)).join();
            log.submit(new byte[9]).join();
            simulator.sleep(Duration.ofMinutes(2));
        }

        long archivedTo() {
            return node.archiveStatus(GROUP).orElseThrow().archivedIndex();
        }

        long stepsInTenMinutes() {
            long before = simulator.steps();
            simulator.sleep(Duration.ofMinutes(10));
            return simulator.steps() - before;
        }

        @Override
        public void close() {
            simulator.close();
        }
    }

    @Test
    void shouldTakeFewStepsWhileIdle() throws IOException {
        long without;
        try (Run run = new Run(false)) {
            without = run.stepsInTenMinutes();
        }
        try (Run run = new Run(true)) {
            assertThat(run.stepsInTenMinutes() - without)
                    .as("additional steps in 600 s")
                    .isLessThan(3 * 600);
        }
    }

    /** The commands fall into different phases of the idle archiver's tick. */
    @Test
    void shouldKeepTheIntervalAfterALongSilence() throws IOException {
        try (Run run = new Run(true)) {
            for (int i = 0; i < 5; i++) {
                long before = run.archivedTo();
                run.log.submit(new byte[9]).join();
                run.simulator.sleep(ArchiveSettings.of(run.store).interval().plusMillis(400));
                assertThat(run.archivedTo()).isGreaterThan(before);
                run.simulator.sleep(Duration.ofMinutes(2).plusMillis(230));
            }
        }
    }

    @Test
    void shouldRehearseARestore() throws Exception {
        try (Run run = new Run(true)) {
            assertThat(Rehearsal.of(run.store, GROUP, () -> command -> new byte[0])
                            .directory(run.root)
                            .run()
                            .index())
                    .isEqualTo(run.archivedTo());
        }
    }

    @Test
    void shouldStoreTheSameObjectsForTheSameSeed() throws IOException {
        assertThat(objects()).isNotEmpty().isEqualTo(objects());
    }

    private static List<ArchiveStore.Item> objects() throws IOException {
        try (Run run = new Run(true)) {
            run.node.close();
            return run.store.list("", "").items();
        }
    }
}
