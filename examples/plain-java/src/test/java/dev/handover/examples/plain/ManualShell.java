package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A shell in which tests type what a page of the manual says. Only the ports are others. */
final class ManualShell implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("\\b[789]10[123]\\b");
    private static final String END = "exit code ";

    private final Map<String, String> ports = new TreeMap<>();
    private final Child shell;

    /**
     * Starts bash.
     *
     * @param mvn a script that is found in place of Maven
     */
    ManualShell(Path directory, String mvn) throws IOException {
        Path bin = Files.createTempDirectory(directory, "bin");
        Path maven = Files.writeString(bin.resolve("mvn"), "#!/bin/sh\nPATH=${PATH#*:}\n" + mvn + "\n");
        assertThat(maven.toFile().setExecutable(true)).isTrue();
        shell = Program.of("bash")
                .in(directory)
                .firstInPath(bin)
                .env("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1") // half the processor time
                .limit(Duration.ofMinutes(10)) // Maven builds the libraries without output
                .start();
    }

    /** Returns the text with free ports. */
    String adapted(String text) {
        return PORT.matcher(text).replaceAll(port -> port(port.group()));
    }

    /** Returns the port that stands for the one of the page. */
    String port(String port) {
        return ports.computeIfAbsent(port, any -> String.valueOf(FreePort.next()));
    }

    /** Runs commands, which must succeed, and returns what was printed meanwhile. */
    List<String> run(String commands) {
        shell.writeLine("{\n" + adapted(commands) + "\n} < /dev/null\nprintf '\\n" + END + "%s\\n' $?");
        List<String> printed = new ArrayList<>();
        for (String line = readLine(); ; line = readLine()) {
            if (line.startsWith(END)) {
                assertThat(line).as("%s%s", commands, printed).isEqualTo(END + "0");
                return printed;
            }
            printed.add(line);
        }
    }

    /** Returns the next line that a command in the background prints. */
    String readLine() {
        return shell.nextLine();
    }

    @Override
    public void close() {
        shell.close();
    }
}
