package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.RecordedLog;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands against nodes that keep the configuration themselves. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class VoterCommandsTest {
    private static final String RUNBOOK = "operations/runbook.md";
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private final Map<String, HaNode> nodes = new TreeMap<>();
    private String voters = "";

    @AfterEach
    void close() {
        nodes.values().forEach(HaNode::close);
    }

    private ReplicatedLog start(String name) throws Exception {
        return join(name, TestNodes.voter(name, voters, directory.resolve(name)));
    }

    /** Joins a group whose commands are numbered. */
    private ReplicatedLog join(String name, HaNode.Builder settings) throws Exception {
        HaNode node = settings.failureTimeout(Duration.ofSeconds(10)) // nobody takes over on a busy machine
                .commandTimeout(Duration.ofSeconds(30))
                .start();
        nodes.put(name, node);
        ReplicatedLog log = node.join(GROUP, AdminCluster.counter());
        log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return log;
    }

    private Ran admin(String... arguments) {
        return Ran.command("", String.join(" ", arguments), new String[] {"--voters", voters});
    }

    private Ran done(String... arguments) {
        Ran ran = admin(arguments);
        assertThat(ran.code()).as(ran.err() + ran.out()).isEqualTo(Admin.OK);
        assertThat(ran.err() + ran.out()).doesNotContain("ZooKeeper", "--zookeeper");
        return ran;
    }

    @Test
    void shouldDoWhatItDoesWithZooKeeper() throws Exception {
        voters = TestNodes.voters("a", "b", "c");
        nodes.put("c", TestNodes.witness("c", voters, directory.resolve("c")));
        nodes.put("b", TestNodes.witness("b", voters, directory.resolve("b")));
        ReplicatedLog a = start("a");
        nodes.remove("b").close();
        ReplicatedLog b = start("b");

        assertThat(done("status").out())
                .contains("group: g", "redundancy: 2", "voters: \n  a: votes\n  b: votes\n  c: votes")
                .containsPattern("a/[0-9a-f-]+ at 127.0.0.1:\\d+, supports level \\d+: LEADER");
        assertThat(done("status", "--group", "g", "--json").json()).containsKeys("group", "voters", "problems");
        assertThat(done("config", "show", "--group", "g").out()).contains("leader: a/");
        assertThat(done("transfer", "--group", "g", "--to", "b").out()).contains("to: b");
        assertThat(b.status().role().leads()).isTrue();
        assertThat(done("drain", "b").out()).contains("g: transferred to a");
        done("drain", "b", "--resume");
        assertThat(admin("snapshot", "--group", "g", "--node", "a").err()).contains("node a: ", "takes no snapshots");
        assertThat(done("member", "remove", "--group", "g", "--node", "b").out())
                .contains("removed: [b]");
        done("member", "admit", "--group", "g", "--node", "b");
        done("proofs");
        done("evidence", "export");
        assertThat(done("drills", "stop", "--note", "test").code()).isZero();
        done("drills", "allow");
        assertThat(a.status().role().leads()).isTrue();
        assertThat(admin("config", "show", "--group", "x").err())
                .contains("no group x is stored there; check the name and --voters");
    }

    @Test
    void shouldReportMissingVotersAndSayWhatIsWrongWithoutMost() throws Exception {
        voters = TestNodes.voters("a", "b", "c");
        for (String name : new String[] {"b", "c"}) {
            nodes.put(name, TestNodes.witness(name, voters, directory.resolve(name)));
        }
        start("a");
        nodes.remove("c").close();
        Ran missing = admin("status", "--json");
        assertThat(missing.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(missing.json().get("problems"))
                .asString()
                .contains("voter c: not connected. If another voter fails, failovers wait until one is back");
        assertThat(missing.out()).contains("{\"node\":\"c\",\"votes\":false,\"problem\":\"not connected\"}");
        assertThat(admin("status", "--group", "g").out()).contains("problems: \n  voter c: not connected");

        nodes.remove("b").close();
        Ran most = admin("status");
        assertThat(most.code()).isEqualTo(Admin.FAILED);
        assertThat(most.err())
                .contains("most voters do not answer within 10000 ms", "b=no process listens there", "start the nodes");
        String recover = "ha-admin recover a=DATA_DIRECTORY --lost b,c --voters " + voters;
        assertThat(most.out()).contains("Most voters are missing", recover);
        assertThat(most.err()).contains("run '" + recover);
    }

    /** A single node that is the only voter, whose group is restored while a witness votes in its place. */
    @Test
    void shouldRecoverGroupsWhileAWitnessVotes() throws Exception {
        voters = TestNodes.voters("a");
        Path data = directory.resolve("a");
        String archive = "file:" + Files.createDirectories(directory.resolve("backup"));
        ReplicatedLog log = join("a", archived(data, archive));
        for (int i = 1; i <= 5; i++) {
            assertThat(submit(log)).isEqualTo(i);
        }
        long last = RecordedLog.awaitEnd(nodes.get("a"), GROUP);
        Await.until(
                "everything is archived",
                () -> nodes.get("a")
                                .archiveStatus(GROUP)
                                .map(ArchiveStatus::archivedIndex)
                                .orElse(0L)
                        >= last);
        assertThat(admin("group", "forget", "g", "--yes-i-lose-data=g").err()).contains("refused: node a runs");
        nodes.remove("a").close();

        nodes.put("a", TestNodes.witness("a", voters, data));
        String directoryOfGroup = data.resolve("g").toString();
        Ran needless = admin("force-recover", directoryOfGroup, "--yes-i-lose-data=g");
        assertThat(needless.code()).isEqualTo(Admin.REFUSED);
        assertThat(needless.err()).contains("is in the in-sync set");
        done(PageCommand.of("operations/disks.md", "log verify").local("COPY/GROUP", directoryOfGroup));
        done(PageCommand.of(RUNBOOK, "log dump DIRECTORY").local("DIRECTORY", directoryOfGroup, "…", "2"));
        Files.move(data.resolve("g"), directory.resolve("lost"));
        for (String command : List.of("archive list", "archive verify")) {
            done(PageCommand.of("operations/archive.md", command + " --store file:")
                    .local("file:/mnt/backup/orders", archive, "orders", "g"));
        }
        Ran restored = Ran.command(
                "g\n",
                PageCommand.of("operations/archive.md", "archive restore --store file:")
                        .local(
                                "file:/mnt/backup/orders",
                                archive,
                                "orders",
                                "g",
                                "orders-1",
                                "a",
                                "/var/lib/orders",
                                data.toString(),
                                "orders-1=host1:7101,orders-2=host2:7101,orders-3=host3:7101",
                                voters));
        assertThat(restored.code()).as(restored.err()).isEqualTo(Admin.OK);
        assertThat(restored.err() + restored.out()).doesNotContain("ZooKeeper", "--zookeeper");
        assertThat(restored.out()).contains("index: " + last);
        nodes.remove("a").close();
        assertThat(submit(join("a", archived(data, archive)))).isEqualTo(6);

        nodes.remove("a").close();
        nodes.put("a", TestNodes.witness("a", voters, data));
        Ran forgotten =
                Ran.command("g\n", PageCommand.of(RUNBOOK, "group forget").local("orders", "g", "…", voters));
        assertThat(forgotten.code()).as(forgotten.err()).isEqualTo(Admin.OK);
        assertThat(forgotten.err())
                .doesNotContain("ZooKeeper", "--zookeeper")
                .contains("This removes group g from the voters");
        assertThat(done("force-recover", directoryOfGroup, "--store-was-lost", "--yes-i-lose-data=g")
                        .out())
                .contains("leader: a/");
        nodes.remove("a").close();
        assertThat(submit(join("a", archived(data, archive)))).isEqualTo(7);
    }

    private HaNode.Builder archived(Path data, String archive) throws Exception {
        return TestNodes.voter("a", voters, data)
                .archive(ArchiveSettings.of(TestNodes.host().archive(archive)).withInterval(Duration.ofMillis(100)));
    }

    private static int submit(ReplicatedLog log) throws Exception {
        return Integer.parseInt(new String(log.submit(new byte[1]).get(60, TimeUnit.SECONDS), US_ASCII));
    }
}
