package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed repeats in another JVM, where identity hashes and the order of {@code Set.of} and {@code Map.of} differ. */
@Tag(Tier.EXTENDED)
@Tag(Repetitions.TAG)
class SameSeedIT {
    /** Negative seeds have a database, and the others have voters. */
    private static final int FIRST = -Repetitions.of(1, 6);

    private static final int LAST = Repetitions.of(0, 24);

    @Test
    void shouldMakeTheSameStepsInAnotherJvmAndAfterOtherSeeds() {
        List<String> one = digests(FIRST - 2, "-XX:hashCode=5");
        List<String> other = digests(FIRST, "-XX:hashCode=3");

        assertThat(other).hasSize(LAST - FIRST + 1).isEqualTo(one.subList(2, one.size()));
    }

    private static List<String> digests(int first, String hashes) {
        return Program.java(
                        "-XX:+UnlockExperimentalVMOptions",
                        hashes,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Runs.class.getName(),
                        String.valueOf(first),
                        String.valueOf(LAST))
                .limit(Duration.ofMinutes(5))
                .succeed()
                .lines()
                .filter(line -> line.matches("-?\\d+ \\d+ -?\\d+"))
                .toList();
    }
}
