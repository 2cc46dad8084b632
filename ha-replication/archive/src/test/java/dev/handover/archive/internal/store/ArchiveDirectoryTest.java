package dev.handover.archive.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.internal.Environment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveDirectoryTest {
    @Test
    void shouldAcceptANewDirectoryWhileAnotherThreadMarksIt(@TempDir Path root) throws Exception {
        ArchiveDirectory directory = new ArchiveDirectory(Environment.SYSTEM, root, null);
        FutureTask<Boolean> check = new FutureTask<>(() -> {
            directory.check(null);
            return true;
        });
        Thread other = new Thread(check);

        directory.check(marker -> {
            other.start();
            Await.until("the other thread has found no marker", () -> other.getState() == Thread.State.TIMED_WAITING);
            Files.writeString(marker, "id");
        });

        assertThat(check).succeedsWithin(Await.LIMIT);
    }
}
