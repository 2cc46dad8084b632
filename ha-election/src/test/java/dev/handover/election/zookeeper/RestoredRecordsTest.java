package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.VersionedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records while ZooKeeper returns to a backup. */
@Tag(Tier.SYSTEM)
@Timeout(180)
class RestoredRecordsTest {
    /** More than one transaction writes back. */
    private static final int RUNS = 1100;

    @TempDir
    Path directory;

    private final int port = FreePort.next();
    private EmbeddedZooKeeper server;

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldWriteBackWhatWasLostButNotWhatWasDeleted() throws Exception {
        start("data");
        try (ZooKeeperConfigurationStore writer = connect();
                ZooKeeperConfigurationStore watcher = connect()) {
            List<Integer> watched = new CopyOnWriteArrayList<>();
            watcher.records().watch("live", found -> found.ifPresent(record -> watched.add(record.version())));
            for (String name : List.of("live", "runs", "deleted")) {
                Await.get(write(writer, name, 0));
            }
            Await.get(watcher.records().delete("deleted", 0));
            backUp();
            IntStream.rangeClosed(1, RUNS)
                    .mapToObj(run -> write(writer, "runs", run))
                    .toList()
                    .forEach(CompletableFuture::join);
            Await.get(write(writer, "live", 1));
            Await.get(write(writer, "new", 0));
            Await.get(write(writer, "new", 1));
            Await.until("the change is seen", () -> watched.contains(1));

            server.close();
            start("backup");

            assertThat(Await.get(writer.records().read("runs"))).contains(value(RUNS));
            try (ZooKeeperConfigurationStore fresh = connect()) {
                for (String name : List.of("live", "new")) {
                    Await.until(
                            name + " is back",
                            () -> fresh.records().read(name).join().equals(Optional.of(value(1))));
                }
                assertThat(Await.get(writer.records().read("deleted"))).isEmpty();
                Await.get(write(fresh, "live", 2));
            }
            Await.until("the watch continues", () -> watched.contains(2));
            assertThat(watched).isSorted();
        }
    }

    private static VersionedRecord value(int version) {
        return new VersionedRecord(("value " + version).getBytes(StandardCharsets.UTF_8), version);
    }

    private static CompletableFuture<RecordOutcome> write(ZooKeeperConfigurationStore store, String name, int version) {
        return store.records().compareAndSet(name, version - 1, value(version).content());
    }

    private ZooKeeperConfigurationStore connect() {
        return ZooKeeperConfigurationStore.builder("127.0.0.1:" + port)
                .operationTimeout(Await.LIMIT)
                .build();
    }

    private void start(String data) throws Exception {
        server = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve(data))
                .clientAddress("127.0.0.1", port)
                .start();
        server.awaitServing(Await.LIMIT);
    }

    /** The server is idle, and has synced its log. */
    private void backUp() throws IOException {
        Path data = directory.resolve("data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("backup").resolve(data.relativize(file)));
            }
        }
    }
}
