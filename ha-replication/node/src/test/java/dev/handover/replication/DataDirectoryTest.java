package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code start()} says of a data directory that cannot hold logs. */
@Timeout(60)
class DataDirectoryTest {
    /** Drops the capability with which root writes everywhere. Another user might be unable to read the class path. */
    private static final List<String> WITHOUT_ROOTS_ACCESS =
            List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override");

    @TempDir
    Path directory;

    private final InMemoryConfigurationStore store = new InMemoryConfigurationStore();
    private final InMemoryNetwork network = new InMemoryNetwork();

    @AfterEach
    void close() {
        store.close();
        network.close();
    }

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
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creating a symbolic link needs a privilege")
    void shouldNameALinkThatLeadsNowhere() throws Exception {
        Path link =
                Files.createSymbolicLink(directory.resolve("link"), directory.resolve("volume-that-is-not-mounted"));
        refuses(link, link.toString(), "cannot be created");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void shouldKeepOtherUsersOutOfANewDirectory() throws Exception {
        Path data = directory.resolve("data");
        try (HaNode node = start("a", data)) {
            node.join(GroupId.of("orders"), command -> new byte[0]);
        }

        assertThat(mode(data)).endsWith("0");
        assertThat(mode(data.resolve("orders"))).endsWith("0");
    }

    /** As on a volume with {@code fsGroup}, which an earlier release has used. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void shouldCloseOnlyItsOwnPartsOfAnExistingDirectory() throws Exception {
        try (HaNode node = start("a", directory)) {
            node.join(GroupId.of("orders"), command -> new byte[0]);
        }
        Path foreign = Files.createDirectory(directory.resolve("uploads"));
        for (Path open : List.of(directory, foreign, directory.resolve("orders"))) {
            Files.setAttribute(open, "unix:mode", 02775);
        }

        start("a", directory).close();

        assertThat(mode(directory.resolve("orders"))).isEqualTo("2770");
        assertThat(List.of(mode(directory), mode(foreign))).containsOnly("2775");
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 07777);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldNameTheUserWhoMayNotWrite() throws Exception {
        Path locked = Files.createDirectory(
                directory.resolve("locked"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));
        Program.java(InLockedDirectory.class)
                .with(locked.toString())
                .under(Files.isWritable(locked) ? WITHOUT_ROOTS_ACCESS : List.of())
                .succeed();
    }

    /** Checks the messages in a process to which the permissions of the directory apply. */
    static final class InLockedDirectory {
        private InLockedDirectory() {}

        public static void main(String[] arguments) {
            Path locked = Path.of(arguments[0]);
            DataDirectoryTest test = new DataDirectoryTest();
            try {
                test.refuses(locked, "no file can be created in it", "Give user " + System.getProperty("user.name"));
                test.refuses(locked.resolve("data"), "it cannot be created", "Give user ");
            } finally {
                test.close();
            }
        }
    }

    @Test
    void shouldCreateItWithItsParentsAndLeaveNothingButLogs() throws Exception {
        Charset ofNames = Charset.forName(System.getProperty("sun.jnu.encoding")); // ASCII with LC_ALL=C
        String letter = ofNames.newEncoder().canEncode('\u00e4') ? "\u00e4" : "a";
        Path data = directory.resolve("with spaces/" + letter + " # %20");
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
