package dev.handover.admin;

import static dev.handover.harness.SecuredZooKeeper.setting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.election.zookeeper.ZooKeeperTls;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.harness.SecuredZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node and the tool follow "TLS and a login" of the manual. Each is a process, because SASL is set for a JVM. */
@Timeout(400)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class SecuredZooKeeperTest {
    private static final String UNKNOWN_LIST = "does not show the access list";
    private static final String NODE =
            """
            import dev.handover.*;
            import dev.handover.netty.NettyTransport;
            import dev.handover.replication.HaNode;
            import dev.handover.shared.SharedState;
            %s
            class Node {
                public static void main(String[] arguments) throws Exception {
                    %s
                    try (HaNode node = HaNode.builder(NodeId.of("a")).configurationStore(store)
                            .dataDirectory(Path.of("a")).transport(NettyTransport.listen("127.0.0.1", 0)).start()) {
                        System.out.println("start number " + SharedState.join(node).counter("starts").add(1));
                        System.in.read();
                    }
                }
            }
            """;

    @TempDir
    Path directory;

    private SecuredZooKeeper zooKeeper;
    private boolean usesSasl;

    @BeforeEach
    void start() throws IOException {
        zooKeeper = new SecuredZooKeeper(directory);
    }

    @AfterEach
    void stop() {
        zooKeeper.close();
    }

    @Test
    void shouldProtectZnodesAsNodesWithSaslDo() throws Exception {
        usesSasl = true;
        configure(
                zooKeeper
                        .block("ZooKeeperTls.trusting")
                        .replaceFirst("\\.access.*", setting(".access(ZooKeeperAccess.ofC")),
                zooKeeper.block("zookeeper-trust=").replaceAll("zookeeper-(username|password)=.*\n", ""));
        runNode(1);

        client(Program.java(AccessLists.class))
                .with(zooKeeper.address(), "/orders/groups/shared/config")
                .succeed();
        assertThat(recover()).doesNotContain(UNKNOWN_LIST);
        assertThat(accessLists()).containsOnly("sasl:orders");

        zooKeeper.startEmpty();
        assertThat(recover()).contains(UNKNOWN_LIST);
        assertThat(accessLists()).containsOnly("sasl:orders x509:CN=orders");
        runNode(2);

        zooKeeper.startEmpty();
        assertThat(recover("--" + setting("zookeeper-acl=") + ",x509:CN=audit,O=shop:r"))
                .doesNotContain(UNKNOWN_LIST);
        assertThat(accessLists()).containsOnly("sasl:orders x509:CN=audit,O=shop");
    }

    @Test
    void shouldProtectZnodesWithASaslLoginAlone() throws Exception {
        usesSasl = true;
        configure(
                zooKeeper.block("ZooKeeperTls.trusting").replaceFirst("\\.access.*", ""),
                zooKeeper.block("zookeeper-trust=").replaceAll("zookeeper-(username|password)=.*\n", ""));

        runNode(1);
        runNode(2);

        assertThat(accessLists()).containsOnly("sasl:orders x509:CN=orders");
    }

    @Test
    void shouldProtectZnodesAsNodesWithAPasswordDo() throws Exception {
        configure(zooKeeper.block("ZooKeeperTls.trusting"), zooKeeper.block("zookeeper-trust="));
        String hash =
                zooKeeper.inside(Program.bash(setting("printf %s"))).succeed().strip();
        String expected = "digest:orders:" + hash + " x509:CN=orders";
        runNode(1);
        assertThat(accessLists()).containsOnly(expected);

        zooKeeper.startEmpty();
        recover();

        assertThat(accessLists()).containsOnly(expected);
    }

    @Test
    void shouldReportABrokenConnectionWithoutTheStackOfZooKeepersClient() throws Exception {
        Files.writeString(
                directory.resolve("orders.conf"),
                zooKeeper.block("zookeeper-trust=").replaceAll("zookeeper-key.*\n", ""));

        Program.Result status =
                tool().with("status", "--settings", "orders.conf").run();

        assertThat(status.exitCode()).isEqualTo(Admin.FAILED);
        assertThat(status.output()).contains("ZooKeeper did not answer").doesNotContain("\tat ");
    }

    private void configure(String store, String settings) throws IOException {
        String[] importsAndCode = store.split("\n\n", 2);
        Files.writeString(directory.resolve("Node.java"), NODE.formatted(importsAndCode[0], importsAndCode[1]));
        Files.writeString(directory.resolve("orders.conf"), settings);
    }

    private void runNode(int number) throws IOException {
        try (Child node = client(Program.java("-cp", System.getProperty("java.class.path"), "Node.java"))
                .start()) {
            node.awaitLine("start number " + number);
            String[] status = PageCommand.of(SecuredZooKeeper.PAGE, "status").words();
            assertThat(tool().with(status).run().output()).contains("LEADER").doesNotContain("Exception");
            node.writeLine("");
            assertThat(node.awaitExit()).isZero();
        }
    }

    private String recover(String... options) throws IOException {
        return tool().with("recover", "a=a", "--nodes", "a", "--yes", "--settings", "orders.conf")
                .with(options)
                .succeed();
    }

    private Program tool() throws IOException {
        Path logging = ProjectFiles.ROOT.resolve("ha-admin/src/main/resources/logback.xml");
        return client(Program.java(AdminMain.class, "-Dlogback.configurationFile=" + logging));
    }

    private Program client(Program program) throws IOException {
        return usesSasl ? zooKeeper.withSasl(program) : zooKeeper.inside(program);
    }

    private List<String> accessLists() throws IOException {
        return client(Program.java(AccessLists.class))
                .with(zooKeeper.address())
                .succeed()
                .lines()
                .filter(line -> line.startsWith("/orders"))
                .map(line -> line.split(" ", 2)[1])
                .toList();
    }

    /** Prints each znode of the cluster, with the identities in its access list. Can delete one first. */
    static final class AccessLists {
        private AccessLists() {}

        public static void main(String[] arguments) throws Exception {
            ZooKeeperTls tls = ZooKeeperTls.trusting(Path.of("ca.p12"), "STORE_PASSWORD")
                    .key(Path.of("orders.p12"), "STORE_PASSWORD");
            ZooKeeper client = new ZooKeeper(arguments[0], 30_000, event -> {}, tls.clientConfig());
            if (arguments.length > 1) {
                client.delete(arguments[1], -1);
            }
            for (String path : ZKUtil.listSubTreeBFS(client, "/orders")) {
                System.out.println(client.getACL(path, null).stream()
                        .map(entry ->
                                entry.getId().getScheme() + ":" + entry.getId().getId())
                        .sorted()
                        .collect(Collectors.joining(" ", path + " ", "")));
            }
            client.close();
        }
    }
}
