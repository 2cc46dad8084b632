package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import dev.handover.SeedRange;
import java.util.ArrayList;
import java.util.List;
import dev.handover.Tier;
import org.junit.jupiter.api.Timeout;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Tag;
/** Disasters of disposable instances, under the workloads of each seed. Option: {@code disasters.seeds}. */
@Tag(Tier.SLOW)
@Timeout(3600)
class DisposableDisastersTest {
    @Test
    void shouldBeginANewHistoryIfTheArchiveIsAheadOfARestoredDatabase() { run(RestoreBesideArchive::new); }

    @Test
    void shouldLoseNothingToAPoisonCommand() { run(PoisonCommand::new); }

    @Test
void shouldRestoreIntoTheDatabase() { run(RestoreIntoDatabase::new); }

private static void run(Supplier<Procedure> procedure) {
        SeedRange seeds = SeedRange.of("disasters.seeds", 4, 12, 200);
        List<String> failures = new ArrayList<>();
        for (long number = seeds.offset(); number < seeds.end(); number++) {
            long seed = -1 - 2 * number; // odd seeds have disposable instances
            Runs.Result result = Runs.run(seed, new World(seed, procedure.get(), Plan::withoutFaults));
            if (result.failure() != null) {
                failures.add(result.headline() + "; see " + result.write());
            }
        }
        assertThat(failures).isEmpty();
    }
}
