package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays each {@link ReleaseStory}. {@code -Dreleases.seeds=N} and {@code -Dnodes.seed=S} choose seeds. */
@Tag(Tier.SLOW)
@Tag(Repetitions.TAG)
class ReleaseStoriesTest {
    static LongStream seeds() {
        Long only = Long.getLong("nodes.seed");
        long first = Repetitions.firstSeed();
        int count = Integer.getInteger(
                "releases.seeds", Repetitions.of(2 * ReleaseStory.values().length, 20 * ReleaseStory.ROUND));
        return only != null ? LongStream.of(only) : LongStream.range(first, first + count);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldStopOnlyWrongReplicasAndKeepWhatWasAcknowledged(long seed) {
        assertThat(ReleaseStory.failureOf(seed)).isEmpty();
    }
}
