package dev.handover.replication.internal.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.replication.protocol.internal.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordsAheadTest {
    private static final long OF_PREVIEW_12 = 1L << 32;

    private final RecordsAhead ahead = new RecordsAhead();

    @Test
    void shouldTrustTheAnswersOfALeaderOnlyAfterItsBarrier() {
        readBarrier(1, OF_PREVIEW_12 | RecordsAhead.RECORDS_FIRST);
        assertThat(ahead.mayAnswerEarly(1)).isFalse();
        assertThat(ahead.mayAnswerEarly(2)).as("before the next barrier").isTrue();

        readBarrier(2, OF_PREVIEW_12);
        assertThat(ahead.mayAnswerEarly(2)).isTrue();

        readBarrier(3, 0);
        assertThat(ahead.mayAnswerEarly(3)).as("a leader without records").isFalse();
    }

    private void readBarrier(long epoch, long mark) {
        ahead.read(List.of(LogEntry.barrier(ahead.readIndex() + 1, epoch, 0).withMark(mark)));
    }
}
