package dev.handover.examples.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.Restore;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.testkit.ArchiveStoreCheck;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive in a real S3 server. {@code -Dhandover.test.s3=s3://bucket/folder?endpoint=…} names another one. */
@Timeout(600)
@Tag(Tier.SYSTEM)
class S3ServerTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LONG = Duration.ofSeconds(60);

    private S3Server server;

    @TempDir
    Path bucket;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws Exception {
        if (other() == null) {
            server = S3Server.start(bucket);
        }
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static String other() {
        return System.getProperty("handover.test.s3");
    }

    private ArchiveStore open(String folder) throws IOException {
        return ArchiveStores.open(
                server == null ? other().replaceFirst("/*(\\?|$)", "/" + folder + "$1") : server.location(folder));
    }

    /** With multipart uploads and more than 1,000 objects, which are listed in pages. */
    @Test
    @Tag(Tier.EXTENDED)
    void shouldDoWhatAnArchiveNeeds() throws IOException {
        try (ArchiveStore store = open("check")) {
            ArchiveStoreCheck.of(store).run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestoreAGroupWithAndWithoutConditionalWrites(boolean ignoresConditions) throws Exception {
        String folder = "backup-" + ignoresConditions;
        try (ArchiveStore store = open(folder);
                InMemoryNetwork network = new InMemoryNetwork();
                InMemoryConfigurationStore configurations = new InMemoryConfigurationStore()) {
            if (server != null) {
                server.ignoreConditions(ignoresConditions);
                assertThat(store.putIfAbsent("twice", new ByteArrayInputStream(new byte[1])))
                        .isTrue();
                assertThat(store.putIfAbsent("twice", new ByteArrayInputStream(new byte[1])))
                        .isEqualTo(ignoresConditions);
                store.delete("twice");
            }
            List<String> state = new ArrayList<>();
            try (HaNode node = node(configurations, network, directory.resolve("lost"), folder)) {
                ReplicatedLog log = join(node, state);
                submit(log, 50);
                awaitArchived(node, log);
            }
            assertThat(ArchiveVerification.verify(store, ArchiveKeys.none(), GROUP, progress -> {})
                            .problems())
                    .isEmpty();
            Path restored = directory.resolve("restored");
            Restore.from(store, GROUP).plan(configurations.connect(), List.of()).carryOut(restored, progress -> {});
            state.clear();
            try (HaNode node = node(configurations, network, restored, folder)) {
                assertThat(join(node, state)
                                .read(Consistency.LINEARIZABLE, () -> List.copyOf(state))
                                .get(60, SECONDS))
                        .hasSize(50)
                        .startsWith("c0")
                        .endsWith("c49");
            }
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldArchiveToAServerThatCannotListUploads() throws Exception {
        if (server == null) { // only S3Proxy can be made to refuse it
            server = S3Server.start(bucket);
        }
        server.refuseToListUploads();
        try (InMemoryNetwork network = new InMemoryNetwork();
                InMemoryConfigurationStore configurations = new InMemoryConfigurationStore();
                HaNode node = node(configurations, network, directory, "unlisted")) {
            ReplicatedLog log = join(node, new ArrayList<>());
            submit(log, 10);
            Await.until("the node asked for unfinished uploads", () -> server.refusals() > 0);
            submit(log, 10);
            awaitArchived(node, log);
        }
    }

    private static void submit(ReplicatedLog log, int commands) throws Exception {
        for (int i = 0; i < commands; i++) {
            log.submit(("c" + i).getBytes(StandardCharsets.US_ASCII)).get(60, SECONDS);
        }
    }

    private static void awaitArchived(HaNode node, ReplicatedLog log) throws Exception {
        long last = log.status().commitIndex();
        Await.despiteExceptions(
                "everything is archived",
                () -> node.archiveStatus(GROUP).orElseThrow().archivedIndex() >= last);
    }

    private HaNode node(InMemoryConfigurationStore configurations, InMemoryNetwork network, Path data, String folder)
            throws IOException {
        return HaNode.builder(NodeId.of("a"))
                .configurationStore(configurations.connect())
                .transport(network.transport())
                .dataDirectory(data)
                .archive(ArchiveSettings.of(open(folder)).withInterval(Duration.ofMillis(100)))
                .start();
    }

    private static ReplicatedLog join(HaNode node, List<String> state) throws Exception {
        ReplicatedLog log = node.join(GROUP, command -> {
            state.add(new String(command.payload(), StandardCharsets.US_ASCII));
            return new byte[0];
        });
        log.awaitInSync(LONG).get(60, SECONDS);
        return log;
    }
}
