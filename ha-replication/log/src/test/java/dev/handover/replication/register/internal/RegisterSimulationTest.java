package dev.handover.replication.register.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.SeedRange;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RegisterSimulationTest {
    /** Another number of histories, or one: {@code -Dregister.seeds=N}, {@code -Dregister.seed=S}. */
    @Test
    @Tag(Repetitions.SAMPLED)
    @Timeout(7200)
    void shouldKeepEveryRegisterLinearizableWhateverFails() {
        long one = Long.getLong("register.seed", 0);
        SeedRange range = SeedRange.of("register.seeds", 5, 100, 3000);
        long first = one != 0 ? one : Long.getLong("register.first", range.first());
        long seeds = one != 0 ? 1 : range.count();
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = first; seed < first + seeds; seed++) {
            RegisterWorld world = new RegisterWorld(seed);
            try {
                world.run(RegisterWorld.ROUNDS);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage() + "; " + world, e);
            }
            world.counts().forEach((what, times) -> counts.merge(what, times, Integer::sum));
        }
        System.out.println("registers: " + seeds + " histories from " + first + ": " + counts);
        if (seeds >= 95) {
            assertThat(counts.values())
                    .as("what never happens is not tested: " + counts)
                    .doesNotContain(0);
        }
    }
}
