package dev.handover.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.EntryReader;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import dev.handover.testkit.internal.memory.TestNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes that archive a group while it works. */
@Timeout(120)
@Simulated
class ArchivedClusterTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final int ROUNDS = Integer.getInteger("handover.archive.rounds", 4);

    private final Environment environment = TestEnvironment.current();
    /** Counts. */
    private static final class Counter implements StateMachine {
        private final boolean takesSnapshots;
        private long count;

        Counter(boolean takesSnapshots) {
            this.takesSnapshots = takesSnapshots;
        }

        @Override
        public byte[] apply(Command command) {
            count++;
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            String now = Long.toString(count);
            return takesSnapshots
                    ? (StateSnapshot.Handle) out -> out.write(now.getBytes(StandardCharsets.UTF_8))
                    : null;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = Long.parseLong(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private final MemoryStore store = new MemoryStore();
    private final InMemoryConfigurationStore configurations = new InMemoryConfigurationStore(environment);
    private final InMemoryNetwork network = new InMemoryNetwork(environment);
    private final TestNodes disks = new TestNodes(environment);
    private final Map<String, HaNode> nodes = new TreeMap<>();
    private final Queue<HaEvent.Archive> events = new ConcurrentLinkedQueue<>();

    private final Path directory = SimulatedTests.directory();

    @AfterEach
    void close() {
        nodes.values().forEach(TestNodes::crash);
        configurations.close();
        network.close();
    }

    private HaNode.Builder builder(String name) {
        return builder(name, ArchiveSettings.of(store));
    }

    private HaNode.Builder builder(String name, ArchiveSettings settings) {
        return HaNode.builder(NodeId.of(name))
                .configurationStore(configurations.connect())
                .transport(network.transport())
                .commandTimeout(Duration.ofSeconds(20))
                .archive(settings.withInterval(Duration.ofMillis(100)));
    }

    private ReplicatedLog start(String name, HaNode.Builder builder, boolean takesSnapshots) throws Exception {
        HaNode node = builder.start();
        nodes.put(name, node);
        node.events().subscribe(event -> {
            if (event instanceof HaEvent.Archive archive) {
                events.add(archive);
            }
        });
        ReplicatedLog log = node.join(GROUP, new Counter(takesSnapshots));
        log.awaitInSync(Duration.ofSeconds(30)).get(30, SECONDS);
        return log;
    }

    private ReplicatedLog start(String name) throws Exception {
        return start(name, disks.inMemory(builder(name)).dataDirectory(SimulatedTests.directory()), false);
    }

    private ArchiveHistory history() throws IOException {
        List<ArchiveHistory> all = ArchiveHistory.list(store, GROUP);
        assertThat(all).hasSizeLessThan(2);
        return all.isEmpty() ? new ArchiveHistory(GROUP, new UUID(0, 0)) : all.get(0);
    }

    private List<String> archivedCommands(long first, long last) throws IOException {
        List<String> commands = new ArrayList<>();
        long next = first;
        for (Stored log : history().cover(first, last).orElseThrow()) {
            try (EntryReader in = new EntryReader(
                    new ObjectReader(log.name(), store.get(log.name().toString()), KeyRing.NONE))) {
                for (LogEntry entry = in.next(); entry != null; entry = in.next()) {
                    if (entry.index() == next) {
                        next++;
                        if (entry.isCommand()) {
                            commands.add(new String(entry.payload(), StandardCharsets.UTF_8));
                        }
                    }
                }
            }
        }
        return commands;
    }

    @Test
    void shouldArchiveEveryAcknowledgedCommandOnceThoughUploadersAreKilled() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(name);
        }
        List<String> acknowledged = new ArrayList<>();
        store.unreliable = true;
        for (int round = 0; round < ROUNDS; round++) {
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            ReplicatedLog log = nodes.values().iterator().next().log(GROUP).orElseThrow();
            for (int i = 0; i < 200; i++) {
                String command = round + "/" + i;
                acknowledged.add(command);
                answers.add(log.submit(command.getBytes(StandardCharsets.UTF_8)));
            }
            for (CompletableFuture<byte[]> answer : answers) {
                answer.get(30, SECONDS);
            }
            String uploader = awaitUploader();
            TestNodes.crash(nodes.remove(uploader));
            awaitUploader();
            start(uploader);
        }
        store.unreliable = false;
        Await.until("everything is archived", () -> archived(lastCommitted()));
        assertThat(archivedCommands(1, history().archivedTo())).containsExactlyInAnyOrderElementsOf(acknowledged);
        assertThat(events).extracting(HaEvent.Archive::step).doesNotContain(ArchiveStep.GAP, ArchiveStep.DAMAGED);
    }

    private boolean archived(long index) throws IOException {
        return history().coveredTo(1) >= index;
    }

    private long lastCommitted() {
        return nodes.values().stream()
                .mapToLong(node -> node.status(GROUP).orElseThrow().commitIndex())
                .max()
                .orElseThrow();
    }

    private String awaitUploader() throws Exception {
        List<String> uploaders = new ArrayList<>();
        Await.until("one node uploads", () -> {
            uploaders.clear();
            nodes.forEach((name, node) -> {
                if (node.archiveStatus(GROUP).orElseThrow().uploads()) {
                    uploaders.add(name);
                }
            });
            return uploaders.size() == 1;
        });
        return uploaders.get(0);
    }

    @Test
    void shouldContinueWithASnapshotWhenTheStoreWasAwayForTooLong() throws Exception {
        ReplicatedLog log = start("a", smallLog(ArchiveSettings.of(store).withBacklogBytes(0)), true);
        submit(log, 50);
        Await.until("the beginning is archived", () -> archived(lastCommitted()));
        long before = history().archivedTo();
        store.away = true;
        submit(log, 10);
        Await.until("an upload has failed", () -> nodes.get("a")
                .archiveStatus(GROUP)
                .orElseThrow()
                .problem()
                .contains("away"));
        while (TestNodes.firstIndex(nodes.get("a"), GROUP) <= before + 1) {
            submit(log, 500);
            log.snapshot().get(30, SECONDS);
        }
        store.away = false;
        Await.until("the archive reaches the present again", () -> {
            List<Range> ranges = history().ranges();
            return ranges.size() == 2 && ranges.get(1).to() >= lastCommitted();
        });
        assertThat(history().ranges().get(0).to()).isEqualTo(before);
        Await.until("the events", () -> events.stream()
                .map(HaEvent.Archive::step)
                .toList()
                .containsAll(List.of(ArchiveStep.GAP, ArchiveStep.SNAPSHOT)));
        Await.until("the status says so", () -> {
            ArchiveStatus status = nodes.get("a").archiveStatus(GROUP).orElseThrow();
            return status.restorableSince() != null
                    && Objects.equals(status.behind(), 0L)
                    && status.problem().isEmpty();
        });
    }

    /** After a crash of the machine for instance. Only a new group waits for the directory. */
    @Test
    void shouldServeWithoutTheArchivesDirectoryAndArchiveWhenItIsThere() throws Exception {
        Path archive = directory.resolve("archive");
        start(
                "a",
                HaNode.builder(NodeId.of("a"))
                        .configurationStore(configurations.connect())
                        .transport(network.transport())
                        .dataDirectory(directory.resolve("data")),
                false);
        nodes.remove("a").close();
        ArchiveSettings settings = ArchiveSettings.of(FileArchiveStore.open(archive));
        ReplicatedLog log = start("a", builder("a", settings).dataDirectory(directory.resolve("data")), false);
        submit(log, 10);
        Await.until("an event says so", () -> !events.isEmpty());
        assertThat(events.element().step()).isEqualTo(ArchiveStep.BLOCKED);
        assertThat(events.element().detail()).contains("archive does not exist").contains("mount its volume");
        assertThat(nodes.get("a").archiveStatus(GROUP).orElseThrow().problem()).contains("does not exist");
        assertThat(archive).doesNotExist();
        Files.createDirectory(archive);
        Await.until("everything is archived", () -> {
            ArchiveStatus status = nodes.get("a").archiveStatus(GROUP).orElseThrow();
            return status.archivedIndex() >= lastCommitted() && status.problem().isEmpty();
        });
        Await.until("the events", () -> events.size() == 3);
        assertThat(events)
                .extracting(HaEvent.Archive::step)
                .containsExactly(ArchiveStep.BLOCKED, ArchiveStep.STARTED, ArchiveStep.UNBLOCKED);
        assertThat(directory.resolve("data/_archive")).isNotEmptyFile();
    }

    private HaNode.Builder smallLog(ArchiveSettings settings) {
        return builder("a", settings)
                .dataDirectory(directory)
                .storage(new StorageOptions(64 << 10, 0))
                .snapshotMarginEntries(0);
    }

    @Test
    void shouldKeepTheLogUntilItIsArchived() throws Exception {
        ReplicatedLog log = start("a", smallLog(ArchiveSettings.of(store)), true);
        submit(log, 50);
        Await.until("the beginning is archived", () -> archived(lastCommitted()));
        long before = history().archivedTo();
        store.away = true;
        for (int i = 0; i < 10; i++) {
            submit(log, 500);
            log.snapshot().get(30, SECONDS);
        }
        assertThat(TestNodes.firstIndex(nodes.get("a"), GROUP)).isLessThanOrEqualTo(before + 1);
        store.away = false;
        Await.until("everything is archived", () -> archived(lastCommitted()));
        Await.until("the log is shortened without another snapshot", () -> {
            submit(log, 1);
            return TestNodes.firstIndex(nodes.get("a"), GROUP) > before + 1;
        });
        assertThat(events).extracting(HaEvent.Archive::step).doesNotContain(ArchiveStep.GAP);
    }

    /** Whoever stops last has the last commands, and the configuration may not say so any more. */
    @Test
    void shouldArchiveEverythingWhenAllNodesAreClosedAtTheSameTime() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(name);
        }
        awaitUploader();
        AtomicLong acknowledged = new AtomicLong();
        ReplicatedLog log = nodes.get("a").log(GROUP).orElseThrow();
        CountDownLatch some = new CountDownLatch(100);
        TestThread<Void> writer = TestThread.run(() -> {
            try {
                while (true) {
                    log.submit("command".getBytes(StandardCharsets.UTF_8)).get(30, SECONDS);
                    acknowledged.incrementAndGet();
                    some.countDown();
                }
            } catch (ExecutionException e) {
                assertThat(e.getCause()).isInstanceOf(HandoverException.class); // it is closed
            }
        });
        Await.open("commands are acknowledged", some);
        List<TestThread<Void>> closed =
                nodes.values().stream().map(node -> TestThread.run(node::close)).toList();
        for (TestThread<Void> one : closed) {
            one.get();
        }
        writer.get();
        nodes.clear();
        assertThat(archivedCommands(1, history().archivedTo())).hasSizeGreaterThanOrEqualTo(acknowledged.intValue());
    }

    private static void submit(ReplicatedLog log, int count) throws Exception {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            answers.add(log.submit(new byte[100]));
        }
        for (CompletableFuture<byte[]> answer : answers) {
            answer.get(30, SECONDS);
        }
    }

    /** Applications may close the log before the node. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldArchiveTheLastCommandsWhenTheOnlyNodeIsClosed(boolean closesLog) throws Exception {
        HaNode.Builder builder = disks.inMemory(builder("a"))
                .dataDirectory(SimulatedTests.directory())
                .archive(ArchiveSettings.of(store).withInterval(Duration.ofHours(1)));
        ReplicatedLog log = start("a", builder, false);
        Await.until(
                "it uploads",
                () -> nodes.get("a").archiveStatus(GROUP).orElseThrow().uploads());
        submit(log, 20);
        long last = lastCommitted();
        if (closesLog) {
            log.close();
        }
        nodes.remove("a").close();
        assertThat(archived(last)).isTrue();
        assertThat(store.closed).isTrue();
    }
}
