package dev.handover.archive.internal.reader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.store.FileArchiveStore;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ForeignFilesTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "creating a symbolic link needs a privilege")
    void shouldListOnlyTheObjectsOfAnArchive() throws Exception {
        ArchiveStore store = FileArchiveStore.open(directory);
        String logs = "orders/" + new UUID(1, 2) + "/log/";
        store.putIfAbsent(logs + "1", new ByteArrayInputStream(new byte[3]));
        for (String folder : List.of("", "orders/", logs)) {
            Path place = directory.resolve(folder);
            Files.createFile(place.resolve(".DS_Store"));
            Files.createFile(Files.createDirectory(place.resolve(".snapshot")).resolve("hourly"));
            Files.createFile(Files.createDirectory(place.resolve("lost+found")).resolve("#12"));
            Files.createSymbolicLink(place.resolve("loop"), place.resolve("loop"));
        }
        Files.createSymbolicLink(directory.resolve("orders/up"), directory);

        assertThat(store.list("", "").items()).containsExactly(new ArchiveStore.Item(logs + "1", 3));
    }

    @Test
    void shouldRestoreIntoADirectoryThatHasOnlyFilesOfTheSystem() throws Exception {
        Path target = directory.resolve("orders");
        Files.createDirectories(target.resolve("lost+found"));
        Files.createFile(target.resolve(".DS_Store"));

        try (RestoreDirectory restore = RestoreDirectory.create(directory, GroupId.of("orders"))) {
            Files.createFile(
                    Files.createDirectories(restore.group().resolve("log")).resolve("identity"));
            restore.complete();
        }

        assertThat(target.resolve("log/identity")).exists();
        assertThat(target.resolve("lost+found")).exists();
        assertThat(target.resolve(".DS_Store")).exists();
    }
}
