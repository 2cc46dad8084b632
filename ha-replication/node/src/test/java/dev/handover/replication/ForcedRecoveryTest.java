package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.TestEnvironment;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.recovery.internal.PortProbe;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** R13: the operator's last resort, and when it is refused. */
@Simulated
@Timeout(90)
class ForcedRecoveryTest {
    private static final StorageOptions SMALL =
            StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0);

    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void onDisk() {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(SMALL);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldServeAgainUnderANewLineageFromTheLastCopyAndRefuseAReturningOne() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect();
                ForcedRecovery recovery = plan(store, "c", false)) {
            assertThat(recovery.loss()).contains("ends at index", "acknowledged after it", "b/");
            Configuration stored = recovery.carryOut(GROUP.value());
            assertThat(stored.inSync()).containsExactly(stored.leader());
            assertThat(stored.reason()).startsWith("forced recovery: ");
        }
        Running c = cluster.start("c");
        c.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(c.log().query(bytes("while c was in sync")).get(20, TimeUnit.SECONDS)))
                .isEqualTo("true");
        assertThat(text(c.log().query(bytes("without c")).get(20, TimeUnit.SECONDS)))
                .as("lost, as was said")
                .isEqualTo("false");
        c.log().submit(bytes("new life")).get(20, TimeUnit.SECONDS);
        assertThat(c.events()).anySatisfy(event -> assertThat(event.toString()).contains("forced recovery: "));

        Running old = cluster.start("b");
        assertThatThrownBy(() -> old.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("replaced by a forced recovery")
                .hasMessageContaining("move the group's directory");
        delete(of("a"));
        Running fresh = cluster.start("a");
        fresh.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        cluster.crash("c");
        try (OfflineLog log = OfflineLog.read(of("c"))) {
            List<LogEntry> entries = log.entries(1, log.lastIndex(), 1 << 20);
            assertThat(entries).as("the possible loss stands in the log").anySatisfy(entry -> assertThat(
                            new String(entry.payload(), StandardCharsets.US_ASCII))
                    .startsWith("forced recovery: "));
        }
    }

    @Test
    void shouldFinishWhatWasBegunWhenItIsDoneOnceMore() throws Exception {
        allAreLostButC();
        Path before = directory.resolve("state-before");
        Files.copy(of("c").resolve("log/state"), before);
        Configuration first;
        try (ConfigurationStore store = cluster.store.connect();
                ForcedRecovery recovery = plan(store, "c", false)) {
            first = recovery.carryOut(GROUP.value());
        }
        Files.copy(
                before,
                of("c").resolve("log/state"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING); // as if it had ended after the store was changed
        try (ConfigurationStore store = cluster.store.connect();
                ForcedRecovery recovery = plan(store, "c", false)) {
            assertThat(recovery.carryOut(GROUP.value())).isEqualTo(first);
        }
        cluster.start("c").log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldFinishTheRestoreOfABackupThatEndedWhileTheGroupHadNoConfiguration() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect()) {
            long before = store.read(GROUP).get().orElseThrow().configuration().epoch();
            assertThatThrownBy(() -> restoreC(endingAtItsFirstChange(store))).hasMessage("the process ends");
            assertThat(store.read(GROUP).get()).isEmpty();
            assertThat(GroupRemoval.epochOfNewGroup(store, GROUP).get()).isGreaterThan(before);
            assertThat(GroupRemoval.wasCarriedOut(store, GROUP).get()).isFalse();

            assertThat(restoreC(store).epoch()).isGreaterThan(before);
        }
        cluster.start("c").log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldRepeatTheRestoreOfABackupBesideCopiesOfTheOldHistory() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect()) {
            Configuration first = restoreC(store);

            assertThat(restoreC(store, of("a")).epoch()).isGreaterThan(first.epoch());
        }
    }

    private Configuration restoreC(ConfigurationStore store, Path... copies) throws Exception {
        try (ForcedRecovery recovery =
                ForcedRecovery.planFromBackup(of("c"), store, false, List.of(copies), List.of(), LONG)) {
            return recovery.carryOut(GROUP.value());
        }
    }

    private static ConfigurationStore endingAtItsFirstChange(ConfigurationStore store) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("compareAndSet")) {
                throw new IllegalStateException("the process ends");
            }
            return method.invoke(store, arguments);
        };
        Class<?>[] types = {ConfigurationStore.class, Environment.Holder.class};
        return (ConfigurationStore) Proxy.newProxyInstance(ConfigurationStore.class.getClassLoader(), types, handler);
    }

    @Test
    void shouldSayThatItIsDoneAndChangeNothingWhenItIsDoneOnceMore() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect()) {
            Configuration made;
            try (ForcedRecovery recovery = plan(store, "c", false)) {
                assertThat(recovery.isDone()).isFalse();
                made = recovery.carryOut(GROUP.value());
            }
            byte[] state = Files.readAllBytes(of("c").resolve("log/state"));
            try (ForcedRecovery again = plan(store, "c", false)) {
                assertThat(again.isDone()).isTrue();
                assertThat(again.carryOut(GROUP.value())).isEqualTo(made);
            }
            assertThat(Files.readAllBytes(of("c").resolve("log/state"))).isEqualTo(state);
            assertThat(store.read(GROUP).get(5, TimeUnit.SECONDS).orElseThrow().configuration())
                    .isEqualTo(made);
        }
        cluster.start("c").log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldNotAdviseAnEmptyDirectoryWhereNoOtherReplicaFillsIt() throws Exception {
        cluster.startInSync("a");
        cluster.crash("a");
        InMemoryConfigurationStore others = new InMemoryConfigurationStore(TestEnvironment.current());
        try (ConfigurationStore store = others.connect()) {
            ReplicaId another = new ReplicaId(NodeId.of("a"), new java.util.UUID(5, 5));
            Configuration onlyOfThisNode = new Configuration(
                    new java.util.UUID(1, 2),
                    9,
                    another,
                    List.of(another),
                    1,
                    1,
                    new java.util.UUID(3, 3),
                    "test",
                    0,
                    List.of(),
                    0);
            store.compareAndSet(GROUP, ConfigurationStore.NOT_EXISTING, onlyOfThisNode)
                    .get(5, TimeUnit.SECONDS);
            assertRefused(() -> plan(store, "a", false), "continued without this copy", "Keep the data directory");
        } finally {
            others.close();
        }
    }

    @Test
    void shouldMakeTheConfigurationAnewWhenTheStoreWasLost() throws Exception {
        cluster.startInSync("a").get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.crash("a");
        InMemoryConfigurationStore wiped = new InMemoryConfigurationStore(TestEnvironment.current());
        try (ConfigurationStore store = wiped.connect()) {
            assertRefused(() -> plan(store, "a", false), "knows no group g", "--store-was-lost");
            try (ForcedRecovery recovery = plan(store, "a", true)) {
                assertThat(recovery.loss()).contains("it is unknown");
                Configuration made = recovery.carryOut("g");
                assertThat(store.read(GROUP)
                                .get(5, TimeUnit.SECONDS)
                                .orElseThrow()
                                .configuration())
                        .isEqualTo(made);
            }
        } finally {
            wiped.close();
        }
    }

    @Test
    void shouldContinueAboveTheEpochsThatWereLostWithTheStore() throws Exception {
        logOfThreeLargeEntries(3, false);
        try (ConfigurationStore store = cluster.store.connect();
                ForcedRecovery recovery = plan(store, "y", true)) {
            assertThat(recovery.firstEpoch().displacesOtherSite()).isFalse();
            assertThat(recovery.carryOut("g").epoch())
                    .isEqualTo(recovery.firstEpoch().epoch())
                    .isBetween(1_000L, Configuration.EPOCHS_PER_TURN - 1);
        }
    }

    @Test
    void shouldContinueAboveTheOtherSiteIfThisOneHasGivenWay() throws Exception {
        logOfThreeLargeEntries(3, false);
        Files.createDirectory(of("y").resolve("left-1"));
        try (ConfigurationStore store = cluster.store.connect();
                ForcedRecovery recovery = plan(store, "y", true)) {
            assertThat(recovery.carryOut("g").epoch()).isGreaterThan(2 * Configuration.EPOCHS_PER_TURN);
        }
    }

    @Test
    void shouldBeginARemovedGroupAboveItsEpochsEachTime() throws Exception {
        for (int round = 0; round < 2; round++) {
            cluster.startInSync("a" + round);
            cluster.crash("a" + round);
            try (ConfigurationStore store = cluster.store.connect()) {
                long before = cluster.store.configuration(GROUP).orElseThrow().epoch();
                GroupRemoval.plan(GROUP, store, List.of(), LONG).carryOut("g");
                assertThat(GroupRemoval.epochOfNewGroup(store, GROUP).get(20, TimeUnit.SECONDS))
                        .isGreaterThan(before);
                assertThat(before).isGreaterThan(round * 1_000L);
            }
        }
    }

    @Test
    void shouldRefuseAnotherConfirmationAndChangeNothing() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect()) {
            Configuration before =
                    store.read(GROUP).get(5, TimeUnit.SECONDS).orElseThrow().configuration();
            try (ForcedRecovery recovery = plan(store, "c", false)) {
                assertRefused(() -> recovery.carryOut("yes"), "'yes' is not the group's name");
            }
            assertThat(store.read(GROUP).get(5, TimeUnit.SECONDS).orElseThrow().configuration())
                    .isEqualTo(before);
        }
    }

    @Test
    void shouldRefuseAMemberOfTheInSyncSetWhichNeedsNoForce() throws Exception {
        cluster.startInSync("a");
        cluster.crash("a");
        try (ConfigurationStore store = cluster.store.connect()) {
            assertRefused(() -> plan(store, "a", false), "is in the in-sync set", "takes over by itself");
        }
    }

    @Test
    void shouldRefuseWhileAnotherReplicaOfTheGroupRuns() throws Exception {
        cOutOfSync();
        cluster.crash("a");
        try (ConfigurationStore store = cluster.store.connect()) {
            assertRefused(() -> plan(store, "c", false), "node b runs", "log verify");
        }
    }

    @Test
    void shouldRefuseWhileSomebodyListensWhereAnotherNodeWas() throws Exception {
        probeRealPorts();
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect();
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(
                    () -> ForcedRecovery.plan(
                            of("c"),
                            store,
                            false,
                            List.of(),
                            List.of(new InetSocketAddress(other.getInetAddress(), other.getLocalPort())),
                            Duration.ofSeconds(2)),
                    "a process listens");
        }
    }

    /** A voter, which has no data of the group, runs where one of its nodes was. */
    @Test
    void shouldAcceptANodeWithoutTheGroupThatIsAnnouncedThere() throws Exception {
        probeRealPorts();
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect();
                ServerSocket voter = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = new InetSocketAddress(voter.getInetAddress(), voter.getLocalPort());
            store.membership()
                    .announce(new Member(
                            NodeId.of("a"), address.getHostString(), address.getPort(), 1, 1, Map.of(), Map.of()))
                    .get(5, TimeUnit.SECONDS);
            ForcedRecovery.plan(of("c"), store, false, List.of(), List.of(address), Duration.ofSeconds(2))
                    .close();
        }
    }

    @Test
    void shouldRefuseWhenTheStoreDoesNotAnswer() throws Exception {
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect()) {
            cluster.store.reachable(false);
            assertRefused(() -> plan(store, "c", true), "the configuration store", "nothing was changed");
        } finally {
            cluster.store.reachable(true);
        }
    }

    @Test
    void shouldRefuseADirectoryThatIsInUse() throws Exception {
        cluster.startInSync("a");
        try (ConfigurationStore store = cluster.store.connect()) {
            assertThatThrownBy(() -> plan(store, "a", false))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("open in this process");
            assertThatThrownBy(() -> OfflineLog.read(of("a")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("open in this process");
        }
    }

    @Test
    void shouldRefuseAnEmptyOneAndOneOfAnotherLineage() throws Exception {
        SegmentedLog.open(of("x"), GROUP, NodeId.of("x"), SMALL).close();
        cluster.startInSync("a");
        cluster.crash("a");
        try (ConfigurationStore store = cluster.store.connect()) {
            assertRefused(() -> plan(store, "x", false), "nothing to recover");
        }
        InMemoryConfigurationStore others = new InMemoryConfigurationStore(TestEnvironment.current());
        try (ConfigurationStore store = others.connect()) {
            try (SegmentedLog log = SegmentedLog.open(of("y"), GROUP, NodeId.of("y"), SMALL)) {
                log.saveState(new java.util.UUID(1, 2), 1);
                log.append(List.of(LogEntry.barrier(1, 1, 0)));
                log.force();
            }
            try (ForcedRecovery recovery = plan(store, "y", true)) {
                recovery.carryOut("g");
            }
            assertRefused(() -> plan(store, "a", false), "continued without this copy", "move the group's directory");
        } finally {
            others.close();
        }
    }

    @Test
    void shouldSayWhereALogIsDamagedAndChangeNothing() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        for (int i = 0; i < 20; i++) {
            a.log().submit(bytes("command " + i)).get(20, TimeUnit.SECONDS);
        }
        cluster.crash("a");
        Path segment = of("a").resolve("log/0000000000000000.segment");
        byte[] before = Files.readAllBytes(segment);
        before[4096 + 200] ^= 1;
        Files.write(segment, before);
        try (OfflineLog readable = OfflineLog.readDespiteDamage(of("a"))) {
            assertThat(readable.damage())
                    .contains("is damaged", segment.getFileName().toString());
            assertThat(readable.lastIndex()).isLessThan(20);
            if (readable.lastIndex() > 0) {
                assertThat(readable.entries(1, readable.lastIndex(), 1 << 20)).hasSize((int) readable.lastIndex());
            }
        }
        byte[] state = Files.readAllBytes(of("a").resolve("log/state"));
        assertThatThrownBy(() -> OfflineLog.read(of("a")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged")
                .hasMessageContaining(segment.getFileName().toString());
        try (ConfigurationStore store = cluster.store.connect()) {
            assertThatThrownBy(() -> plan(store, "a", true))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("damaged");
        }
        assertThat(Files.readAllBytes(segment)).isEqualTo(before);
        assertThat(Files.readAllBytes(of("a").resolve("log/state"))).isEqualTo(state);
    }

    @Test
    void shouldRecoverALogThatBeginsBehindASnapshot() throws Exception {
        InMemoryConfigurationStore others = new InMemoryConfigurationStore(TestEnvironment.current());
        try (ConfigurationStore store = others.connect()) {
            logOfThreeLargeEntries(3, true);
            Configuration made;
            try (ForcedRecovery recovery = plan(store, "y", true)) {
                made = recovery.carryOut("g");
            }
            try (SegmentedLog log = SegmentedLog.open(of("y"), GROUP, NodeId.of("y"), SMALL)) {
                assertThat(log.damage()).isEmpty();
                assertThat(log.recovered().lineage()).isEqualTo(made.lineage());
                assertThat(log.recovered().firstIndex()).isGreaterThan(1);
                assertThat(log.recovered().lastIndex()).isEqualTo(3);
                assertThat(log.recovered().snapshot().index()).isEqualTo(3);
            }
        } finally {
            others.close();
        }
    }

    @Test
    void shouldRebuildTheOthersFromASnapshotThatIsOlderThanTheRecovery() throws Exception {
        cluster.machines = TestCluster.SnapshotJournal::new;
        cluster.settings = builder -> builder.storage(SMALL)
                .snapshotBytes(1L << 30)
                .snapshotMarginEntries(0)
                .snapshotMarginBytes(0);
        Running c = cluster.startInSync("c").get(0);
        for (int i = 0; i < 8; i++) {
            c.log().submit(bytes("x".repeat(400_000))).get(20, TimeUnit.SECONDS);
            c.log().snapshot().get(20, TimeUnit.SECONDS);
        }
        c.node().close();
        try (ConfigurationStore store = cluster.store.connect()) {
            restoreC(store);
        }
        try (OfflineLog log = OfflineLog.read(of("c"))) {
            assertThat(log.firstIndex()).isGreaterThan(1);
        }

        cluster.start("c");
        Running empty = cluster.start("a");

        empty.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(empty.journal().commands).hasSize(8);
    }

    @Test
    void shouldRefuseBeforeAnythingIsChangedWhenASnapshotIsAheadOfTheLog() throws Exception {
        InMemoryConfigurationStore others = new InMemoryConfigurationStore(TestEnvironment.current());
        try (ConfigurationStore store = others.connect()) {
            logOfThreeLargeEntries(7, false);
            assertRefused(() -> plan(store, "y", true), "snapshot at index 7", "start this node once");
            assertThat(store.read(GROUP).get(5, TimeUnit.SECONDS)).isEmpty();
            SegmentedLog.open(of("y"), GROUP, NodeId.of("y"), SMALL).close(); // as it says
            try (ForcedRecovery recovery = plan(store, "y", true)) {
                assertThat(recovery.loss()).contains("ends at index 7");
                recovery.carryOut("g");
            }
        } finally {
            others.close();
        }
    }

    /** Of node y, with a snapshot; {@code compacted}: and without what is in it, as far as whole segments go. */
    private void logOfThreeLargeEntries(long snapshotIndex, boolean compacted) throws IOException {
        java.util.UUID lineage = new java.util.UUID(1, 2);
        try (SegmentedLog log = SegmentedLog.open(of("y"), GROUP, NodeId.of("y"), SMALL)) {
            log.saveState(lineage, 1);
            log.append(List.of(LogEntry.barrier(1, 1, 0)));
            for (long index = 2; index <= 3; index++) {
                log.append(List.of(new LogEntry(index, 1, 0, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[700 << 10])));
            }
            log.force();
            try (var sink = log.snapshots().create(new SnapshotPosition(snapshotIndex, 1, 0), lineage, null, 1)) {
                sink.write(java.nio.ByteBuffer.wrap(bytes("state")));
                sink.commit();
            }
            if (compacted) {
                log.compact(snapshotIndex);
            }
        }
    }

    /** Without this, every address of a simulation refuses connections. */
    private static void probeRealPorts() {
        TestEnvironment.current().shared(PortProbe.class, process -> PortProbe.of(Environment.SYSTEM));
    }

    private void allAreLostButC() throws Exception {
        cOutOfSync();
        cluster.crash("a");
        cluster.crash("b");
    }

    private void cOutOfSync() throws Exception {
        Running a = cluster.startInSync("a", "b", "c").get(0);
        a.log().submit(bytes("while c was in sync")).get(20, TimeUnit.SECONDS);
        Await.until(
                "c has it", () -> cluster.running.get("c").journal().commands.contains("while c was in sync"));
        cluster.crash("c");
        a.log().submit(bytes("without c")).get(20, TimeUnit.SECONDS);
    }

    private ForcedRecovery plan(ConfigurationStore store, String node, boolean storeWasLost) throws Exception {
        return ForcedRecovery.plan(of(node), store, storeWasLost, List.of(), List.of(), Duration.ofSeconds(2));
    }

    private Path of(String node) {
        GroupId group = GROUP;
        return directory.resolve(node).resolve(group.value());
    }

    private static void assertRefused(org.assertj.core.api.ThrowableAssert.ThrowingCallable call, String... texts) {
        assertThatThrownBy(call).isInstanceOf(RecoveryRefusedException.class).hasMessageContainingAll(texts);
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Test
    void shouldRefuseWhileAProcessListensAtAnAddressThatIsNotResolvedYet() throws Exception {
        probeRealPorts();
        allAreLostButC();
        try (ConfigurationStore store = cluster.store.connect();
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<InetSocketAddress> others = List.of(
                    InetSocketAddress.createUnresolved(other.getInetAddress().getHostAddress(), other.getLocalPort()));
            assertRefused(
                    () -> ForcedRecovery.plan(of("c"), store, false, List.of(), others, Duration.ofSeconds(2)),
                    "a process listens");
        }
    }
}
