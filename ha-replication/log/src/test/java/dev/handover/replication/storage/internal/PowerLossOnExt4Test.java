package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.assertSame;
import static dev.handover.replication.storage.internal.LogFixture.entries;
import static dev.handover.replication.storage.internal.LogFixture.readAll;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shuts down ext4 on a loop device in the middle of writing, which drops all data that was not synced (ioctl
 * {@code EXT4_IOC_SHUTDOWN} without a flush of the journal). Needs root, loop devices, {@code mkfs.ext4} and
 * {@code python3}.
 */
@Timeout(120)
@Tag(Tier.SYSTEM)
class PowerLossOnExt4Test {
    /** Says when it is ready, and waits for a word. */
    private static final String SHUT_DOWN = "import os, fcntl, struct, sys\n"
            + "file = os.open(sys.argv[1], os.O_RDONLY)\n"
            + "print(flush=True)\n"
            + "sys.stdin.readline()\n"
            + "fcntl.ioctl(file, 0x8004587d, struct.pack('I', 2))";

    @TempDir
    Path root;

    private Path image;
    private Path mounted;
    private boolean isMounted;

    @BeforeEach
    void mountNewFileSystem() throws Exception {
        image = root.resolve("image");
        mounted = Files.createDirectory(root.resolve("mounted"));
        Program.of("truncate", "-s", "64M", image.toString()).succeed();
        Program.of("mkfs.ext4", "-q", image.toString()).succeed();
        Program.of("mount", "-o", "loop", image.toString(), mounted.toString()).succeed();
        isMounted = true;
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            Program.of("umount", mounted.toString()).succeed();
        }
    }

    /**
     * Tells the last index whose force had returned before. One that returns while the file system is shut down proves nothing: for blocks that it had just found in a sparse file, ext4 then says that it
     * noted where they are, and did not. Where power is really lost nobody is told anything any more.
     */
    private long powerIsLost(AtomicLong forced) throws Exception {
        try (Child shutDown =
                Program.of("python3", "-c", SHUT_DOWN, mounted.toString()).start()) {
            assertThat(shutDown.nextLine()).isEmpty();
            long last = forced.get();
            shutDown.writeLine("");
            assertThat(shutDown.awaitExit()).as("%s", shutDown).isZero();
            return last;
        }
    }

    /** What is on the device then is mounted from a copy: the file system that was shut down lives on if a process elsewhere has a mount namespace with it. */
    private void powerComesBack() throws Exception {
        Program.of("umount", mounted.toString()).succeed();
        isMounted = false;
        Path copy = Files.copy(image, root.resolve("image-afterwards"));
        Program.of("mount", "-o", "loop", copy.toString(), mounted.toString()).succeed();
        isMounted = true;
    }

    /** Appends and forces until that fails, because the file system is gone; tells the last index that has to be there afterwards. */
    private long writeUntilPowerIsLost(Disk disk, boolean sparse) throws Exception {
        AtomicLong forced = new AtomicLong();
        try (SegmentedLog log = LogFixture.open(mounted.resolve("log"), disk)) {
            log.sparse(sparse);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> write(log, forced));
            Await.until("300 entries are durable", () -> forced.get() >= 300 || writer.isDone());
            assertThat(forced.get()).isGreaterThanOrEqualTo(300);
            long promised = powerIsLost(forced);
            writer.get(30, TimeUnit.SECONDS);
            return promised;
        }
    }

    private void write(SegmentedLog log, AtomicLong forced) {
        try {
            for (int last = 0; last < 100_000; last += 3) {
                log.append(entries(last + 1, last + 3, 1, 200));
                log.force();
                forced.set(last + 3);
            }
        } catch (IOException e) {
            assertThat(e.getMessage())
                    .contains(mounted.toString()); // the power is gone, from the segment or while the next one was made
        }
    }

    @Test
    void shouldHoldEverythingForcedWhenPowerIsLost() throws Exception {
        shouldHoldEverythingForced(Disk.REAL, false);
    }

    /** Without this, the tests with the real disk could silently use the page cache. */
    @Test
    void shouldWritePastThePageCache() throws IOException {
        try (Disk.WritableFile file = Disk.REAL.openForBlocks(mounted.resolve("file"))) {
            assertThat(file.isDirect()).isTrue();
        }
    }

    /** Each force has to make durable where the blocks are, too. */
    @Test
    void shouldHoldEverythingForcedInSparseFilesWhenPowerIsLost() throws Exception {
        shouldHoldEverythingForced(Disk.REAL, true);
    }

    @Test
    void shouldHoldEverythingForcedWhenPowerIsLostThroughThePageCache() throws Exception {
        shouldHoldEverythingForced(new ThroughPageCache(true), true);
    }

    private void shouldHoldEverythingForced(Disk disk, boolean sparse) throws Exception {
        long forced = writeUntilPowerIsLost(disk, sparse);
        powerComesBack();
        try (SegmentedLog log = LogFixture.open(mounted.resolve("log"))) {
            assertThat(log.isSparse()).isEqualTo(sparse);
            assertThat(log.damage()).isEmpty();
            long last = log.recovered().lastIndex();
            assertThat(last).isGreaterThanOrEqualTo(forced);
            assertSame(readAll(log, last), entries(1, (int) last, 1, 200));
        }
    }

    /** The second test above bites: a disk that only says that it forces loses what it promised. */
    @Test
    void shouldLoseEntriesOnADiskThatDoesNotForce() throws Exception {
        Disk disk = new ThroughPageCache(false);
        long forced = writeUntilPowerIsLost(disk, false);
        powerComesBack();
        try (SegmentedLog log = LogFixture.open(mounted.resolve("log"))) {
            assertThat(log.recovered().lastIndex()).isLessThan(forced);
        }
    }

    /**
     * The real disk without direct writes. It may not force records, though segments and state are made in order.
     */
    private static final class ThroughPageCache extends AlteredDisk {
        private final boolean forces;

        ThroughPageCache(boolean forces) {
            this.forces = forces;
        }

        @Override
        public WritableFile open(Path path) throws IOException {
            boolean lies = !forces && path.toString().endsWith(".segment");
            return new AlteredFile(path) {
                @Override
                public void force() throws IOException {
                    if (!lies) {
                        super.force();
                    }
                }
            };
        }
    }
}
