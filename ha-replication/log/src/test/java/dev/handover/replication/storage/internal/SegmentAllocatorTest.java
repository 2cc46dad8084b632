package dev.handover.replication.storage.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.FaultyDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentAllocatorTest {
    private static final int SMALL = 16 << 10;
    private static final int LARGE = 256 << 10;

    @TempDir
    Path directory;

    private final List<Integer> writes = new CopyOnWriteArrayList<>();

    /** Large pieces would make every small write into the segment slow later on. */
    @Test
    void shouldWriteASegmentInSmallPiecesAndWhole() throws IOException {
        UUID logId = UUID.randomUUID();
        long size = (5L << 20) + 3 * Block.SIZE;
        Segment made;
        try (SegmentAllocator allocator =
                new SegmentAllocator(new Recording(), directory, logId, StorageOptions.defaults())) {
            made = allocator.make(0, size);
        }

        assertThat(writes).isNotEmpty().allMatch(length -> length <= SMALL);
        assertThat(writes.stream().mapToLong(Integer::longValue).sum()).isEqualTo(size + Block.SIZE);
        assertThat(Files.size(made.path())).isEqualTo(size);
        assertThat(Segment.open(Disk.REAL, made.path(), logId)).isEqualTo(made);
    }

    /** Which costs the processor little, and the device as much as it takes in one go without keeping others waiting. */
    @Test
    void shouldWriteASegmentInLargePiecesWhereThatTakesTheDeviceAlone() throws IOException {
        UUID logId = UUID.randomUUID();
        long size = (1L << 20) + 3 * Block.SIZE;
        Recording disk = new Recording();
        disk.direct = true;
        Segment made;
        try (SegmentAllocator allocator = new SegmentAllocator(disk, directory, logId, StorageOptions.defaults())) {
            made = allocator.make(0, size);
        }

        assertThat(writes).containsExactly(LARGE, LARGE, LARGE, LARGE, 3 * Block.SIZE, Block.SIZE);
        assertThat(Segment.open(Disk.REAL, made.path(), logId)).isEqualTo(made);
    }

    @Test
    void shouldWriteNothingButTheEndsOfASparseSegmentAndPutAWholeOneInItsPlace() throws Exception {
        UUID logId = UUID.randomUUID();
        Recording disk = new Recording();
        disk.direct = true;
        StorageOptions options = StorageOptions.defaults().withSegmentBytes(8 << 20);
        Segment current = new Segment(directory.resolve("current"), 0, 256 << 10, true);
        try (SegmentAllocator allocator = new SegmentAllocator(disk, directory, logId, options, new SegmentPace(0))) {
            allocator.sparse(true);
            allocator.prepare(current);
            Path next = directory.resolve(Segment.fileName(current.end()));
            Await.until("the next segment", () -> Files.exists(next));
            assertThat(writes).containsExactly(Block.SIZE, Block.SIZE);
            Segment sparse = Segment.open(Disk.REAL, next, logId);
            assertThat(sparse.sparse()).isTrue();
            assertThat(sparse.size()).isEqualTo(4 << 20);
            assertThat(Files.readAllBytes(next)).hasSize(4 << 20).endsWith(new byte[4092 << 10]);
            assertThat(allocator.hasRoomBehind(current)).as("not asked for").isFalse();

            allocator.sparse(false);
            Await.until("one with its room", () -> allocator.hasRoomBehind(current));
            Segment whole = allocator.take(current.end(), 100);
            assertThat(whole.sparse()).isFalse();
            assertThat(Segment.open(Disk.REAL, next, logId)).isEqualTo(whole);
            assertThat(writes.stream().mapToInt(Integer::intValue).sum()).isEqualTo(3 * Block.SIZE + whole.size());
        }
    }

    /** What many logs write ahead at once keeps the forces of all waiting, and what a writer has to wait for keeps that one waiting. */
    @Test
    void shouldStayOnlySoFarAheadOfTheWriterWhereThePaceIsSlow() throws Exception {
        Recording disk = new Recording();
        disk.direct = true;
        StorageOptions options = StorageOptions.defaults().withSegmentBytes(1 << 20);
        Segment current = new Segment(directory.resolve("current"), 1 << 24, 1 << 19, false);
        SegmentPace pace = new SegmentPace(Duration.ofDays(1).toNanos() / LARGE);
        try (SegmentAllocator allocator = new SegmentAllocator(disk, directory, UUID.randomUUID(), options, pace)) {
            allocator.prepare(current);
            awaitPausedAfter(2);
            int due = (int) (0.75 * LARGE * current.size() / options.segmentBytes());
            allocator.filled(due - 1);
            awaitPausedAfter(2);
            allocator.filled(due);
            awaitPausedAfter(3);

            Segment made = allocator.take(current.end(), 100);
            assertThat(made.size()).isEqualTo(1 << 20);
            assertThat(writes).containsExactly(LARGE, LARGE, LARGE, LARGE, Block.SIZE);
        }
        assertThat(pace.pauseNanos(LARGE)).isZero();
    }

    @Test
    void shouldEndThePauseWhenItIsClosed() throws Exception {
        Recording disk = new Recording();
        disk.direct = true;
        SegmentAllocator allocator = new SegmentAllocator(
                disk,
                directory,
                UUID.randomUUID(),
                StorageOptions.defaults(),
                new SegmentPace(Duration.ofDays(1).toNanos() / LARGE));
        allocator.prepare(new Segment(directory.resolve("current"), 1 << 24, 1 << 19, false));
        awaitPausedAfter(2);

        allocator.close();

        assertThat(makers()).isEmpty();
    }

    /** A group that is hardly used takes little, and many that begin together do not write much more than their logs. */
    @Test
    void shouldMakeLargerSegmentsForALongerLog() {
        StorageOptions options = StorageOptions.defaults();
        assertThat(SegmentAllocator.sizeAt(options, 0, false)).isEqualTo(256 << 10);
        assertThat(SegmentAllocator.sizeAt(options, 1 << 20, false)).isEqualTo(256 << 10);
        assertThat(SegmentAllocator.sizeAt(options, 40 << 20, false)).isEqualTo(10 << 20);
        assertThat(SegmentAllocator.sizeAt(options, 1L << 40, false)).isEqualTo(options.segmentBytes());
    }

    @Test
    void shouldShareThePaceAmongAllThatAreMaking() {
        SegmentPace pace = new SegmentPace(24);
        pace.begin();
        assertThat(pace.pauseNanos(1000)).isEqualTo(24_000);
        pace.begin();
        pace.begin();
        assertThat(pace.pauseNanos(1000)).isEqualTo(72_000);
        pace.end();
        assertThat(pace.pauseNanos(1000)).isEqualTo(48_000);
    }

    private void awaitPausedAfter(int portions) throws Exception {
        Await.until(
                () -> writes + " and " + makers(),
                () -> writes.size() == portions
                        && makers().stream().allMatch(maker -> maker.getState() == Thread.State.TIMED_WAITING));
    }

    private List<Thread> makers() {
        String name = "handover-segment-" + directory.getFileName();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(name))
                .toList();
    }

    @Test
    void shouldTryAgainWhenTheDiskBecomesFullWhileASegmentIsMade() throws Exception {
        UUID logId = UUID.randomUUID();
        FaultyDisk disk = new FaultyDisk();
        disk.stall(Operation.WRITE);
        StorageOptions options = StorageOptions.defaults().withSegmentBytes(1 << 18);
        try (SegmentAllocator allocator = new SegmentAllocator(disk, directory, logId, options)) {
            allocator.prepare(new Segment(directory, 0, 1, false));
            Await.until("the first write", () -> disk.waiting() == 1);
            disk.room(3 * SMALL);
            disk.letGo();
            Await.until("noticed", () -> allocator.problem().isPresent());
            assertThat(allocator.problem().orElseThrow())
                    .contains(directory.toString(), "0 bytes free", "No space left", "free space, and it goes on");
            assertThat(directory).isEmptyDirectory();

            disk.room(Long.MAX_VALUE);
            Await.until("room again", () -> allocator.problem().isEmpty());
            Segment made = allocator.take(1, 100);
            assertThat(Segment.open(Disk.REAL, made.path(), logId)).isEqualTo(made);
        }
    }

    @Test
    void shouldSayWhatFailedThoughTheDiskCannotEvenSayHowMuchRoomThereIs() throws IOException {
        Recording disk = new Recording();
        disk.breaks = true;
        try (SegmentAllocator allocator =
                new SegmentAllocator(disk, directory, UUID.randomUUID(), StorageOptions.defaults())) {
            assertThatThrownBy(() -> allocator.make(0, 1 << 20))
                    .hasMessage("Input/output error")
                    .satisfies(failure ->
                            assertThat(failure.getSuppressed()[0]).hasMessage("how much is free cannot be said"));
        }
    }

    private final class Recording extends AlteredDisk {
        private boolean breaks;
        private boolean broken;
        private boolean direct;

        @Override
        public WritableFile open(Path path) throws IOException {
            return new AlteredFile(path) {
                @Override
                public boolean isDirect() {
                    return direct;
                }

                @Override
                public int write(ByteBuffer source, long position) throws IOException {
                    broken = breaks;
                    if (broken) {
                        throw new IOException("Input/output error");
                    }
                    int written = super.write(source, position);
                    writes.add(written);
                    return written;
                }
            };
        }

        @Override
        public long usableBytes(Path asked) throws IOException {
            if (broken) {
                throw new IOException("how much is free cannot be said");
            }
            return super.usableBytes(asked);
        }
    }
}
