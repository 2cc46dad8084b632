package dev.handover.simulation;

import dev.handover.Repetitions;
import dev.handover.Tier;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Djobs.seed=S} repeats one month. {@link JobMutations} shows that it finds faults. */
@Timeout(1800)
@Tag(Tier.SYSTEM)
@Tag(Repetitions.TAG)
class JobCalendarTest {
    @Test
    void shouldRunEachDueRunOfAMonthOnce() {
        long first = Long.getLong("jobs.seed", 1);
        for (int i = 0; i < Integer.getInteger("jobs.seeds", Repetitions.of(1, 10)); i++) {
            JobCalendar.run(first + i, Duration.ofHours(6));
        }
    }

    @Test
    @Tag(Tier.LONG)
    void shouldAlsoRunTheJobsOfEverySecondForDays() {
        Duration frequent = Duration.ofDays(Repetitions.of(1, (int) JobCalendar.MONTH.toDays()));
        JobCalendar.run(Long.getLong("jobs.seed", Repetitions.seed()), frequent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAccountForEachRunOfTwoBusyNights(boolean hasFaults) {
        BusyNights.run(Long.getLong("jobs.seed", 1), 10, 2, 2, hasFaults);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true"})
    @Tag(Tier.LONG)
    void shouldAccountForEachRunOfAMonthOfBusyNights(int instances, boolean hasFaults) {
        long first = Long.getLong("jobs.seed", 1);
        for (int i = 0; i < Integer.getInteger("jobs.seeds", Repetitions.of(1, 10)); i++) {
            BusyNights.run(first + i, 10, instances, 31, hasFaults);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.LONG)
    void shouldAccountFor500JobsThatAreDueTogether(boolean hasFaults) {
        BusyNights.run(Long.getLong("jobs.seed", 1), 500, 2, Repetitions.of(1, 3), hasFaults);
    }
}
