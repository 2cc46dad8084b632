package dev.handover.examples.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the page about the second site, with free ports. A command that is refused is repeated. */
class SecondSitePageIT {
    @TempDir
    Path directory;

    @Test
    void shouldLoseTheFirstSiteTakeOverSwitchBackAndRemoveIt() throws Exception {
        String script = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(ProjectFiles.page("operations/second-site.md"))
                .results()
                .flatMap(block -> block.group(1).lines())
                .map(line -> line.startsWith("$admin") || line.startsWith("redis-cli")
                        ? "until " + line + "; do sleep 1; done"
                        : line)
                .collect(Collectors.joining("\n"));
        for (String port : List.of(":7101", ":7201", "6401", "6501")) {
            script = script.replaceAll(port + "\\b", (port.startsWith(":") ? ":" : "") + FreePort.next());
        }
        for (String folder : List.of("examples", "ha-admin")) {
            Files.createSymbolicLink(directory.resolve(folder), ProjectFiles.ROOT.resolve(folder));
        }

        Program.Result result = Program.bash(script)
                .in(directory)
                .env("JDK_JAVA_OPTIONS", String.join(" ", Program.SHORT_LIVED))
                .limit(Duration.ofMinutes(3))
                .run();

        assertThat(result.output())
                .containsSubsequence(
                        "kv on b1: this site follows, the copy is at most ",
                        "kv: this site leads, and has kept the entries up to ",
                        "kv: node a1 of the other site serves; no command was lost",
                        "3.20\n2.90\n",
                        "kv: node b1 of the other site serves; no command was lost",
                        "8\n",
                        "problems: []",
                        "Group kv serves. 1 node is up.");
        assertThat(directory.resolve("data/a1/kv/left-1/why.txt")).content().contains("gave way to the other one");
    }
}
