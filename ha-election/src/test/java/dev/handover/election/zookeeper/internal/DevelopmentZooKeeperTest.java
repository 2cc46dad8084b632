package dev.handover.election.zookeeper.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.election.zookeeper.ServerProcess;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The server in its own process, and instances of an application, which are processes as well. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class DevelopmentZooKeeperTest {
    private static final byte[] CONTENT = {1, 2, 3};

    @TempDir
    Path temporary;

    private Path directory;

    private Path directory() {
        directory = temporary.resolve("with space/zookeeper");
        return directory;
    }

    @AfterEach
    void stop() throws IOException {
        if (directory != null) {
            DevelopmentZooKeeper.stop(directory);
        }
    }

    @Test
    void shouldGiveAllInstancesOneServerThatOutlivesThem() throws Exception {
        Path data = directory();
        Program instance = Program.java(DevelopmentZooKeeperTest.class, ServerProcess.LOGGING)
                .with(data.toString())
                .withConflictingJvmOptions()
                .errorsTo(temporary.resolve("errors"));
        List<String> addresses;
        try (Child a = instance.start();
                Child b = instance.start();
                Child c = instance.start()) {
            addresses = List.of(a.nextLine(), b.nextLine(), c.nextLine());
            List.of(a, b, c).forEach(Child::kill); // close would also kill the server, which is a descendant
        }
        assertThat(addresses.get(0)).startsWith("127.0.0.1:");
        assertThat(addresses).containsOnly(addresses.get(0));
        write(addresses.get(0));
        interrupt(DevelopmentFiles.of(data).announced().pid());
        assertThat(DevelopmentZooKeeper.start(data)).isEqualTo(addresses.get(0));
        assertThat(read(addresses.get(0))).isEqualTo(CONTENT);
    }

    /** As Ctrl-C in the terminal where one of the instances runs. */
    private static void interrupt(long pid) {
        Program.of("sh", "-c", "kill -INT " + pid).succeed();
    }

    @Test
    void shouldKeepPortAndDataOverRestarts() throws Exception {
        Path data = directory();
        String address = DevelopmentZooKeeper.start(data);
        write(address);
        ProcessHandle server = process(data);
        server.destroyForcibly();
        server.onExit().get(20, TimeUnit.SECONDS);
        assertThat(DevelopmentZooKeeper.start(data)).isEqualTo(address);
        assertThat(read(address)).isEqualTo(CONTENT);

        DevelopmentZooKeeper.stop(data);
        DevelopmentZooKeeper.stop(data);
        try (ServerSocket other = new ServerSocket(port(address), 1, InetAddress.getByName("127.0.0.1"))) {
            String elsewhere = DevelopmentZooKeeper.start(data);
            assertThat(port(elsewhere)).isNotEqualTo(other.getLocalPort());
            assertThat(read(elsewhere)).isEqualTo(CONTENT);
        }
    }

    @Test
    void shouldEndWhenItsDirectoryIsDeleted() throws Exception {
        Path data = directory();
        DevelopmentZooKeeper.start(data);
        ProcessHandle server = process(data);
        Await.despiteExceptions("the directory is deleted, although the server may be writing", () -> {
            try (Stream<Path> files = Files.walk(data)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
            return !Files.exists(data);
        });
        server.onExit().get(20, TimeUnit.SECONDS);
    }

    @Test
    void shouldEndWithoutClients() throws Exception {
        Path data = directory();
        new DevelopmentServer(DevelopmentFiles.of(data), DevelopmentZooKeeper.address("0"), Duration.ofMillis(1)).run();
        assertThat(DevelopmentFiles.of(data).isServed()).isFalse();
    }

    @Test
    void shouldSayWhyItDoesNotStart() throws Exception {
        Path data = directory();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String port = String.valueOf(taken.getLocalPort());
            assertThat(failure(1, data.toString(), port)).contains(port, "in use");
        }
        assertThat(failure(2, data.toString(), "port")).contains("'port'", "usage");
        assertThat(failure(2, data.toString(), "70000")).contains("'70000'");
        assertThat(failure(2, "--port", "2181")).contains("'--port'");
        assertThat(failure(2, data.toString(), "0", "more")).contains("'more'");
        String address = DevelopmentZooKeeper.start(data);
        assertThat(failure(1, data.toString(), "0")).contains(address, data.toString());

        Path file = Files.createFile(temporary.resolve("file"));
        assertThatThrownBy(() -> DevelopmentZooKeeper.start(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void shouldTellWhatTheServerSaidWhenItEnds() throws Exception {
        Path data = directory();
        Files.createDirectories(data);
        try (EmbeddedZooKeeper other =
                EmbeddedZooKeeper.builder().dataDirectory(data).start()) {
            assertThatThrownBy(() -> DevelopmentZooKeeper.start(data))
                    .as("%s has the directory", other)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Another embedded ZooKeeper uses the data directory " + data);
        }
    }

    /** Returns what the program writes to stderr. */
    private String failure(int exitCode, String... arguments) throws IOException {
        Path errors = Files.createTempFile(temporary, "errors", "");
        Program.Result result = Program.java(DevelopmentZooKeeper.class, ServerProcess.LOGGING)
                .with(arguments)
                .env("LC_ALL", "C")
                .errorsTo(errors)
                .run();
        String said = Files.readString(errors);
        assertThat(result.exitCode()).as(said).isEqualTo(exitCode);
        return said;
    }

    private static ProcessHandle process(Path data) throws IOException {
        return ProcessHandle.of(DevelopmentFiles.of(data).announced().pid()).orElseThrow();
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    private static void write(String address) throws Exception {
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(address)) {
            RecordOutcome outcome = Await.get(store.records().compareAndSet("kept", RecordStore.NOT_EXISTING, CONTENT));
            assertThat(outcome).isInstanceOf(RecordOutcome.Applied.class);
        }
    }

    private static byte[] read(String address) throws Exception {
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(address)) {
            return Await.get(store.records().read("kept"))
                    .map(VersionedRecord::content)
                    .orElseThrow();
        }
    }

    /** An instance of an application: says what it connects to, and stays. */
    public static void main(String[] arguments) throws Exception {
        System.out.println(DevelopmentZooKeeper.start(Path.of(arguments[0])));
        Thread.sleep(TimeUnit.MINUTES.toMillis(2));
    }
}
