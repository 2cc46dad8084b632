package dev.handover.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code state} and {@code web} as a user starts them. They fail if a call fails or a count is wrong. */
@Tag(Tier.LONG)
class StateJarIT {
    private static final String RATIO = "[0-9.,∞]+ \\([0-9.,∞]+–[0-9.,∞]+\\)";

    @TempDir
    Path directory;

    @Test
    void shouldCompareHandoverWithRedisAndATableAndKillItsLeader() {
        String page = state(
                "--systems disposable,redis-memory,table --first 1 --work counter,compute --resident 150 --kills 1");

        assertThat(page)
                .contains(
                        "| work | ÷ Redis in memory | ÷ a table |",
                        "## The first 1 s",
                        "| compute on one key, 2 threads | Handover |",
                        "## Start",
                        "## Idle")
                .containsPattern("\\| Handover \\| " + RATIO + " \\| [0-9,]+ \\| (1[5-9]|[2-9][0-9])[0-9] ")
                .containsPattern("\\| Handover \\| exact: [1-9][0-9,]* and [1-9]")
                .containsPattern("\\| Redis in memory \\| exact: [1-9][0-9,]* and [1-9]")
                .containsPattern("\\| a table \\| exact: [1-9][0-9,]* and [1-9]");
        assertThat(directory.resolve("target/state")).isEmptyDirectory();
    }

    @Test
    void shouldRunEveryWorkloadOnEverySystem() {
        String page = state("--systems disposable,disks,leases,cp,imap,redis-memory,redis,table --first 0 --kills 1"
                + " --work put,counter,get,mixed,compute,lock,get-local,compute-own,lock-own");

        assertThat(page).contains("÷ Redis with syncs", "## Handover with disks and leases: ratios");
        for (String system : new String[] {"Handover", "Handover with disks", "Hazelcast CP", "Hazelcast IMap"}) {
            assertThat(page)
                    .contains("| " + system + " | exact: ")
                    .containsPattern("\n\\| " + system + " \\| " + RATIO);
        }
    }

    @Test
    void shouldCompareALoneInstanceWithATable() {
        String page = state("--systems disposable,table --instances 1 --work put --first 0 --kills 0");

        assertThat(page).contains("| work | ÷ a table |").containsPattern("\\| put, 2 threads \\| " + RATIO);
    }

    @Test
    void shouldCompareLargerValuesAndAllCallsOnMariaDb() {
        String page = state("--systems disposable,table --database mariadb --value 10000"
                + " --work put,counter,compute,lock --first 0 --kills 0");

        assertThat(page)
                .contains("disposable instances on MariaDB", "values of 10000 bytes")
                .containsPattern("\\| put, 2 threads \\| " + RATIO)
                .containsPattern("\\| a table \\| exact: [1-9]");
    }

    @Test
    void shouldComparePutsWithTheFloorAndWithAnEarlierRelease() {
        String page = Program.java("-Dearlier=" + BenchmarksJarIT.JAR, "-jar", BenchmarksJarIT.JAR, "state")
                .with("--systems disposable,earlier,floor --work put,get --threads 1,16 --kills 0".split(" "))
                .with("--first 0 --idle 0 --warm 0 --rounds 1 --slice 500".split(" "))
                .in(directory)
                .limit(Duration.ofMinutes(5))
                .succeed();

        assertThat(page)
                .contains("| work | ÷ Handover, earlier | ÷ the floor |", "| the floor | has no counter |")
                .containsPattern("\\| put, 16 threads \\| " + RATIO + " \\| " + RATIO);
    }

    @Test
    void shouldCompareMemoryAndStandbysWithTheDefaults() {
        String page = state("--systems disposable,memory,standbys --work counter --first 0 --kills 0");

        assertThat(page).contains("| work | ÷ Handover |");
        for (String system : new String[] {"Handover without write-through", "Handover with standbys"}) {
            assertThat(page).contains("## " + system + ": ratios", "| " + system + " | exact: ");
        }
    }

    @Test
    void shouldCompareStoresOfSessions() {
        String page = Program.java("-jar", BenchmarksJarIT.JAR, "web", "--jvm", String.join(" ", Program.SHORT_LIVED))
                .with("--threads 2 --warm 0 --rounds 1 --slice 500".split(" "))
                .in(directory)
                .limit(Duration.ofMinutes(10))
                .succeed();

        assertThat(page).containsPattern("\\| requests with a session, 2 threads \\| " + RATIO + " \\| " + RATIO);
    }

    @Test
    void shouldMeasureSixInstancesWithARoundTrip() {
        String script = Path.of("with-round-trip").toAbsolutePath().toString();
        String page = Program.of(script, "20000", Program.JAVA, "-jar", BenchmarksJarIT.JAR, "state")
                .with("--systems table --instances 6 --work get --threads 16".split(" "))
                .with("--first 0 --warm 0 --rounds 1 --idle 0 --kills 0".split(" "))
                .in(directory)
                .limit(Duration.ofMinutes(5))
                .succeed();

        assertThat(page)
                .contains("    jmh/with-round-trip 20000 java -jar", "Each of 6 instances")
                .containsPattern("A round trip takes ([2-9]\\d|\\d{3,})\\.\\d\\d ms"); // at least the delay
    }

    private String state(String options) {
        return Program.of(Program.JAVA, "-XX:TieredStopAtLevel=1", "-jar", BenchmarksJarIT.JAR, "state")
                .with("--threads 2 --warm 0 --rounds 1 --slice 200 --idle 1".split(" "))
                .with("--jvm", String.join(" ", Program.SHORT_LIVED))
                .with("--setting", "failureTimeout=PT5S") // on a busy machine, too, all replicas stay in sync
                .with("--setting", "heartbeat=PT0.05S") // a read lease needs two of them
                .with(options.split(" "))
                .in(directory)
                .limit(Duration.ofMinutes(5))
                .succeed();
    }
}
