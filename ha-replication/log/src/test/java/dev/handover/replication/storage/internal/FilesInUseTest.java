package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.assertSame;
import static dev.handover.replication.storage.internal.LogFixture.entries;
import static dev.handover.replication.storage.internal.LogFixture.flip;
import static dev.handover.replication.storage.internal.LogFixture.open;
import static dev.handover.replication.storage.internal.LogFixture.readAll;
import static dev.handover.replication.storage.internal.LogFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A log on a disk that has the rules of Windows for open files. Wine does not enforce all of them. */
@Timeout(60)
class FilesInUseTest {
    @TempDir
    Path directory;

    private final WindowsDisk disk = new WindowsDisk();

    @Test
    void shouldDiscardAnEmptyLogAndKeepItsDirectoryLocked() throws IOException {
        try (SegmentedLog log = open(directory, disk)) {
            assertThat(log.discardIfEmpty()).isTrue();

            assertThat(directory.resolve("log")).doesNotExist();
            assertThatThrownBy(() -> open(directory, disk)).hasMessageContaining("is open in this process");
        }
    }

    @Test
    void shouldFailIfAnEmptyLogWasClosedButCannotBeDiscarded() throws IOException {
        try (SegmentedLog log = open(directory, disk)) {
            disk.open.put("a virus scanner", directory.toRealPath().resolve("log/identity"));

            assertThat(log.discardIfEmpty()).isFalse();

            assertThatThrownBy(() -> log.append(entries(1, 1, 1, 10))).hasMessageContaining("has failed");
        }
    }

    @Test
    void shouldSetADamagedLogAside() throws IOException {
        try (SegmentedLog log = open(directory, disk)) {
            log.append(entries(1, 50, 1, 1000));
            log.force();
            log.seal();
        }
        flip(segments(directory).get(0), Segment.HEADER + 100);

        try (SegmentedLog log = open(directory, disk)) {
            assertThat(log.damage()).isPresent();
            assertThat(directory.resolve("damaged-1")).isDirectory();
        }
    }

    @Test
    void shouldReplaceAnUnusedSegmentThatWasVerifiedAtTheStart() throws Exception {
        try (SegmentedLog log = open(directory, disk)) {
            Await.until("the next segment is made", () -> segments(directory).size() == 2);
            assertThat(log.spaceProblem()).isEmpty();
        }

        try (SegmentedLog log = open(directory, disk)) {
            log.append(entries(1, 1, 1, 100_000)); // larger than the unused segment
            log.force();

            assertSame(readAll(log, 1), entries(1, 1, 1, 100_000));
        }
    }

    /** Refuses to rename a directory with an open file in it, and to give a file the name of an open one. */
    private static final class WindowsDisk extends AlteredDisk {
        final Map<Object, Path> open = new ConcurrentHashMap<>();

        @Override
        public boolean renamesDirectoriesInUse() {
            return false;
        }

        @Override
        public void rename(Path source, Path target) throws IOException {
            for (Path file : open.values()) {
                if (file.equals(target) || (file.startsWith(source) && !file.equals(source))) {
                    throw new AccessDeniedException(source.toString(), target.toString(), file + " is open");
                }
            }
            super.rename(source, target);
        }

        @Override
        public WritableFile open(Path path) throws IOException {
            WritableFile file = new AlteredFile(path) {
                @Override
                public void close() throws IOException {
                    open.remove(this);
                    super.close();
                }
            };
            open.put(file, path);
            return file;
        }

        @Override
        public ReadableFile openToRead(Path path) throws IOException {
            ReadableFile file = new DeletableFile(path);
            open.put(file, path);
            return new ReadableFile() {
                @Override
                public long length() throws IOException {
                    return file.length();
                }

                @Override
                public void read(long position, byte[] into, int at, int length) throws IOException {
                    file.read(position, into, at, length);
                }

                @Override
                public void close() throws IOException {
                    open.remove(file);
                    file.close();
                }
            };
        }
    }
}
