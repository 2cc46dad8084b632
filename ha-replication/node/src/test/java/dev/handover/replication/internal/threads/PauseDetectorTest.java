package dev.handover.replication.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private static final long BEGIN = TimeUnit.HOURS.toNanos(1);

    private final PauseDetector watch = new PauseDetector(BEGIN, 1_000);

    private static long after(long millis) {
        return BEGIN + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void shouldCountAPauseOnceWhoeverWakesUpFirst() {
        watch.beat(after(250), 1_250);
        assertThat(watch.pauses(after(400), 1_400)).isZero();
        assertThat(watch.pauses(after(9_000), 10_000)).isEqualTo(1);
        watch.beat(after(9_001), 10_001);
        assertThat(watch.pauses(after(9_100), 10_100)).isEqualTo(1);
        watch.beat(after(20_000), 21_000);
        assertThat(watch.pauses(after(20_001), 21_001)).isEqualTo(2);
    }

    /** The other clock stands still with a suspended machine. */
    @Test
    void shouldNoticeThatOnlyTheWallClockWentOn() {
        assertThat(watch.pauses(after(1), 60_000)).isEqualTo(1);
        assertThat(watch.pauses(after(2), 60_001)).isEqualTo(1);
    }
}
