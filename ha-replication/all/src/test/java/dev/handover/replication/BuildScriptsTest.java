package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** Has what is outside of the checkout: doubles of programs, the lock, and the stages that have passed. */
    @TempDir
    Path machine;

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

    /** Failsafe adds its results to the summary that it finds, and then judges the sum. */
    @Test
    void shouldNotFailAStageByTheSummaryOfAnEarlierOne() throws IOException {
        String summary = "target/failsafe-reports/failsafe-summary.xml";
        String failsafe = "[ ! -e %1$s ] || exit 1; mkdir -p $(dirname %1$s); touch %1$s".formatted(summary);

        assertThat(passingCi("long", "kubernetes").env("DURING_MAVEN", failsafe).succeed())
                .contains("kubernetes: passed");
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
        assertThat(result.output()).contains("mvn verify -Dhandover.test.options=-Duser.language=tr");
    }

    @ParameterizedTest
    @CsvSource({"0, passed", "1, FAILED"})
    @Tag(Tier.EXTENDED)
    void shouldJudgeWithFixedSeedsAndByTheFigures(int codeOfBenchmark, String outcome) throws IOException {
        program("java", "[ $1 = -jar ] || exec '" + Program.JAVA + "' \"$@\"; echo '| 65 |'; exit " + codeOfBenchmark);
        Program.Result result = passingCi("all").run();
        assertThat(result.exitCode()).as(result.output()).isEqualTo(codeOfBenchmark);
        assertThat(summary(result))
                .contains("extended: passed", "matrix: passed", "mutations: passed", "figures: " + outcome, "| 65 |");
        assertThat(result.output()).doesNotContain("-Dseed", "-Plong");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldSearchAtNightAndNameTheSeed() throws IOException {
        assertThat(passingCi("nightly", "-Dhandover.test.scale=2").succeed())
                .contains("kubernetes: passed")
                .containsPattern("-Plong .* (-Dseed=\\d+ -Dhandover.test.scale=2)(?s).*== Summary.*.ci/run \\1 long");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldResumeWithTheStagesThatHaveNotPassedLastTime() throws IOException {
        passingCi("system").succeed();
        assertThat(runCi("system", "<failure/>", 1, "release", "system").exitCode())
                .isEqualTo(1);
        assertThat(passingCi("--resume", "release", "system").succeed())
                .containsSubsequence("== Summary", "release: LEFT OUT", "system: passed", "== PASSED")
                .doesNotContain("Stage release");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldResumeOnlyWithTheSameFilesAndProperties() throws IOException {
        passingCi("release").succeed();
        assertThat(passingCi("--resume", "release", "-Dseed=2").succeed()).contains("Stage release");
        Files.writeString(project.resolve("New.java"), "");
        assertThat(passingCi("--resume", "release").succeed()).contains("Stage release");

        assertThat(passingCi("system")
                        .env("DURING_MAVEN", "echo edit > New.java")
                        .succeed())
                .contains("CHANGED");
        Files.writeString(project.resolve("New.java"), "");
        assertThat(passingCi("--resume", "release", "system").succeed()).contains("release: LEFT OUT", "Stage system");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldLetASecondRunWaitUntilTheFirstHasEnded() throws IOException {
        Program endless = passingCi("system").env("DURING_MAVEN", "tail -f /dev/null");
        Program resumed = passingCi("--resume", "system");
        try (Child first = endless.start()) {
            first.awaitLine("mvn verify");
            try (Child second = resumed.start()) {
                second.awaitLine("Waiting for another run");
                Await.until("the second run blocks", () -> second.handle()
                        .children()
                        .anyMatch(child -> child.info().commandLine().orElse("").endsWith("flock 9")));
                first.terminate();
                assertThat(first.awaitExit()).isEqualTo(130);
                assertThat(second.awaitExit()).isZero();
                assertThat(second.output()).contains("system: passed");
            }
        }
    }

    @Test
    void shouldStartMavenWithTheCollectorOfTheShell() {
        assertThat(Program.of("mvn", "--version")
                        .in(ProjectFiles.ROOT)
                        .withConflictingJvmOptions()
                        .succeed())
                .contains("Apache Maven");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "128, true"})
    void shouldLeaveOutTheUpgradeOnlyWithoutHistoryAndSaySo(int codeOfGit, boolean isLeftOut) throws IOException {
        script("system-tests/compatibility/src/test/resources/released/v1/commit.txt", "");
        program("git", "exit " + codeOfGit);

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

    private Program.Result runCi(String profile, String outcome, int exitCode, String... stages) throws IOException {
        return ci(profile, outcome, exitCode, stages).run();
    }

    private Program passingCi(String... arguments) throws IOException {
        return ci("none", "", 0, arguments);
    }

    /** Returns a copy of the script with a double of Maven, which has one test with this outcome in this profile. */
    private Program ci(String profile, String outcome, int exitCode, String... stages) throws IOException {
        script("system-tests/prerequisites", "echo /jdk");
        script(".ci/try-release", ":");
        Files.writeString(project.resolve(".gitignore"), "target/\n");
        program(
                "mvn",
                """
                case "$*" in *-P%s*) outcome='%s' code=%d ;; *) outcome= code=0 ;; esac
                echo "mvn $*"
                eval "$DURING_MAVEN"
                mkdir -p target/surefire-reports
                report=target/surefire-reports/TEST-SomeIT.xml
                echo "<testsuite><testcase classname='SomeIT' name='a' time='7'>$outcome</testcase></testsuite>" > $report
                touch -d '1 second' $report
                exit $code
                """
                        .formatted(profile, outcome, exitCode));
        for (String file : List.of(".ci/run", ".ci/Reports.java")) {
            Files.copy(ProjectFiles.ROOT.resolve(file), project.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        return Program.of("bash", project.resolve(".ci/run").toString())
                .with(stages)
                .env("CI_LOCK", machine.resolve("lock").toString())
                .env("CI_PASSED", machine.resolve("passed").toString())
                .withoutEnv("JAVA_HOME")
                .firstInPath(machine.resolve("bin"));
    }

    private void program(String name, String commands) throws IOException {
        script(machine.resolve("bin").resolve(name).toString(), commands);
    }

    private void script(String name, String commands) throws IOException {
        Path file = project.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
