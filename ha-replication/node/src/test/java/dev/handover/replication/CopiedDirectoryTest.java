package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Role;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Data directories that are older than what their replica has acknowledged, though all that is in them verifies. */
@Simulated
@Timeout(120)
class CopiedDirectoryTest {
    private final Path directory = SimulatedTests.directory();
    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void onDisk() {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(
                StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static List<Path> below(Path from) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            return all.sorted().toList();
        }
    }

    static void delete(Path from) throws IOException {
        List<Path> all = below(from);
        for (int i = all.size() - 1; i >= 0; i--) {
            Files.delete(all.get(i));
        }
    }

    /** Copies what is there when nothing is written; what is written meanwhile is copied again. */
    static void copy(Path from, Path to) throws IOException {
        boolean same = false;
        while (!same) {
            if (Files.exists(to)) {
                delete(to);
            }
            for (Path path : below(from)) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
            same = below(from).size() == below(to).size();
            for (Path path : below(to)) {
                Path source = from.resolve(to.relativize(path));
                same &= Files.isDirectory(path)
                        || Files.exists(source) && Arrays.equals(Files.readAllBytes(path), Files.readAllBytes(source));
            }
        }
    }

    /** As a volume does that goes back: the files stay the same, with the bytes that they had. */
    private static void rollBack(Path volume, Path before) throws IOException {
        for (Path path :
                below(volume).stream().sorted(Comparator.reverseOrder()).toList()) {
            if (!Files.exists(before.resolve(volume.relativize(path)))) {
                Files.delete(path);
            }
        }
        for (Path path : below(before)) {
            Path target = volume.resolve(before.relativize(path));
            if (!Files.exists(target)) {
                Files.copy(path, target);
            } else if (Files.isRegularFile(path)) {
                Files.write(target, Files.readAllBytes(path), StandardOpenOption.TRUNCATE_EXISTING);
            }
        }
    }

    static void submit(Running node, int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            node.log().submit(bytes("c" + i)).get(20, TimeUnit.SECONDS);
        }
    }

    static String faultOf(TestCluster cluster, String id) throws InterruptedException {
        Running node = cluster.start(id);
        Await.until("the replica stops itself", () -> node.log().status().role() == Role.FAULTED);
        String fault = String.valueOf(node.log().status().fault());
        cluster.running.remove(id).node().close();
        return fault;
    }

    private void awaitNoteOf(long index) throws Exception {
        try (ConfigurationStore store = cluster.store.connect()) {
            Await.until("the store knows that " + index + " is committed", () -> CommittedPosition.read(store, GROUP)
                    .join()
                    .filter(noted -> noted.index() >= index
                            && noted.address().matches(".+:[0-9]+")) // where a restore looks for the leader
                    .isPresent());
        }
    }

    @Test
    void shouldRefuseACopyThatWasMadeWhileTheNodeWasRunning() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        submit(a, 0, 5);
        copy(directory.resolve("a"), directory.resolve("copy"));
        submit(a, 5, 10);
        cluster.crash("a");
        delete(directory.resolve("a"));
        copy(directory.resolve("copy"), directory.resolve("a"));
        for (int start = 0; start < 3; start++) {
            assertThat(faultOf(cluster, "a"))
                    .as("start " + start)
                    .contains("The data directory was rolled back or copied: ", "Keep the data directory")
                    .contains("Put the original directory back");
        }
    }

    @Test
    void shouldRefuseAVolumeThatWasRolledBackToAMomentSinceTheLastStart() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        submit(a, 0, 5);
        copy(directory.resolve("a"), directory.resolve("before"));
        long last = a.log().status().lastIndex();
        submit(a, 5, 10);
        awaitNoteOf(a.log().status().commitIndex());
        cluster.crash("a");
        rollBack(directory.resolve("a"), directory.resolve("before"));
        for (int start = 0; start < 3; start++) {
            assertThat(faultOf(cluster, "a"))
                    .as("start " + start)
                    .contains("it ends at entry " + last + ", and entry " + (last + 10) + " of epoch 1 was committed");
        }
    }

    @Test
    void shouldKnowWhatTheLastCopyHadCommittedWhenItStopsInOrder() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        submit(a, 0, 5);
        copy(directory.resolve("a"), directory.resolve("before"));
        awaitNoteOf(a.log().status().commitIndex());
        submit(a, 5, 6); // less than a second after the last note
        cluster.running.remove("a").node().close();
        rollBack(directory.resolve("a"), directory.resolve("before"));
        assertThat(faultOf(cluster, "a")).contains("rolled back or copied");
    }

    @Test
    void shouldAcceptACopyThatWasMadeAfterAnOrderlyEnd() throws Exception {
        submit(cluster.startInSync("a").get(0), 0, 5);
        cluster.running.remove("a").node().close();
        copy(directory.resolve("a"), directory.resolve("copy"));
        delete(directory.resolve("a"));
        copy(directory.resolve("copy"), directory.resolve("a"));
        Running a = cluster.startInSync("a").get(0);
        assertThat(text(a.log().query(bytes("")).get(20, TimeUnit.SECONDS))).isEqualTo("5");
    }

    @Test
    void shouldAcceptTheDirectoryItselfAfterEachCrash() throws Exception {
        for (int round = 0; round < 4; round++) {
            Running a = cluster.startInSync("a").get(0);
            submit(a, 5 * round, 5 * round + 5);
            if (round % 2 == 0) {
                awaitNoteOf(a.log().status().commitIndex());
            }
            cluster.crash("a");
        }
        Running a = cluster.startInSync("a").get(0);
        assertThat(text(a.log().query(bytes("")).get(20, TimeUnit.SECONDS))).isEqualTo("20");
    }
}
