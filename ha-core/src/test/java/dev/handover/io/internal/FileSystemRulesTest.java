package dev.handover.io.internal;

import static dev.handover.io.internal.FileSystemRules.POSIX;
import static dev.handover.io.internal.FileSystemRules.WINDOWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileSystemRulesTest {
    @TempDir
    Path directory;

    private int attempts;

    /** Returns a change that fails this many times, and then succeeds. */
    private FileSystemRules.Change failing(int times, IOException failure) {
        return () -> {
            if (++attempts <= times) {
                throw failure;
            }
        };
    }

    @Test
    void shouldApplyTheRulesOfWindowsOnlyOnWindows() {
        assertThat(FileSystemRules.of("Windows 11")).isEqualTo(WINDOWS);
        assertThat(FileSystemRules.of("Windows Server 2022")).isEqualTo(WINDOWS);
        assertThat(List.of("Linux", "Mac OS X", "Darwin", "")).allMatch(name -> FileSystemRules.of(name) == POSIX);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFailToSyncAMissingDirectory(FileSystemRules rules) {
        assertThatThrownBy(() -> rules.syncDirectory(directory.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void shouldReportADirectoryThatCannotBeOpenedForASyncExceptOnWindows() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            Path unopenable = Files.createDirectory(zip.getPath("log"));

            assertThatThrownBy(() -> POSIX.syncDirectory(unopenable)).isInstanceOf(IOException.class);
            WINDOWS.syncDirectory(unopenable);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReplaceTheTargetOfARename(FileSystemRules rules) throws IOException {
        Path source = Files.writeString(directory.resolve("source"), "new");
        Path target = Files.writeString(directory.resolve("target"), "old");

        rules.rename(source, target);

        assertThat(source).doesNotExist();
        assertThat(target).hasContent("new");
    }

    @Test
    void shouldRetryOnWindowsUntilAFileIsNoLongerInUse() throws IOException {
        WINDOWS.retryWhileInUse(failing(2, new AccessDeniedException("state")), () -> {});
        WINDOWS.retryWhileInUse(failing(5, new FileSystemException("state", null, "sharing violation")), () -> {});

        assertThat(attempts).isEqualTo(6);
    }

    @Test
    void shouldGiveUpAndNameTheRemedyIfAFileStaysInUse() {
        AccessDeniedException denied = new AccessDeniedException("state");

        assertThatThrownBy(() -> WINDOWS.retryWhileInUse(failing(Integer.MAX_VALUE, denied), () -> {}))
                .hasMessageContainingAll("state", "access denied", "another program has the file open")
                .hasCause(denied);
        assertThat(attempts).isEqualTo(FileSystemRules.ATTEMPTS);
    }

    @Test
    void shouldNotRetryOnOtherSystems() {
        AccessDeniedException denied = new AccessDeniedException("state");

        assertThatThrownBy(() -> POSIX.retryWhileInUse(failing(1, denied), () -> {}))
                .isSameAs(denied);
    }

    @Test
    void shouldNotRetryAFailureThatHasAnotherCause() {
        for (IOException failure : List.of(new NoSuchFileException("a"), new DirectoryNotEmptyException("a"))) {
            attempts = 0;
            assertThatThrownBy(() -> WINDOWS.retryWhileInUse(failing(1, failure), () -> {}))
                    .isSameAs(failure);
        }
    }

    @Test
    void shouldStopRetryingWhenInterrupted() {
        assertThatThrownBy(() -> WINDOWS.retryWhileInUse(failing(1, new AccessDeniedException("state")), () -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveTheContentOfALockedFileReadableOnWindows(FileSystemRules rules) throws IOException {
        Path file = directory.resolve("lock");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = Objects.requireNonNull(rules.tryLock(channel, false))) {
            assertThat(lock.overlaps(0, 1 << 20)).isEqualTo(rules == POSIX);
            assertThat(lock.overlaps(0, Long.MAX_VALUE)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"con", "NUL", "aux.orders", "com1", "lpt9", "orders.", "orders ", "c:orders", "a\\b", "a*"})
    void shouldRefuseANameThatWindowsCannotKeep(String name) throws IOException {
        POSIX.checkName(directory, name);

        assertThatThrownBy(() -> WINDOWS.checkName(directory, name))
                .hasMessageContainingAll("Windows cannot keep '" + name + "'", "choose another name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "config", "com10", "orders.con", "nul-1"})
    void shouldAcceptOtherNamesOnWindows(String name) throws IOException {
        WINDOWS.checkName(directory, name);
        Files.createDirectory(directory.resolve(name));
        WINDOWS.checkName(directory, name);
    }
}
