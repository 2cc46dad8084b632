package dev.handover.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jar as a user starts it. */
@Tag(Tier.LONG)
class BenchmarksJarIT {
    static final String JAR =
            ProjectFiles.ROOT.resolve("jmh/target/benchmarks.jar").toString();

    @Test
    void shouldListAndRunInAProcessOfItsOwn(@TempDir Path directory) throws Exception {
        assertThat(java(directory, "-l")).contains("CoreBenchmark.commandAlone", "SessionsBenchmark.command");
        assertThat(java(directory, "CoreBenchmark.commandAlone", "-f", "1", "-wi", "0", "-i", "1", "-r", "50ms"))
                .containsPattern("CoreBenchmark.commandAlone +avgt +[0-9.,]+ +ns/op");
    }

    @Test
    void shouldLetClustersTakeTurnsAndKillTheirLeaders(@TempDir Path directory) throws Exception {
        String options = "cluster --systems handover,aeron --windows 8 --warm 1 --rounds 2 --slice 200 --kills 1";

        assertThat(java(directory, options.split(" ", -1)))
                .contains("## Handover: ratios of calls/s", "| 8 in flight, 256 B | Aeron Cluster |")
                .containsPattern("\\| 8 in flight, 256 B \\| [0-9.]+ \\([0-9.]+")
                .containsPattern("(?s)Gap after .*\n\\| Handover \\| [0-9].*\n\\| Aeron Cluster \\| [0-9]");
        assertThat(directory.resolve("target/cluster")).isEmptyDirectory();
    }

    @Test
    void shouldWriteTheReleasedJson(@TempDir Path directory) {
        String options = "cluster --systems handover --windows 8 --warm 1 --seconds 1 --reads 0,95 --kills 1";

        java(directory, (options + " --json result.json").split(" ", -1));

        assertThat(directory.resolve("result.json"))
                .content()
                .containsPattern("ops_per_second\": [1-9]")
                .contains("p999_us", "max_us", "server_cpu_us_per_op", "client_cpu_us_per_op", "gap_median_ms")
                .contains("three_forces_us", "records_per_second", "\"reads\": 95", "\"misbehaved\": []");
    }

    @Test
    void shouldMeasureWhatSnapshotsCost(@TempDir Path directory) throws Exception {
        assertThat(java(directory, "snapshots", "install", "8", "200", "1", "1"))
                .containsPattern("without +[0-9]+ ")
                .containsPattern("during the install +[0-9]+ ")
                .containsPattern("medians of 1 rounds: [0-9]+ us / [0-9]+ us = [0-9.]+ ");
        assertThat(java(directory, "snapshots", "startup", "20000", "8"))
                .containsPattern("start-up with 20000 entries after the last snapshot: [0-9.]+ s")
                .containsPattern("start-up with a snapshot of 8 MiB: [0-9.]+ s")
                .contains("restored the snapshot at index"); // how far it is, on INFO
        assertThat(directory).isDirectoryNotContaining("glob:**/snapshots*");
    }

    @Test
    void shouldMeasureTwoSites(@TempDir Path directory) throws Exception {
        String options = "sites --rate 500 --seconds 1 --cost 2 --outage 1 --switches 2 --take-overs 1";

        assertThat(java(directory, options.split(" ", -1)))
                .contains("link up", "link down", "caught up in")
                .contains("; 0 acknowledged commands lost", "; 0 lost more than was shown");
    }

    private static String java(Path directory, String... arguments) {
        return Program.of(Program.JAVA, "-Djmh.ignoreLock=true", "-jar", JAR)
                .with(arguments)
                .in(directory)
                .limit(Duration.ofMinutes(4))
                .succeed();
    }
}
