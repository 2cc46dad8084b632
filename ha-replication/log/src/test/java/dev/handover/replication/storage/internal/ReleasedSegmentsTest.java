package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.assertSame;
import static dev.handover.replication.storage.internal.LogFixture.entries;
import static dev.handover.replication.storage.internal.LogFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments that the log does not begin with any more are used again. What they held before must never be taken for the log's. */
class ReleasedSegmentsTest {
    private static final UUID LINEAGE = new UUID(7, 8);
    private static final long EPOCH = 3;
    /** Entries of 500 bytes that fill one. */
    private static final int PER_SEGMENT = 21;

    private static final int ROUND = 3 * PER_SEGMENT;

    @TempDir
    Path root;

    private final List<String> said = new ArrayList<>();
    private final CrashDisk disk = new CrashDisk(new Random(1));
    private Path directory;
    private long last;

    @BeforeEach
    void nameDirectory() {
        directory = root.resolve("log-of-a");
    }

    private SegmentedLog open(Path where, Disk on) throws IOException {
        OpeningListener listener = new OpeningListener() {
            @Override
            public void tailCut(String message) {
                said.add(message);
            }
        };
        return SegmentedLog.open(where, LogFixture.GROUP, LogFixture.NODE, LogFixture.SMALL, on, listener);
    }

    private void fill(SegmentedLog log, int count) throws IOException {
        log.append(entries(last + 1, last + count, EPOCH, 500));
        last += count;
        log.force();
    }

    private static void drop(SegmentedLog log, long through) throws IOException {
        SnapshotPosition position = new SnapshotPosition(through, EPOCH, 1_000_000 + through);
        try (SnapshotSink sink = log.snapshots().create(position, LINEAGE, null, 1)) {
            sink.commit();
        }
        log.compact(through + 1);
    }

    /** On return the next segment is there, so no file gets another name. */
    private void rounds(SegmentedLog log, int count) throws Exception {
        for (int round = 0; round < count; round++) {
            drop(log, last - ROUND);
            fill(log, ROUND);
        }
        Path next = directory
                .resolve("log")
                .resolve(Segment.fileName(last / PER_SEGMENT * LogFixture.SMALL.segmentBytes()));
        Await.until(next::toString, () -> Files.exists(next));
    }

    private Set<Object> files() throws IOException {
        Set<Object> keys = new HashSet<>();
        for (Path segment : segments(directory)) {
            keys.add(Files.readAttributes(segment, BasicFileAttributes.class).fileKey());
        }
        return keys;
    }

    private void holds(SegmentedLog log) throws IOException {
        assertThat(log.damage()).isEmpty();
        assertThat(log.recovered().lastIndex()).isEqualTo(last);
        assertSame(log.read(log.firstIndex(), last, 1 << 20), entries(log.firstIndex(), last, EPOCH, 500));
    }

    @Test
    void shouldGoOnInTheSameFilesAndFindItsEndInThem() throws Exception {
        try (SegmentedLog log = open(directory, Disk.REAL)) {
            log.saveState(LINEAGE, EPOCH);
            fill(log, 2 * ROUND);
            rounds(log, 4);
            Set<Object> files = files();
            rounds(log, 10);
            assertThat(files).containsAll(files());

            Path killed = root.resolve("killed");
            LogFixture.copy(directory, killed);
            try (SegmentedLog afterwards = open(killed, Disk.REAL)) {
                holds(afterwards);
            }
        }
        try (SegmentedLog log = open(directory, Disk.REAL)) {
            holds(log);
        }
        assertThat(said).as("what old bytes were taken for").isEmpty();
    }

    @Test
    void shouldKeepNothingWhenTheDiskHasLittleRoom() throws Exception {
        try (SegmentedLog log = open(directory, disk)) {
            log.saveState(LINEAGE, EPOCH);
            fill(log, 2 * ROUND);
            disk.usableBytes((1L << 30) - 1);
            drop(log, 2 * ROUND);
            Await.until(
                    "the present segment and the next one only",
                    () -> segments(directory).size() == 2);
        }
    }
}
