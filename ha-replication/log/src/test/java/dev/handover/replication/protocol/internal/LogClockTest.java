package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** R19: the time of the log, when the leader's wall clock does not go on evenly. */
class LogClockTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long NOON = 1_000 * HOUR;

    private final CoreBench bench = CoreBench.leaderAlone(ProtocolOptions.defaults());

    /** The timestamp of a command that is proposed at that moment. */
    private long proposedAt(long elapsedMillis, long wallMillis) {
        bench.core.step(new Event.Clock(TimeUnit.MILLISECONDS.toNanos(1_000_000 + elapsedMillis), wallMillis));
        bench.forget();
        bench.propose("x");
        List<LogEntry> entries = bench.last(Effect.WriteEntries.class).entries();
        return entries.get(entries.size() - 1).timestamp();
    }

    @Test
    void shouldGoOnAtHalfSpeedWhileTheLogIsAheadOfTheClock() {
        assertThat(proposedAt(0, NOON + 4 * HOUR)).as("a clock that runs ahead").isEqualTo(NOON + 4 * HOUR);
        assertThat(proposedAt(0, NOON)).as("was corrected").isEqualTo(NOON + 4 * HOUR);
        assertThat(bench.core.status().timeAheadMillis()).isEqualTo(4 * HOUR);
        for (int minute = 1; minute <= 120; minute++) { // however often something is proposed
            long elapsed = TimeUnit.MINUTES.toMillis(minute);
            assertThat(proposedAt(elapsed, NOON + elapsed)).isEqualTo(NOON + 4 * HOUR + elapsed / 2);
        }
        assertThat(bench.core.status().timeAheadMillis()).isEqualTo(3 * HOUR);
        assertThat(proposedAt(9 * HOUR, NOON + 9 * HOUR)).as("has caught up").isEqualTo(NOON + 9 * HOUR);
        assertThat(bench.core.status().timeAheadMillis()).isZero();
    }

    @Test
    void shouldNeverGoBack() {
        long last = 0;
        long[] walls = {NOON, NOON + 5, NOON - 1000, NOON + HOUR, NOON - HOUR, NOON + 2, NOON + 3 * HOUR, NOON};
        for (int i = 0; i < walls.length; i++) {
            long next = proposedAt(i * 777L, walls[i]);
            assertThat(next).isGreaterThanOrEqualTo(last);
            last = next;
        }
    }
}
