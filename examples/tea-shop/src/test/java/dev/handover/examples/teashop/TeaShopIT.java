package dev.handover.examples.teashop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of the README, with other ports and the jar that this build has made. */
@Tag(Tier.EXTENDED)
class TeaShopIT {
    private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("\\b[78]10[123]\\b");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDoWhatTheReadmeSays(boolean withVoters) throws Exception {
        String voters = "a=127.0.0.1:%d,b=127.0.0.1:%d,c=127.0.0.1:%d"
                .formatted(FreePort.next(), FreePort.next(), FreePort.next());
        List<String> printed =
                run(withVoters ? script().replaceAll("\\$url (\\d+) > (.)", "$2 $1 " + voters + " > $2") : script());

        // On a busy machine a request may time out and be repeated, which skips a number.
        assertThat(printed).hasSize(26);
        String anna = printed.get(1);
        String ben = printed.get(3);
        assertThat(anna).matches("order \\d+: sencha for 4.50");
        assertThat(ben).matches("order \\d+: assam for 3.20");
        assertThat(number(ben)).isGreaterThan(number(anna));
        assertThat(printed).startsWith("imported", anna, anna, ben);
        assertThat(printed.subList(4, 6)).containsExactlyInAnyOrder("anna-1 " + anna, "ben-1 " + ben);
        assertThat(printed.subList(6, 26)).contains("the warehouse is busy; try again");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    private static long number(String confirmation) {
        return Long.parseLong(confirmation.substring("order ".length(), confirmation.indexOf(':')));
    }

    private static String script() throws Exception {
        String commands = COMMANDS.matcher(Files.readString(Path.of("README.md")))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        Map<String, String> ports = new HashMap<>();
        return "mvn() { :; }\n"
                + PORT.matcher(commands)
                        .replaceAll(
                                port -> ports.computeIfAbsent(port.group(), any -> String.valueOf(FreePort.next())));
    }

    private List<String> run(String script) throws Exception {
        Path target = Files.createDirectory(directory.resolve("target"));
        Files.copy(Path.of("target/tea-shop.jar"), target.resolve("tea-shop.jar"));
        Program bash = Program.bash(script)
                .in(directory)
                .errorsTo(directory.resolve("shell.log"))
                .firstInPath(Path.of(Program.JAVA).getParent())
                .env("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1") // half the processor time
                .limit(Duration.ofMinutes(3));
        try {
            return bash.succeed().lines().toList();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + logs(), e);
        }
    }

    private String logs() throws Exception {
        StringBuilder logs = new StringBuilder();
        for (String name : List.of("a.log", "b.log", "c.log")) {
            if (Files.exists(directory.resolve(name))) {
                logs.append(name).append(":\n").append(Files.readString(directory.resolve(name)));
            }
        }
        return logs.toString();
    }
}
