package dev.handover.replication.internal.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.replication.database.internal.DatabaseIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ArchiveOwnershipTest {
    private static final ClusterHistory ORIGINAL =
            ClusterHistory.first(new UUID(1, 1), "shop", Instant.EPOCH, DatabaseIdentity.UNKNOWN);
    private static final ClusterHistory RECOVERED =
            ORIGINAL.continuedAs(new UUID(2, 2), Instant.ofEpochSecond(10), DatabaseIdentity.UNKNOWN);

    private static ClusterHistory chosenIfTheOriginalRanUntil(long second) {
        ClusterBackup original = new ClusterBackup(ORIGINAL, Instant.ofEpochSecond(second), new TreeMap<>());
        ClusterBackup recovered = new ClusterBackup(RECOVERED, Instant.ofEpochSecond(99), new TreeMap<>());
        var content = new ClusterFolder.Content(
                Map.of(ORIGINAL.id(), original.at(), RECOVERED.id(), recovered.at()), List.of(recovered, original));
        return new ArchiveOwnership(ORIGINAL, content, Map.of())
                .ownBackup()
                .orElseThrow()
                .history();
    }

    @Test
    void shouldTakeTheRecordsOfASuccessorButNotThoseOfACopy() {
        assertThat(chosenIfTheOriginalRanUntil(9)).isEqualTo(RECOVERED);
        assertThat(chosenIfTheOriginalRanUntil(11)).isEqualTo(ORIGINAL);
    }
}
