package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.election.zookeeper.ZooKeeperTls;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.netty.TlsOptions;
import dev.handover.netty.ops.OpsServer;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One address is enough, whatever the store is, and a wrong one is explained. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class AddressTest {
    private static final GroupId GROUP = GroupId.of("g");

    @TempDir
    Path directory;

    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.remove(started.size() - 1).close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        started.add(closeable);
        return closeable;
    }

    private HaNode join(HaNode.Builder builder) throws Exception {
        HaNode node = keep(builder.storage(new StorageOptions(1 << 20, 0)).start());
        Await.get(node.join(GROUP, command -> command.payload()).awaitInSync(Await.LIMIT));
        return node;
    }

    private HaNode.Builder node(String name) {
        return HaNode.builder(NodeId.of(name))
                .dataDirectory(directory.resolve(name))
                .transport(NettyTransport.listen("127.0.0.1", 0));
    }

    private static String address(HaNode node) {
        return "127.0.0.1:" + node.address().getPort();
    }

    private static Ran run(String line) {
        return Ran.command("", line.split(" ", -1));
    }

    private static String succeeded(Ran ran) {
        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(Admin.OK);
        return ran.out();
    }

    private static String failed(Ran ran) {
        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(Admin.FAILED);
        return ran.err();
    }

    /** Returns the lines of the manual's example that begins with this text. */
    private static List<String> example(String first) throws IOException {
        String page = ProjectFiles.page("operations/monitor.md");
        return page.substring(page.indexOf("    " + first))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .map(String::strip)
                .toList();
    }

    @Test
    void shouldFindVotersAndTheLeaderThroughAFollowerThatDoesNotVote() throws Exception {
        String voters = TestNodes.voters("a");
        HaNode a = join(TestNodes.voter("a", voters, directory.resolve("a")).cluster("shop"));
        HaNode b = join(node("b").voters(voters).cluster("shop"));
        String closed = "127.0.0.1:" + FreePort.next();

        String typed = example("ha-admin status --address").get(0).replace("host1:7101", address(b));
        assertThat(succeeded(run(typed.substring("ha-admin ".length())))).contains(address(a));
        succeeded(Ran.with(
                Map.of("HA_ADMIN_ADDRESS", closed + "," + address(b)), "", "transfer", "--group", "g", "--to", "b"));
        assertThat(b.status(GROUP).orElseThrow().leader()).isEqualTo(b.id());
        assertThat(succeeded(run("plan --address " + address(b))))
                .as("the plan is for times in which no node answers")
                .contains("HA_ADMIN_VOTERS=" + voters + " HA_ADMIN_NODE_CLUSTER=shop");

        assertThat(failed(run("status --address " + closed))).contains(closed, "name a node that runs");
        assertThat(run("status --node-cluster other --address " + address(b)).err())
                .contains("has --node-cluster shop, not other");
        OpsServer ops = keep(
                OpsServer.builder(keep(OpsModel.of(a))).listen("127.0.0.1", 0).start());
        assertThat(failed(run("status --address 127.0.0.1:" + ops.address().getPort())))
                .contains("the operations port", "Use the port at which the nodes reach each other");
    }

    /** Returns the first command in a page that begins with these words, as far as a shell passes it on. */
    private static String[] ofPage(String page, String words) throws IOException {
        return PageCommand.of(page, words).local("G", "g", "orders", "g", "NODE", "a");
    }

    @Test
    void shouldRunTheCommandsOfTheManualWithOneVariable() throws Exception {
        String voters = TestNodes.voters("a");
        HaNode a = join(TestNodes.voter("a", voters, directory.resolve("a")));
        join(node("b").voters(voters));
        Map<String, String> variables = Map.of("HA_ADMIN_ADDRESS", address(a));
        String members = "operations/upgrades.md";

        for (String[] command : List.of(
                ofPage(members, "transfer --group"),
                ofPage(members, "drain b"),
                ofPage("operations/prevention.md", "drills stop --note"),
                ofPage("operations/prevention.md", "drills allow"),
                ofPage("operations/prevention.md", "proofs"),
                ofPage("operations/prevention.md", "evidence export"))) {
            succeeded(Ran.with(variables, "", command));
        }
        assertThat(Ran.with(variables, "", ofPage(members, "member remove --group"))
                        .err())
                .contains("refused: node a");
        assertThat(Ran.with(variables, "", ofPage(members, "member admit --group"))
                        .err())
                .contains("was not removed");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldTakeZooKeepersPasswordsFromAFileAndLearnNothingFromItsNodes() throws Exception {
        Path stores = ProjectFiles.ROOT.resolve("ha-election/src/test/resources/tls");
        int port = FreePort.next();
        Path server = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("zookeeper"),
                        "secureClientPort=" + port,
                        "secureClientPortAddress=127.0.0.1",
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.keyStore.location=" + stores.resolve("server.p12"),
                        "ssl.keyStore.password=secret",
                        "ssl.trustStore.location=" + stores.resolve("ca.p12"),
                        "ssl.trustStore.password=secret",
                        "admin.enableServer=false"));
        keep(Program.java(ZooKeeperServerMain.class).with(server.toString()).start());
        HaNode a = join(node("a")
                .configurationStore(ZooKeeperConfigurationStore.builder("127.0.0.1:" + port)
                        .cluster("shop")
                        .tls(ZooKeeperTls.trusting(stores.resolve("ca.p12"), "secret")
                                .key(stores.resolve("client.p12"), "secret"))
                        .access(ZooKeeperAccess.digest("orders", "hunter2"))
                        .build()));
        Path settings = Files.write(
                directory.resolve("settings"),
                List.of(
                        "zookeeper=127.0.0.1:" + port,
                        "cluster=shop",
                        "zookeeper-trust=" + stores.resolve("ca.p12"),
                        "zookeeper-trust-password=secret",
                        "zookeeper-key=" + stores.resolve("client.p12"),
                        "zookeeper-key-password=secret",
                        "zookeeper-username=orders",
                        "zookeeper-password=hunter2"));

        assertThat(succeeded(run("config show --group g --settings " + settings)))
                .contains("leader: a");
        assertThat(failed(run("status --address " + address(a))))
                .contains("or --zookeeper")
                .doesNotContain("shop");
        assertThat(failed(run("status --address 127.0.0.1:" + port))).contains("Use the port at which the nodes");
    }

    @Test
    void shouldNeedOnlyTheAddressOfADatabaseAndLearnNothingFromItsNodes() throws Exception {
        JdbcDataSource source = new JdbcDataSource();
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        source.setURL(url);
        HaNode a = join(node("a").database(source, "orders"));
        String typed = example("ha-admin status --database").get(0).replaceFirst("jdbc:\\S+", url);

        assertThat(succeeded(run(typed.substring("ha-admin ".length())))).contains(address(a));
        assertThat(failed(run("status --address " + address(a))))
                .contains("Give --database")
                .doesNotContain("orders");
        assertThat(run("group forget g --database " + url).err())
                .as("a recovery does not guess the cluster")
                .contains("--cluster is missing");
        join(node("b").database(source, "billing"));
        assertThat(run("status --database " + url).err()).contains("choose one of [billing, orders]");
    }

    @Test
    void shouldRecoverWithTheVotersAndTheArchiveOfTheSettings() throws Exception {
        String voters = TestNodes.voters("a");
        join(TestNodes.voter("a", voters, directory.resolve("a"))).close();
        String archive = "file:" + directory.resolve("unmounted");

        Ran ran = Ran.with(
                Map.of("HA_ADMIN_VOTERS", voters, "HA_ADMIN_STORE", archive),
                "",
                "recover",
                "--dry-run",
                directory.resolve("a").toString());

        assertThat(ran.err()).contains("the archive " + archive + " cannot be read");
    }

    private HaNode secured(String name, String certificate, TlsOptions.PeerCheck check) throws Exception {
        TlsOptions tls = TlsOptions.pem(
                directory.resolve(certificate + ".crt"),
                directory.resolve(certificate + ".key"),
                directory.resolve("ca.crt"));
        return join(node(name)
                .voters("self")
                .transport(NettyTransport.builder("127.0.0.1", 0)
                        .tls(tls.check(check))
                        .build()));
    }

    /** Runs a command with nothing but the file of the manual, and these options. */
    private Ran withFile(HaNode node, String... options) throws IOException {
        Files.write(
                directory.resolve(".ha-admin.conf"),
                example("# ~/.ha-admin.conf").stream()
                        .map(line -> line.replaceFirst("^address=.*", "address=" + address(node)))
                        .toList());
        List<String> line =
                new ArrayList<>(List.of("drain", "--resume", node.id().value()));
        line.addAll(List.of(options));
        return Ran.with(Map.of("HOME", directory.toString()), "", line.toArray(String[]::new));
    }

    private String[] certificate(String name) {
        return new String[] {
            "--tls-certificate=" + directory.resolve(name + ".crt"), "--tls-key=" + directory.resolve(name + ".key")
        };
    }

    @Test
    void shouldNeedNothingButAFileWithTls() throws Exception {
        TestNodes.makeCertificates(directory, "a", "host=127.0.0.1", "ha-admin").succeed();
        TestNodes.makeCertificates(directory.resolve("other"), "ha-admin").succeed();
        HaNode a = secured("a", "a", TlsOptions.PeerCheck.NODE);

        succeeded(withFile(a));
        assertThat(failed(run("status --address " + address(a)))).contains("Give --tls-certificate");
        assertThat(failed(withFile(a, certificate("a"))))
                .contains("CN=a does not name node ha-admin", "give its own certificate")
                .doesNotContain("voters");
        assertThat(failed(withFile(a, certificate("other/ha-admin"))))
                .contains("does not accept --tls-certificate", "using tls-trust=" + directory.resolve("ca.crt"));
        assertThat(failed(withFile(a, "--tls-trust", directory + "/other/ca.crt")))
                .contains("that --tls-trust has the authority");
        assertThat(failed(withFile(a, "--tls-check", "host"))).contains("that it names this host");
        assertThat(failed(withFile(join(node("plain").voters("self"))))).contains("leave out --tls-certificate");
        succeeded(withFile(secured("generated", "host", TlsOptions.PeerCheck.HOST), "--tls-check", "host"));
        String[] ofPods = certificate("a");
        HaNode pod = secured("pod", "a", TlsOptions.PeerCheck.SHARED);
        assertThat(failed(withFile(pod, ofPods))).contains("--tls-check shared");
        succeeded(withFile(pod, ofPods[0], ofPods[1], "--tls-check", "shared"));
    }
}
