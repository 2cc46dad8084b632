package dev.handover.admin;

import static dev.handover.continuity.Risk.Kind.DISK_FILLS;
import static dev.handover.continuity.Risk.Kind.EXPIRY;
import static dev.handover.continuity.Risk.Kind.STORE_FRAGILE;
import static dev.handover.continuity.Risk.Kind.STORE_SHARES_HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.continuity.Risk;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.harness.ZooKeeperProcess;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions;
import dev.handover.replication.HaNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The risks that need real certificates, a real disk or real ZooKeeper servers. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class MachineRisksTest {
    @TempDir
    Path directory;

    private final List<Child> servers = new ArrayList<>();
    private AdminCluster nodes;
    private RiskWatch watch;
    private TestZooKeeper zooKeeper;

    @BeforeEach
    void start() throws Exception {
        nodes = RiskWatch.cluster(directory);
        watch = new RiskWatch(nodes);
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
    }

    @AfterEach
    void stop() {
        nodes.close();
        zooKeeper.close();
        servers.forEach(Child::close);
    }

    private HaNode.Builder node(String name) {
        return TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name));
    }

    private Ran admin(String command) {
        return Ran.command("", command, new String[] {"--zookeeper", zooKeeper.connectString()});
    }

    private void certify(String days) {
        TestNodes.makeCertificates(directory, "a").env("DAYS", days).succeed();
    }

    @Test
    void shouldFindACertificateThatEndsUntilItsFilesAreReplaced() throws Exception {
        certify("20");
        TlsOptions tls = TlsOptions.pem(
                        directory.resolve("a.crt"), directory.resolve("a.key"), directory.resolve("ca.crt"))
                .checkFilesEvery(Duration.ofMillis(50));
        nodes.startInSync("a", () -> nodes.byHand(node("a"))
                .transport(NettyTransport.builder("127.0.0.1", 0).tls(tls).build()));

        nodes.pass(Duration.ofDays(16)); // into the last quarter of its life
        Risk risk = watch.await("a", EXPIRY, "node a, certificate between the nodes CN=a");
        assertThat(risk.severity()).isEqualTo(Risk.Severity.WARNING);
        assertThat(risk.remedy())
                .startsWith("replace " + directory.resolve("a.crt") + " and " + directory.resolve("a.key"));
        Await.value(
                "ha-admin shows the certificate",
                () -> admin("risks").out(),
                out -> out.contains("warning: certificate or credential ends, node a"));

        certify("9000");
        watch.awaitNone("a", EXPIRY);

        nodes.pass(Duration.ofDays(3645 - 16));
        assertThat(watch.await("a", EXPIRY, "authority between the nodes CN=Handover authority")
                        .remedy())
                .startsWith("add a new authority to " + directory.resolve("ca.crt"));
    }

    @Test
    void shouldPredictAFullDiskAcrossARestartUntilItIsEnlarged() throws Exception {
        Path disk = Files.createDirectories(directory.resolve("a"));
        Program.of("mount", "-t", "tmpfs", "-o", "size=24m", "none", disk.toString())
                .succeed();
        try {
            nodes.startInSync("a", () -> nodes.byHand(node("a")));
            for (int hour = 0; hour < 36; hour++) {
                assertThat(watch.risks("a", DISK_FILLS)).as("hour %d", hour).hasSizeLessThan(hour < 28 ? 1 : 2);
                Files.write(disk.resolve("report-" + hour), new byte[160 << 10]);
                nodes.pass(Duration.ofHours(1));
            }
            Risk risk = watch.await("a", DISK_FILLS, "it fills by 4 MiB a day");
            assertThat(risk.problem()).containsPattern("the disk is full in about [45] days");
            Await.value("ha-admin shows the disk", () -> admin("risks").out(), out -> out.contains(risk.problem()));

            nodes.startInSync("a", () -> nodes.byHand(node("a")));
            assertThat(watch.await("a", DISK_FILLS, "4 MiB a day").since()).isEqualTo(risk.since());

            long more = Long.parseLong(
                    risk.remedy().replaceAll("free (\\d+) MiB or more on that disk, or enlarge it.*", "$1"));
            Program.of("mount", "-o", "remount,size=" + (24 + more) + "m", disk.toString())
                    .succeed();
            assertThat(watch.risks("a", DISK_FILLS)).isEmpty();
        } finally {
            nodes.close();
            Program.of("umount", "-l", disk.toString()).succeed();
        }
    }

    @Test
    void shouldNotCallAClusterSafeWhoseNodesDoNotRun() {
        Ran ran = admin("risks");

        assertThat(ran.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(ran.err()).contains("no running node has published a profile", "--zookeeper and --cluster");
        assertThat(ran.out()).contains(STORE_FRAGILE.title(), "it has only server " + zooKeeper.connectString());
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldCountTheServersOfZooKeeperAlsoIfTheConnectStringNamesOne() throws Exception {
        List<ZooKeeperProcess> members =
                ZooKeeperProcess.ensemble(directory, 500, "127.0.0.2", "127.0.0.3", "127.0.0.4");
        members.forEach(member -> servers.add(member.program().start()));
        servers.forEach(ZooKeeperProcess::awaitServing);
        String first = members.get(0).connectString();
        HaNode a = nodes.startInSync("a", () -> TestNodes.node("a", first, directory.resolve("a")));
        try (ConfigurationStore store = ZooKeeperConfigurationStore.connect(first)) {
            assertThat(store.servers().get(60, TimeUnit.SECONDS).values())
                    .containsExactly("127.0.0.2", "127.0.0.3", "127.0.0.4");
        }
        watch.awaitSafe("a", STORE_FRAGILE, STORE_SHARES_HOSTS);

        servers.forEach(Child::close);

        assertThat(a.continuity().risks())
                .anyMatch(risk -> risk.kind() == STORE_FRAGILE && risk.problem().startsWith("the store cannot be read"))
                .anyMatch(risk -> risk.kind() == Risk.Kind.ONE_COPY);
    }
}
