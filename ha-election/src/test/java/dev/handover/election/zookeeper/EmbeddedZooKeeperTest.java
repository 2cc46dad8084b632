package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.GROUP;
import static dev.handover.election.zookeeper.Samples.configuration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.coordination.CasOutcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.util.ServiceUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class EmbeddedZooKeeperTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void shouldStopCompletelyAndStartAgainOnTheSameDirectoryAndPort() throws Exception {
        int port = 0;
        for (int round = 0; round < 3; round++) {
            try (EmbeddedZooKeeper server = EmbeddedZooKeeper.builder()
                    .dataDirectory(directory)
                    .clientAddress("127.0.0.1", port)
                    .start()) {
                server.awaitServing(LIMIT);
                port = server.clientPort();
                assertThat(server.connectString()).isEqualTo("127.0.0.1:" + port);
                try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(server.connectString())) {
                    CasOutcome outcome = Await.get(store.compareAndSet(
                            GROUP, round == 0 ? NOT_EXISTING : round - 1, configuration(round + 1, A)));
                    assertThat(outcome).isInstanceOf(CasOutcome.Applied.class);
                }
                stop(server);
                stop(server);
                assertThat(server.termination()).isCompleted();
                assertThat(server.isServing()).isFalse();
                assertThat(threadsOfServers()).isEmpty();
                assertThatThrownBy(() -> dial(server.clientPort())).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void shouldKeepOtherUsersOutOfTheDataOfAnEarlierRelease() throws Exception {
        Path data = Files.createDirectory(directory.resolve("version-2"));
        Files.setAttribute(data, "unix:mode", 0755);
        Files.setAttribute(directory, "unix:mode", 0755);

        try (EmbeddedZooKeeper server =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            server.awaitServing(LIMIT);
        }

        assertThat(data).isNotEmptyDirectory();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        assertThat(Files.getPosixFilePermissions(directory))
                .as("it may be the root of a volume")
                .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void shouldRunTwoServersInOneJvmButNotOnOneDirectory() throws Exception {
        try (EmbeddedZooKeeper one = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("1"))
                        .start();
                EmbeddedZooKeeper two = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("2"))
                        .start()) {
            one.awaitServing(LIMIT);
            two.awaitServing(LIMIT);
            assertThatThrownBy(() -> EmbeddedZooKeeper.builder()
                            .dataDirectory(directory.resolve("1"))
                            .start())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(directory.resolve("1").toString());
            assertThatThrownBy(() -> EmbeddedZooKeeper.builder()
                            .dataDirectory(directory.resolve("3"))
                            .clientAddress("127.0.0.1", one.clientPort())
                            .start())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(String.valueOf(one.clientPort()));
            stop(one);
            try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(two.connectString())) {
                assertThat(Await.get(store.read(GROUP))).isEmpty();
            }
        }
        assertThat(threadsOfServers()).isEmpty();
    }

    @Test
    void shouldLeaveToTheApplicationWhatItDoesWithThreadsThatDie() throws Exception {
        try (EmbeddedZooKeeper server =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            server.awaitServing(LIMIT);
            Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
            assertThat(handler == null ? "" : handler.getClass().getName()).doesNotContain("zookeeper");
        }
    }

    @Test
    void shouldTellInsteadOfEndingTheJvm() throws Exception {
        try (EmbeddedZooKeeper victim = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("1"))
                        .start();
                EmbeddedZooKeeper other = EmbeddedZooKeeper.builder()
                        .dataDirectory(directory.resolve("2"))
                        .start()) {
            victim.awaitServing(LIMIT);
            other.awaitServing(LIMIT);
            Thread exiting = new Thread(victim.threadGroup(), () -> ServiceUtils.requestSystemExit(10));
            exiting.start();
            assertThatThrownBy(() -> Await.get(victim.termination()))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("exit code 10");
            assertThatThrownBy(() -> dial(victim.clientPort())).isInstanceOf(IOException.class);
            assertThat(other.isServing()).isTrue();
            ServiceUtils.requestSystemExit(11); // from a thread of nobody: this test goes on
            assertThat(other.isServing()).isTrue();
        }
    }

    @Test
    void shouldTellWhenAThreadThatItNeedsHasDied() throws Exception {
        try (EmbeddedZooKeeper victim =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            victim.awaitServing(LIMIT);
            threadsOfServers().stream()
                    .filter(thread -> thread.getName().startsWith("SyncThread"))
                    .findFirst()
                    .orElseThrow()
                    .interrupt(); // it writes the log, and takes an interrupt as badly as a full disk
            assertThatThrownBy(() -> Await.get(victim.termination()))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("a thread of the server has failed")
                    .hasMessageContaining(directory.toString());
            assertThat(victim.isServing()).isFalse();
        }
        try (EmbeddedZooKeeper again =
                EmbeddedZooKeeper.builder().dataDirectory(directory).start()) {
            again.awaitServing(LIMIT);
        }
    }

    @Test
    void shouldRefuseBadOptions() throws Exception {
        assertThatThrownBy(() -> EmbeddedZooKeeper.builder().start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("dataDirectory");
        assertThatThrownBy(() -> EmbeddedZooKeeper.builder()
                        .dataDirectory(directory)
                        .tickTime(Duration.ZERO)
                        .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("PT0S");
    }

    /** Where the compiler would warn of a close within try-with-resources: closing twice is what is tested. */
    private static void stop(EmbeddedZooKeeper server) {
        server.close();
    }

    private static void dial(int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), 1000);
        }
    }

    private static List<Thread> threadsOfServers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getThreadGroup() != null
                        && thread.getThreadGroup().getName().startsWith("embedded-zookeeper-"))
                .toList();
    }
}
