package dev.handover.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Network;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README as they stand, in a network namespace in which their ports are free. */
@Tag(Tier.EXTENDED)
class ReadmeIT {
    private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

    @TempDir
    Path directory;

    @Test
    void shouldMoveTheJobAndSurviveTheReplacementOfAllInstances() throws IOException {
        String script = COMMANDS.matcher(Files.readString(Path.of("README.md")))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        List<String> printed;
        try (Network network = Network.isolated(List.of("laptop"))) {
            printed = Program.bash(script)
                    .under(network.on("laptop"))
                    .errorsTo(directory.resolve("shell.log"))
                    .env("JAVA_HOME", System.getProperty("java.home"))
                    .withConflictingJvmOptions()
                    .withoutEnv("SPRING_DATASOURCE_URL")
                    .limit(Duration.ofMinutes(5))
                    .succeed()
                    .lines()
                    .toList();
        }

        assertThat(printed).hasSize(6);
        long epoch = 0;
        for (int order = 1; order <= 3; order++) {
            assertThat(printed.get(2 * order - 2)).contains("\"id\":" + order + ",");
            long shippedIn = Long.parseLong(printed.get(2 * order - 1).split(" ", -1)[1]);
            assertThat(shippedIn).as("the epoch of order %d", order).isGreaterThan(epoch);
            epoch = shippedIn;
        }
        try (Stream<Path> files = Files.list(Path.of("target/run"))) {
            for (Path file : files.toList()) {
                assertThat(file).hasExtension("log").content().doesNotContain(" ERROR ");
            }
        }
    }
}
