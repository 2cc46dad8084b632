package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.io.internal.IoErrors;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A process that has no file descriptor left for a while. */
@Timeout(120)
class ScarceDescriptorsTest {
    @TempDir
    Path directory;

    @Test
    @Tag(Tier.SYSTEM)
    void shouldWaitForADescriptorAndGiveUpInTheEnd() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        Path file = directory.resolve("x");
        assertThat(RetriedOpening.open(file, () -> {
                    if (attempts.incrementAndGet() < 4) {
                        throw new FileSystemException(file.toString(), null, "Too many open files");
                    }
                    return "opened";
                }))
                .isEqualTo("opened");
        assertThatThrownBy(() -> RetriedOpening.open(
                        file,
                        () -> {
                            throw new FileSystemException(file.toString(), null, "Too many open files");
                        },
                        TimeUnit.MILLISECONDS.toNanos(200)))
                .hasMessageContaining("Too many open files");
    }

    @Test
    void shouldNotWaitForWhatDoesNotPass() {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> RetriedOpening.open(directory, () -> {
                    attempts.incrementAndGet();
                    throw new FileSystemException(directory.toString(), null, "Input/output error");
                }))
                .isInstanceOf(FileSystemException.class);
        assertThat(attempts).hasValue(1);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGoOnWhenThereAreDescriptorsAgain() throws Exception {
        String output = Program.java(Writer.class)
                .with(directory.toString())
                .under(List.of("sh", "-c", "ulimit -n 150; exec \"$@\"", "sh"))
                .succeed();
        assertThat(output)
                .contains("none left", "written 40", "cannot be opened now and is tried again", "ulimit -n")
                .contains("this process may have 150 open");
    }

    /** Writes over several segments, while another thread holds all descriptors and gives them back after a moment. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) throws Exception {
            IoErrors.reason(new IOException("Too many open files")); // the classes must be loaded before
            AtomicInteger attempts = new AtomicInteger();
            RetriedOpening.open(Path.of("the/first/one"), () -> {
                if (attempts.incrementAndGet() == 1) {
                    throw new IOException("Too many open files");
                }
                return "";
            });
            try (SegmentedLog log = LogFixture.open(Path.of(arguments[0]))) {
                log.append(entries(1, 20, 1, 2000));
                log.force();
                Deque<FileInputStream> all = new ArrayDeque<>();
                Thread holder = new Thread(() -> {
                    try {
                        Thread.sleep(1500);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    while (!all.isEmpty()) {
                        try {
                            all.pop().close();
                        } catch (IOException e) {
                            throw new IllegalStateException(e);
                        }
                    }
                });
                while (true) {
                    try {
                        all.push(new FileInputStream("/dev/null"));
                    } catch (IOException e) {
                        System.out.println("none left: " + all.size());
                        break;
                    }
                }
                holder.start();
                for (int i = 21; i <= 40; i++) {
                    log.append(entries(i, i, 1, 2000));
                    log.force();
                }
                holder.join();
                System.out.println("written " + LogFixture.readAll(log, 40).size());
            }
        }
    }
}
