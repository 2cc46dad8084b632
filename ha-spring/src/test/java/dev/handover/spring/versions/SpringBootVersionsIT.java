package dev.handover.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.spring.integration.SharedLockRegistry;
import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The same jars with each supported version of Spring Boot, on the class paths that Maven gives a user. The
 * applications are in the resources, below {@code versions}. To try other releases: {@code
 * -Dhandover.test.boot=3.5.0,4.0.0}.
 */
@Timeout(900)
@Tag(Tier.SPRING_VERSIONS)
class SpringBootVersionsIT {
    static final List<String> VERSIONS = List.of(
            System.getProperty("handover.test.boot", "3.5.16,4.0.9,4.1.2,4.2.1").split(","));

    private static final String TOO_OLD = "3.4.13";
    private static final String STARTER = "ha-spring-boot-starter";

    /** The release of Spring Cloud for each line of Spring Boot. Its BOM chooses Resilience4j and Curator. */
    private static final Map<String, String> CLOUD =
            Map.of("3.5", "2025.0.0", "4.0", "2025.1.0", "4.1", "2025.1.6", "4.2", "2026.0.1");

    /** Classes that are loaded only with Spring Boot 4, and its Netty. */
    private static final Pattern ONLY_WITH_4 = Pattern.compile(".*\\.(Boot4Health(\\$.*)?|EventLoops\\$Netty42"
            + "|HandoverActuatorAutoConfiguration\\$GroupHealth|HandoverMethodsAutoConfiguration\\$InZooKeeper)");

    @TempDir
    static Path directory;

    private static UserBuild build;

    @BeforeAll
    @Timeout(1000)
    static void resolve() throws IOException {
        build = new UserBuild(directory);
        String job = build.dependencies("spring-boot-starter", STARTER);
        String shop = build.dependencies(
                "spring-boot-starter-web",
                "spring-boot-starter-jdbc",
                "spring-boot-starter-cache",
                "com.h2database:h2",
                "org.springframework.session:spring-session-core",
                "net.javacrumbs.shedlock:shedlock-spring:6.6.1",
                "org.springframework.integration:spring-integration-core");
        String reactive = build.dependencies(
                "spring-boot-starter-webflux",
                "spring-boot-starter-test",
                "org.junit.platform:junit-platform-launcher",
                STARTER + "-test");
        String both = build.dependencies(STARTER, "spring-boot-starter-actuator");
        String rest = build.dependencies(
                "ha-spring",
                "io.micrometer:context-propagation",
                "org.aspectj:aspectjweaver",
                "org.jetbrains.kotlin:kotlin-reflect",
                "org.jetbrains.kotlinx:kotlinx-coroutines-reactor",
                "org.springframework:spring-jms",
                "jakarta.jms:jakarta.jms-api",
                "org.springframework.kafka:spring-kafka",
                "org.springframework.amqp:spring-rabbit",
                "org.springframework.data:spring-data-commons",
                "org.springframework.security:spring-security-web",
                "org.springframework.security:spring-security-config",
                "io.micrometer:micrometer-registry-prometheus");
        build.add("job", TOO_OLD, "", job);
        for (String boot : VERSIONS) {
            String json = isBoot3(boot) ? jsonOfThePage() : "";
            String cloud = build.imports("org.springframework.cloud:spring-cloud-dependencies:"
                    + CLOUD.getOrDefault(boot.substring(0, 3), "2026.0.1"));
            build.add("job", boot, "", job);
            build.add("shop", boot, cloud, both + shop + json);
            build.add("reactive", boot, cloud, both + reactive);
            build.add("everything", boot, cloud, both + shop + json + reactive + rest);
        }
        build.resolve();
    }

    @AfterAll
    static void end() throws IOException {
        if (build != null) {
            build.close();
        }
    }

    static boolean isBoot3(String boot) {
        return boot.startsWith("3.");
    }

