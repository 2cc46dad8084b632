package dev.handover.replication;

import static dev.handover.replication.DirectoryFaultsTest.STORAGE;
import static dev.handover.replication.DirectoryFaultsTest.submit;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.storage.internal.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The lock of the operating system keeps two processes from using one data directory. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class DirectoryLockTest {

    @TempDir
    Path directory;

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldKeepASecondProcessOutAndBeKeptOutByAFirst() throws Exception {
        cluster.onDisk = directory;
        cluster.settings = builder -> builder.storage(STORAGE);
        submit(cluster.startInSync("a", "b").get(0), 100);
        try (Child second = start("a")) {
            assertThat(second.nextLine())
                    .contains("data directory " + directory.toRealPath().resolve("a/g") + " is in use by process "
                            + ProcessHandle.current().pid()
                            + "; stop it, or give this one a data directory of its own");
            second.awaitExit();
        }
        submit(cluster.running.get("a"), 1); // as if nothing had been
        cluster.running.remove("b").node().close();
        try (Child first = start("b")) {
            assertThat(first.nextLine()).isEqualTo("open");
            assertThatThrownBy(() -> cluster.start("b"))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("node b cannot start with this data directory: ")
                    .hasMessageContaining("is in use by process " + first.pid() + "; stop it");
        }
        cluster.start("b").log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
    }

    private Child start(String node) {
        return Program.java(Opener.class)
                .with(directory.resolve(node).resolve("g").toString(), node)
                .errorsTo(directory.resolve("opener.log"))
                .start();
    }

    /** Opens a log and holds it until its input ends, a minute at most; or says why it cannot. */
    static final class Opener {
        private Opener() {}

        public static void main(String[] arguments) throws Exception {
            try (SegmentedLog log = SegmentedLog.open(Path.of(arguments[0]), GROUP, NodeId.of(arguments[1]), STORAGE)) {
                System.out.println(log.damage().orElse("open"));
                int end = System.in.read();
                assertThat(end).isEqualTo(-1);
            } catch (IOException e) {
                System.out.println(e.getMessage());
            }
        }
    }
}
