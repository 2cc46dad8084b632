package dev.handover.replication.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClockSkewDetectorTest {
    private final ClockSkewDetector watch = new ClockSkewDetector("[g b]", System.nanoTime());
    private long nowNanos = System.nanoTime();
    private long nowMillis = 1_000_000_000;

    /** Entries of a leader whose clock is behind by so much arrive for so long, most of them late. */
    private void entries(long behindMillis, int seconds) {
        for (int i = 0; i < seconds * 10; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(101);
            nowMillis += 101;
            long underWay = i % 5 == 0 ? 1 : 1500;
            watch.arrived(nowMillis - underWay - behindMillis, nowMillis, nowNanos, "a");
        }
    }

    @Test
    void shouldNotTakeLateEntriesForAnotherTime() {
        entries(0, 10);
        assertThat(watch.differenceMillis()).isZero();
    }

    @Test
    void shouldTellByHowMuchTheClocksDiffer() {
        entries(5000, 6);
        assertThat(watch.differenceMillis()).isEqualTo(5001);
        entries(-5000, 6);
        assertThat(watch.differenceMillis()).isEqualTo(-4999);
        entries(0, 3);
        assertThat(watch.differenceMillis()).isZero();
    }

    @Test
    void shouldTellThatTheLogIsAheadOfItsLeader() {
        watch.leads(500);
        assertThat(watch.differenceMillis()).isZero();
        watch.leads(7000);
        assertThat(watch.differenceMillis()).isEqualTo(-7000);
        watch.leads(0);
        assertThat(watch.differenceMillis()).isZero();
    }
}
