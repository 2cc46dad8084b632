package dev.handover.replication.internal.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The index that a read of one key has to wait for. */
class LastChangesTest {
    private static final int NO_KEY = -2;

    private final LastChanges changes = new LastChanges(
            (command, offset, length, changed) -> {
                if (command[offset] != NO_KEY) {
                    changed.accept(command[offset]);
                }
            },
            3);

    private void append(long index, int key) {
        LogEntry entry = new LogEntry(index, 1, 1, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[] {(byte) key});
        changes.written(new Effect.WriteEntries(index, List.of(entry)));
    }

    private List<Long> indexes() {
        return List.of(changes.indexOf(1), changes.indexOf(2), changes.indexOf(OwnCopy.ALL_KEYS));
    }

    @Test
    void shouldCountTheLogOfTheStartAndThenTheEntriesOfTheKey() {
        assertThat(indexes()).containsExactly(3L, 3L, 3L);
        append(4, 1);
        append(5, NO_KEY);
        assertThat(indexes()).containsExactly(4L, 3L, 5L);
        append(6, OwnCopy.ALL_KEYS);
        assertThat(indexes()).containsExactly(6L, 6L, 6L);
    }

    @Test
    void shouldStillCoverEarlierEntriesOfAKeyAfterATruncation() {
        append(4, 1);
        append(5, 1);
        changes.written(new Effect.TruncateLog(9, 5));

        assertThat(indexes()).containsExactly(4L, 3L, 4L);
    }

    @Test
    void shouldTakeASnapshotForAChangeOfAllKeys() {
        changes.written(new Effect.InstallSnapshot(9, new SnapshotPosition(20, 1, 1)));

        assertThat(indexes()).containsExactly(20L, 20L, 20L);
    }
}
