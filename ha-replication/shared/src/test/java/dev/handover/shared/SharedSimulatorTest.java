package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.replication.history.Verdict;
import dev.handover.shared.SimulatedSharedState.Defect;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Maps and locks are linearizable in the simulator's worlds. The property {@code sim.seeds} sets their number. */
@Timeout(3600)
class SharedSimulatorTest {
    private static final int WORLDS = Integer.getInteger("sim.seeds", Repetitions.of(40, 2000));
    private static final int STEPS = 2000;

    @Test
    @Tag(Repetitions.TAG)
    void shouldBeLinearizableInAllWorlds() {
        SimulatedSharedState state = new SimulatedSharedState(Defect.NONE);
        long entries = 0;
        long locks = 0;
        int undecided = 0;
        long first = Repetitions.firstSeed();
        for (long seed = first; seed < first + WORLDS; seed++) {
            state.run(seed, STEPS);
            List<Verdict> verdicts = state.check();
            assertThat(verdicts).as("seed %d", seed).noneMatch(Verdict.NotLinearizable.class::isInstance);
            undecided += verdicts.stream().anyMatch(Verdict.Undecided.class::isInstance) ? 1 : 0;
            entries += state.entryOperations();
            locks += state.lockOperations();
        }
        System.out.println("shared state: " + WORLDS + " worlds, " + entries + " operations on entries, " + locks
                + " on locks, " + undecided + " worlds too hard to check");
        assertThat(Math.min(entries, locks)).isGreaterThan(10L * WORLDS);
        assertThat(undecided).isLessThanOrEqualTo(WORLDS / 20);
    }

    @ParameterizedTest
    @EnumSource(value = Defect.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void shouldFindADeliberateError(Defect defect) {
        SimulatedSharedState state = new SimulatedSharedState(defect);
        boolean found = false;
        for (long seed = 1; !found && seed <= 100; seed++) {
            state.run(seed, STEPS);
            found = state.check().stream().anyMatch(Verdict.NotLinearizable.class::isInstance);
        }
        assertThat(found).isTrue();
    }
}
