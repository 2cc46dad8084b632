package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** With a fast database, no write of a burst after a quiet time waits for the archive's interval (D6). */
@Tag(Tier.SLOW)
class WriteBurstsTest {
    private static final int BURSTS = 4;

    /** The uploader and the leader each act within a tenth of a second. */
    private static final Duration LONGEST_WRITE = Duration.ofMillis(350);

    static LongStream seeds() {
        long first = Long.getLong("seed", 70); // with 75, the uploader's window outgrows the leader's
        return LongStream.range(first, first + Integer.getInteger("bursts.seeds", Repetitions.of(10, 300)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Repetitions.TAG)
    void shouldUploadAtOnceWhatTheLeaderWaitsFor(long seed) {
        Random random = new Random(seed);
        try (Pods pods = new Pods(seed)) {
            List<Pod> three = pods.start(3);
            for (int burst = 0; burst < BURSTS; burst++) {
                pods.simulator.sleep(Duration.ofMillis(random.nextInt(9000)));
                Pod caller = three.get(random.nextInt(3));
                String value = "x".repeat(4000 + random.nextInt(30_000));
                Duration pause = Duration.ofNanos(random.nextInt(4_000_000));
                for (int left = (300_000 + random.nextInt(5_000_000)) / value.length(); left > 0; left--) {
                    assertThat(pods.timeOf(() -> caller.put("k", value)))
                            .as("a write of burst %d, before %d others of %d bytes", burst, left - 1, value.length())
                            .isLessThan(LONGEST_WRITE);
                    pods.simulator.sleep(pause);
                }
            }
        }
    }
}
