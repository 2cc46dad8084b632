package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.ErrorBudget;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Disasters of disposable instances, under the workloads of each seed. Option: {@code disasters.seeds}. */
@Tag(Tier.SLOW)
@Tag(Repetitions.TAG)
@Timeout(3600)
class DisposableDisastersTest {
    @Test
    void shouldBeginANewHistoryIfTheArchiveIsAheadOfARestoredDatabase() {
        run(RestoreBesideArchive::new);
    }

    @Test
    void shouldLetStrandedInstancesGiveWay() {
        run(StrandedInstances::new);
    }

    @Test
    void shouldLoseNothingToAPoisonCommand() {
        run(PoisonCommand::new);
    }

    @Test
    void shouldRestoreIntoTheDatabase() {
        run(RestoreIntoDatabase::new);
    }

    @Test
    void shouldKeepAnOutageAndTheErrorBudgetInTheFigures() {
        Procedure killAll = world -> {
            ErrorBudget before = world.running().get(0).node.continuity().budget("calls", 99);
            before.record(false);
            world.sleep(62_000);
            Disturbances.Period down = world.disturbances.begin(Disturbances.Kind.ALL_DOWN, world.machines());
            world.machines().forEach(Machine::kill);
            world.machines().forEach(Machine::start);
            world.awaitInSync();
            down.close();
            Continuity next = world.running().get(0).node.continuity();
            ErrorBudget after = next.budget("calls", 99);
            world.sleep(6000);

            assertThat(after.left()).isLessThan(1).isEqualTo(before.left());
            assertThat(next.knownProofs())
                    .filteredOn(proof -> proof.failure() == Failure.KILLED)
                    .singleElement()
                    .satisfies(proof -> {
                        assertThat(proof.state()).as("nothing is lost").isEqualTo(Proof.State.MEASURED);
                        assertThat(proof.recovery()).isGreaterThan(world.platform.lease);
                    });
        };
        assertThat(Runs.run(-1, new World(-1, killAll, Plan::withoutFaults)).failure())
                .isNull();
    }

    private static void run(Supplier<Procedure> procedure) {
        int seeds = Integer.getInteger("disasters.seeds", Repetitions.of(1, 200));
        List<String> failures = new ArrayList<>();
        for (long number = 0; number < seeds; number++) {
            long seed = -1 - 2 * number; // odd seeds have disposable instances
            Runs.Result result = Runs.run(seed, new World(seed, procedure.get(), Plan::withoutFaults));
            if (result.failure() != null) {
                failures.add(result.headline() + "; see " + result.write());
            }
        }
        assertThat(failures).isEmpty();
    }
}
