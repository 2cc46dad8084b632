package dev.handover.replication.internal.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.internal.Environment;
import dev.handover.io.internal.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTimeRefresherTest {
    private static final Instant YESTERDAY = Instant.now().minus(Duration.ofDays(1));

    @TempDir
    Path directory;

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class);
    }

    @Test
    void shouldRefreshFilesAndEmptyDirectories() throws IOException {
        Path empty = Files.createDirectories(directory.resolve("orders/snapshots"));
        Path identity = Files.writeString(directory.resolve("orders/identity"), "x");
        Path lock = Files.createFile(directory.resolve("orders/lock"));
        List<Path> all = List.of(directory, empty, identity, lock);
        FileTime old = FileTime.from(YESTERDAY.minus(Duration.ofDays(30)));
        for (Path path : all) {
            Files.getFileAttributeView(path, BasicFileAttributeView.class).setTimes(old, old, null);
        }
        try (FileTimeRefresher times = new FileTimeRefresher(Environment.SYSTEM, directory)) {
            assertThat(times.refresh()).isEqualTo(5);
        }
        for (Path path : all) {
            assertThat(attributes(path).lastModifiedTime().toInstant())
                    .as("%s", path)
                    .isAfter(YESTERDAY);
        }
        assertThat(attributes(identity).lastAccessTime().toInstant()).isAfter(YESTERDAY);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepTheLocksOfItsProcess() throws IOException {
        try (ProcessLock lock = ProcessLock.tryAcquire(directory, "lock");
                FileTimeRefresher times = new FileTimeRefresher(Environment.SYSTEM, directory)) {
            assertThat(lock).isNotNull();
            times.refresh();
            times.refresh();
            assertThat(Program.java(FileTimeRefresherTest.class)
                            .with(directory.toString())
                            .succeed())
                    .contains("is taken");
        }
    }

    public static void main(String[] arguments) throws IOException {
        System.out.println(ProcessLock.tryAcquire(Path.of(arguments[0]), "lock") == null ? "is taken" : "is free");
    }
}
