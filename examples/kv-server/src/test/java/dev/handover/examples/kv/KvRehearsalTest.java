package dev.handover.examples.kv;

import static dev.handover.examples.kv.LocalServer.address;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code --rehearse yes}, as a process beside a server that archives its group. */
@Timeout(180)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class KvRehearsalTest {

    @TempDir
    Path directory;

    @TempDir
    Path archive;

    private EmbeddedZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    private List<String> options(String id, Path store, String... more) {
        List<String> all = LocalServer.options(id, directory.resolve("data-" + id), zooKeeper.connectString(), more);
        all.addAll(List.of("--archive", "file:" + store));
        return all;
    }

    /** Gives the exit code. */
    private int rehearse(Path log) {
        return Program.java(KvMain.class, "-Dlogback.configurationFile=logback.xml") // writes to stderr
                .with(options("b", archive, "--rehearse", "yes"))
                .errorsTo(log)
                .run()
                .exitCode();
    }

    private boolean isArchived() throws IOException {
        try (Stream<Path> objects = Files.walk(archive)) {
            return objects.anyMatch(path -> path.toString().contains("/log/") && Files.isRegularFile(path));
        }
    }

    @Test
    void shouldRestoreTheArchivedGroupWithoutJoiningIt() throws Exception {
        Path log = directory.resolve("rehearsal.log");
        try (KvServer server = new KvServer(Options.parse(options("a", archive)))) {
            server.start();
            server.awaitServing();
            try (RawClient client = new RawClient(address(server, "resp"))) {
                client.timeout(60_000);
                assertThat(client.call("SET", "greeting", "hello")).isEqualTo("+OK");
            }
            Await.despiteExceptions("something is archived", this::isArchived);
            assertThat(rehearse(log)).as("see %s", log).isZero();
            assertThat(directory.resolve("data-b")).doesNotExist();
        }
    }

    @Test
    void shouldFailWhenNothingIsArchived() throws Exception {
        Path log = directory.resolve("rehearsal.log");
        Path other = Files.createDirectory(directory.resolve("other"));
        try (KvServer server = new KvServer(Options.parse(options("a", other)))) {
            server.start();
            server.awaitServing();
            assertThat(rehearse(log)).isEqualTo(1);
            assertThat(Files.readString(log)).contains("the archive has nothing of group kv");
        }
    }
}
