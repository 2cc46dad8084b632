package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LogPlaceTest {

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no inodes")
    void shouldNotTakeALogForACopyWhenAPowerLossHasCutItsMarkShort(@TempDir Path log) throws IOException {
        Files.createFile(log.resolve(LogIdentity.FILE));
        Files.createFile(log.resolve(StateFile.FILE));
        LogPlace.open(log, 1);
        String whole = Files.readString(log.resolve(LogPlace.FILE));

        for (int length = 0; length <= whole.length(); length++) {
            Files.writeString(log.resolve(LogPlace.FILE), whole.substring(0, length));

            assertThat(LogPlace.isCopy(log)).as("%d bytes", length).isFalse();
            assertThat(LogPlace.open(log, 2).finding()).as("%d bytes", length).isEmpty();
        }
    }
}
