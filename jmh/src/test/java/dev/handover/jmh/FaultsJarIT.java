package dev.handover.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code faults} as a user starts it. The command itself fails if a fault has affected nothing. */
class FaultsJarIT {
    @Test
    void shouldMeasureFaultsAndLoseNothing(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                Path.of("target", "benchmarks.jar").toAbsolutePath().toString());
        command.command()
                .addAll(List.of(("faults --rounds 1 --warm 1 --watch 1 --fault-millis 300 --setting failureTimeout=PT2S"
                                + " --faults killed,paused-300ms,cut-off,slow-leader")
                        .split(" ")));
        Process process = command.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(180, TimeUnit.SECONDS))
                    .as("ends in time")
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }

        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isZero();
        for (String row : List.of("no fault", "follower killed", "follower paused 300 ms", "follower cut off")) {
            assertThat(text).containsPattern("\\| " + row + " \\| 700 \\| [0-9.]+ \\| [0-9.]+ \\|");
        }
        assertThat(text)
                .containsPattern("\\| leader's disk 20 x slower \\| ([0-9]+|not within 1 s) \\|")
                .containsPattern("[1-9][0-9]* writes acknowledged, lost 0, doubled 0");
        assertThat(directory.resolve("target/faults")).isEmptyDirectory();
    }
}
