package dev.handover.replication;

import static dev.handover.replication.LostDirectoryTest.delete;
import static dev.handover.replication.LostDirectoryTest.faultOf;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.ReplicaFaultedException;
import dev.handover.Tier;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Data directories that vanish under a running node, while the operating system keeps its files open. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "deletes or renames a directory with open files")
class VanishingDirectoryTest {

    @TempDir
    Path directory;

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

    private interface Harm {
        void to(Path data) throws IOException;
    }

    private void shouldStop(Harm harm, String what) throws Exception {
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        harm.to(directory.resolve("a"));
        assertThat(faultOf(a))
                .contains("The data directory was deleted, moved or replaced", what, "a/g/", "put it back and restart")
                .contains(
                        "no other replica is known to be in sync",
                        "/proc/" + ProcessHandle.current().pid() + "/fd")
                .doesNotContain("empty");
        assertThatThrownBy(() -> a.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(ReplicaFaultedException.class);
    }

    @Test
    void shouldStopWhenItsDirectoryIsDeleted() throws Exception {
        shouldStop(LostDirectoryTest::delete, "does not exist any more");
    }

    @Test
    void shouldStopWhenItsDirectoryIsRenamedAndServeAgainWhenThatIsPutBack() throws Exception {
        Path away = directory.resolve("away");
        shouldStop(data -> Files.move(data, away), "does not exist any more");
        cluster.running.remove("a").node().close();
        Files.move(away, directory.resolve("a"));
        Running again = cluster.startInSync("a").get(0);
        assertThat(text(again.log().submit(bytes("z")).get(20, TimeUnit.SECONDS)))
                .isEqualTo("2");
    }

    @Test
    void shouldStopWhenItsDirectoryIsReplacedByACopy() throws Exception {
        shouldStop(
                data -> {
                    Path away = directory.resolve("away");
                    Files.move(data, away);
                    try (Stream<Path> all = Files.walk(away)) {
                        for (Path path : all.toList()) {
                            Files.copy(path, data.resolve(away.relativize(path)));
                        }
                    }
                },
                "is another file now");
    }

    @Test
    void shouldStopWhenOnlyTheGroupsFilesAreDeleted() throws Exception {
        shouldStop(data -> Files.delete(data.resolve("g/lock")), "lock does not exist any more");
    }

    @Test
    void shouldLeaveTheGroupToTheOthersWhenTheLeadersDirectoryIsDeleted() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        Running b = both.get(1);
        both.get(0).log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
        delete(directory.resolve("a"));
        assertThat(faultOf(both.get(0))).contains("it is rebuilt from its peers (in sync: [b])");
        b.log().awaitLeader(LONG).get(20, TimeUnit.SECONDS);
        assertThat(text(b.log().submit(bytes("y")).get(20, TimeUnit.SECONDS))).isEqualTo("2");
        cluster.running.remove("a").node().close();
        Running again = cluster.start("a"); // the remedy
        again.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(again.log().submit(bytes("z")).get(20, TimeUnit.SECONDS)))
                .isEqualTo("3");
    }
}
