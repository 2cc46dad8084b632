package dev.handover.archive.internal.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.archive.internal.format.ArchiveMemory;
import dev.handover.archive.internal.format.CompressionBudget;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EntryBufferTest {
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long NONE = Long.MAX_VALUE;

    private final ArchiveMemory memory = new ArchiveMemory(20L << 20);
    private final AtomicInteger wakes = new AtomicInteger();
    private final ArchiveResources resources =
            new ArchiveResources(Environment.SYSTEM, CompressionBudget.UNLIMITED, memory, wakes::incrementAndGet);
    private final EntryBuffer newest = new EntryBuffer();

    private static List<LogEntry> entries(long first, int count, int bytes) {
        List<LogEntry> entries = new ArrayList<>();
        for (long index = first; index < first + count; index++) {
            entries.add(new LogEntry(index, 1, 1, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[bytes]));
        }
        return entries;
    }

    @Test
    void shouldKeepNothingBeforeItIsAskedAndAfterItsEnd() {
        newest.add(entries(1, 10, 100));
        assertThat(newest.firstIndex(resources)).isEqualTo(NONE);
        newest.add(entries(11, 10, 100));
        assertThat(newest.firstIndex(resources)).isEqualTo(11);
        newest.end();
        assertThat(newest.firstIndex(resources)).isEqualTo(NONE);
        newest.add(entries(21, 10, 100));
        assertThat(newest.firstIndex(resources)).isEqualTo(NONE);
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldGiveEntriesThatAreEnoughForAnObjectOrHaveWaited() {
        newest.firstIndex(resources);
        newest.add(entries(1, 10, 100));
        assertThat(newest.take(1, HOUR)).isNull();
        newest.add(entries(11, 10, 1 << 20));
        EntryWriter full = Objects.requireNonNull(newest.take(1, HOUR));
        assertThat(full.firstIndex()).isEqualTo(1);
        assertThat(full.lastIndex()).isEqualTo(18); // 8 MiB, and what the first ones have
        assertThat(newest.take(19, HOUR)).isNull();
        EntryWriter rest = Objects.requireNonNull(newest.take(19, 0));
        assertThat(rest.lastIndex()).isEqualTo(20);
        assertThat(memory.used()).isGreaterThan(10 << 20);
        newest.release(full);
        newest.release(rest);
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldDropTheOldestEntriesWhenTheMemoryOfAllGroupsIsUsedUp() {
        newest.firstIndex(resources);
        newest.add(entries(1, 15, 1 << 20));
        assertThat(newest.firstIndex(resources)).isEqualTo(1);
        newest.add(entries(16, 10, 1 << 20));
        assertThat(newest.firstIndex(resources)).isEqualTo(9);
        memory.use(30 << 20); // another group
        newest.add(entries(26, 1, 1));
        assertThat(newest.firstIndex(resources)).isEqualTo(NONE);
        assertThat(memory.used()).isEqualTo(30 << 20);
    }

    /** A snapshot takes the place of what the replica has not received. */
    @Test
    void shouldBeginAgainBehindAGap() {
        newest.firstIndex(resources);
        newest.add(entries(1, 5, 10));
        newest.add(entries(100, 5, 10));
        assertThat(newest.firstIndex(resources)).isEqualTo(100);
        assertThat(newest.take(6, 0)).isNull();
        assertThat(Objects.requireNonNull(newest.take(100, 0)).firstIndex()).isEqualTo(100);
    }

    @Test
    void shouldUseTheSameMemoryAgainAndLetGoOfWhatIsNotNeeded() {
        newest.firstIndex(resources);
        for (int i = 0; i < 5; i++) {
            newest.add(entries(1 + 8L * i, 8, 1 << 20));
            newest.release(Objects.requireNonNull(newest.take(1 + 8L * i, HOUR)));
            assertThat(memory.free()).isBetween(32, 34);
        }
        memory.trim();
        assertThat(memory.free()).as("used since").isBetween(1, 34);
        memory.trim();
        assertThat(memory.free()).isZero();
    }

    @Test
    void shouldWakeTheArchiverOnceForEachObject() {
        newest.add(entries(1, 1, 10));
        assertThat(wakes).as("while nothing is kept").hasValue(0);
        newest.firstIndex(resources);
        newest.add(entries(2, 1, 10));
        newest.add(entries(3, 1, 10));
        assertThat(wakes).hasValue(1);
        newest.release(Objects.requireNonNull(newest.take(2, 0)));
        newest.add(entries(4, 1, 10));
        assertThat(wakes).hasValue(2);
    }
}
