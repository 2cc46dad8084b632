package dev.handover.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The demo needs neither {@code /proc} nor JVM options that exist only on Linux, and runs in any shell. */
@Tag(Tier.EXTENDED)
class PortabilityIT {
    private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"Linux, true", "Mac OS X, false"})
    void shouldGiveServersHugePagesOnlyOnLinux(String osName, boolean hugePages) {
        assertThat(KvNode.jvmOptions(osName).contains(HUGE_PAGES)).isEqualTo(hugePages);
    }

    @ParameterizedTest
    @CsvSource({"Linux, true", "Darwin, false"})
    void shouldStartTheDemoWithHugePagesOnlyOnLinux(String system, boolean hugePages) throws IOException {
        Path script = Files.copy(ROOT.resolve("demo"), directory.resolve("demo"));
        command("uname", "echo " + system);
        command("find", ":"); // no source is newer than the jars
        command("java", "printf '%s\\n' \"$@\"");
        for (String jar : List.of("examples/demo/target/demo.jar", "examples/kv-server/target/kv-server.jar")) {
            Files.createDirectories(directory.resolve(jar).getParent());
            Files.createFile(directory.resolve(jar));
        }

        List<String> arguments = Program.of("bash", script.toString(), "--jvm", "two words")
                .withoutEnv("JAVA_HOME")
                .firstInPath(directory.resolve("bin"))
                .succeed()
                .lines()
                .toList();

        assertThat(arguments.contains(HUGE_PAGES)).as("%s", arguments).isEqualTo(hugePages);
        assertThat(arguments).endsWith("--jvm", "two words");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldShowTheProgressOfTheBuildAndItsOutputOnlyIfItFails(int exitCode) throws IOException {
        Files.createDirectory(directory.resolve("examples"));
        Files.copy(ROOT.resolve("examples/build.sh"), directory.resolve("examples/build.sh"));
        command("mvn", "printf '[INFO] Building Handover core 1.0  [2/9]\\n\\033[0ma banner\\n'; exit " + exitCode);

        String output = Program.bash("source examples/build.sh; package ha-core 2>&1 || echo refused")
                .in(directory)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .firstInPath(directory.resolve("bin"))
                .succeed();

        assertThat(output).contains("1 of 9: Handover core").doesNotContain("\033");
        assertThat(List.of(output.contains("a banner"), output.contains("refused")))
                .containsOnly(exitCode != 0);
    }

    @Test
    void shouldFailOverWithoutProcAndTakeItsServersAlongWhenItIsKilled() {
        try (Child demo =
                withoutProc("--rounds", "1000", "--writers", "2", "--plain").start()) {
            demo.awaitLine("round 1: leader ");
            List<ProcessHandle> servers = demo.handle().descendants().toList();
            try {
                assertThat(servers).isNotEmpty();
                demo.kill();
                Await.until("the servers end", () -> servers.stream().noneMatch(PortabilityIT::runs));
            } finally {
                servers.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    @Test
    void shouldStopTheLeaderInOrderWithoutProc() {
        String output = withoutProc("--stop", "--rounds", "1", "--writers", "2", "--plain")
                .succeed();
        assertThat(output).contains("\"failed\":0,\"unknown\":0,", "\"lost\":0,\"duplicated\":0,\"pause_ms\":{");
    }

    @ParameterizedTest
    @ValueSource(strings = {"./demo", "\"$JAVA_HOME/bin/java\" -jar examples/demo/target/demo.jar"})
    void shouldRunWhateverOptionsTheShellGivesToJvms(String command) {
        String output = Program.bash(command + " --rounds 1 --writers 2 --plain")
                .in(ROOT)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .withConflictingJvmOptions()
                .limit(Duration.ofMinutes(5))
                .succeed();
        assertThat(output).contains("\"lost\":0,\"duplicated\":0,");
    }

    /** Returns false also for a process that has ended and whose exit code is not collected yet. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    /** Returns the demo in a private mount namespace in which {@code /proc} is empty. */
    private Program withoutProc(String... options) {
        return Program.java("-Djava.io.tmpdir=" + directory, "-jar", "target/demo.jar")
                .with(options)
                .under(List.of(
                        "unshare",
                        "--map-root-user",
                        "--mount",
                        "sh",
                        "-c",
                        "mount -t tmpfs none /proc && exec \"$@\"",
                        "sh"))
                // The launcher of the JDK would find its libraries through /proc.
                .env(
                        "LD_LIBRARY_PATH",
                        Path.of(System.getProperty("java.home"), "lib").toString())
                .limit(Duration.ofMinutes(2));
    }

    private void command(String name, String body) throws IOException {
        Path file = Files.createDirectories(directory.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
