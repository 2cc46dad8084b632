package dev.handover.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link Tour}, which checks each of its steps, on all three stores. */
@Timeout(600)
@Tag(Tier.EXTENDED)
class SpringOrdersIT {
    @Test
    @Tag(Tier.LONG)
    void shouldPassTheTourOnPostgres(@TempDir Path directory) throws Exception {
        try (PostgresServer database = new PostgresServer(directory);
                Company company = new Company(directory, false)) {
            company.useDatabase(database.url());
            Tour.run(company);
        }
    }

    @ParameterizedTest
    @Tag(Tier.LONG)
    @ValueSource(strings = {"./tour", "./tour zookeeper"})
    void shouldPassTheTourAsTheReadmeStartsIt(String command) {
        assertThat(Path.of("README.md")).content().contains("    " + command + "\n");
        assertThat(Program.bash(command)
                        .env("JAVA_HOME", System.getProperty("java.home"))
                        .limit(Duration.ofMinutes(9))
                        .succeed())
                .contains("none lost, none doubled, all shipped");
    }

    @Test
    void shouldPassTheTourOfTheDemoWithoutHaproxy() {
        assertThat(Program.bash("PATH=$(tr : '\\n' <<< \"$PATH\" | grep -v sbin | paste -sd :) ../../demo tour")
                        .withConflictingJvmOptions()
                        .env("JAVA_HOME", System.getProperty("java.home"))
                        .limit(Duration.ofMinutes(9))
                        .succeed())
                .contains("follows the traffic check itself", "none lost, none doubled, all shipped")
                .containsPattern("operations page: http://127.0.0.1:\\d+/actuator/handover/page");
    }
}
