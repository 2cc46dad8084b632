package dev.handover.ops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStatus;
import dev.handover.ops.internal.overview.BackupRows;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupRowsTest {
    private static ArchiveStatus since(long millis, boolean fromBeginning) {
        Instant time = Instant.ofEpochMilli(millis);
        return new ArchiveStatus(
                GroupId.of("g" + millis),
                true,
                9,
                0L,
                time,
                time,
                0,
                "",
                Duration.ZERO,
                "",
                Duration.ZERO,
                fromBeginning);
    }

    private static long oldest(Instant noted, ArchiveStatus... groups) {
        return BackupRows.of(List.of(groups), "file:/backup", noted).get(0).number("since");
    }

    @Test
    void shouldNotLetANewGroupHideOlderStates() {
        assertThat(oldest(null, since(10, false), since(20, false), since(90, true)))
                .isEqualTo(20);
        assertThat(oldest(null, since(10, true), since(90, true))).isEqualTo(10);
    }

    @Test
    void shouldReachBackIntoEarlierHistories() {
        assertThat(oldest(Instant.ofEpochMilli(5), since(20, false))).isEqualTo(5);
    }
}
