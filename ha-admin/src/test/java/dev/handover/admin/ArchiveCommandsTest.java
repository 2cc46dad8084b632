package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.RecordedLog;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A group that is archived, lost with all its nodes, and restored with the commands. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class ArchiveCommandsTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private final List<String> state = new ArrayList<>();
    private ArchiveKeys keys = ArchiveKeys.none();

    private TestZooKeeper zooKeeper(String name) throws Exception {
        return TestZooKeeper.start(directory.resolve(name));
    }

    private HaNode node(TestZooKeeper zooKeeper, Path data) throws IOException {
        return node(zooKeeper, "a", data);
    }

    private HaNode node(TestZooKeeper zooKeeper, String name, Path data) throws IOException {
        return TestNodes.node(name, zooKeeper.connectString(), data)
                .archive(ArchiveSettings.of(TestNodes.host().archive(store()))
                        .withInterval(Duration.ofMillis(100))
                        .withKeys(keys))
                .start();
    }

    private String store() {
        return "file:" + directory.resolve("backup");
    }

    private ReplicatedLog join(HaNode node) throws Exception {
        state.clear();
        ReplicatedLog log = node.join(GROUP, command -> {
            state.add(new String(command.payload(), StandardCharsets.US_ASCII));
            return new byte[0];
        });
        log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return log;
    }

    private static void submit(ReplicatedLog log, int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            log.submit(("c" + i).getBytes(StandardCharsets.US_ASCII)).get(60, TimeUnit.SECONDS);
        }
    }

    private static void awaitArchived(HaNode node, long index) {
        Await.value(
                "index " + index + " is archived",
                () -> node.archiveStatus(GROUP),
                status -> status.map(ArchiveStatus::archivedIndex).orElse(0L) >= index);
    }

    private static void awaitRestorable(HaNode node) {
        Await.value(
                "the archive is restorable",
                () -> node.archiveStatus(GROUP).orElseThrow(),
                status -> status.restorableSince() != null);
    }

    @Test
    void shouldSayThatTheDirectoryIsNotThere() {
        for (String command : List.of("list", "verify")) {
            Ran ran = Ran.command("", "archive", command, "--store", store());
            assertThat(ran.code()).isEqualTo(Admin.FAILED);
            assertThat(ran.err()).contains("backup does not exist").contains("mount its volume");
        }
        assertThat(directory.resolve("backup")).doesNotExist();
    }

    @Test
    void shouldServeAgainFromTheArchiveWhenAllNodesAreLost() throws Exception {
        Files.createDirectories(directory.resolve("backup"));
        assertThat(Ran.command("", "archive", "list", "--store", store()).code())
                .isEqualTo(Admin.FAILED);
        try (TestZooKeeper zooKeeper = zooKeeper("zookeeper")) {
            long last;
            try (HaNode node = node(zooKeeper, directory.resolve("a"))) {
                submit(join(node), 0, 20);
                last = RecordedLog.awaitEnd(node, GROUP);
                awaitArchived(node, last);
            }
            AdminCluster.delete(directory.resolve("a"));

            Ran listed = Ran.command("", "archive", "list", "--store", store());
            assertThat(listed.code()).as(listed.err()).isEqualTo(Admin.OK);
            assertThat(listed.out()).contains("group: orders", "entries 0 to " + last, "restoredByDefault: true");
            Ran verified = Ran.command("", "archive", "verify", "--store", store(), "--json");
            assertThat(verified.code()).as(verified.out()).isEqualTo(Admin.OK);
            assertThat((List<?>) verified.json().get("groups")).hasSize(1);

            String[] options = {
                "--store",
                store(),
                "--group",
                "orders",
                "--zookeeper",
                zooKeeper.connectString(),
                "--to",
                directory.resolve("restored").toString()
            };
            Ran refused = Ran.command("no\n", "archive restore", options);
            assertThat(refused.code()).isEqualTo(Admin.REFUSED);
            assertThat(refused.err()).contains("have everything that was acknowledged", "'no' is not the group's name");
            assertThat(Ran.command("", "archive restore", options, "--at", "soon")
                            .code())
                    .isEqualTo(Admin.WRONG_ARGUMENTS);
            Ran withoutZone = Ran.command("", "archive restore", options, "--at", "2026-12-01 10:15:00");
            assertThat(withoutZone.code()).isEqualTo(Admin.WRONG_ARGUMENTS);
            assertThat(withoutZone.err()).contains("has no time zone", "'2026-12-01 10:15:00 UTC'");
            Ran asThePageShowsIt = Ran.command("", "archive restore", options, "--at", "2001-12-01 10:15:00 UTC");
            assertThat(asThePageShowsIt.code()).isEqualTo(Admin.REFUSED);
            assertThat(asThePageShowsIt.err()).contains("the state of 2001-12-01T10:15:00Z is not in the archive");
            Ran restored = Ran.command("orders\n", "archive restore", options, "--json");
            assertThat(restored.code()).as(restored.err()).isEqualTo(Admin.OK);
            Map<String, Object> result = restored.json();
            assertThat(result).containsEntry("index", last).containsEntry("node", "a");
            assertThat(restored.err())
                    .contains(
                            "everything that was acknowledged after entry " + last,
                            "restored 100 %",
                            "Start node a with");
            Ran again = Ran.command("orders\n", "archive restore", options);
            assertThat(again.code()).isEqualTo(Admin.REFUSED);
            assertThat(again.err()).contains("exists already");

            try (HaNode node = node(zooKeeper, directory.resolve("restored"))) {
                ReplicatedLog log = join(node);
                submit(log, 20, 21);
                assertThat(log.read(Consistency.LINEARIZABLE, () -> List.copyOf(state))
                                .get(60, TimeUnit.SECONDS))
                        .hasSize(21)
                        .startsWith("c0")
                        .endsWith("c20");
                awaitRestorable(node);
                try (HaNode b = node(zooKeeper, "b", directory.resolve("b"));
                        HaNode c = node(zooKeeper, "c", directory.resolve("c"))) {
                    b.join(GROUP, command -> new byte[0]).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
                    c.join(GROUP, command -> new byte[0]).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
                    awaitRestorable(b);
                    awaitRestorable(c);
                }
            }
        }
    }

    @Test
    void shouldTakeTheLivingHistoryOfAGroupThatWasForgottenAndNameWrongKeys() throws Exception {
        Files.createDirectories(directory.resolve("backup"));
        String right = "2026-12:" + Base64.getEncoder().encodeToString(new byte[32]);
        keys = ArchiveKeys.of(right);
        try (TestZooKeeper zooKeeper = zooKeeper("zookeeper")) {
            archive(zooKeeper, "first", 9);
            archive(zooKeeper, "first", 1); // with a higher epoch than the next history will have
            String[] access = {"--zookeeper", zooKeeper.connectString()};
            Ran forgotten = Ran.command("orders\n", "group forget orders", access);
            assertThat(forgotten.code()).as(forgotten.err()).isEqualTo(Admin.OK);
            UUID living = archive(zooKeeper, "second", 2);
            Ran restored = Ran.command(
                    "orders\n",
                    "archive restore",
                    access,
                    "--store",
                    store(),
                    "--group",
                    "orders",
                    "--archive-keys",
                    keyFile(right),
                    "--to",
                    directory.resolve("restored").toString());
            assertThat(restored.code()).as(restored.err()).isEqualTo(Admin.OK);
            assertThat(restored.err()).contains("in history " + living);
        }
        Ran listed = Ran.command("", "archive", "list", "--store", store());
        assertThat(listed.out()).contains("keys: [2026-12]");
        assertThat(listed.err()).contains("add --address or --database");
        String[] verify = {"--store", store(), "--archive-keys"};
        Ran verified = Ran.command("", "archive verify", verify, keyFile("\ufeff" + right + "\r"));
        assertThat(verified.code()).as(verified.out()).isEqualTo(Admin.OK);
        Ran missing = Ran.command("", "archive verify", verify, keyFile(right.replace("2026-12", "2027-01")));
        assertThat(missing.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(missing.out()).contains("sound: false", "the key '2026-12' is missing");
        Ran wrong = Ran.command("", "archive verify", verify, keyFile(right.replace("AAAAA", "BBBBB")));
        assertThat(wrong.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(wrong.out())
                .contains("the key '2026-12' is another one than the archive was encrypted with")
                .doesNotContain("DAMAGED");
    }

    @Test
    void shouldNotChooseBetweenTwoClustersInOnePlace() throws Exception {
        Files.createDirectories(directory.resolve("backup"));
        try (TestZooKeeper one = zooKeeper("one");
                TestZooKeeper two = zooKeeper("two")) {
            UUID first = archive(one, "first", 3);
            assertThatThrownBy(() -> archive(two, "second", 2))
                    .hasMessageContaining("the archive has its history")
                    .hasMessageContaining("'ha-admin group forget orders --zookeeper");
            Ran forgotten =
                    Ran.command("orders\n", "group forget orders", new String[] {"--zookeeper"}, two.connectString());
            assertThat(forgotten.code()).as(forgotten.err()).isEqualTo(Admin.OK);
            assertThat(forgotten.err())
                    .contains("The next node that joins starts empty, also if an archive has its history");
            UUID second = archive(two, "second", 2);
            archive(one, "first", 1);
            String[] options = {
                "--store",
                store(),
                "--group",
                "orders",
                "--to",
                directory.resolve("restored").toString(),
                "--zookeeper"
            };
            try (TestZooKeeper empty = zooKeeper("empty")) {
                Ran refused = Ran.command("", "archive restore", options, empty.connectString());
                assertThat(refused.code()).as(refused.err()).isEqualTo(Admin.REFUSED);
                assertThat(refused.err())
                        .contains("has entries of the same time or later", "add --lineage")
                        .contains(first.toString(), second.toString());
            }
            Ran other =
                    Ran.command("no\n", "archive restore", options, two.connectString(), "--lineage", first.toString());
            assertThat(other.code()).isEqualTo(Admin.REFUSED);
            assertThat(other.err())
                    .contains("ZooKeeper knows another history of this group, " + second)
                    .doesNotContain("start its node instead");

            AdminCluster.delete(directory.resolve("backup/orders/" + second));
            Ran listed = Ran.command(
                    "", "archive list", new String[] {"--store", store(), "--zookeeper"}, two.connectString());
            assertThat(listed.out()).contains("restoredByDefault: false").doesNotContain("restoredByDefault: true");
            assertThat(listed.err()).contains("needs --lineage");
        }
    }

    private String keyFile(String key) throws IOException {
        return Files.writeString(directory.resolve("keys"), key).toString();
    }

    /** Archives a group that begins with an empty directory, and returns its history. */
    private UUID archive(TestZooKeeper zooKeeper, String data, int commands) throws Exception {
        try (HaNode node = node(zooKeeper, directory.resolve(data))) {
            ReplicatedLog log = join(node);
            submit(log, 0, commands);
            awaitArchived(node, log.status().commitIndex());
            return log.status().configuration().lineage();
        }
    }

    @Test
    void shouldNameADamagedObjectAndRestoreASecondPlaceWithoutAQuestion() throws Exception {
        Files.createDirectories(directory.resolve("backup"));
        try (TestZooKeeper zooKeeper = zooKeeper("site-a");
                HaNode node = node(zooKeeper, directory.resolve("a"))) {
            ReplicatedLog log = join(node);
            submit(log, 0, 5);
            awaitArchived(node, log.status().commitIndex());
        }
        try (TestZooKeeper other = zooKeeper("site-b")) {
            Ran restored = Ran.command(
                    "",
                    "archive restore",
                    new String[] {"--store", store(), "--group", "orders", "--zookeeper", other.connectString()},
                    "--stopped",
                    "127.0.0.1:7101",
                    "--to",
                    directory.resolve("b").toString());
            assertThat(restored.code()).as(restored.err()).isEqualTo(Admin.OK);
            try (HaNode node = node(other, directory.resolve("b"))) {
                assertThat(join(node)
                                .read(Consistency.LINEARIZABLE, () -> List.copyOf(state))
                                .get(60, TimeUnit.SECONDS))
                        .containsExactly("c0", "c1", "c2", "c3", "c4");
            }
        }
        Path log;
        try (Stream<Path> all = Files.walk(directory.resolve("backup"))) {
            log = all.filter(path -> path.getParent().endsWith("log"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length - 3] ^= 4;
        Files.write(log, bytes);
        Ran verified = Ran.command("", "archive", "verify", "--store", store(), "--group", "orders");
        assertThat(verified.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(verified.out())
                .contains("sound: false", "DAMAGED orders/", log.getFileName().toString());
    }
}
