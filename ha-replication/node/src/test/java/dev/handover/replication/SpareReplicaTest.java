package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.recovery.RecoveryRefusedException;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.recovery.internal.ForcedRecovery;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whole nodes whose commits do not wait for the slowest replica: what it gives, what it costs, and when it is on. */
@Simulated
@Timeout(120)
class SpareReplicaTest {
    private static final StorageOptions SMALL =
            StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0);
    /** Longer than any wait of these tests, so that no removal can explain progress. */
    private static final Duration NEVER = Duration.ofMinutes(5);

    private static final List<String> MISSED =
            IntStream.range(0, 20).mapToObj(i -> "missed " + i).toList();

    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.network.heal();
        cluster.store.reachable(true);
        cluster.close();
    }

    @Test
    void shouldWriteAndReadWhileAFollowerIsSilent() throws Exception {
        Running a = threeOfWhichCHasMissedCommands();

        assertThat(text(get(a.log().query(bytes("missed 19"))))).isEqualTo("true");
        assertThat(configuration().inSync()).hasSize(3);
        assertThat(a.log().status().stalled()).isNull();

        cluster.network.heal();
        Await.until(
                "c catches up",
                () -> cluster.running.get("c").journal().commands.equals(MISSED));
    }

    @Test
    void shouldWriteWhenAFollowerDiesWhileTheStoreIsAway() throws Exception {
        Running a = cluster.startInSync("a", "b", "c").get(0);
        awaitSpare(1);
        get(a.log().submit(bytes("before")));
        cluster.store.reachable(false);
        cluster.crash("c");

        get(a.log().submit(bytes("after")));

        assertThat(configuration().inSync()).hasSize(3);
    }

    @Test
    void shouldLetTheOnlySurvivorWaitAndNameThoseThatWouldHelp() throws Exception {
        threeOfWhichCHasMissedCommands();
        awaitNote();
        crashAll();
        cluster.settings = builder -> builder.storage(SMALL).commandTimeout(Duration.ofSeconds(1));
        Running c = cluster.start("c");
        Await.until("c has started", () -> c.log().status().configuration() != null);

        assertThatThrownBy(() -> get(c.log().submit(bytes("alone"))))
                .hasMessageContaining("needs two of its in-sync replicas")
                .hasMessageContaining("nodes [a, b]")
                .hasMessageContaining("start one of them");
        assertThat(configuration().leader().node()).isEqualTo(NodeId.of("a"));

        cluster.start("b"); // the remedy
        Await.until("c has caught up", () -> c.journal().commands.equals(MISSED));
    }

    @Test
    void shouldLoseNothingWhenTheReplicaThatIsBehindTakesOver() throws Exception {
        threeOfWhichCHasMissedCommands();
        crashAll();
        cluster.settings =
                builder -> builder.storage(SMALL).failureTimeout(NEVER).heartbeat(Duration.ofMillis(50));
        Running b = cluster.start("b");
        cluster.settings = builder -> builder.storage(SMALL);
        cluster.network.cut(NodeId.of("a"), NodeId.of("b")); // b gets no proof that a is dead
        Running c = cluster.start("c");

        Await.until("c leads", () -> c.log().status().role() == Role.LEADER);

        get(c.log().submit(bytes("next")));
        assertThat(c.journal().commands)
                .startsWith(MISSED.toArray(String[]::new))
                .endsWith("next");
        Await.until("b has the same", () -> b.journal().commands.equals(c.journal().commands));
    }

    @Test
    void shouldRefuseAReplicaThatLacksWhatItHasAcknowledged() throws Exception {
        threeOfWhichCHasMissedCommands();
        CommittedPosition note = awaitNote();
        ReplicaId c = cluster.running.get("c").log().status().self();
        assertThat(note.held().get(c)).isLessThan(note.index());
        crashAll();
        try (ConfigurationStore store = cluster.store.connect()) { // as if c had been rolled back since
            String name = CommittedPosition.recordName(GROUP);
            CommittedPosition later = new CommittedPosition(
                    note.lineage(),
                    note.configurationEpoch(),
                    note.index(),
                    note.epoch(),
                    note.at(),
                    "",
                    Map.of(c, note.index() - 1));
            get(store.records()
                    .compareAndSet(
                            name, get(store.records().read(name)).orElseThrow().version(), later.encode()));
        }

        assertThatThrownBy(() -> get(cluster.start("c").log().awaitInSync(LONG)))
                .hasMessageContaining("was rolled back or copied")
                .hasMessageContaining("it had acknowledged entry " + (note.index() - 1))
                .hasMessageContaining("two of them");
    }

    @Test
    void shouldRecoverTheOnlyInSyncCopyByForceButNotOneOfTwo() throws Exception {
        threeOfWhichCHasMissedCommands();
        crashAll();
        try (ConfigurationStore store = cluster.store.connect()) {
            assertThatThrownBy(() -> recovery(store, "b", List.of(groupDirectory("c"))))
                    .isInstanceOf(RecoveryRefusedException.class)
                    .hasMessageContaining("together they have everything");
            try (ForcedRecovery recovery = recovery(store, "b", List.of())) {
                assertThat(recovery.loss()).contains("what [a/", ", c/");
                recovery.carryOut(GROUP.value());
            }
        }
        delete(directory.resolve("a"));
        delete(directory.resolve("c"));
        cluster.settings = builder -> builder.storage(SMALL);

        Running b = cluster.startInSync("b", "a", "c").get(0);

        assertThat(b.journal().commands).isEqualTo(MISSED);
        awaitSpare(1); // the new history keeps the group's default
    }

    @Test
    void shouldLeaveAPairAsItIs() throws Exception {
        get(cluster.startInSync("a", "b").get(0).log().submit(bytes("x")));
        assertThat(configuration().spare()).isZero();

        cluster.startInSync("c");

        awaitSpare(1);
        assertThat(configuration().commitQuorum()).isEqualTo(2);
    }

    @Test
    void shouldFollowTheSettingThroughRollingRestarts() throws Exception {
        cluster.settings = builder -> builder.spare(0);
        get(cluster.startInSync("a", "b", "c").get(0).log().submit(bytes("x")));
        assertThat(configuration().spare()).isZero();

        cluster.settings = builder -> {};
        restartAll();
        assertThat(configuration().spare()).as("the group is not new").isZero();

        cluster.settings = builder -> builder.spare(1);
        restartAll();
        awaitSpare(1);

        cluster.settings = builder -> builder.spare(0);
        restartAll();
        awaitSpare(0);
        assertThat(cluster.running.get("a").journal().commands).containsExactly("x");
    }

    @Test
    void shouldRefuseWhatCannotWork() {
        cluster.settings = builder -> builder.spare(2);
        assertThatThrownBy(() -> cluster.start("a")).hasMessageContaining("spare 2 is neither 0");
    }

    /** Returns the leader. The link between it and c stays silent. */
    private Running threeOfWhichCHasMissedCommands() throws Exception {
        cluster.onDisk = directory;
        cluster.settings =
                builder -> builder.storage(SMALL).failureTimeout(NEVER).heartbeat(Duration.ofMillis(50));
        Running a = cluster.startInSync("a", "b", "c").get(0);
        awaitSpare(1);
        cluster.network.cutSilently(NodeId.of("a"), NodeId.of("c"));
        for (String command : MISSED) {
            get(a.log().submit(bytes(command)));
        }
        assertThat(cluster.running.get("c").journal().commands).isEmpty();
        return a;
    }

    /** Nothing changes in the store meanwhile. */
    private void crashAll() {
        cluster.store.reachable(false);
        List.of("c", "a", "b").forEach(cluster::crash);
        cluster.store.reachable(true);
        cluster.network.heal();
        assertThat(configuration().inSync()).hasSize(3);
    }

    private void restartAll() throws Exception {
        for (String id : List.of("c", "b", "a")) {
            cluster.running.remove(id).node().close();
            cluster.startInSync(id);
        }
    }

    private CommittedPosition awaitNote() throws Exception {
        long committed = cluster.running.get("a").log().status().commitIndex();
        try (ConfigurationStore store = cluster.store.connect()) {
            Await.until("the leader notes its position", () -> CommittedPosition.read(store, GROUP)
                    .join()
                    .filter(note -> note.index() >= committed)
                    .isPresent());
            return get(CommittedPosition.read(store, GROUP)).orElseThrow();
        }
    }

    private void awaitSpare(int replicas) throws InterruptedException {
        Await.until("spare is " + replicas + " on all nodes", () -> cluster.running.values().stream()
                .map(one -> one.log().status().configuration())
                .allMatch(known -> known != null
                        && known.spare() == replicas
                        && known.inSync().size() == 3));
    }

    private Configuration configuration() {
        return cluster.store.configuration(GROUP).orElseThrow();
    }

    private ForcedRecovery recovery(ConfigurationStore store, String node, List<Path> others) throws Exception {
        return ForcedRecovery.plan(groupDirectory(node), store, false, others, List.of(), LONG);
    }

    private Path groupDirectory(String node) {
        return directory.resolve(node).resolve(GROUP.value());
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
