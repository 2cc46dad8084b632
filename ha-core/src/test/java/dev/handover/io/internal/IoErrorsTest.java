package dev.handover.io.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class IoErrorsTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the error messages of POSIX")
    void shouldSayWhyAFileOfTheRealSystemCannotBeUsed() throws IOException {
        Path missing = directory.resolve("missing");
        assertThat(IoErrors.reason(catchThrowable(() -> Files.readString(missing))))
                .isEqualTo(missing + ": no such file or directory");
        Path file = Files.writeString(directory.resolve("file"), "x");
        assertThat(IoErrors.reason(catchThrowable(() -> Files.createDirectory(file))))
                .isEqualTo(file + ": a file of that name exists already");
        assertThat(IoErrors.reason(catchThrowable(() -> Files.newDirectoryStream(file))))
                .isEqualTo(file + ": not a directory");
        FileSystemException below = (FileSystemException) catchThrowable(() -> Files.readString(file.resolve("below")));
        assertThat(IoErrors.reason(below)) // the reason is in the language of the operating system
                .isEqualTo(file.resolve("below") + ": " + below.getReason());
        Files.write(file, new byte[] {(byte) 0xff, (byte) 0xff});
        assertThat(IoErrors.reason(catchThrowable(() -> Files.readString(file))))
                .contains("not in UTF-8");
    }

    @Test
    void shouldNameTheReasonThatIsOnlyInTheClass() {
        assertThat(IoErrors.reason(new AccessDeniedException("/data")))
                .startsWith("/data: permission denied for user " + System.getProperty("user.name"));
        assertThat(IoErrors.reason(new NotDirectoryException("/data"))).isEqualTo("/data: not a directory");
        assertThat(IoErrors.reason(new FileSystemException("/data", null, "Read-only file system")))
                .isEqualTo("/data: Read-only file system");
        assertThat(IoErrors.reason(new FileSystemException("/data"))).isEqualTo("/data: FileSystemException");
        assertThat(IoErrors.reason(new UnknownHostException("zk7"))).isEqualTo("unknown host zk7");
        assertThat(IoErrors.reason(new UnknownHostException("zk7: Name or service not known")))
                .isEqualTo("zk7: Name or service not known");
        assertThat(IoErrors.reason(new EOFException())).isEqualTo("the end came too early");
        assertThat(IoErrors.reason(new ClosedByInterruptException())).isEqualTo("the thread was interrupted");
        assertThat(IoErrors.reason(new MalformedInputException(1))).contains("UTF-8");
        assertThat(IoErrors.reason(new IllegalStateException("no"))).isEqualTo("java.lang.IllegalStateException: no");
        assertThat(IoErrors.reason(null)).isNotEmpty();
    }

    @Test
    void shouldLookThroughWhatOnlyCarriesAReason() {
        assertThat(IoErrors.reason(
                        new CompletionException(new UncheckedIOException(new AccessDeniedException("/data")))))
                .startsWith("/data: permission denied");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a limit of file descriptors")
    void shouldKnowThatThereIsNoDescriptorLeftAndNameTheRemedy() {
        IOException failure = new FileNotFoundException("/data/log (Too many open files)");
        assertThat(IoErrors.isOutOfFiles(failure)).isTrue();
        assertThat(IoErrors.isOutOfFiles(new IOException("reading failed", failure)))
                .isTrue();
        assertThat(IoErrors.isOutOfFiles(new IOException("Input/output error"))).isFalse();
        assertThat(IoErrors.reason(failure))
                .startsWith("/data/log (Too many open files) (this process may have ")
                .contains("ulimit -n");
    }
}
