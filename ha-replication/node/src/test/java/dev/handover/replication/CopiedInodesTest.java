package dev.handover.replication;

import static dev.handover.replication.CopiedDirectoryTest.below;
import static dev.handover.replication.CopiedDirectoryTest.copy;
import static dev.handover.replication.CopiedDirectoryTest.delete;
import static dev.handover.replication.CopiedDirectoryTest.faultOf;
import static dev.handover.replication.CopiedDirectoryTest.submit;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.OfflineLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Copies of a data directory that only the inodes of the operating system give away. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a copy is recognised by its inodes")
class CopiedInodesTest {

    @TempDir
    Path directory;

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

    /** As {@code cp -r} makes it: each file is from another moment. */
    @Test
    void shouldBlameTheCopyAndNotTheDiskWhenItsFilesDoNotFitTogether() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        submit(both.get(0), 0, 5);
        copy(directory.resolve("b"), directory.resolve("copy"));
        for (int i = 0; i < 20; i++) { // until the log has gone on in another segment
            both.get(0).log().submit(new byte[100_000]).get(20, TimeUnit.SECONDS);
        }
        cluster.running.remove("b").node().close();
        Path log = directory.resolve("b/g/log");
        for (Path segment : below(log)) {
            if (segment.toString().endsWith(".segment")) {
                Files.copy(
                        segment,
                        directory.resolve("copy/g/log").resolve(segment.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Files.delete(below(directory.resolve("copy/g/log")).stream()
                .filter(path -> path.toString().endsWith(".segment"))
                .findFirst()
                .orElseThrow()); // and one was deleted before it could be copied
        delete(directory.resolve("b"));
        Files.move(directory.resolve("copy"), directory.resolve("b"));
        assertThatThrownBy(() -> OfflineLog.readDespiteDamage(directory.resolve("b/g")))
                .hasMessageContaining("It was copied while its node was running");
        Running b = cluster.start("b");
        Await.until("the copy is found", () -> !damage(b).isEmpty());
        assertThat(damage(b))
                .singleElement()
                .asString()
                .contains("this data directory was copied while its node was running", "To copy a data directory, stop")
                .doesNotContain("disk");
        b.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
    }

    private static List<String> damage(Running node) {
        return node.events().stream()
                .filter(HaEvent.Storage.class::isInstance)
                .map(HaEvent.Storage.class::cast)
                .filter(event -> event.finding() == HaEvent.StorageFinding.LOG_DAMAGED)
                .map(HaEvent.Storage::detail)
                .toList();
    }

    @Test
    void shouldNameTheOthersThatAreInSyncAndFollowThemWithoutTheCopy() throws Exception {
        List<Running> both = cluster.startInSync("a", "b");
        submit(both.get(0), 0, 5);
        copy(directory.resolve("b"), directory.resolve("copy"));
        submit(both.get(0), 5, 10);
        cluster.store.reachable(false); // so that neither removes the other
        cluster.crash("a");
        cluster.crash("b");
        cluster.store.reachable(true);
        delete(directory.resolve("b"));
        copy(directory.resolve("copy"), directory.resolve("b"));
        assertThat(faultOf(cluster, "b"))
                .contains("rolled back or copied", "When another node leads the group", "in sync: [a]");
        cluster.start("a").log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        Await.until(
                "a leads alone",
                () -> cluster.store.configuration(GROUP).orElseThrow().inSync().size() == 1);
        Running b = cluster.start("b"); // a copy of a replica that is not in sync lacks nothing that it is asked for
        b.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(b.log().query(bytes("")).get(20, TimeUnit.SECONDS))).isEqualTo("10");
        cluster.crash("b");
        cluster.crash("a");
        Running again = cluster.start("b");
        cluster.start("a");
        again.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        assertThat(text(again.log().query(bytes("")).get(20, TimeUnit.SECONDS))).isEqualTo("10");
    }
}
