package dev.handover.examples.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the page about the second site, with free ports. A command that is refused is repeated. */
class SecondSitePageIT {
    @TempDir
    Path directory;

    @Test
    void shouldLoseTheFirstSiteTakeOverAndSwitchBack() throws Exception {
        String script = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(ProjectFiles.page("second-site.md"))
                .results()
                .flatMap(block -> block.group(1).lines())
                .map(line -> line.startsWith("$admin") || line.startsWith("redis-cli")
                        ? "until " + line + "; do sleep 1; done"
                        : line)
                .collect(Collectors.joining("\n"));
        for (String port : List.of(":7101", ":7201", "6401", "6501")) {
            script = script.replaceAll(port + "\\b", (port.startsWith(":") ? ":" : "") + FreePort.next());
        }
        Files.createSymbolicLink(
                directory.resolve("examples"),
                ProjectFiles.ROOT.resolve("examples").toAbsolutePath());
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process shell = builder.start();
        try {
            boolean hasEnded = shell.waitFor(180, TimeUnit.SECONDS);
            assertThat(hasEnded).as(Files.readString(output)).isTrue();
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }

        assertThat(Files.readString(output))
                .containsSubsequence(
                        "kv on b1: this site follows, the copy is at most ",
                        "kv: this site leads, and has kept the entries up to ",
                        "kv: node a1 of the other site serves; no command was lost",
                        "3.20\n2.90\n");
        assertThat(directory.resolve("data/a1/kv/left-1/why.txt")).content().contains("gave way to the other one");
    }
}
