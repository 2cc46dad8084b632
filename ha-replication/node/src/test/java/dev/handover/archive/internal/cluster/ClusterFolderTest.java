package dev.handover.archive.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStores;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFolderTest {
    private static final ClusterHistory SHOP =
            ClusterHistory.first(new UUID(1, 1), "shop", Instant.EPOCH, DatabaseIdentity.UNKNOWN);

    @TempDir
    Path directory;

    /** Stores a backup on each of these days, as one process. */
    private void runProcess(int... days) throws IOException {
        Set<ArchiveName> own = new HashSet<>();
        var records = new TreeMap<>(Map.of(ClusterHistory.RECORD, new ClusterBackup.Value(0, SHOP.encode())));
        try (ArchiveStore archive = ArchiveStores.open("file:" + directory)) {
            ClusterFolder folder = new ClusterFolder(archive, ArchiveKeys.none());
            for (int day : days) {
                ClusterBackup backup = ClusterBackup.of(Instant.EPOCH.plus(Duration.ofDays(day)), records);
                folder.store(backup, Environment.SYSTEM, NodeId.of("a"), Duration.ofDays(30), own);
            }
            folder.mark(SHOP.id(), SHOP.id());
        }
    }

    private List<Path> copies() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("_cluster/records"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Test
    void shouldKeepTheLastCopyOfAProcessForTheRetentionAfterItWasReplaced() throws IOException {
        runProcess(1, 2, 3);
        assertThat(copies()).hasSize(2);
        Path last = copies().get(1);

        runProcess(100, 101, 102, 130);
        assertThat(copies()).hasSize(3).contains(last);

        runProcess(200, 201);
        assertThat(copies()).doesNotContain(last);
    }

    @Test
    void shouldNotLetOlderCopiesHideAMissingOne() throws IOException {
        runProcess(1);
        runProcess(2, 3, 4);
        try (ArchiveStore archive = ArchiveStores.open("file:" + directory)) {
            assertThat(ClusterFolder.verify(archive, ArchiveKeys.none()).problems())
                    .isEmpty();
            Files.delete(copies().get(3));
            assertThat(ClusterFolder.verify(archive, ArchiveKeys.none()).problems())
                    .hasSize(1);
        }
    }
}
