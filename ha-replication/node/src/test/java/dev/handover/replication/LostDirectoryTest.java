package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ReplicaFaultedException;
import dev.handover.Role;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Data directories that vanish between two runs, while the configuration store stays. */
@Simulated
@Timeout(120)
class LostDirectoryTest {
    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void onDisk() {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(
                StorageOptions.defaults().withSegmentBytes(1 << 16).withReserveBytes(0));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path); // the log makes and removes files meanwhile
            }
        }
    }

    static String faultOf(Running node) throws InterruptedException {
        Await.until("the replica stops itself", () -> node.log().status().role() == Role.FAULTED);
        return String.valueOf(node.log().status().fault());
    }

    @Test
    void shouldSayAtOnceThatTheOnlyCopyIsGone() throws Exception {
        cluster.startInSync("a").get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.running.remove("a").node().close();
        delete(directory.resolve("a"));
        for (int start = 0; start < 2; start++) { // however often it is tried
            Running a = cluster.start("a");
            assertThatThrownBy(() -> a.log().awaitInSync(Duration.ofMinutes(1)).get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(ReplicaFaultedException.class)
                    .hasMessageContaining("The only copy of group g is the one of node a")
                    .hasMessageContaining(directory.resolve("a/g") + " holds a new, empty log")
                    .hasMessageContaining("Start node a with the directory that has the data")
                    .hasMessageContaining("--begin-empty");
            cluster.running.remove("a").node().close();
        }
        cluster.store.forget(GROUP); // the remedy
        Running a = cluster.startInSync("a").get(0);
        assertThat(text(a.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))).isEqualTo("1");
    }

    /** As after a restore that was written into another directory than the one with which its node was started. */
    @Test
    void shouldNameTheNodeThatHasTheOnlyCopyAndContinueWhenItLeads() throws Exception {
        cluster.startInSync("a").get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.running.remove("a").node().close();
        Path right = directory.resolve("restored");
        Files.move(directory.resolve("a"), right);
        Running wrong = cluster.start("a");
        Running b = cluster.start("b");
        assertThat(faultOf(wrong))
                .contains("Start node a with the directory", "'ha-admin recover a=")
                .contains("Only if no such directory is left", "gives up everything that the group has stored");
        String why = Await.value(
                "b has seen a",
                () -> Await.get(b.log()
                        .awaitInSync(Duration.ofMillis(200))
                        .handle((status, failure) -> String.valueOf(failure))),
                failure -> failure.contains("The only copy"));
        assertThat(why)
                .contains("The only copy of group g is the one of node a", "Start node a with the directory")
                .contains("This node waits, and continues by itself");
        cluster.running.remove("a").node().close();
        delete(directory.resolve("a"));
        Files.move(right, directory.resolve("a"));
        Running a = cluster.startInSync("a").get(0);
        b.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(a.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))).isEqualTo("2");
    }

    @Test
    void shouldSayAtOnceThatAllCopiesAreGone() throws Exception {
        cluster.startInSync("a", "b", "c").get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.store.reachable(false); // all stay in sync
        for (String id : List.of("a", "b", "c")) {
            cluster.crash(id);
            delete(directory.resolve(id));
        }
        cluster.store.reachable(true);
        List<Running> all = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
        for (Running one : all) {
            assertThat(faultOf(one))
                    .contains("All copies of group g that were in sync", "and restart this node")
                    .contains("--begin-empty");
        }
    }

    @Test
    void shouldWaitForACopyThatMayComeBack() throws Exception {
        cluster.startInSync("a", "b").get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        cluster.store.reachable(false); // both stay in sync
        cluster.crash("a");
        cluster.crash("b");
        cluster.store.reachable(true);
        delete(directory.resolve("a"));
        Running a = cluster.start("a");
        Running b = cluster.start("b");
        b.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        a.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(a.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))).isEqualTo("2");
    }
}
