package dev.handover.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The built jars beside the oldest libraries and the oldest ZooKeeper server that are supported, and older libraries. */
@Timeout(600)
@Tag(Tier.SPRING_VERSIONS)
class OldestLibrariesIT {
    /** Its parent POM chooses SLF4J 1.7.36, Logback 1.2 and Micrometer 1.9. */
    private static final String BOOT_2 = "2.7.18";

    private static final String BOOT_3 = "3.5.16";
    private static final String NETTY = "io.netty:netty-bom:4.1.121.Final";
    private static final String RESILIENCE = "io.github.resilience4j:resilience4j-bom:";
    private static final String AWS = "software.amazon.awssdk:bom:";
    private static final String ZOOKEEPER = "org.apache.zookeeper:zookeeper:";
    private static final String CURATOR = "org.apache.curator:curator-framework:";
    private static final String CRON = "com.cronutils:cron-utils:";

    @TempDir
    static Path directory;

    private static UserBuild build;
    private static Child server;
    private static int port;

    @BeforeAll
    @Timeout(1000)
    static void resolve() throws IOException {
        build = new UserBuild(directory);
        String plain = build.dependencies(
                "ch.qos.logback:logback-classic",
                "ha-netty",
                "ha-election",
                "com.h2database:h2:2.3.232",
                "io.github.resilience4j:resilience4j-micrometer",
                "io.micrometer:micrometer-registry-prometheus",
                "io.micrometer:context-propagation:1.0.3",
                "jakarta.servlet:jakarta.servlet-api:5.0.0",
                "software.amazon.awssdk:s3",
                "software.amazon.awssdk:url-connection-client");
        build.add(
                "oldest",
                BOOT_2,
                build.imports(NETTY, RESILIENCE + "2.2.0", AWS + "2.30.0", "io.micrometer:micrometer-bom:1.13.0"),
                plain + build.dependencies(ZOOKEEPER + "3.6.3", CURATOR + "5.1.0", CRON + "9.2.0"));
        build.add(
                "older",
                BOOT_2,
                build.imports(NETTY, RESILIENCE + "1.7.0", AWS + "2.20.162"),
                plain + build.dependencies(ZOOKEEPER + "3.5.9", CURATOR + "4.3.0", CRON + "9.1.6"));
        build.add(
                "spring",
                BOOT_3,
                build.imports(RESILIENCE + "1.7.0"),
                build.dependencies(
                        "spring-boot-starter-jdbc",
                        "spring-boot-starter-actuator",
                        "ha-spring",
                        "com.h2database:h2",
                        "com.zaxxer:HikariCP:5.1.0",
                        "net.javacrumbs.shedlock:shedlock-spring:5.16.0",
                        CRON + "9.1.6"));
        build.resolve();
        startZooKeeper();
    }

    private static void startZooKeeper() throws IOException {
        port = FreePort.next();
        Files.writeString(
                directory.resolve("zoo.cfg"),
                "dataDir=zookeeper\nadmin.enableServer=false\nclientPortAddress=127.0.0.1\nclientPort=" + port);
        String classPath = build.classPath("older", BOOT_2).stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        server = Program.java("-cp", classPath, "org.apache.zookeeper.server.ZooKeeperServerMain", "./zoo.cfg")
                .in(directory)
                .start();
        server.awaitLine("zookeeper.version=3.5.9");
        server.awaitLine("binding to port");
    }

    @AfterAll
    static void end() throws IOException {
        if (server != null) {
            server.close();
        }
        if (build != null) {
            build.close();
        }
    }

    /** Guards do without this method of Resilience4j 2.3. */
    static boolean isOnlyTheBreakersClock(Set<String> problems) {
        return problems.stream().allMatch(problem -> problem.contains("CircuitBreakerConfig$Builder.clock("));
    }

    private static String parts(String project) throws IOException {
        return build.application(project, BOOT_2, "Parts")
                .env("AWS_EC2_METADATA_DISABLED", "true")
                .with("127.0.0.1:" + port)
                .with(String.valueOf(FreePort.next()))
                .succeed();
    }

    @Test
    void shouldFindEverythingThatTheByteCodeRefersTo() throws IOException {
        Map<String, Set<String>> problems = build.linkageProblems("oldest", BOOT_2);
        problems.values().removeIf(OldestLibrariesIT::isOnlyTheBreakersClock);
        assertThat(problems)
                .containsOnlyKeys(
                        "dev.handover.logging.internal.Loggers", // creates the next one only with SLF4J 2
                        "dev.handover.logging.internal.OneLineLogger",
                        "dev.handover.netty.internal.EventLoops$Netty42",
                        "dev.handover.election.zookeeper.ZooKeeperOperation$1"); // a switch skips missing constants
        assertThat(build.linkageProblems("spring", BOOT_3).keySet())
                .noneMatch(name -> name.contains(".shedlock.") || name.contains("ShedLock"));
    }

    @Test
    void shouldWorkWithTheOldestLibraries() throws IOException {
        assertThat(parts("oldest"))
                .contains("WARN parts.Parts - all\\nof it on 1 line", "IOException: its\\ncause")
                .contains("map works", "cron works", "prometheus works", "guard works", "s3 works")
                .contains("store works: moved", "election works")
                .doesNotContain("ERROR dev.handover");
    }

    @Test
    void shouldRefuseOnlyThePartsThatNeedANewerLibrary() throws IOException {
        assertThat(parts("older"))
                .contains(
                        "map works",
                        "cron: Handover needs cron-utils 9.2 or later",
                        "prometheus: Handover needs micrometer-registry-prometheus 1.13",
                        "guard: Handover needs Resilience4j 2.2",
                        "s3: Handover needs the AWS SDK 2.30",
                        "store: Handover needs ZooKeeper's client 3.6",
                        "election: Handover needs ZooKeeper's client 3.6");
    }

    @Test
    void shouldRefuseResilience4j1AtTheStartIfAMethodIsGuarded() throws IOException {
        Program application = build.application("spring", BOOT_3, "OptionalGuard")
                .with("--handover.store=database", "--spring.application.name=billing")
                .with("--handover.transport.host=127.0.0.1");
        try (Child withoutGuard = application.start()) {
            withoutGuard.awaitLine("the job runs");
        }
        Program.Result guarded =
                application.with("--spring.profiles.active=guarded").run();
        assertThat(guarded.exitCode()).isOne();
        assertThat(guarded.output()).contains("Handover needs Resilience4j 2.2 or later");
    }
}
