package dev.handover.replication.storage.internal;

import static dev.handover.replication.storage.internal.LogFixture.GROUP;
import static dev.handover.replication.storage.internal.LogFixture.NODE;
import static dev.handover.replication.storage.internal.LogFixture.SMALL;
import static dev.handover.replication.storage.internal.LogFixture.assertSame;
import static dev.handover.replication.storage.internal.LogFixture.entry;
import static dev.handover.replication.storage.internal.LogFixture.readAll;
import static dev.handover.replication.storage.internal.LogFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Files of a log that take room when they are written, while a journal has its end. */
@Timeout(120)
class SparseSegmentsTest {
    private static final int LARGE = 20_000;
    private static final StorageOptions OPTIONS = SMALL.withSegmentBytes(1 << 20);

    @TempDir
    Path data;

    private final FaultyDisk disk = new FaultyDisk();
    private final List<LogEntry> all = new ArrayList<>();
    private Path group;
    private Journals journals;
    private Journal journal;
    private SegmentedLog log;

    /** A log that depends on a journal and writes into a sparse segment. */
    @BeforeEach
    void beginSparseSegment() throws IOException {
        group = data.resolve("g1");
        journals = new Journals(disk, data, OPTIONS, JournalFixture.SHORT);
        journal = journals.create();
        log = open();
        log.dependOn(journal.id());
        log.sparse(true);
        while (!log.isSparse()) {
            append(LARGE);
            assertThat(all).hasSizeLessThan(100);
        }
        log.force();
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        journal.close();
        journals.close();
    }

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(group, GROUP, NODE, OPTIONS, disk, OpeningListener.NONE);
    }

    private List<LogEntry> next(int bytes) {
        all.add(entry(all.size() + 1L, 1, bytes));
        return all.subList(all.size() - 1, all.size());
    }

    private void append(int bytes) throws IOException {
        log.append(next(bytes));
    }

    private void reopen() throws IOException {
        log.close();
        log = open();
        assertThat(log.damage()).isEmpty();
        assertSame(readAll(log, log.recovered().lastIndex()), all);
    }

    /** The one behind it is written to; another one may be ready already. */
    private Segment lastSparse() throws IOException {
        Segment last = null;
        for (Path file : segments(group)) {
            Segment segment = Segment.open(Disk.REAL, file, log.logId());
            last = segment.sparse() ? segment : last;
        }
        return Objects.requireNonNull(last, "no segment is sparse");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGoOnWhereThereIsRoomInAdvanceOnceItIsForcedForItself() throws Exception {
        log.seal();
        int before = all.size();
        Await.until(() -> all.size() + " entries", () -> {
            append(10);
            log.force();
            return !log.isSparse();
        });
        Segment left = lastSparse();
        assertThat(all.size() - before)
                .as("not before it is worth it")
                .isGreaterThan(64)
                .as("and long before that one was full")
                .isLessThan((int) (left.size() / 2 / (RecordHeader.SIZE + 16)));
        append(10);
        log.force();
        reopen();
        log.truncate(before);
        all.subList(before - 1, all.size()).clear();
        append(10);
        log.force();
        reopen();
    }

    @Test
    void shouldStayWhereItIsWhileTheJournalHasItsEnd() throws Exception {
        for (int i = 0; i < 200; i++) {
            append(10);
            log.force();
            log.sparse(true);
        }
        assertThat(log.isSparse()).isTrue();
        reopen();
        assertThat(log.isSparse()).as("known when it is opened").isTrue();
    }

    /** Where others were faster than the look for room. */
    @Test
    void shouldHaveInTheJournalWhatFoundNoRoom() throws Exception {
        assertThat(log.holdBack(next(LARGE), JournalFixture.HELD_BACK)).isTrue();
        assertThat(journal.add(log)).isTrue();
        journal.force();
        disk.room(0);
        assertThatThrownBy(log::force)
                .hasMessageContaining(group.toString())
                .hasMessageEndingWith("No space left on device");
        log.close();
        assertThatThrownBy(this::open)
                .hasMessageContaining(group.toString())
                .hasMessageContaining("No space left on device");
        disk.room(1 << 20);
        reopen();
    }
}
