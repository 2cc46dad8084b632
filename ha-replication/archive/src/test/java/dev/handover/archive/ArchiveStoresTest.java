package dev.handover.archive;

import static dev.handover.archive.ArchiveStores.withoutSlashBeforeDrive;
import static dev.handover.io.internal.FileSystemRules.POSIX;
import static dev.handover.io.internal.FileSystemRules.WINDOWS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ArchiveStoresTest {
    @Test
    void shouldAcceptTheUriOfADriveOnWindows() {
        assertThat(withoutSlashBeforeDrive("/C:/backup", WINDOWS)).isEqualTo("C:/backup");
        assertThat(withoutSlashBeforeDrive("C:\\backup", WINDOWS)).isEqualTo("C:\\backup");
        assertThat(withoutSlashBeforeDrive("/backup", WINDOWS)).isEqualTo("/backup");
        assertThat(withoutSlashBeforeDrive("/C:/backup", POSIX)).isEqualTo("/C:/backup");
    }
}
