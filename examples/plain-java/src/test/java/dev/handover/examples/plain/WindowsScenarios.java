package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.Restore;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.admin.VoterClient;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import dev.handover.shared.SharedMap;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What {@link WindowsIT} runs in a JVM for Windows. The arguments are the scenario and the port of node a, which is the
 * only voter. Files are created in the working directory.
 */
final class WindowsScenarios {
    private static final GroupId GROUP = GroupId.of("shared");
    private static final StorageOptions STORAGE =
            StorageOptions.defaults().withSegmentBytes(64 << 10).withReserveBytes(0);

    private final int voterPort;

    private WindowsScenarios(int voterPort) {
        this.voterPort = voterPort;
    }

    public static void main(String[] arguments) throws Exception {
        assertThat(System.getProperty("os.name")).startsWith("Windows");
        WindowsScenarios scenarios = new WindowsScenarios(Integer.parseInt(arguments[1]));
        switch (arguments[0]) {
            case "compaction" -> scenarios.compaction();
            case "archive" -> scenarios.archive();
            case "names" -> scenarios.names();
            default -> throw new IllegalArgumentException("unknown scenario " + arguments[0]);
        }
    }

    private void compaction() throws Exception {
        try (HaNode a = node("a").start()) {
            SharedMap<String, String> map = SharedState.join(a).map("orders");
            writeAndSnapshot(a, map, 0);
            Path firstSegment = files("a", ".segment").get(0);
            Path firstSnapshot = files("a", ".snapshot").get(0);
            for (int round = 1; round < 5; round++) {
                writeAndSnapshot(a, map, round);
            }
            Await.until("the first segment is removed", () -> !files("a", ".segment")
                    .contains(firstSegment));
            Await.until("the first snapshot is deleted", () -> !files("a", ".snapshot")
                    .contains(firstSnapshot));

            try (HaNode b = node("b").start()) { // needs a snapshot, because the beginning of the log is gone
                assertThat(SharedState.join(b).map("orders").view()).isEqualTo(map.view());
            }
        }
        deleteASnapshotWhileItIsRead();
    }

    private static void deleteASnapshotWhileItIsRead() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(Path.of("a", GROUP.value()), GROUP, NodeId.of("a"), STORAGE)) {
            SnapshotInfo older = log.snapshots().list().get(1);
            try (SnapshotSource source = log.snapshots().open(older)) {
                log.snapshots().prune(1);
                assertThat(source.read(0, ByteBuffer.allocate(100))).isEqualTo(100);
            }
        }
        assertThat(files("a", ".snapshot")).hasSize(1);
    }

    @SuppressWarnings("try") // the voter only has to run
    private void archive() throws Exception {
        Path directory = Files.createDirectory(Path.of("archive"));
        try (ArchiveStore store = ArchiveStores.open(directory.toUri().toString());
                HaNode voter = node("a").start()) {
            ArchiveSettings settings = ArchiveSettings.of(store).withInterval(Duration.ofMillis(100));
            Map<String, String> written;
            try (HaNode lost = node("lost").archive(settings).start()) {
                SharedMap<String, String> map = SharedState.join(lost).map("orders");
                writeAndSnapshot(lost, map, 0);
                map.put("after the snapshot", "yes");
                written = Map.copyOf(map.view());
                long last = log(lost).status().commitIndex();
                Await.until(
                        "all entries are archived",
                        () -> lost.archiveStatus(GROUP).orElseThrow().archivedIndex() >= last);
            }

            restore(store, "restored");

            try (HaNode restored = node("restored").archive(settings).start()) {
                SharedMap<String, String> map = SharedState.join(restored).map("orders");
                assertThat(map.view()).isEqualTo(written);
                map.put("after the restore", "yes");
            }
        }
    }

    private void restore(ArchiveStore store, String node) throws Exception {
        try (ConfigurationStore voters =
                VoterClient.connect(NettyTransport.listen("127.0.0.1", 0), "default", voters(), Await.LIMIT)) {
            Restore restore = Restore.from(store, GROUP).node(NodeId.of(node));
            Await.despiteExceptions("the lost node is no longer announced", () -> {
                restore.plan(voters, List.of());
                return true;
            });
            restore.plan(voters, List.of()).carryOut(Path.of(node), progress -> {});
        }
    }

    private void names() {
        try (HaNode a = node("a").start()) {
            SharedState.join(a, "orders");

            assertThatThrownBy(() -> SharedState.join(a, "Orders")).hasMessageContaining("only in case");
            assertThatThrownBy(() -> SharedState.join(a, "orders.")).hasMessageContaining("ends with a dot");
            assertThatThrownBy(() -> SharedState.join(a, "aux")).hasMessageContaining("name of a device");
        }
    }

    private HaNode.Builder node(String name) {
        return HaNode.builder(NodeId.of(name))
                .voters(voters())
                .transport(NettyTransport.listen("127.0.0.1", name.equals("a") ? voterPort : 0))
                .dataDirectory(Path.of(name))
                .storage(STORAGE)
                .snapshotMarginEntries(0)
                .snapshotMarginBytes(0);
    }

    private String voters() {
        return "a=127.0.0.1:" + voterPort;
    }

    /** Writes more than two segments. */
    private static void writeAndSnapshot(HaNode node, SharedMap<String, String> map, int round) throws Exception {
        for (int key = 0; key < 15; key++) {
            map.put("order " + key, String.valueOf(round).repeat(10_000));
        }
        Await.get(log(node).snapshot());
    }

    private static ReplicatedLog log(HaNode node) {
        return node.log(GROUP).orElseThrow();
    }

    /** Returns the segments or the snapshots of a node, oldest first. */
    private static List<Path> files(String node, String suffix) throws IOException {
        Path log = Path.of(node, GROUP.value(), "log");
        try (Stream<Path> all = Files.list(suffix.equals(".snapshot") ? log.resolve("snapshots") : log)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
