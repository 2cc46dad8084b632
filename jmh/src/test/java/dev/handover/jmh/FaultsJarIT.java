package dev.handover.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code faults} as a user starts it. The command itself fails if a fault has affected nothing. */
@Tag(Tier.LONG)
class FaultsJarIT {
    @Test
    void shouldMeasureFaultsAndLoseNothing(@TempDir Path directory) throws Exception {
        String text = Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-jar", BenchmarksJarIT.JAR)
                .with("faults --rounds 1 --warm 1 --watch 1 --fault-millis 300".split(" "))
                .with("--setting", "failureTimeout=PT2S", "--faults", "killed,paused-300ms,cut-off,slow-leader")
                .in(directory)
                .limit(Duration.ofMinutes(3))
                .succeed();

        for (String row : List.of("no fault", "follower killed", "follower paused 300 ms", "follower cut off")) {
            assertThat(text).containsPattern("\\| " + row + " \\| 700 \\| [0-9.]+ \\| [0-9.]+ \\|");
        }
        assertThat(text)
                .containsPattern("\\| leader's disk 20 x slower \\| ([0-9]+|not within 1 s) \\|")
                .containsPattern("[1-9][0-9]* writes acknowledged, lost 0, doubled 0");
        assertThat(directory.resolve("target/faults")).isEmptyDirectory();
    }
}
