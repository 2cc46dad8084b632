package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.archive.Restore;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new history continues at feature level 4, even if the configuration store was lost. */
@Timeout(120)
@Simulated
class LevelRecoveryTest {
    private static final GroupId GROUP = GroupId.of("shared");

    private final Environment environment = TestEnvironment.current();
    private final Path directory = SimulatedTests.directory();
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);

    @AfterEach
    void close() {
        store.close();
        network.close();
    }

    private FileArchiveStore archive() throws IOException {
        return FileArchiveStore.open(Files.createDirectories(directory.resolve("archive")));
    }

    private boolean archiveHasSnapshot() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("archive").resolve(GROUP.value()))) {
            return files.anyMatch(
                    file -> Files.isRegularFile(file) && file.toString().contains("snapshot"));
        }
    }

    private HaNode start(String data) throws IOException {
        return HaNode.builder(NodeId.of("a"))
                .configurationStore(store.connect())
                .transport(network.transport())
                .dataDirectory(directory.resolve(data))
                .archive(archive())
                .start();
    }

    private void write(boolean snapshot, boolean storeIsLost) throws Exception {
        try (HaNode node = start("first")) {
            SharedState shared = SharedState.join(node);
            shared.map("m").putAll(Map.of("one", "1", "two", "2"));
            long index = shared.log().status().commitIndex();
            if (snapshot) {
                Await.get(shared.log().snapshot());
            }
            Await.until(
                    "all is archived",
                    () -> node.archiveStatus(GROUP).orElseThrow().archivedIndex() >= index
                            && archiveHasSnapshot() == snapshot);
        }
        if (storeIsLost) {
            store.close();
            store = new InMemoryConfigurationStore(environment);
        }
    }

    private void assertContinues(String data) throws Exception {
        try (HaNode node = start(data)) {
            SharedState shared = SharedState.join(node);
            assertThat(shared.map("m").view()).hasSize(2);
            Await.until("the group has the level without a new call", shared.calls()::hasLevel);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 4", "true, true, 4", "false, true, 2"})
    void shouldKeepTheLevelInARestore(boolean snapshot, boolean storeIsLost, int firstLevel) throws Exception {
        write(snapshot, storeIsLost);
        try (ConfigurationStore connection = store.connect()) {
            Restore.from(archive(), GROUP)
                    .node(NodeId.of("a"))
                    .plan(connection, List.of())
                    .carryOut(directory.resolve("restored"), progress -> {});
        }
        assertThat(store.configuration(GROUP).orElseThrow().featureLevel()).isEqualTo(firstLevel);
        assertContinues("restored");
    }

    @ParameterizedTest
    @CsvSource({"true, 4", "false, 2"})
    void shouldKeepTheLevelInAForcedRecoveryWithoutTheStore(boolean snapshot, int firstLevel) throws Exception {
        write(snapshot, true);
        Path log = directory.resolve("first").resolve(GROUP.value());
        try (ConfigurationStore connection = store.connect();
                ForcedRecovery recovery =
                        ForcedRecovery.plan(log, connection, true, List.of(), List.of(), Await.LIMIT)) {
            Configuration first = recovery.carryOut(GROUP.value());
            assertThat(first.featureLevel()).isEqualTo(firstLevel);
        }
        assertContinues("first");
    }
}
