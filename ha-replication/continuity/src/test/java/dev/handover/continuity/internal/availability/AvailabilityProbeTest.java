package dev.handover.continuity.internal.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Availability;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reads through the leader say of the time in which callers were not served. */
class AvailabilityProbeTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MIDNIGHT = Instant.parse("2031-05-04T00:00:00Z").toEpochMilli();

    private final ProbeResults reads = new ProbeResults(SECOND, new AvailabilityMeter());

    /** A read that is asked at that time, in milliseconds, and answered later. */
    private void read(long askedMillis, long answeredMillis) {
        read(reads, askedMillis, answeredMillis);
    }

    private static void read(ProbeResults through, long askedMillis, long answeredMillis) {
        assertThat(through.ask(askedMillis * MILLI, 8)).isTrue();
        through.answered(askedMillis * MILLI, answeredMillis * MILLI, MIDNIGHT + answeredMillis);
    }

    @Test
    void shouldMeasureFromTheSuspicionToTheFirstAnswerOfTheNewLeader() {
        read(0, 1);
        assertThat(reads.ask(1000 * MILLI, 8)).isTrue(); // the old leader has it
        assertThat(reads.suspect(1010 * MILLI, 0)).isTrue();
        assertThat(reads.suspect(1012 * MILLI, 0)).as("known").isFalse();
        reads.answered(1000 * MILLI, 1013 * MILLI, MIDNIGHT + 1013);
        assertThat(reads.isSuspected()).as("it was confirmed before").isTrue();
        assertThat(reads.ask(1015 * MILLI, 8)).isTrue();
        reads.failed();

        read(1020, 1040);

        assertThat(reads.isSuspected()).isFalse();
        assertThat(reads.servedAgainNanos(1030 * MILLI)).isEqualTo(1040 * MILLI);
        assertThat(reads.servedAgainNanos(1050 * MILLI)).isNull();
        assertThat(reads.longestGapNanos(0, 1100 * MILLI, 1100 * MILLI)).isEqualTo(40 * MILLI);
    }

    @Test
    void shouldSayWhetherCallersWereServedInTime() {
        assertThat(reads.servedSince(0, SECOND)).isEmpty();
        read(0, 1);
        read(1000, 1900);
        assertThat(reads.servedSince(0, 2 * SECOND)).contains(true);
        assertThat(reads.ask(2 * SECOND, 8)).isTrue();
        assertThat(reads.servedSince(2 * SECOND, 4 * SECOND))
                .as("callers still wait")
                .contains(false);
        reads.answered(2 * SECOND, 5 * SECOND, MIDNIGHT + 5000);
        assertThat(reads.servedSince(4 * SECOND, 6 * SECOND)).contains(false);
        assertThat(reads.servedSince(6 * SECOND, 7 * SECOND)).contains(true);
    }

    @Test
    void shouldNotSayWhatItHasNotMeasured() {
        assertThat(reads.longestGapNanos(0, 10 * SECOND, 10 * SECOND)).isEqualTo(ProbeResults.WAITS);
        read(9000, 9001);
        assertThat(reads.longestGapNanos(0, 10 * SECOND, 10 * SECOND))
                .as("nobody asked before")
                .isEqualTo(ProbeResults.UNKNOWN);
        assertThat(reads.longestGapNanos(9 * SECOND, 10 * SECOND, 10 * SECOND)).isZero();
        assertThat(reads.ask(10 * SECOND, 8)).isTrue();
        assertThat(reads.longestGapNanos(9 * SECOND, 11 * SECOND, 11 * SECOND)).isEqualTo(ProbeResults.WAITS);
        reads.cannotAsk();
        assertThat(reads.longestGapNanos(9 * SECOND, 11 * SECOND, 11 * SECOND)).isEqualTo(ProbeResults.WAITS);
        assertThat(reads.availability()).isEmpty();
    }

    @Test
    void shouldNotVouchForAPeriodThatEndedBeforeTheFirstAnswer() {
        read(800, 801);

        assertThat(reads.longestGapNanos(0, 700 * MILLI, SECOND)).isEqualTo(ProbeResults.UNKNOWN);
        assertThat(reads.longestGapNanos(0, 900 * MILLI, SECOND)).isZero();
    }

    @Test
    void shouldCountTheWaitForALateFirstAnswer() {
        read(100, 900);

        assertThat(reads.longestGapNanos(0, 2 * SECOND, 2 * SECOND)).isEqualTo(800 * MILLI);
        assertThat(reads.longestGapNanos(SECOND, 2 * SECOND, 2 * SECOND)).isZero();
    }

    @Test
    void shouldTellGoodMinutesAndTheWorstOnes() {
        for (int second = 0; second < 3600; second++) {
            if (second == 100) {
                read(100_000, 106_000); // for six seconds no answer
                second = 105;
            } else if (second < 1200 || second >= 1800) { // in between the process slept
                read(second * 1000L, second * 1000L + 1);
            }
        }

        Availability found = reads.availability().orElseThrow();

        assertThat(found.measured()).isBetween(Duration.ofSeconds(2990), Duration.ofSeconds(3000));
        assertThat(found.interrupted()).isEqualTo(Duration.ofSeconds(6));
        assertThat(found.minutes()).isEqualTo(50);
        assertThat(found.goodMinutes()).isEqualTo(49);
        assertThat(found.worstMinute()).isEqualTo(0.9);
        assertThat(found.worstHour()).isBetween(0.997, 0.999);
        assertThat(found.worstDay()).as("six seconds of half a day").isEqualTo(1 - 6.0 / (12 * 3600));
    }

    @Test
    void shouldNotCallAnHourPerfectThatHasABadMinute() {
        for (int second = 0; second < 150; second++) {
            read(second * 1000L, second * 1000L + 1);
        }
        Availability good = reads.availability().orElseThrow();
        assertThat(good.worstMinute()).isEqualTo(1);
        assertThat(good.worstHour()).as("not known yet").isNaN();
        assertThat(good.worstDay()).as("not known yet").isNaN();

        read(150_000, 153_000);
        for (int second = 154; second < 240; second++) {
            read(second * 1000L, second * 1000L + 1);
        }
        Availability bad = reads.availability().orElseThrow();
        assertThat(bad.worstMinute()).isEqualTo(1 - 3.0 / 60);
        assertThat(bad.worstHour()).isEqualTo(1 - 3.0 / 1800);
        assertThat(bad.worstDay()).isEqualTo(1 - 3.0 / (12 * 3600));

        for (int second = 7200; second < 9200; second++) { // the process slept before
            read(second * 1000L, second * 1000L + 1);
        }
        assertThat(reads.availability().orElseThrow().worstHour())
                .as("a good hour does not hide it")
                .isEqualTo(bad.worstHour());
    }

    /** A restarted node goes on with what it had measured. The time in between is unknown. */
    @Test
    void shouldKeepWhatWasMeasuredOverARestart(@TempDir Path directory) {
        GroupId orders = GroupId.of("orders");
        AvailabilityFile before = new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory);
        ProbeResults first = new ProbeResults(SECOND, before.meter(orders));
        for (int second = 0; second < 90; second++) {
            if (second != 30) {
                read(first, second * 1000L, second * 1000L + (second == 29 ? 2000 : 1)); // two seconds late
            }
        }
        Availability kept = first.availability().orElseThrow();
        before.close(Map.of(orders, first));

        ProbeResults next = new ProbeResults(
                SECOND, new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory).meter(orders));
        assertThat(next.availability()).contains(kept);
        for (int second = 100; second < 180; second++) {
            read(next, second * 1000L, second * 1000L + 1);
        }

        Availability found = next.availability().orElseThrow();
        assertThat(found.since()).isEqualTo(kept.since());
        assertThat(found.measured()).isBetween(Duration.ofSeconds(165), Duration.ofSeconds(170));
        assertThat(found.interrupted()).isEqualTo(Duration.ofSeconds(2));
        assertThat(found.minutes()).isEqualTo(3);
        assertThat(found.goodMinutes()).isEqualTo(2);
        assertThat(found.worstMinute()).isEqualTo(kept.worstMinute()).isLessThan(1);
    }

    /** Groups are left before a node closes. */
    @Test
    void shouldKeepWhatWasMeasuredOfAGroupThatIsLeft(@TempDir Path directory) {
        GroupId orders = GroupId.of("orders");
        ProbeResults first = new ProbeResults(SECOND, new AvailabilityMeter());
        for (int second = 0; second < 40; second++) {
            read(first, second * 1000L, second * 1000L + 1);
        }
        Instant since = first.availability().orElseThrow().since();
        new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory).close(Map.of(orders, first));

        AvailabilityProbe reads = new AvailabilityProbe(
                Environment.SYSTEM,
                group -> CompletableFuture.completedFuture(""),
                Duration.ofSeconds(1),
                new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory));
        reads.watch(List.of(orders));
        assertThat(reads.found(orders).availability())
                .hasValueSatisfying(found -> assertThat(found.since()).isEqualTo(since));
        reads.watch(List.of());
        reads.close();

        assertThat(new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory)
                        .meter(orders)
                        .now())
                .hasValueSatisfying(found -> assertThat(found.since()).isEqualTo(since));
    }

    @Test
    void shouldMeasureAnewIfTheFileIsDamaged(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("_availability"), "format=1\n{\"group\":\"orders\"}\n");
        assertThat(new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory)
                        .meter(GroupId.of("orders"))
                        .now())
                .isEmpty();
        Files.writeString(directory.resolve("_availability"), "\0\0\0");
        assertThat(new AvailabilityFile(Environment.SYSTEM, NodeId.of("a"), directory)
                        .meter(GroupId.of("orders"))
                        .now())
                .isEmpty();
    }
}
