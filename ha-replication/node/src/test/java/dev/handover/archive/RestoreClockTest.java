package dev.handover.archive;

import static dev.handover.archive.FakeSource.GROUP;
import static dev.handover.archive.FakeSource.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.reader.RestoreTestArchive;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Restores by time from a log whose time was ahead of the clocks: a node with a wrong clock has led. */
class RestoreClockTest {
    private static final long AHEAD = Duration.ofHours(2).toMillis();

    private final MemoryStore archive = new MemoryStore();
    private final InMemoryConfigurationStore zooKeeper = new InMemoryConfigurationStore();
    private final ConfigurationStore store = zooKeeper.connect();
    private long index;

    @AfterEach
    void close() {
        store.close();
        zooKeeper.close();
    }

    /** Archives some entries at this moment, by the clock of node a. */
    private void archive(int count, long aheadMillis, long everyMillis) throws IOException {
        RestoreTestArchive.awaitNextMillisecond();
        EntryWriter entries = new EntryWriter();
        long first = index + 1;
        long time = System.currentTimeMillis() + aheadMillis - count * everyMillis;
        for (int i = 0; i < count; i++) {
            time += everyMillis;
            entries.add(new LogEntry(++index, 1, time, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[1]));
        }
        new ObjectWriter(Environment.SYSTEM, archive, KeyRing.NONE, GROUP, LINEAGE, NodeId.of("a"))
                .log(first, index, 1, time, entries);
    }

    private static Instant now() {
        RestoreTestArchive.awaitNextMillisecond();
        return Instant.ofEpochMilli(System.currentTimeMillis());
    }

    private RestorePlan plan(Instant time) throws IOException, RestoreRefusedException {
        return Restore.from(archive, GROUP).toTime(time).plan(store, List.of());
    }

    @Test
    void shouldNameTheClockAndTheEntryThatHadBeenArchivedByThen() throws Exception {
        archive(3, 0, 1);
        for (int i = 0; i < 40; i++) {
            archive(1, AHEAD, 1);
        }
        Instant time = now();
        archive(1, AHEAD, 1); // the mistake
        archive(1, AHEAD, 1);
        assertThatThrownBy(() -> plan(time))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContainingAll(
                        "a leader's clock was wrong",
                        "entry 3 is the last one until " + time,
                        "ahead of the clock of node a by PT",
                        "ask for it: --at 43");
        assertThat(Restore.from(archive, GROUP)
                        .toIndex(43)
                        .plan(store, List.of())
                        .loss()
                        .index())
                .isEqualTo(43);
    }

    /** Small objects are merged after a while, and when their entries were archived is forgotten. */
    @Test
    void shouldSayThatNobodyKnowsWhatWasWrittenByThen() throws Exception {
        archive(3, 0, 1);
        Instant time = now();
        archive(40, AHEAD, 1_000);
        assertThatThrownBy(() -> plan(time))
                .isInstanceOf(RestoreRefusedException.class)
                .hasMessageContainingAll(
                        "a leader's clock was wrong", "which of the entries 4 to 43", "--at 3 leaves out");
    }

    @Test
    void shouldRestoreByTimeWhenTheClocksDifferLittle() throws Exception {
        archive(3, 0, 1);
        archive(2, 800, 1);
        Instant time = now();
        archive(2, 0, 1);
        assertThat(plan(time).loss().index()).isEqualTo(3);
    }

    /** The store was away, so the log was archived long after it was written. */
    @Test
    void shouldRestoreByTimeWhatWasArchivedLate() throws Exception {
        archive(100, -1_000, 60_000);
        assertThat(plan(now().minus(Duration.ofMinutes(30))).loss().index()).isBetween(68L, 72L);
    }
}
