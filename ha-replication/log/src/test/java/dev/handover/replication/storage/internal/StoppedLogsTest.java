package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StoppedLogsTest extends JournalFixture {
    @Test
    void shouldKeepEntriesOfTheJournalInALogThatIsSetAside() throws IOException {
        threeFrames();
        assertThat(StoppedLogs.isInUse(data.resolve("g1"))).isTrue();
        die();
        assertThat(StoppedLogs.isInUse(data.resolve("g1"))).isFalse();

        Path left = StoppedLogs.setAside(data.resolve("g1"), "replaced");
        Files.delete(journalIn(data));

        try (OfflineLog log = OfflineLog.read(left)) {
            assertThat(log.lastIndex()).isEqualTo(19);
        }
    }
}
