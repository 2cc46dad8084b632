package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed repeats in another JVM, where identity hashes and the order of {@code Set.of} and {@code Map.of} differ. */
@Tag(Tier.EXTENDED)
class SameSeedIT {

    @Test
    void shouldMakeTheSameStepsInAnotherJvmAndAfterOtherSeeds() {
        List<String> one = digests(-8, "-XX:hashCode=5");
        List<String> other = digests(-6, "-XX:hashCode=3");

        assertThat(other).hasSize(31).isEqualTo(one.subList(2, one.size()));
    }

    private static List<String> digests(int first, String hashes) {
        return Program.java(
                        "-XX:+UnlockExperimentalVMOptions",
                        hashes,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Runs.class.getName(),
                        String.valueOf(first),
                        "24")
                .limit(Duration.ofMinutes(5))
                .succeed()
                .lines()
                .filter(line -> line.matches("-?\\d+ \\d+ -?\\d+"))
                .toList();
    }
}
