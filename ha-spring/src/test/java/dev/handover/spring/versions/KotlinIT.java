package dev.handover.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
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

/** Guarded functions and stored values, with the oldest and the newest Spring Boot and the Kotlin of each. */
@Timeout(900)
@Tag(Tier.SPRING_VERSIONS)
class KotlinIT {
    static final List<String> VERSIONS = List.of(
            SpringBootVersionsIT.VERSIONS.get(0),
            SpringBootVersionsIT.VERSIONS.get(SpringBootVersionsIT.VERSIONS.size() - 1));

    private static final String PAGE = "guides/kotlin.md";
    private static final String SOURCES = "src/test/resources/versions/";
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
                "org.aspectj:aspectjweaver",
                "org.jetbrains.kotlin:kotlin-reflect",
                "org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
        String compiler = build.dependencies("org.jetbrains.kotlin:kotlin-compiler-embeddable:${kotlin.version}");
        for (String boot : VERSIONS) {
            String json = SpringBootVersionsIT.isBoot3(boot)
                    ? SpringBootVersionsIT.jsonOfThePage()
                    : build.dependencies("tools.jackson.core:jackson-databind");
            build.add("shop", boot, "", shop + json);
            build.add("compiler", boot, "", compiler);
        }
        build.resolve();
        Path values = Files.writeString(
                directory.resolve("Receipt.kt"), "package page\n" + ProjectFiles.block(PAGE, "class Receipt"));
        Path guards = Files.writeString(
                directory.resolve("Payments.kt"), "package page\n" + ProjectFiles.block(PAGE, "class Payments"));
        for (String boot : VERSIONS) {
            Program.java("-Xmx512m", "-cp", classPath("compiler", boot, "none"))
                    .with("org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-no-stdlib", "-no-reflect")
                    .with("-java-parameters", "-jvm-target", "17", "-cp", classPath("shop", boot, "none"))
                    .with("-d", directory.resolve(boot).toString(), values.toString(), guards.toString())
                    .with(SOURCES + "Suspending.kt", SOURCES + "Ordinary.kt", SOURCES + "Values.kt")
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
        return program(boot, "suspending.SuspendingKt", without).with(bean);
    }

    private static Program program(String boot, String main, String without) throws IOException {
        String classPath = directory.resolve(boot) + File.pathSeparator + classPath("shop", boot, without);
        return Program.java("-Xmx256m", "-cp", classPath, main).in(directory).limit(LIMIT);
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
    void shouldFindRenamedFallbacksAndKeepTheContextAndElementsOfFlows(String boot) throws IOException {
        String output = program(boot, "ordinary.OrdinaryKt", "none")
                .with("Shop", "--handover.guards.limited.time-limit=2s")
                .with("--handover.guards.b.time-limit=1m", "--handover.guards.payments.time-limit=1m")
                .succeed();

        assertThat(output.lines())
                .contains(
                        ProjectFiles.block(PAGE, "Receipt(id=").strip(),
                        ProjectFiles.block(PAGE, "deferred p-17").strip(),
                        "renamed: [payment p 2, Cents(value=7), Failure(java.io.IOException: no connection)]",
                        "value class: [p, p]",
                        "result: [Success(tea), Failure(java.io.IOException: no connection)]",
                        "fallbacks: 3",
                        "aspect: from the cache",
                        "collector: [south on own, south on own]",
                        "caller: [north on own, north on own, north on own]",
                        "audit ran",
                        "audited: [tea]",
                        "gaps: [a, null, b]",
                        "gaps later: [[a, gapsLater has emitted null], [c, noGaps has emitted null],"
                                + " [a, auditedGaps has emitted null], [a, unguardedGaps has emitted null]]",
                        "failed gaps: 1",
                        "taken: [1, 2] of 2",
                        "many: 201",
                        "blocking collector: [1, 2]",
                        "slow collector: [1, 2]")
                .noneMatch(line -> line.contains(" ERROR "));
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldStoreDefaultArgumentsValueClassesAndObjects(String boot) throws IOException {
        String output = program(boot, "values.ValuesKt", "kotlin-reflect").succeed();

        assertThat(output)
                .as("values that are older than a property")
                .containsSubsequence(
                        """
                        own mapper: Plan(id=old, parts=0, currency=EUR, note=null)
                        read Plan(id=old, parts=1, currency=EUR, note=none)
                        read Options(parts=1, tags=[new])
                        read Order(plans=[Plan(id=nested, parts=1, currency=EUR, note=none)], size=1)
                        read Price(cents=1, isNet=true, isFinal=true)
                        read Sparse(id=old, note=null, parts=1, currency=EUR)
                        read Refund(id=Id(value=old), cents=Cents(value=5), reason=Id(value=unknown))
                        read Remark(id=old, note=Note(value=none), parts=1)
                        read Remark(id=old, note=Note(value=own), parts=1)
                        read Limit(most=Cents(value=9))
                        read Shelf top
                        read no Required
                        read Pay(id=Id(value=old), parts=1)
                        """
                                .split("\n"))
                .as("the bytes that preview 12 writes and reads, too")
                .containsSubsequence(
                        """
                        wrote {"id":"p","parts":0,"currency":"","note":null}
                        wrote {"parts":0,"tags":[]}
                        wrote {"cents":1,"final":false,"net":false}
                        wrote {"cents":1,"isNet":true,"final":true,"net":true} exactly
                        wrote {"id":"p","parts":0,"currency":"EUR"}
                        wrote {"id":"p"}
                        wrote "sku-7"
                        wrote {"text":"c"}
                        wrote {"tries":0,"timeout-UwyO8pc":0}
                        wrote {"tries":0,"timeout-UwyO8pc":0}
                        wrote {"@type":"open"}
                        wrote {"@type":"close"}
                        """
                                .split("\n"))
                .as("values that Jackson alone cannot read")
                .containsSubsequence(
                        """
                        wrote {"id":"p"}
                        wrote "p"
                        wrote {"tries":1,"owner":"p"}
                        wrote {"id":"p","cents":0,"reason":"unknown"}
                        wrote {"id":"p","note":null,"parts":1}
                        wrote {"ids":["a"],"sums":{"b":2},"tip":3,"last":null,"token":"00000000-0000-0000-0000-000000000000"}
                        wrote {"commands":[{"@type":"close"},{"@type":"pay","id":"p","parts":1},["cancel","q"]]}
                        """
                                .split("\n"))
                .doesNotContain("refused", "changed", "WARN");
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldRefuseWhatCannotWorkAndNameTheRemedy(String boot) throws IOException {
        assertThat(application(boot, "BlockingFallback", "none").run().output())
                .contains("no fallback method 'listPrice'", "suspend fun listPrice(String, Exception)");
        assertThat(program(boot, "ordinary.OrdinaryKt", "none")
                        .with("OtherId")
                        .run()
                        .output())
                .contains("no fallback method 'defer'", "fun defer(PaymentId, Exception)");
        assertThat(program(boot, "ordinary.OrdinaryKt", "kotlinx-coroutines-reactor")
                        .with("PlainFlow")
                        .run()
                        .output())
                .contains("returns a Flow, which needs org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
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
