package dev.handover.io.internal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag(Tier.SYSTEM)
class ProcessLockTest {
    @TempDir
    Path directory;

    /** Two applications in one servlet container have their own copies of the class. */
    @Test
    void shouldRespectAndKeepALockOfAnotherClassLoader() throws Exception {
        try (FileChannel other = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
            assertThat(FileSystemRules.current().tryLock(other, false)).isNotNull();
            assertThat(ProcessLock.tryAcquire(directory, "lock")).isNull();
            assertThat(ProcessLock.tryAcquire(directory, "lock")).isNull();
            assertThat(askedByAnotherProcess()).isEqualTo("taken");
        }
        try (ProcessLock lock = ProcessLock.tryAcquire(directory, "lock")) {
            assertThat(lock).isNotNull();
            assertThat(askedByAnotherProcess()).isEqualTo("taken");
        }
    }

    @Test
    void shouldStayLockedForOtherProcessesWhenThisOneAsksAgain() throws Exception {
        try (ProcessLock lock = ProcessLock.tryAcquire(directory, "lock")) {
            assertThat(lock).isNotNull();
            assertThat(ProcessLock.tryAcquire(directory.resolve("../" + directory.getFileName()), "lock"))
                    .isNull();
            assertThat(askedByAnotherProcess()).isEqualTo("taken");
        }
        assertThat(askedByAnotherProcess()).isEqualTo("free");
        try (ProcessLock again = ProcessLock.tryAcquire(directory, "lock")) {
            assertThat(again).isNotNull();
        }
    }

    private String askedByAnotherProcess() {
        return Program.java(ProcessLockTest.class)
                .with(directory.toString())
                .errorsTo(directory.resolve("errors"))
                .succeed()
                .strip();
    }

    /** The other process. */
    public static void main(String[] arguments) throws Exception {
        try (ProcessLock lock = ProcessLock.tryAcquire(Path.of(arguments[0]), "lock")) {
            System.out.println(lock == null ? "taken" : "free");
        }
    }
}
