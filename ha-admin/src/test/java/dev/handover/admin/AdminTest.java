package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.replication.storage.internal.SnapshotSink;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands against real directories and a real ZooKeeper. */
@Timeout(90)
class AdminTest {
    private static final UUID LINEAGE = new UUID(7, 7);
    private static final StorageOptions SMALL =
            StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0);

    @TempDir
    static Path zooKeeperData;

    private static EmbeddedZooKeeper zooKeeper;

    @TempDir
    Path directory;

    private String out = "";
    private String err = "";

    @BeforeAll
    static void startZooKeeper() throws Exception {
        zooKeeper = TestNodes.startZooKeeper(zooKeeperData);
    }

    @AfterAll
    static void stopZooKeeper() {
        zooKeeper.close();
    }

    @Test
    void shouldExplainItselfAndRefuseWhatItDoesNotKnow() {
        assertThat(run("", "--help")).isEqualTo(Admin.OK);
        assertThat(out).contains("force-recover", "log verify", "Exit codes");
        for (AdminCommand each : CommandCatalog.ALL) {
            String command = each.name();
            assertThat(out).as("the list of commands").contains("  " + command + " ");
            assertThat(run("", (command + " --help").split(" "))).isEqualTo(Admin.OK);
            assertThat(out).startsWith("usage: java -jar ha-admin.jar " + command + " ");
            assertThat(run("", "--help")).isEqualTo(Admin.OK);
        }
        assertThat(run("", "log", "dump", "--help")).isEqualTo(Admin.OK);
        assertThat(out).contains("--payload", "--voters", "--zookeeper").doesNotContain("--index");
        for (String begin : List.of("archive", "log", "evidence", "drills", "member", "config", "group")) {
            assertThat(run("", begin, "--help")).as(begin).isEqualTo(Admin.OK);
            assertThat(out).contains("\n  " + begin + " ").doesNotContain("\n  status ");
            assertThat(run("", begin)).as(begin).isEqualTo(Admin.WRONG_ARGUMENTS);
            assertThat(err).contains("'" + begin + "' needs another word: one of '" + begin + " ");
        }
        assertThat(run("", "dance", "--help")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("'dance'");
        assertThat(run("")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("no command");
        assertThat(run("", "dance")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("'dance'");
        assertThat(run("", "status", "--colour", "red")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("'--colour'");
        assertThat(run("", "transfer", "b", "--group", "x")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("'b'", "transfer --help");
        assertThat(run("", "status", "--group", "x")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("--database, --voters or --zookeeper is missing");
        assertThat(run("", "status", "--voters", "a=127.0.0.1:1", "--zookeeper", "127.0.0.1:1"))
                .isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("--voters and --zookeeper exclude each other");
        assertThat(run("", "status", "--voters", "a=127.0.0.1:1", "--cluster", "x"))
                .isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("with --voters, use --node-cluster");
        assertThat(run("", "status", "--voters", "127.0.0.1:1")).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(err).contains("'127.0.0.1:1' is not node=host:port");
        assertThat(run("", "log", "verify", directory.resolve("none").toString()))
                .isEqualTo(Admin.FAILED);
        assertThat(err).contains("is no directory");
    }

    @Test
    void shouldVerifyAndDumpALogWithoutChangingAByte() throws Exception {
        log("g", "c", 5);
        Map<String, String> before = contents();
        assertThat(run("", "log", "verify", directory.toString())).isEqualTo(Admin.OK);
        assertThat(out).contains("group: g", "lastIndex: 5", "lineage: " + LINEAGE, "verified: true");
        assertThat(run("", "log", "dump", directory.toString(), "--from=2", "--to=3", "--payload", "--json"))
                .isEqualTo(Admin.OK);
        assertThat(items("entries"))
                .hasSize(2)
                .first()
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsEntry("index", 2L)
                .containsEntry("kind", "COMMAND")
                .containsEntry("payload", "02");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void shouldListSnapshotsBeforeTheEntries() throws Exception {
        log("g", "c", 5);
        try (SegmentedLog log = SegmentedLog.open(directory, GroupId.of("g"), NodeId.of("c"), SMALL);
                SnapshotSink sink = log.snapshots().create(new SnapshotPosition(3, 1, 3), LINEAGE, null, 1)) {
            sink.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}));
            sink.commit();
        }
        assertThat(run("", "log", "dump", directory.toString(), "--json")).isEqualTo(Admin.OK);
        assertThat(items("entries")).hasSize(5);
        assertThat(items("snapshots"))
                .singleElement()
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsEntry("snapshot", 3L)
                .containsEntry("epoch", 1L)
                .containsEntry("bytes", 4L)
                .containsEntry("lineage", LINEAGE.toString());
        assertThat(run("", "log", "dump", directory.toString())).isEqualTo(Admin.OK);
        assertThat(out).startsWith("snapshot: 3, epoch: 1, ");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldRefuseToRecoverACopyBesideALongerOne(@TempDir Path copies) throws Exception {
        ReplicaId lost = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
        log("payments", "c", 5);
        ReplicaId longer = log(copies.resolve("longer"), "payments", "b", 1, 7);
        ReplicaId later = log(copies.resolve("later"), "payments", "d", 2, 4);
        log(copies.resolve("shorter"), "payments", "e", 1, 5);
        log(copies.resolve("another"), "orders", "e", 1, 5);
        String servers = zooKeeper.connectString();
        Configuration without = new Configuration(
                LINEAGE, 9, lost, List.of(lost), 1, 1, new UUID(3, 3), "removed [" + longer + "]", 0, List.of(), 0);
        GroupId group = GroupId.of("payments");
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            store.compareAndSet(group, ConfigurationStore.NOT_EXISTING, without).get(10, TimeUnit.SECONDS);
        }
        String[] recover = {
            "force-recover", directory.toString(), "--zookeeper", servers, "--yes-i-lose-data=payments", "--other"
        };
        assertThat(run("", with(recover, copies.resolve("shorter") + "," + copies.resolve("longer"))))
                .isEqualTo(Admin.REFUSED);
        assertThat(err).contains("longer ends at index 7 of epoch 1, this one at index 5 of epoch 1");
        assertThat(run("", with(recover, copies.resolve("later").toString()))).isEqualTo(Admin.REFUSED);
        assertThat(err).contains("later ends at index 4 of epoch 2, this one at index 5 of epoch 1");
        assertThat(run("", with(recover, copies.resolve("another").toString()))).isEqualTo(Admin.REFUSED);
        assertThat(err).contains("of group orders, not of payments");
        assertThat(run("", with(recover, directory.toString()))).isEqualTo(Admin.REFUSED);
        assertThat(err).contains("is the copy that is to be recovered");
        assertThat(run("", with(recover, copies.resolve("none").toString()))).isEqualTo(Admin.FAILED);
        assertThat(err).contains("none is no directory");
        Configuration withLater = new Configuration(
                LINEAGE,
                10,
                lost,
                List.of(lost, later),
                1,
                1,
                new UUID(4, 4),
                "added [" + later + "]",
                0,
                List.of(),
                0);
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            store.compareAndSet(group, 0, withLater).get(10, TimeUnit.SECONDS);
            assertThat(run("", with(recover, copies.resolve("later").toString())))
                    .isEqualTo(Admin.REFUSED);
            assertThat(err).contains(later + " in ", "is in the in-sync set", "it takes over by itself");
            assertThat(store.read(group).get(10, TimeUnit.SECONDS).orElseThrow().configuration())
                    .as("nothing was changed")
                    .isEqualTo(withLater);
        }
        assertThat(run("", with(recover, copies.resolve("shorter").toString()))).isEqualTo(Admin.OK);
    }

    private static String[] with(String[] arguments, String last) {
        return Stream.concat(Stream.of(arguments), Stream.of(last)).toArray(String[]::new);
    }

    @Test
    void shouldSayWhereALogIsDamagedAndThatItIsInUse() throws Exception {
        log("g", "c", 5);
        try (SegmentedLog open = SegmentedLog.open(directory, GroupId.of("g"), NodeId.of("c"), SMALL)) {
            assertThat(open.recovered().lastIndex()).isEqualTo(5);
            assertThat(run("", "log", "verify", directory.toString())).isEqualTo(Admin.FAILED);
            assertThat(err).contains("is open in this process");
        }
        damage(4096 + 100);
        assertThat(run("", "log", "verify", directory.toString())).isEqualTo(Admin.FAILED);
        assertThat(err).contains("is damaged", "0000000000000000.segment, byte");
        assertThat(run("", "log", "verify", directory.toString(), "--json")).isEqualTo(Admin.FAILED);
        assertThat(StrictJson.object(out)).containsEntry("kind", "failed").containsEntry("exitCode", 1L);
    }

    private void damage(long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(
                directory.resolve("log/0000000000000000.segment").toFile(), "rw")) {
            file.seek(position);
            int was = file.read();
            file.seek(position);
            file.write(~was);
        }
    }

    private List<?> items(String name) {
        return (List<?>) StrictJson.object(out).get(name);
    }

    @Test
    void shouldListWhatIsReadableBeforeTheDamageAndThenNameIt() throws Exception {
        log("g", "c", 40);
        damage(4096 + 2000);
        assertThat(run("", "log", "dump", directory.toString())).isEqualTo(Admin.FAILED);
        List<String> lines = out.lines().toList();
        assertThat(lines).hasSizeBetween(5, 35);
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i)).startsWith("index: " + (i + 1) + ",");
        }
        assertThat(err)
                .startsWith("ha-admin: after index " + lines.size() + ": ")
                .contains("is damaged: entry " + (lines.size() + 1), "0000000000000000.segment, byte");

        assertThat(run("", "log", "dump", directory.toString(), "--json")).isEqualTo(Admin.FAILED);
        assertThat(items("entries")).hasSize(lines.size());
        assertThat(StrictJson.object(out).get("damage")).asString().contains("is damaged: entry ");
        assertThat(run("", "log", "dump", directory.toString(), "--from", "2", "--to", "3"))
                .as("it is damaged, whatever is asked for")
                .isEqualTo(Admin.FAILED);
        assertThat(out.lines()).hasSize(2);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepForeignTextAsText() throws Exception {
        GroupId group = GroupId.of("foreign");
        ReplicaId lost = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
        String reason = "said \"no\"\\\nleader: b\r\t\u001b[31mred\u202e \u00fc \ud83d\ude00";
        String servers = zooKeeper.connectString();
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            Configuration stored =
                    new Configuration(LINEAGE, 9, lost, List.of(lost), 1, 1, new UUID(3, 3), reason, 0, List.of(), 0);
            store.compareAndSet(group, ConfigurationStore.NOT_EXISTING, stored).get(10, TimeUnit.SECONDS);
            assertThat(store.read(group).get(10, TimeUnit.SECONDS).orElseThrow().configuration())
                    .as("ZooKeeper keeps it")
                    .isEqualTo(stored);
        }
        String[] show = {"config", "show", "--group", "foreign", "--zookeeper", servers};
        assertThat(run("", with(show, "--json"))).isEqualTo(Admin.OK);
        assertThat(StrictJson.object(out)).containsEntry("reason", reason);
        assertThat(run("", show)).isEqualTo(Admin.OK);
        assertThat(out.lines()).hasSize(11).noneMatch(line -> line.startsWith("leader: b"));
        assertThat(out).contains("reason: said \"no\"\\\\nleader: b\\r\\t\\u001b[31mred\\u202e \u00fc \ud83d\ude00\n");

        String name = "a\"\n\u001b[2J";
        assertThat(run("", "config", "show", "--group", name, "--zookeeper", servers, "--json"))
                .isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(StrictJson.object(out).get("error")).asString().contains("'" + name + "'");
        assertThat(err).contains("'a\"\\n\\u001b[2J'").doesNotContain("\u001b");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGiveOneDocumentForEveryCommandAlsoForFailures() throws Exception {
        String servers = zooKeeper.connectString();
        String none = directory.resolve("none").toString();
        Map<List<String>, Integer> runs = new LinkedHashMap<>();
        for (String command : List.of("transfer", "config show", "status")) {
            runs.put(line(command, "--group", "none", "--zookeeper", servers), Admin.FAILED);
        }
        for (String command : List.of("member remove", "member admit", "snapshot")) {
            runs.put(line(command, "--group", "none", "--node", "x", "--zookeeper", servers), Admin.FAILED);
            runs.put(line(command, "--group", "none", "--zookeeper", servers), Admin.WRONG_ARGUMENTS);
        }
        runs.put(line("log skip", "--group", "none", "--index", "5", "--zookeeper", servers), Admin.FAILED);
        runs.put(line("log skip", "--group", "none", "--index", "x", "--zookeeper", servers), Admin.WRONG_ARGUMENTS);
        runs.put(line("drain", "x", "--zookeeper", servers), Admin.FAILED);
        runs.put(line("drain", "--zookeeper", servers), Admin.WRONG_ARGUMENTS);
        runs.put(line("log verify", none), Admin.FAILED);
        runs.put(line("log dump", none), Admin.FAILED);
        runs.put(line("log dump"), Admin.WRONG_ARGUMENTS);
        runs.put(line("force-recover", none, "--zookeeper", servers), Admin.FAILED);
        runs.put(line("group forget", "none", "--zookeeper", servers), Admin.REFUSED);
        runs.put(line("group forget", "none", "--zookeeper", servers, "--yes-i-lose-data=none"), Admin.OK);
        runs.put(line("dance"), Admin.WRONG_ARGUMENTS);
        runs.put(line("status", "--colour"), Admin.WRONG_ARGUMENTS);
        runs.put(line("status", "--help"), Admin.OK);
        runs.put(List.of("--json"), Admin.WRONG_ARGUMENTS);
        runs.forEach((arguments, code) -> {
            assertThat(run("", arguments.toArray(String[]::new)))
                    .as(arguments + ": " + err)
                    .isEqualTo(code);
            Map<String, Object> document = StrictJson.object(out);
            if (code != Admin.OK) {
                assertThat(document).containsKeys("error", "kind").containsEntry("exitCode", (long) code);
            }
        });
    }

    private static List<String> line(String command, String... more) {
        List<String> line = new ArrayList<>(List.of(command.split(" ", -1)));
        line.addAll(List.of(more));
        line.add("--json");
        return line;
    }

    @Test
    void shouldTellTheExitCodesInEveryHelp() {
        for (String command : new String[] {"", "status ", "drain ", "log dump ", "force-recover "}) {
            assertThat(run("", (command + "--help").split(" ", -1))).isEqualTo(Admin.OK);
            for (ExitCode code : ExitCode.values()) {
                assertThat(out.replaceAll("\\s+", " "))
                        .as(command)
                        .contains(" " + code.number() + " " + code.meaning());
            }
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldShowConfigurationAndRecoverTheLastCopyAfterConfirmation() throws Exception {
        ReplicaId lost = new ReplicaId(NodeId.of("a"), new UUID(1, 1));
        GroupId group = GroupId.of("orders");
        ReplicaId copy = log("orders", "c", 5);
        String servers = zooKeeper.connectString();
        assertThat(run("", "config", "show", "--group", "orders", "--zookeeper", servers))
                .isEqualTo(Admin.FAILED);
        assertThat(err).contains("no group orders");
        assertThat(run("orders\n", "force-recover", directory.toString(), "--zookeeper", servers))
                .isEqualTo(Admin.REFUSED);
        assertThat(err).contains("--store-was-lost");
        Configuration before = new Configuration(
                LINEAGE, 9, lost, List.of(lost), 1, 1, new UUID(3, 3), "removed [" + copy + "]", 0, List.of(), 0);
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            store.compareAndSet(group, ConfigurationStore.NOT_EXISTING, before).get(10, TimeUnit.SECONDS);
        }
        assertThat(run("", "status", "--group", "orders", "--zookeeper", servers, "--json"))
                .isEqualTo(Admin.PROBLEMS);
        assertThat(out).contains("\"epoch\":9", "\"redundancy\":1", "\"replicas\":[]", "nobody is known to lead: a ");
        assertThat(run("no\n", "force-recover", directory.toString(), "--zookeeper", servers))
                .isEqualTo(Admin.REFUSED);
        assertThat(err)
                .contains("ends at index 5 of epoch 1", "up to epoch 9, is lost", "'no' is not the group's name");
        assertThat(run("orders\n", "force-recover", directory.toString(), "--zookeeper", servers))
                .isEqualTo(Admin.OK);
        long epoch = Long.parseLong(err.replaceFirst("(?s).*Epochs continue at ([0-9]+).*", "$1"));
        assertThat(epoch).isGreaterThan(9);
        assertThat(run("", "config", "show", "--group", "orders", "--zookeeper", servers))
                .isEqualTo(Admin.OK);
        assertThat(out)
                .contains("epoch: " + epoch, "inSync: [" + copy + "]", "forced recovery: ")
                .doesNotContain("lineage: " + LINEAGE);
        assertThat(run("", "log", "verify", directory.toString())).isEqualTo(Admin.OK);
        assertThat(out).contains("highestEpoch: " + epoch).doesNotContain("lineage: " + LINEAGE);
        Map<String, String> recovered = contents();
        assertThat(run("", "force-recover", directory.toString(), "--zookeeper", servers, "--json"))
                .as("once more, which needs no confirmation")
                .isEqualTo(Admin.OK);
        assertThat(err).contains("This was done already; nothing was changed");
        assertThat(StrictJson.object(out)).containsEntry("alreadyDone", true).containsEntry("epoch", epoch);
        assertThat(contents()).isEqualTo(recovered);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldForgetAGroupWhoseDataAreGone() throws Exception {
        GroupId group = GroupId.of("forgotten");
        NodeId a = NodeId.of("a");
        ReplicaId lost = new ReplicaId(a, new UUID(1, 1));
        String servers = zooKeeper.connectString();
        String[] forget = {"group", "forget", "forgotten", "--zookeeper", servers};
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            store.recordBoot(group, lost, 1).get(10, TimeUnit.SECONDS);
            Configuration stored = new Configuration(
                    LINEAGE, 9, lost, List.of(lost), 1, 1, new UUID(3, 3), "new group", 0, List.of(), 0);
            store.compareAndSet(group, ConfigurationStore.NOT_EXISTING, stored).get(10, TimeUnit.SECONDS);
            store.membership()
                    .announce(new Member(a, "127.0.0.1", 7101, 1, 1, Map.of(group, lost.logId()), Map.of()))
                    .get(10, TimeUnit.SECONDS);
            assertThat(run("forgotten\n", forget)).isEqualTo(Admin.REFUSED);
            assertThat(err).contains("node a runs with group forgotten, announced at 127.0.0.1:7101");
        }
        assertThat(run("no\n", forget)).isEqualTo(Admin.REFUSED);
        assertThat(err).contains("data directories of [" + lost + "]", "'no' is not the group's name");
        assertThat(run("forgotten\n", forget)).isEqualTo(Admin.OK);
        assertThat(out)
                .contains("/handover/groups/forgotten/config", "/handover/groups/forgotten/replicas/a/" + lost.logId());
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(servers)) {
            assertThat(store.read(group).get(10, TimeUnit.SECONDS)).isEmpty();
            assertThat(store.groups().get(10, TimeUnit.SECONDS)).doesNotContain(group);
        }
        assertThat(run("", with(forget, "--yes-i-lose-data=forgotten"))).isEqualTo(Admin.OK);
        assertThat(err).contains("There was nothing");
        assertThat(run("", with(forget, "--group=orders"))).isEqualTo(Admin.WRONG_ARGUMENTS);
    }

    private ReplicaId log(String group, String node, int entries) throws Exception {
        return log(directory, group, node, 1, entries);
    }

    private static ReplicaId log(Path directory, String group, String node, long epoch, int entries) throws Exception {
        try (SegmentedLog log = SegmentedLog.open(directory, GroupId.of(group), NodeId.of(node), SMALL)) {
            log.saveState(LINEAGE, epoch);
            log.append(List.of(LogEntry.barrier(1, epoch, 0)));
            for (int i = 2; i <= entries; i++) {
                log.append(List.of(new LogEntry(i, epoch, i, LogEntry.Kind.COMMAND, 0, 0, 0, new byte[] {(byte) i})));
            }
            log.force();
            log.saveState(LINEAGE, epoch);
            return new ReplicaId(NodeId.of(node), log.logId());
        }
    }

    private Map<String, String> contents() throws Exception {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.filter(Files::isRegularFile).toList()) {
                contents.put(path.toString(), new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private int run(String typed, String... arguments) {
        Ran ran = Ran.command(typed, arguments);
        out = ran.out();
        err = ran.err();
        return ran.code();
    }
}
