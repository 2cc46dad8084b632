package dev.handover.replication.internal.slowness;

import static dev.handover.replication.internal.slowness.TimingReport.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.handover.NodeId;
import dev.handover.replication.internal.disk.SyncTimes;
import dev.handover.replication.internal.slowness.TimingReport.Echo;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What nodes measure and report about their speed. */
class TimingsTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final long MILLI = 1_000_000;

    private final Random random = new Random(44);

    @Test
    void shouldGiveTheMedianOfTheSyncsSinceTheLastTime() {
        SyncTimes times = new SyncTimes();
        for (long micros = 1; micros < 1_000_000_000; micros += 1 + micros / 9) {
            times.add(0, 1, 100);
            times.add(micros * 1000, 4, 100);
            times.add(Long.MAX_VALUE, 1, 384 << 10);
            SyncTimes.Period period = times.take();
            assertThat((long) period.medianMicros()).isCloseTo(micros, withinPercentage(7));
            assertThat(period).isEqualTo(new SyncTimes.Period(3, period.medianMicros(), 233, 200 + (384 << 10)));
        }
        assertThat(times.take()).isEqualTo(SyncTimes.Period.NONE);
    }

    @Test
    void shouldReadWhatItWroteAndWhatALaterReleaseHasExtended() {
        for (int i = 0; i < 1000; i++) {
            TimingReport report = new TimingReport(
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextInt(),
                    random.nextInt(),
                    random.nextInt(),
                    new Echo(random.nextLong(), random.nextLong(), random.nextInt(), random.nextInt(), i));
            byte[] bytes = report.encode();
            assertThat(TimingReport.decode(bytes)).isEqualTo(report);
            assertThat(TimingReport.decode(Arrays.copyOf(bytes, random.nextInt(bytes.length))))
                    .isNull();
            bytes[0] |= (byte) 0xF8;
            assertThat(TimingReport.decode(Arrays.copyOf(bytes, bytes.length + i)))
                    .isEqualTo(report);
        }
    }

    @Test
    void shouldCountAsDelayOnlyWhatExceedsTheShortestRoundTrip() {
        RoundTrips a = new RoundTrips();
        RoundTrips b = new RoundTrips();
        long offset = random.nextLong(); // of b's clock
        long now = 0;
        for (long way : new long[] {40, 40, 55}) {
            b.received(A, a.echo(B, now), offset + now + way * MILLI);
            now += 100 * MILLI;
            a.received(B, b.echo(A, offset + now), now + way * MILLI);
            now += 100 * MILLI;
            assertThat(a.echo(B, now).yourDelayMicros()).isEqualTo(2 * (way - 40) * 1000);
        }
        assertThat(a.echo(B, now).otherDelayMicros()).isEqualTo(UNKNOWN);
        assertThat(a.echo(NodeId.of("c"), now).otherDelayMicros()).isEqualTo(30_000);
        assertThat(a.echo(B, now + 2000 * MILLI)).isEqualTo(new Echo(now + 2000 * MILLI, 0, UNKNOWN, UNKNOWN, UNKNOWN));
    }

    @Test
    void shouldForgetThatANodeIsSlowUnlessItRepeatsIt() {
        PeerTimings peers = new PeerTimings();
        TimingReport slow = new TimingReport(true, false, false, 0, 0, 0, new RoundTrips().echo(A, 0));
        peers.received(A, slow, 0);
        peers.age(9_000 * MILLI);
        assertThat(peers.saying(TimingReport::slow, 9_000 * MILLI)).containsExactly(A);
        assertThat(peers.saying(TimingReport::slow, 11_000 * MILLI)).isEmpty();
    }
}
