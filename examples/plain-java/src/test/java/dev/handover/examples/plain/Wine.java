package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a JDK for Windows under Wine, with a prefix (a Windows installation) and a wineserver of its own. */
final class Wine implements AutoCloseable {
    private static final String JDK_VARIABLE = "HANDOVER_WINDOWS_JDK";
    private static final String DEFAULT_JDK = ".cache/handover/windows-jdk-17/Library/lib/jvm";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path directory;
    private final Path java;

    /** Fails if the JDK is missing. Wine's files, about 700 MB, are kept in the directory. */
    Wine(Path directory) throws IOException {
        this.directory = directory;
        String configured = System.getenv(JDK_VARIABLE);
        Path jdk = configured == null ? Path.of(System.getProperty("user.home"), DEFAULT_JDK) : Path.of(configured);
        java = jdk.resolve("bin/java.exe").toAbsolutePath();
        assertThat(java)
                .as("a JDK for Windows; set %s to the directory that has bin/java.exe", JDK_VARIABLE)
                .isRegularFile();
        Files.createDirectories(directory.resolve("prefix"));
    }

    /** Starts the wineserver and fills the prefix. Fails if Wine is missing. */
    void boot() {
        // The output goes to a file, because Wine's services would keep a pipe open.
        // With -p30, the server also ends by itself if the tests are killed.
        String boot = "{ wineserver -p30 && wine wineboot --init; } > boot.log 2>&1 || { cat boot.log; exit 1; }";
        inPrefix(Program.bash(boot)).in(directory).succeed();
    }

    /** Returns {@code java.exe} with a class path in the notation of Linux. */
    Program java(String classPath) {
        String translated = Stream.of(classPath.split(File.pathSeparator))
                .map(entry -> "Z:" + Path.of(entry).toAbsolutePath())
                .collect(Collectors.joining(";"));
        return inPrefix(Program.of("wine", java.toString()))
                .with(Program.SHORT_LIVED)
                .with("-cp", translated);
    }

    private Program inPrefix(Program program) {
        return program.env("WINEPREFIX", directory.resolve("prefix").toString())
                .env("HOME", directory.toString()) // the prefix gets links to it
                .env("TMPDIR", directory.toString())
                .env("WINEDEBUG", "-all")
                .env("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=") // no downloads, no menu entries
                .withoutEnv("DISPLAY")
                .limit(LIMIT);
    }

    /** Ends the wineserver of this prefix with its processes, and returns when it has ended. */
    @Override
    public void close() {
        inPrefix(Program.of("wineserver", "--kill")).run(); // the exit code is 1 if none runs
        inPrefix(Program.of("wineserver", "--wait")).succeed();
    }
}
