package dev.handover.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Suspending functions, with the oldest and the newest Spring Boot and the Kotlin that each of them manages. */
@Timeout(900)
@Tag(Tier.SPRING_VERSIONS)
class KotlinIT {
    static final List<String> VERSIONS = List.of(
            SpringBootVersionsIT.VERSIONS.get(0),
            SpringBootVersionsIT.VERSIONS.get(SpringBootVersionsIT.VERSIONS.size() - 1));

    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    static Path directory;

    private static UserBuild build;

    @BeforeAll
    @Timeout(1500)
    static void compile() throws IOException {
        build = new UserBuild(directory);
        String shop = build.dependencies(
                "spring-boot-starter",
                "ha-spring-boot-starter",
                "org.jetbrains.kotlin:kotlin-reflect",
                "org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
        String compiler = build.dependencies("org.jetbrains.kotlin:kotlin-compiler-embeddable:${kotlin.version}");
        for (String boot : VERSIONS) {
            build.add("shop", boot, "", shop);
            build.add("compiler", boot, "", compiler);
        }
        build.resolve();
        for (String boot : VERSIONS) {
            Program.java("-Xmx512m", "-cp", classPath("compiler", boot, "none"))
                    .with("org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-no-stdlib", "-no-reflect")
                    .with("-jvm-target", "17", "-cp", classPath("shop", boot, "none"))
                    .with("-d", directory.resolve(boot).toString(), "src/test/resources/versions/Suspending.kt")
                    .limit(LIMIT)
                    .succeed();
        }
    }

    @AfterAll
    static void end() throws IOException {
        if (build != null) {
            build.close();
        }
    }

    private static String classPath(String project, String boot, String without) throws IOException {
        return build.classPath(project, boot).stream()
                .filter(jar -> !jar.getFileName().toString().startsWith(without))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Program application(String boot, String bean, String without) throws IOException {
        String classPath = directory.resolve(boot) + File.pathSeparator + classPath("shop", boot, without);
        return Program.java("-Xmx256m", "-cp", classPath, "suspending.SuspendingKt", bean)
                .in(directory)
                .limit(LIMIT);
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldGuardSuspendingFunctions(String boot) throws IOException {
        String output = application(boot, "Partner", "none")
                .with("--handover.guards.retries.retry.max-attempts=3", "--handover.guards.limited.time-limit=1s")
                .with("--handover.guards.unlimited.time-limit=0", "--handover.guards.values.time-limit=1m")
                .with("--handover.guards.breaker.circuit-breaker.wait-duration-in-open-state=1m")
                .succeed();

        assertThat(output.lines())
                .contains(
                        "values: tea null 1, 3 succeeded",
                        "Spring takes null for the default: tea",
                        "failures: [IOException, IOException], 2 failed",
                        "retry: attempt 3 in checkout",
                        "time limit: 7, 1 failed",
                        "cancellation: 1, then 0 in use, 0 failed",
                        "withTimeout: TimeoutCancellationException, 0 in use",
                        "breaker: [list price after IOException in checkout,"
                                + " list price after GuardOpenException in checkout], 10 calls",
                        "flow: [tea, IOException]")
                .noneMatch(line -> line.startsWith("not cancelled") || line.contains(" ERROR "));
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldRefuseWhatCannotWorkAndNameTheRemedy(String boot) throws IOException {
        assertThat(application(boot, "BlockingFallback", "none").run().output())
                .contains("no fallback method 'listPrice'", "suspend fun listPrice(String, Exception)");
        assertThat(application(boot, "SuspendingJob", "none")
                        .with("--handover.voters=self")
                        .run()
                        .output())
                .contains("is a suspending function", "runBlocking");
        assertThat(application(boot, "Partner", "kotlinx-coroutines-reactor")
                        .run()
                        .output())
                .contains("is a suspending function", "Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
    }
}
