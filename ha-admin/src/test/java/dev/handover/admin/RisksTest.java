package dev.handover.admin;

import static dev.handover.admin.AdminCluster.LONG;
import static dev.handover.admin.RiskWatch.GROUP;
import static dev.handover.continuity.Risk.Kind.CLOCKS_DIFFER;
import static dev.handover.continuity.Risk.Kind.DISK_FILLS;
import static dev.handover.continuity.Risk.Kind.EXPIRY;
import static dev.handover.continuity.Risk.Kind.LAG_GROWS;
import static dev.handover.continuity.Risk.Kind.MIXED_VERSIONS;
import static dev.handover.continuity.Risk.Kind.NOT_REHEARSED;
import static dev.handover.continuity.Risk.Kind.NOT_SURVIVED;
import static dev.handover.continuity.Risk.Kind.NO_ARCHIVE;
import static dev.handover.continuity.Risk.Kind.ONE_COPY;
import static dev.handover.continuity.Risk.Kind.ONE_HOST;
import static dev.handover.continuity.Risk.Kind.ONE_ZONE;
import static dev.handover.continuity.Risk.Kind.OTHER;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.rehearsal.Rehearsal;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.replication.Command;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each risk is provoked on nodes, and is gone when its remedy was applied. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class RisksTest {
    private final Path directory = SimulatedTests.directory();

    private final AdminCluster nodes = RiskWatch.cluster(directory);
    private final RiskWatch watch = new RiskWatch(nodes);
    private TestZooKeeper zooKeeper;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
    }

    @AfterEach
    void stop() {
        nodes.close();
        zooKeeper.close();
    }

    private HaNode.Builder node(String name) {
        return TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name));
    }

    private HaNode.Builder node(String name, String host, String zone) {
        return node(name).attribute("host", host).zone(zone);
    }

    private Ran admin(String command) {
        return Ran.command("", command, new String[] {"--zookeeper", zooKeeper.connectString()});
    }

    @Test
    void shouldFindOneCopyAndReplicasOnOneHost() throws Exception {
        nodes.startInSync("a", () -> node("a"));
        assertThat(watch.await("a", ONE_COPY, "node a is the only in-sync replica")
                        .remedy())
                .isEqualTo("start another node that joins group orders, on another host");

        nodes.startInSync("b", () -> node("b"));
        assertThat(watch.await("a", ONE_HOST, "nodes a and b are on the host of a")
                        .remedy())
                .isEqualTo("move node b to a host of its own");
        watch.awaitNone("a", ONE_COPY);

        nodes.stop("b");
        assertThat(watch.await("a", ONE_COPY, "start node b (" + directory.resolve("b") + " on ")
                        .severity())
                .isEqualTo(Risk.Severity.CRITICAL);

        nodes.startInSync("b", () -> node("b").attribute("host", "other"));
        watch.awaitSafe("a", ONE_COPY, ONE_HOST, ONE_ZONE);
    }

    @Test
    void shouldFindTwoOfThreeReplicasInOneZoneWhileWritesNeedOnlyTwo() throws Exception {
        nodes.startInSync("a", () -> node("a", "one", "north"));
        nodes.startInSync("b", () -> node("b", "two", "north"));
        assertThat(watch.await("b", ONE_ZONE, "nodes a and b are in zone north").remedy())
                .startsWith("move node b to a zone of its own;");

        nodes.startInSync("c", () -> node("c", "three", "south"));
        assertThat(watch.await("c", ONE_ZONE, "acknowledged when 2 replicas have it")
                        .remedy())
                .contains("or set handover.spare=0 on all nodes");

        nodes.startInSync("b", () -> node("b", "two", "west"));
        watch.awaitSafe("c", ONE_COPY, ONE_HOST, ONE_ZONE);

        nodes.startInSync("c", () -> node("c", "three", "south").spare(0));
        nodes.startInSync("b", () -> node("b", "two", "north").spare(0));
        nodes.startInSync("a", () -> node("a", "one", "north").spare(0));
        watch.awaitSafe("c", ONE_COPY, ONE_HOST, ONE_ZONE);
    }

    @Test
    void shouldFindAMissingArchiveAndThenOneThatWasNeverRehearsed() throws Exception {
        nodes.startInSync("a", () -> node("a"));
        assertThat(watch.await("a", NO_ARCHIVE, "nothing is archived").remedy()).contains("handover.archive.store=");

        String place = "file:" + Files.createDirectories(directory.resolve("backup"));
        ArchiveSettings archive =
                ArchiveSettings.of(TestNodes.host().archive(place)).withInterval(Duration.ofMillis(100));
        HaNode a = nodes.startInSync("a", () -> node("a").archive(archive));
        watch.awaitNone("a", NO_ARCHIVE);
        assertThat(watch.await("a", NOT_REHEARSED, "archive " + place).remedy())
                .contains("Rehearsal.of(archive, GroupId.of(\"orders\"), stateMachine).live(configurationStore).run()");

        a.log(GROUP).orElseThrow().submit(new byte[1]).get(60, SECONDS);
        long index = a.status(GROUP).orElseThrow().commitIndex();
        Await.value(
                "the command is archived",
                () -> a.archiveStatus(GROUP).orElseThrow(),
                status -> status.archivedIndex() >= index);
        try (ArchiveStore opened = TestNodes.host().archive(place);
                ConfigurationStore live = zooKeeper.connect()) {
            Rehearsal.of(opened, GROUP, () -> (StateMachine) Command::payload)
                    .directory(directory)
                    .live(live)
                    .run();
        }
        watch.awaitNone("a", NOT_REHEARSED);

        nodes.startInSync("b", () -> node("b"));
        watch.await("a", NO_ARCHIVE, "set handover.archive.store=" + place + " on node b");
    }

    @Test
    void shouldFindAnArchiveThatArchivesNothing() throws Exception {
        Path backup = directory.resolve("backup");
        ArchiveSettings archive =
                ArchiveSettings.of(TestNodes.host().archive("file:" + backup)).withInterval(Duration.ofMillis(100));
        nodes.startInSync("a", () -> node("a")); // a new group would wait for its archive
        nodes.startInSync("a", () -> node("a").archive(archive));
        assertThat(watch.await("a", NO_ARCHIVE, "archiving fails for group orders")
                        .remedy())
                .contains("does not exist");

        Files.createDirectories(backup);
        watch.awaitNone("a", NO_ARCHIVE);
    }

    @Test
    void shouldFindAFailureThatWasNeverSurvivedUntilItsDrillWasDone() throws Exception {
        nodes.startInSync("a", () -> node("a"));
        assertThat(watch.risks("a", NOT_SURVIVED))
                .as("one node survives nothing")
                .isEmpty();
        nodes.startInSync("b", () -> node("b"));
        List<Risk> risks = Await.value(
                "three failures were never survived", () -> watch.risks("b", NOT_SURVIVED), found -> found.size() == 3);
        assertThat(risks.get(0).remedy()).contains("'kill -KILL' the process of node ");
        assertThat(risks.get(2).subject()).isEqualTo("planned hand-over");

        Ran drill = Await.value(
                "the drill begins", () -> RiskWatch.typed(risks.get(2).remedy()), ran -> ran.code() != Admin.REFUSED);

        assertThat(drill.code()).as(drill.toString()).isEqualTo(Admin.OK);
        assertThat(Await.value(
                        "one failure was survived", () -> watch.risks("a", NOT_SURVIVED), found -> found.size() == 2))
                .extracting(Risk::subject)
                .containsExactly("leader process killed", "machine or network gone");
    }

    @Test
    void shouldFindAClockThatDiffersUntilItIsSet() throws Exception {
        nodes.pass(Duration.ofSeconds(30));
        nodes.startInSync("a", () -> node("a"));
        nodes.startInSync("b", () -> nodes.byHand(node("b")));
        assertThat(watch.await("a", CLOCKS_DIFFER, "clocks differ by 30 s").remedy())
                .startsWith("on the host of node b, run 'timedatectl set-ntp true'");

        nodes.pass(Duration.ofSeconds(-30));

        watch.awaitNone("a", CLOCKS_DIFFER);
    }

    @Test
    void shouldFindVersionsThatDifferForMoreThanADay() throws Exception {
        nodes.startInSync("a", () -> nodes.byHand(node("a")).attribute("version", "1"));
        nodes.startInSync("b", () -> nodes.byHand(node("b")).attribute("version", "2"));
        watch.awaitSafe("a", MIXED_VERSIONS);
        nodes.pass(Duration.ofHours(23));
        watch.awaitSafe("a", MIXED_VERSIONS);

        nodes.pass(Duration.ofHours(2));
        watch.await("a", MIXED_VERSIONS, "version 2");
        nodes.startInSync("b", () -> nodes.byHand(node("b")).attribute("version", "2"));
        assertThat(watch.await("b", MIXED_VERSIONS, "version 1").problem())
                .matches(".*version 1.* on a; version 2.* on b");

        nodes.startInSync("a", () -> nodes.byHand(node("a")).attribute("version", "2"));
        watch.awaitSafe("b", MIXED_VERSIONS);
    }

    @Test
    void shouldFindAReplicaThatFallsFurtherBehindUntilItIsFastAgain() throws Exception {
        HaNode a = nodes.startInSync("a", () -> nodes.byHand(node("a")));
        AtomicInteger permits = new AtomicInteger();
        ReplicatedLog slow = nodes.run("b", () -> nodes.byHand(node("b")).learner(true))
                .join(GROUP, command -> {
                    Await.until("the command may be applied", () -> permits.get() > 0);
                    permits.decrementAndGet();
                    return command.payload();
                });
        try {
            slow.awaitLeader(LONG).get(60, SECONDS);
            for (int round = 0; round < 8; round++) {
                ReplicatedLog log = a.log(GROUP).orElseThrow();
                var writes = IntStream.range(0, 300)
                        .mapToObj(i -> log.submit(new byte[1]))
                        .toList();
                for (CompletableFuture<?> write : writes) {
                    Await.get(write);
                }
                Await.value(
                        "the learner has the commands",
                        slow::status,
                        status -> status.commitIndex() >= log.status().commitIndex());
                Await.value("the learner has acknowledged them", log::status, status -> status.followers().stream()
                        .allMatch(follower -> follower.durableIndex() >= status.commitIndex()));
                permits.addAndGet(10);
                nodes.pass(Duration.ofMinutes(3));
                assertThat(watch.risks("b", LAG_GROWS)).hasSizeLessThan(round < 5 ? 1 : 2);
            }
            Risk risk = watch.await("a", LAG_GROWS, "node b, state machine of group orders");
            assertThat(risk.remedy()).startsWith("make the state machine faster on node b");
            assertThat(RiskWatch.typed(risk.remedy()).out()).contains("group: orders");
        } finally {
            permits.addAndGet(1_000_000);
        }
        watch.awaitNone("a", LAG_GROWS);
    }

    @Test
    void shouldShowWhatANodeAddsEverywhereWhileItRuns() throws Exception {
        HaNode a = nodes.startInSync("a", () -> nodes.byHand(node("a")));
        HaNode b = nodes.startInSync("b", () -> node("b").zone("north"));
        AtomicReference<String> text = new AtomicReference<>("first\n\"");
        b.continuity().profiles().part("note", () -> Optional.of(text.get())
                .filter(it -> !it.isEmpty())
                .orElseThrow());
        b.continuity().profiles().risks(() -> List.of(new Risk(OTHER, Risk.Severity.NOTICE, "node b\u001b", "p", "r")));
        assertThatThrownBy(() -> b.continuity().profiles().part("A B", () -> ""))
                .hasMessageContaining("'A B'");

        watch.await("a", OTHER, "node b");
        Profile seen = RiskWatch.profile(a, b.id()).orElseThrow();
        assertThat(seen.part("note")).contains("first\n\"");
        assertThat(seen.zone()).isEqualTo("north");
        assertThat(seen.groups()).containsExactly(GROUP);
        assertThat(seen.address()).isEqualTo("127.0.0.1:" + b.address().getPort());
        assertThat(admin("risks").out()).contains("notice: other risk, node b\\u001b\n  p\n  remedy: r\n");
        Ran json = admin("risks --json");
        assertThat(json.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(json.json()).containsEntry("nodes", List.of("a", "b"));
        assertThat(json.out()).startsWith("{\"risks\":[{\"kind\":\"one-host\",\"severity\":\"warning\"");
        assertThat(admin("status").code()).isEqualTo(Admin.OK);
        b.continuity().profiles().risks(() -> List.of(new Risk(OTHER, Risk.Severity.CRITICAL, "queue", "p", "r")));
        Ran critical = Await.value(
                "a critical verdict", () -> admin("status"), ran -> ran.out().contains("Critical. "));
        assertThat(critical.out()).contains("problems: []");
        assertThat(critical.code()).isEqualTo(Admin.PROBLEMS);

        text.set(""); // the supplier throws, and the part stays as it was
        assertThat(RiskWatch.profile(b, b.id()).orElseThrow().part("note")).contains("first\n\"");
        nodes.stop("b");
        watch.awaitNone("a", OTHER);
        assertThat(RiskWatch.profile(a, b.id()).orElseThrow().running()).isFalse();

        nodes.pass(Duration.ofDays(31));
        a.continuity().profiles().changed();
        Await.value(
                "the old profile is deleted",
                () -> a.records().names().get(60, SECONDS),
                names -> !names.contains("profile-b"));
    }

    @Test
    void shouldWriteAnUnchangedProfileOnceAnHour() throws Exception {
        HaNode a = nodes.startInSync("a", () -> nodes.byHand(node("a")));
        nodes.pass(Duration.ofMinutes(
                65 - TestEnvironment.current().now().atZone(ZoneOffset.UTC).getMinute())); // a new hour has begun
        Callable<VersionedRecord> stored = () -> {
            a.continuity().risks();
            return a.records().read("profile-a").get(60, SECONDS).orElse(new VersionedRecord(new byte[0], -1));
        };
        a.continuity().profiles().part("mark", () -> "mark");
        int version = Await.value("the profile is written", stored, record -> new String(
                                record.content(), StandardCharsets.US_ASCII)
                        .contains("mark"))
                .version();

        for (int i = 0; i < 10; i++) {
            nodes.pass(Duration.ofMinutes(4));
            assertThat(stored.call().version()).isEqualTo(version);
        }
        nodes.pass(Duration.ofHours(1));
        assertThat(Await.value("the profile is written again", stored, record -> record.version() != version)
                        .version())
                .isEqualTo(version + 1);
    }

    @Test
    void shouldFindNoNewRiskInADayWithDeploymentsAndChangingLoad() throws Exception {
        List<String> names = List.of("a", "b", "c");
        // The hand that moves the clocks makes them differ until each node has noticed it.
        Risk.Kind[] kinds = {
            ONE_COPY, ONE_HOST, ONE_ZONE, DISK_FILLS, Risk.Kind.HEAP_GROWS, LAG_GROWS, EXPIRY, MIXED_VERSIONS
        };
        Random random = new Random(45);
        for (int step = 0; step < 26 * 12; step++) {
            String version = "v" + step / 100;
            String restarted = step % 100 < 3 ? names.get(step % 100) : "";
            if (!restarted.isEmpty()) {
                nodes.startInSync(restarted, () -> nodes.byHand(node(restarted, restarted, restarted))
                        .attribute("version", version));
            }
            ReplicatedLog log = nodes.node("a").log(GROUP).orElseThrow();
            CompletableFuture<?>[] load = IntStream.range(0, random.nextInt(1 + 100 * (step / 40 % 3)))
                    .mapToObj(i -> log.submit(new byte[200]))
                    .toArray(CompletableFuture[]::new);
            nodes.pass(Duration.ofMinutes(5));
            if (step >= 2) {
                assertThat(watch.risks(names.get(random.nextInt(3)), kinds))
                        .as("step %d", step)
                        .isEmpty();
            }
            for (CompletableFuture<?> write : load) {
                Await.get(write);
            }
        }
    }

    @Test
    void shouldRunTheCodeOfTheManual() throws Exception {
        Path classes = Files.createTempDirectory(Path.of("target"), "manual"); // javac needs a real disk
        HaNode a = nodes.startInSync("a", () -> node("a"));
        String page = ProjectFiles.section("operations/prevention.md", "Risks");
        List<String> lines = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(page)
                .results()
                .flatMap(block -> block.group(1).lines())
                .toList();
        Map<Boolean, String> code = lines.stream()
                .collect(Collectors.partitioningBy(line -> line.startsWith("import "), Collectors.joining("\n")));
        Path source = Files.writeString(
                classes.resolve("Manual.java"),
                code.get(true)
                        + "\npublic class Manual { public static void run(dev.handover.replication.HaNode node) {\n"
                        + code.get(false) + "\n} }");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                source.toString()))
                .isZero();

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass("Manual").getMethod("run", HaNode.class).invoke(null, a);
        }

        watch.await("a", OTHER, "payment provider");
        watch.await("a", EXPIRY, "API key of the bank");
        for (Risk.Kind kind : Risk.Kind.values()) {
            assertThat(page).contains("| `" + kind.id() + "` |");
        }
    }
}
