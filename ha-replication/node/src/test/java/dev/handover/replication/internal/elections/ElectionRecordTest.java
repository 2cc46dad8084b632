package dev.handover.replication.internal.elections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.Repetitions;
import dev.handover.coordination.RecordStore;
import dev.handover.replication.internal.elections.ElectionRecord.Entry;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElectionRecordTest {

    private static final long LEASE = TimeUnit.SECONDS.toNanos(30);

    private final Random random = new Random(Repetitions.seed());

    private long sometimes() {
        return random.nextBoolean() ? 0 : random.nextLong();
    }

    private ElectionRecord anyRecord() {
        Map<GroupId, Entry> entries = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            long lease = TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(3_600_000));
            entries.put(
                    GroupId.of("j".repeat(1 + random.nextInt(64))),
                    new Entry(
                            random.nextLong(), lease, sometimes(), sometimes(), sometimes(), sometimes(), sometimes()));
        }
        return new ElectionRecord(sometimes(), entries);
    }

    @Test
    void shouldReadWhatItHasWritten() {
        for (int i = 0; i < 500; i++) {
            ElectionRecord record = anyRecord();
            assertThat(ElectionRecord.of(record.toBytes())).isEqualTo(record);
        }
    }

    @Test
    void shouldNameTheRemedyForWhatItCannotRead() {
        int refused = 0;
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = anyRecord().toBytes();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                ElectionRecord.of(Arrays.copyOf(bytes, bytes.length - random.nextInt(3)));
            } catch (IllegalArgumentException e) {
                refused++;
                assertThat(e).hasMessageContainingAll("'elections'", "delete it");
            }
        }
        assertThat(refused).isGreaterThan(500);
    }

    @Test
    void shouldDropOnlyWhatShortensAWaitWhenItIsFullAndShowThatToAllNodes() {
        Map<GroupId, Entry> entries = new LinkedHashMap<>();
        entries.put(GroupId.of("noticed"), new Entry(1, LEASE, 7, 0, 0, 0, 0));
        entries.put(GroupId.of("patient"), new Entry(1, 2 * LEASE, 0, 0, 0, 0, 0));
        for (int i = 0; i < 10_000; i++) {
            entries.put(GroupId.of("removed-job-" + i), new Entry(1, LEASE, 0, 0, 0, 9, 0));
        }

        ElectionRecord full = ElectionRecord.of(null).with(entries, 42);

        assertThat(full.toBytes().length).isLessThanOrEqualTo(RecordStore.MAX_BYTES);
        assertThat(full.entries())
                .containsKeys(GroupId.of("noticed"), GroupId.of("patient"), GroupId.of("removed-job-9999"));
        assertThat(full.entry(GroupId.of("removed-job-0"))).isEqualTo(new Entry(42, LEASE, 0, 0, 0, 0, 0));
    }
}
