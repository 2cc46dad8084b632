package dev.handover.simulation;

import dev.handover.Repetitions;
import dev.handover.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link Bursts}. {@code -Doverload.seeds=N} and {@code -Dnodes.seed=S} choose seeds. */
@Tag(Tier.SYSTEM)
@Tag(Repetitions.TAG)
class BurstsTest {
    /** Most have disposable instances. Every fourth has disks and a database, and every fifth voters. */
    static LongStream seeds() {
        Long only = Long.getLong("nodes.seed");
        long first = Repetitions.firstSeed();
        return only != null
                ? LongStream.of(only)
                : LongStream.range(first, first + Integer.getInteger("overload.seeds", Repetitions.of(5, 200)))
                        .map(number -> number % 5 == 0 ? number : -number);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldSlowOrRefuseOnlyTheCallersOfABurst(long seed) {
        try (Bursts bursts = new Bursts(seed)) {
            bursts.run();
        }
    }
}