    static String jsonOfThePage() throws IOException {
        Matcher block = Pattern.compile("```xml\n(<dependency>\\s*<groupId>tools\\.jackson.*?)```", Pattern.DOTALL)
                .matcher(ProjectFiles.page("guides/spring.md"));
        assertThat(block.find()).as("the dependencies for JSON on the page").isTrue();
        return block.group(1);
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldFindEverythingThatTheByteCodeRefersTo(String boot) throws IOException {
        Map<String, Set<String>> problems = build.linkageProblems("everything", boot);
        problems.values().removeIf(OldestLibrariesIT::isOnlyTheBreakersClock);
        problems.keySet().removeIf(name -> name.startsWith("dev.handover.archive.s3.")); // needs the AWS SDK
        if (isBoot3(boot)) {
            assertThat(problems.keySet().removeIf(ONLY_WITH_4.asMatchPredicate()))
                    .as("the check finds what is known to be missing")
                    .isTrue();
            // LockRegistry has no type parameter there. The raw type would break callers, and the shop has this bean.
            assertThat(problems.remove(SharedLockRegistry.class.getName()))
                    .singleElement()
                    .asString()
                    .contains("MalformedParameterizedTypeException");
        }
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldReadThePrivateFieldsOfSpring(String boot) throws IOException {
        assertThat(build.application("everything", boot, "PrivateFields").succeed())
                .contains("all fields were read")
                .doesNotContain("WARN dev.handover");
    }

    @Test
    void shouldRefuseAnOlderVersionByName() throws IOException {
        Program.Result result = build.application("job", TOO_OLD, "Job")
                .with("--handover.voters=self")
                .run();
        assertThat(result.exitCode()).isOne();
        assertThat(result.output())
                .contains("supports Spring Boot 3.5, 4.0, 4.1 and 4.2, and this application has " + TOO_OLD)
                .contains("Action:", "Upgrade Spring Boot")
                .doesNotContain("\tat ");
    }

    @Test
    void shouldRunAJobWithoutOptionalLibrariesAndNameThoseForJson() throws IOException {
        try (Child job = build.application("job", VERSIONS.get(0), "Job")
                .with("--handover.voters=self")
                .start()) {
            job.awaitLine("the job runs");
            String advice = job.awaitLine("JacksonCodec needs Jackson 3");
            assertThat(List.of(jsonOfThePage().split("</dependency>\\s*")))
                    .map(xml -> xml.replaceAll("(\\s*<[^>]+>\\s*)+", ":").replaceAll("^:|:$", ""))
                    .hasSize(2)
                    .allSatisfy(dependency -> assertThat(advice).contains(dependency));
        }
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldExplainWrongProperties(String boot) throws IOException {
        Program.Result result = build.application("job", boot, "Job")
                .with("--handover.voters=self", "--handover.comand-timeout=1s", "--handover.heartbeat=soon")
                .run();
        assertThat(result.output())
                .contains("2 properties are wrong", "handover.command-timeout", "handover.heartbeat")
                .doesNotContain("\tat ");
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void shouldPassTheTestOfAReactiveApplication(String boot) throws IOException {
        assertThat(build.application("reactive", boot, "ReactiveShop").succeed())
                .contains("Netty started on port");
    }

    /** Each version runs beside the one before it, takes its state and its leadership, and is then checked alone. */
    @Test
    void shouldUpgradeARunningApplicationFromEachVersionToTheNext() throws Exception {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server h2 = Server.createTcpServer("-tcpPort", String.valueOf(FreePort.next()), "-ifNotExists")
                .start();
        String database = "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/mem:versions;DB_CLOSE_DELAY=-1";
        HttpClient user =
                HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
        RunningShop earlier = null;
        try {
            for (String boot : VERSIONS) {
                try (RunningShop old = earlier) {
                    earlier = new RunningShop(build.application("shop", boot, "Shop"), database, user);
                    takeOver(boot, old, earlier);
                }
                checkApplication(boot, earlier);
                checkActuator(boot, earlier);
            }
        } finally {
            if (earlier != null) {
                earlier.close();
            }
            h2.stop();
        }
    }

    private static void takeOver(String boot, RunningShop old, RunningShop next) throws Exception {
        next.await("/actuator/health/readiness");
        next.await("/actuator/health/in-sync");
        if (old == null) {
            assertThat(next.post("/price", "2031-03-01T05:00+09:00[Asia/Tokyo]"))
                    .startsWith("200");
        } else {
            assertThat(next.get("/actuator/health/leader")).as(boot).startsWith("503");
            assertThat(next.get("/actuator/health")).as(boot).startsWith("200");
            assertThat(next.process.output()).as(boot).doesNotContain("the job runs");
            old.process.terminate();
            old.process.awaitExit();
            assertThat(old.process.output())
                    .as("the predecessor of %s", boot)
                    .containsSubsequence("orders was handed over before the stop", "Graceful shutdown complete");
        }
        next.process.awaitLine("the job runs");
        next.await("/actuator/health/leader");
    }

    private static void checkApplication(String boot, RunningShop shop) throws Exception {
        assertThat(shop.post("/orders", "1")).as(boot).isEqualTo("200 " + (VERSIONS.indexOf(boot) + 1));
        assertThat(shop.post("/orders", "0")).as(boot).contains("422 ", "order at least one", "\"retry\":\"never\"");
        assertThat(shop.get("/price"))
                .as(boot)
                .isEqualTo("200 Price[amount=1.50, until=2031-03-01T05:00+09:00[Asia/Tokyo]]");
        assertThat(shop.get("/stock?order=" + boot))
                .as("cached by the first version, with %s", boot)
                .isEqualTo("200 " + VERSIONS.get(0));
        assertThat(shop.get("/visits"))
                .as("the session with %s", boot)
                .isEqualTo("200 " + (VERSIONS.indexOf(boot) + 1));
        shop.process.awaitLine("the report is locked");
        assertThat(shop.post("/ledger", "", "Handover-Epoch", "2")).as(boot).startsWith("200");
        assertThat(shop.post("/ledger", "", "Handover-Epoch", "1")).as(boot).startsWith("412");
    }

    private static void checkActuator(String boot, RunningShop shop) throws Exception {
        assertThat(shop.get("/actuator/health"))
                .as(boot)
                .contains("200 ", "\"handover\":{", "\"leader\"", "\"in-sync\"")
                .doesNotContain("handoverLeader");
        assertThat(shop.get("/actuator/health/handover/orders")).as(boot).contains("200 ", "\"role\":\"LEADER\"");
        assertThat(shop.get("/actuator/health/leader/handoverLeader/none"))
                .as(boot)
                .startsWith("404");
        for (String path : List.of(
                "/readyz",
                "/livez",
                "/actuator/handover",
                "/actuator/handover/page",
                "/actuator/metrics/handover.leader.only?tag=outcome:ran",
                "/actuator/metrics/handover.epoch?tag=group:orders",
                "/actuator/metrics/handover.submit?tag=group:orders")) {
            assertThat(shop.get(path)).as("%s with %s", path, boot).startsWith("200");
        }
        assertThat(shop.post("/actuator/handover/pause", "{\"subject\":\"none\"}"))
                .as("an action without its optional parameters, with %s", boot)
                .contains("refused");
        assertThat(shop.process.lines()).as(boot).noneMatch(line -> line.contains(" ERROR "));
    }
}
