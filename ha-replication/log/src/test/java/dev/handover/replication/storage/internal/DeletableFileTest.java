package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletableFileTest {
    private final byte[] content = new byte[2 * DeletableFile.MAX_READ_BYTES + 100];
    private Path path;
    private DeletableFile file;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(content);
        path = Files.write(directory.resolve("snapshot"), content);
        file = new DeletableFile(path);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private void assertReadable() throws IOException {
        byte[] read = new byte[content.length];
        file.read(7, read, 3, content.length - 7);
        assertThat(Arrays.mismatch(read, 3, content.length - 4, content, 7, content.length))
                .isEqualTo(-1);
        assertThat(file.length()).isEqualTo(content.length);
    }

    @Test
    void shouldReadAFileThatWasDeleted() throws IOException {
        Files.delete(path);

        assertReadable();
    }

    @Test
    void shouldStayOpenAndKeepTheInterruptOfAReader() throws IOException {
        Thread.currentThread().interrupt();
        try {
            assertReadable();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertReadable();
    }

    @Test
    void shouldNameTheFileIfItEndsTooEarly() {
        assertThatThrownBy(() -> file.read(content.length - 1, new byte[2], 0, 2))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(path.toString(), "the file ends before");
    }
}
