package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.atIndex;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskTest {
    private static final int BLOCKS = 64;

    @TempDir
    Path directory;

    /** The reader has the old content in the page cache. The test also holds on a file system without direct writes. */
    @Test
    void shouldShowReadersWhatWasWrittenPastThePageCache() throws IOException {
        Path path = directory.resolve("file");
        try (Disk.WritableFile file = Disk.REAL.openForBlocks(path)) {
            Disk.writeFully(file, Block.memory(BLOCKS * Block.SIZE), 0);
            try (Disk.ReadableFile reader = Disk.REAL.openToRead(path)) {
                byte[] all = new byte[BLOCKS * Block.SIZE];
                for (int block = 0; block < BLOCKS; block++) {
                    reader.read(0, all, 0, all.length);
                    assertThat(all[block * Block.SIZE + 7]).isZero();
                    ByteBuffer one = Block.memory(Block.SIZE);
                    one.put(7, (byte) (block + 1));
                    Disk.writeFully(file, one, (long) block * Block.SIZE);
                    reader.read(0, all, 0, all.length);
                    assertThat(all[block * Block.SIZE + 7]).isEqualTo((byte) (block + 1));
                }
            }
            file.force();
        }
    }

    /** As JDK 17 does not. */
    @Test
    void shouldWriteFromMemoryOfTheHeapAgainAndAgain() throws IOException {
        Path path = directory.resolve("file");
        try (Disk.WritableFile file = Disk.REAL.openForBlocks(path)) {
            for (int blocks = 1; blocks <= BLOCKS; blocks++) {
                byte[] bytes = new byte[blocks * Block.SIZE];
                bytes[0] = (byte) blocks;
                Disk.writeFully(file, ByteBuffer.wrap(bytes), (long) blocks * Block.SIZE);
            }
        }
        try (Disk.ReadableFile reader = Disk.REAL.openToRead(path)) {
            assertThat(reader.length()).isEqualTo(2L * BLOCKS * Block.SIZE);
            byte[] first = new byte[1];
            for (int blocks = 1; blocks <= BLOCKS; blocks++) {
                reader.read((long) blocks * Block.SIZE, first, 0, 1);
                assertThat(first[0]).isEqualTo((byte) blocks);
            }
        }
    }

    /** Ramfs does not support direct writes. Needs root. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldWriteThroughThePageCacheWhereTheFileSystemTakesNoDirectWrites() throws Exception {
        Path mounted = Files.createDirectory(directory.resolve("mounted"));
        Program.of("mount", "-t", "ramfs", "none", mounted.toString()).succeed();
        try {
            Path path = mounted.resolve("file");
            try (Disk.WritableFile file = Disk.REAL.openForBlocks(path)) {
                assertThat(file.isDirect()).isFalse();
                Disk.writeFully(file, Block.memory(Block.SIZE).put(7, (byte) 1), Block.SIZE);
                file.force();
            }
            assertThat(Files.readAllBytes(path)).hasSize(2 * Block.SIZE).contains((byte) 1, atIndex(Block.SIZE + 7));
        } finally {
            Program.of("umount", mounted.toString()).succeed();
        }
    }
}
