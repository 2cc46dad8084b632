package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Generates a {@link ServiceLife} for each seed, and plays each {@link ReleaseStory}. {@code -Dlives.seeds=N}, {@code
 * -Dreleases.seeds=N} and {@code -Dnodes.seed=S} choose seeds.
 */
@Tag(Tier.SLOW)
@Tag(Repetitions.TAG)
class ReleaseStoriesTest {
    static LongStream lives() {
        return seeds(Integer.getInteger("lives.seeds", Repetitions.of(12, 2000)));
    }

    static LongStream stories() {
        return seeds(Integer.getInteger(
                "releases.seeds", Repetitions.of(2 * ReleaseStory.values().length, 20 * ReleaseStory.ROUND)));
    }

    private static LongStream seeds(int count) {
        Long only = Long.getLong("nodes.seed");
        long first = Repetitions.firstSeed();
        return only != null ? LongStream.of(only) : LongStream.range(first, first + count);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("lives")
    void shouldKeepWhatCallersWereToldThroughAServicesLife(long seed) {
        assertThat(ServiceLife.failureOf(seed)).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("stories")
    void shouldStopOnlyWrongReplicasAndKeepWhatWasAcknowledged(long seed) {
        assertThat(ReleaseStory.failureOf(seed)).isEmpty();
    }
}
