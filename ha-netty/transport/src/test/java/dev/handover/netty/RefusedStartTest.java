package dev.handover.netty;

import static dev.handover.netty.LoopbackNodes.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.replication.HaNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A start that is refused changes no file, and foreign files are no reason to refuse one. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class RefusedStartTest {
    /** Drops the capabilities with which root reads everything. */
    private static final List<String> WITHOUT_ROOTS_ACCESS = List.of(
            "setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-dac_override,-dac_read_search");

    @TempDir
    private Path directory;

    /** Returns the time of the last change and a hash of the content of each file. */
    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.toList()) {
                files.put(
                        file,
                        Files.isDirectory(file)
                                ? ""
                                : Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    private void assertRefused(HaNode.Builder builder, String message) throws IOException {
        Map<Path, String> before = files();
        assertThatThrownBy(() -> builder.start().close()).hasMessageContaining(message);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void shouldChangeNothing() throws Exception {
        try (LoopbackNodes nodes = new LoopbackNodes(directory)) {
            String voters = nodes.voters("a");
            assertThat(count(nodes.start("a", voters))).isEqualTo(1);
            assertThat(count(nodes.start("b", voters))).isEqualTo(2);
            nodes.stop("b");
            nodes.stop("a");
            Path ofVoter = directory.resolve("a");
            Path ofOther = directory.resolve("b");

            assertRefused(nodes.builder("x", "self").dataDirectory(ofVoter), "belongs to node a, not to node x");
            assertRefused(nodes.builder("b", voters).dataDirectory(ofVoter), "belongs to node a, not to node b");
            assertRefused(
                    nodes.builder("a", voters).dataDirectory(ofOther), "on node b, not of group orders on node a");
            assertRefused(nodes.builder("a", voters).maxCommandBytes(16 << 20), "maxCommandBytes");
            try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
                assertRefused(
                        nodes.builder("a", voters).transport(NettyTransport.listen("127.0.0.1", taken.getLocalPort())),
                        "cannot listen");
            }

            nodes.start("a", voters);
            assertThat(count(nodes.start("b", voters))).isEqualTo(3);
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldStartBesideDirectoriesThatItCannotRead() throws Exception {
        for (String name : List.of("a/lost+found", "a/backup", "a/orders/lost+found", "a/_voter/lost+found")) {
            Files.setPosixFilePermissions(Files.createDirectories(directory.resolve(name)), Set.of());
        }
        Program.java(AsOrdinaryUser.class)
                .with(directory.toString())
                .under(Files.isReadable(directory.resolve("a/backup")) ? WITHOUT_ROOTS_ACCESS : List.of())
                .succeed();
    }

    /** Starts a node twice in a process to which the permissions apply. */
    static final class AsOrdinaryUser {
        private AsOrdinaryUser() {}

        public static void main(String[] arguments) throws Exception {
            assertThat(Files.isReadable(Path.of(arguments[0], "a/backup"))).isFalse();
            try (LoopbackNodes nodes = new LoopbackNodes(Path.of(arguments[0]))) {
                assertThat(count(nodes.start("a", "self"))).isEqualTo(1);
                nodes.stop("a");
                assertThat(count(nodes.start("a", "self"))).isEqualTo(2);
            }
        }
    }
}
