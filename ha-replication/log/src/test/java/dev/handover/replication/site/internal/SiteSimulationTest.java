package dev.handover.replication.site.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates two sites with real cores and links. {@code -Dsite.seeds=N} and {@code -Dsite.first=N} choose the seeds.
 */
@Tag(Repetitions.TAG)
class SiteSimulationTest {
    /** Some of these are rare, so further worlds run until each has occurred. */
    private static final List<String> SITUATIONS = List.of(
            "switches",
            "take-overs",
            "ways given",
            "lost commands",
            "reads on the following site",
            "snapshots copied",
            "snapshots within a site",
            "copies ended by a cut link",
            "copies ended by a crash",
            "copies resumed",
            "copies from another node",
            "copies of a newer snapshot",
            "chunks of a deleted snapshot",
            "switches right after a snapshot",
            "take-overs right after a snapshot",
            "ways given at a compacted entry");

    @Test
    void shouldLoseOnlyWhatATakeOverHasShownAndEndWithOneLeader() {
        long first = Long.getLong("site.first", Repetitions.firstSeed() - 1);
        Map<String, Integer> counts = new TreeMap<>();
        long end = first + Long.getLong("site.seeds", Repetitions.of(20, 300));
        for (long seed = first;
                seed < end || seed < end + 200 && !counts.keySet().containsAll(SITUATIONS);
                seed++) {
            SiteWorld world = new SiteWorld(seed);
            try {
                world.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\n" + world.story(), e);
            }
            world.counts.forEach((what, number) -> counts.merge(what, number, Integer::sum));
        }
        System.out.println("two sites: " + counts);
        assertThat(counts.keySet()).containsAll(SITUATIONS);
    }

    @Test
    void shouldFindALeaderThatServesWhileItGivesTheGroupAway() {
        assertThat(LongStream.range(0, 40).map(i -> 3 * i).anyMatch(seed -> {
                    SiteWorld world = new SiteWorld(seed);
                    world.ignoresGate = true;
                    try {
                        world.run();
                        return false;
                    } catch (AssertionError e) {
                        return true;
                    }
                }))
                .isTrue();
    }
}
