package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code .ci/run} passes only if every stage has passed, and missing programs are named together. */
@Tag(Tier.SYSTEM)
class BuildScriptsTest {

    @TempDir
    Path project;

    @Test
    void shouldListAllMissingProgramsInOneMessage() {
        Program.Result result = Program.of(
                        "/bin/bash",
                        ProjectFiles.ROOT.resolve("system-tests/prerequisites").toString())
                .env("PATH", project.toString())
                .env("HANDOVER_WINDOWS_JDK", project.toString())
                .run();

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output())
                .contains("redis-cli (package redis-tools)", "curl", "haproxy", "wine", "a JDK for Windows")
                .containsOnlyOnce("--install");
    }

    @Test
    void shouldPassIfAllStagesPass() throws IOException {
        Program.Result result = runCi("", 0);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(summary(result)).contains("0 flaky", "slowest: SomeIT 7 s", "== PASSED");
    }

    @ParameterizedTest
    @CsvSource({
        "<failure/>, 1, FAILED  SomeIT",
        "<skipped/>, 0, SKIPPED SomeIT",
        "<flakyFailure/>, 0, FLAKY   SomeIT",
        "'', 124, at the time limit"
    })
    void shouldFailAndStillRunTheOtherStages(String outcome, int exitCode, String reason) throws IOException {
        Program.Result result = runCi("system", outcome, exitCode, "first", "system", "release");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(summary(result))
                .contains("first: passed", "system: FAILED", reason, "release: passed")
                .doesNotContain("PASSED");
    }

    @Test
    void shouldNameTheLineOfTheTestThatWaitedTooLong() throws IOException {
        String trace = "timed out" + "\n at dev.handover.Await.until(Await.java:1)".repeat(3)
                + "\n at dev.handover.SomeIT.a(SomeIT.java:42)";

        Program.Result result = runCi("system", "<error>" + trace + "</error>", 1, "system");

        assertThat(summary(result)).contains("timed out", "SomeIT.java:42");
    }

    @Test
    void shouldReportAFailureOfTheMutationsInTheirOwnStage() throws IOException {
        Program.Result result = runCi("mutation", "<failure/>", 1, "long", "mutations");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(summary(result)).contains("long: passed", "mutations: FAILED", "FAILED  SomeIT");
    }

    @Test
    void shouldAlwaysRunTheChecksAndCompileWithThemFirst() throws IOException {
        Program.Result result = runCi("checks", "", 1);

        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(summary(result)).containsSubsequence("build: FAILED", "first: passed", "readme: passed");
        assertThat(result.output()).contains("mvn verify\n");
    }

    @Test
    void shouldRunAllOtherStagesWithTheGivenProperties() throws IOException {
        Program.Result result = runCi("extended", "", 0, "all", "-Dhandover.test.scale=2");

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(summary(result))
                .contains("extended: passed", "matrix: passed", "mutations: passed", "kubernetes: passed");
        assertThat(result.output()).containsPattern("mvn verify -Plong .* -Dhandover.test.scale=2");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "128, true"})
    void shouldLeaveOutTheUpgradeOnlyWithoutHistoryAndSaySo(int codeOfGit, boolean isLeftOut) throws IOException {
        script("system-tests/compatibility/src/test/resources/released/v1/commit.txt", "");
        script("bin/git", "exit " + codeOfGit);

        Program.Result result = runCi("", 0);

        assertThat(result.output().contains("without=built-release")).isEqualTo(isLeftOut);
        assertThat(summary(result).contains("NOT RUN: the upgrade")).isEqualTo(isLeftOut);
    }

    @Test
    void shouldRefuseAnUnknownStageBeforeItRunsAny() throws IOException {
        Program.Result result = runCi("system", "", 0, "first", "lnog");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("unknown stage 'lnog'", "long").doesNotContain("== Stage");
    }

    private static String summary(Program.Result result) {
        return result.output().substring(result.output().indexOf("== Summary"));
    }

    private Program.Result runCi(String outcome, int exitCode) throws IOException {
        return runCi("system", outcome, exitCode);
    }

    /** Runs a copy of the script with a double of Maven, which has one test with this outcome in this profile. */
    private Program.Result runCi(String profile, String outcome, int exitCode, String... stages) throws IOException {
        script("system-tests/prerequisites", "echo /jdk");
        script(".ci/try-release", ":");
        script(
                "bin/mvn",
                """
                case "$*" in *-P%s*) outcome='%s' code=%d ;; *) outcome= code=0 ;; esac
                echo "mvn $*"
                mkdir -p target/surefire-reports
                report=target/surefire-reports/TEST-SomeIT.xml
                echo "<testsuite><testcase classname='SomeIT' name='a' time='7'>$outcome</testcase></testsuite>" > $report
                touch -d '1 second' $report
                exit $code
                """
                        .formatted(profile, outcome, exitCode));
        for (String file : List.of(".ci/run", ".ci/Reports.java")) {
            Files.copy(ProjectFiles.ROOT.resolve(file), project.resolve(file));
        }
        return Program.of("bash", project.resolve(".ci/run").toString())
                .with(stages)
                .firstInPath(project.resolve("bin"))
                .run();
    }

    private void script(String name, String commands) throws IOException {
        Path file = project.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
