package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link HarmlessEvents}. {@code -Dharmless.seeds=N} and {@code -Dnodes.seed=S} choose seeds. */
@Tag(Tier.SYSTEM)
@Tag(Repetitions.TAG)
class HarmlessEventsTest {
    /** Most have disposable instances. Every fourth has disks and a database, and every fifth voters. */
    static LongStream seeds() {
        Long only = Long.getLong("nodes.seed");
        long first = Repetitions.firstSeed();
        return only != null
                ? LongStream.of(only)
                : LongStream.range(first, first + Integer.getInteger("harmless.seeds", Repetitions.of(1, 100)))
                        .map(number -> number % 5 == 0 ? number : -number);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldNeitherInterruptNorRepeatARun(long seed) {
        Runs.Result result = HarmlessEvents.run(seed);

        assertThat(result.failure())
                .as(() -> result.headline() + ", see " + result.write())
                .isNull();
    }
}
