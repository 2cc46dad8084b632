package dev.handover.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code state} as a user starts it. The command itself fails if a call fails or a count is wrong. */
class StateJarIT {
    private static final String RATIO = "[0-9.,∞]+ \\([0-9.,∞]+–[0-9.,∞]+\\)";

    @TempDir
    Path directory;

    @Test
    void shouldCompareHandoverWithRedisAndKillItsLeader() {
        String page = state("--systems handover,redis --work counter,compute --resident 150");

        assertThat(page)
                .contains("| work | ÷ Redis |", "| compute on one key, 2 threads | Handover |", "## Start", "## Idle")
                .containsPattern("\\| Handover \\| " + RATIO + " \\| [0-9,]+ \\| (1[5-9]|[2-9][0-9])[0-9] ")
                .containsPattern("\\| Handover \\| exact: [1-9][0-9,]* and [1-9]")
                .containsPattern("\\| Redis \\| exact: [1-9][0-9,]* and [1-9]");
        assertThat(directory.resolve("target/state")).isEmptyDirectory();
    }

    @Test
    @Tag(Tier.LONG)
    void shouldRunEveryWorkloadOnEverySystem() {
        String page = state("--work put,counter,get,mixed,compute,lock,get-local,compute-own,lock-own");

        assertThat(page).contains("÷ the better of Hazelcast CP and Redis", "## Handover with leases: ratios");
        for (String system : new String[] {"Handover", "Handover with leases", "Hazelcast CP", "Hazelcast IMap"}) {
            assertThat(page)
                    .contains("| " + system + " | exact: ")
                    .containsPattern("\n\\| " + system + " \\| " + RATIO);
        }
    }

    private String state(String options) {
        return Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-jar", BenchmarksJarIT.JAR, "state")
                .with("--threads 2 --warm 0 --rounds 1 --slice 200 --idle 1 --kills 1".split(" "))
                .with("--jvm", String.join(" ", Program.SHORT_LIVED))
                .with("--setting", "failureTimeout=PT5S") // on a busy machine, too, all replicas stay in sync
                .with("--setting", "heartbeat=PT0.05S") // a read lease needs two of them
                .with(options.split(" "))
                .in(directory)
                .limit(Duration.ofMinutes(5))
                .succeed();
    }
}
