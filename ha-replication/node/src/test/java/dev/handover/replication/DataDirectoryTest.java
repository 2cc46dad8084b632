package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code start()} says of a data directory that cannot hold logs. */
@Timeout(60)
class DataDirectoryTest {
    @TempDir
    Path directory;

    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore();
    private final InMemoryNetwork network = new InMemoryNetwork();

    private HaNode start(String id, Path data) {
        return HaNode.builder(NodeId.of(id))
                .configurationStore(store.connect())
                .transport(network.transport())
                .dataDirectory(data)
                .start();
    }

    private void refuses(Path data, String... message) {
        assertThatThrownBy(() -> start("a", data).close())
                .isInstanceOf(UncheckedIOException.class)
                .message()
                .contains("node a cannot start with this data directory", "choose another directory")
                .contains(message);
    }

    @Test
    void shouldNameTheFileThatIsInItsPlace() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        refuses(file, file + " is a file, not a directory");
        refuses(file.resolve("data/a"), file + " is a file, not a directory");
    }

    @Test
    void shouldNameALinkThatLeadsNowhere() throws Exception {
        Path link =
                Files.createSymbolicLink(directory.resolve("link"), directory.resolve("volume-that-is-not-mounted"));
        refuses(link, link.toString(), "cannot be created");
    }

    @Test
    void shouldNameTheUserWhoMayNotWrite() throws Exception {
        Path locked = Files.createDirectory(
                directory.resolve("locked"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));
        assumeFalse(Files.isWritable(locked), "root may write everywhere");
        refuses(locked, "no file can be created in it", "Give user " + System.getProperty("user.name"));
        refuses(locked.resolve("data"), "it cannot be created", "Give user ");
    }

    @Test
    void shouldCreateItWithItsParentsAndLeaveNothingButLogs() throws Exception {
        Path data = directory.resolve("with spaces/\u00e4 # %20");
        try (HaNode node = start("a", data)) {
            assertThat(names(data)).isEmpty();
            node.join(GroupId.of("g"), new TestCluster.Journal())
                    .submit(new byte[1])
                    .get(20, TimeUnit.SECONDS);
            try (HaNode other = start("b", data)) { // in the same process, for another group
                other.join(GroupId.of("h"), new TestCluster.Journal());
            }
            assertThat(names(data)).contains("g", "h");
        }
    }

    private static String names(Path data) throws IOException {
        try (Stream<Path> all = Files.list(data)) {
            return String.join(
                    " ", all.map(path -> path.getFileName().toString()).sorted().toList());
        }
    }
}
