package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.SeedRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Options: {@code recover.seeds}, {@code recover.first}. Every other seed has the database. */
class RecoverTest {
    @Test
    @Tag(Repetitions.SAMPLED)
    @Timeout(86_400)
    void shouldRecoverFromEachDisasterDespiteInterruptions() {
        SeedRange seeds = SeedRange.of("recover.seeds", 2, 8, 600);
        long first = Long.getLong("recover.first", seeds.first());
        List<String> failures = new ArrayList<>();
        Counts counts = new Counts();
        for (long seed = first; seed < first + seeds.count() && failures.size() < 5; seed++) {
            Disaster.Loss loss = Disaster.Loss.values()[(int) (seed / 2 % Disaster.Loss.values().length)];
            Runs.Result result = Runs.run(seed % 2 == 0 ? seed : -4 * seed, new Disaster(loss));
            counts.addAll(result.counts());
            if (result.failure() != null) {
                failures.add(
                        result.headline() + "\n  repeat it with -Drecover.first=" + seed + "; see " + result.write());
                result.failure().printStackTrace(System.out);
            }
        }
        System.out.println(counts);
        assertThat(failures).isEmpty();
    }
}
