package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.shared.SharedState;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands with H2 as the configuration store, and nodes on the loopback interface. */
@Timeout(180)
class DatabaseCommandsTest {
    private static final GroupId GROUP = GroupId.of("g");

    @TempDir
    Path directory;

    private final List<HaNode> nodes = new ArrayList<>();
    private String url = newDatabase();

    private static String newDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(HaNode::close);
        nodes.clear();
    }

    private JdbcDataSource dataSource() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        return source;
    }

    private Ran admin(String command, String... more) {
        return Ran.command("", command, new String[] {"--database", url, "--cluster", "orders"}, more);
    }

    private String succeed(String command, String... more) {
        Ran ran = admin(command, more);
        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(Admin.OK);
        return ran.out();
    }

    private HaNode start(HaNode.Builder builder) {
        HaNode node = builder.storage(new StorageOptions(1 << 20, 0)).start();
        nodes.add(node);
        return node;
    }

    private HaNode.Builder inDatabase(HaNode.Builder builder) {
        return builder.database(dataSource(), "orders").transport(NettyTransport.listen("127.0.0.1", 0));
    }

    private SharedState disposable() {
        return SharedState.join(start(inDatabase(HaNode.builder()).temporaryDirectory(directory)), GROUP.value());
    }

    private HaNode.Builder withDisk(String name) {
        return inDatabase(HaNode.builder(NodeId.of(name))).dataDirectory(directory.resolve(name));
    }

    /** Starts a node, submits a command, and returns the number of commands so far. */
    private int count(HaNode.Builder builder) throws Exception {
        AtomicInteger count = new AtomicInteger();
        ReplicatedLog log = start(builder)
                .join(GROUP, command -> String.valueOf(count.incrementAndGet()).getBytes(US_ASCII));
        Await.get(log.awaitInSync(Await.LIMIT));
        return Integer.parseInt(new String(Await.get(log.submit(new byte[1])), US_ASCII));
    }

    /** Returns the first plan that has all texts. They come from profiles, which the nodes publish part by part. */
    private String planWith(String... texts) {
        return Await.value("a plan with " + List.of(texts), () -> succeed("plan"), plan -> Stream.of(texts)
                .allMatch(plan::contains));
    }

    @Test
    void shouldNameWhatIsWrongWithoutShowingAPassword() {
        assertThat(Ran.command("", "status", "--database", url).err()).contains("--cluster is missing");
        assertThat(admin("status", "--voters", "a=127.0.0.1:1").err()).contains("--database and --voters exclude");
        assertThat(admin("status", "--driver", "none.jar").err()).contains("--driver none.jar is no file");
        url = "127.0.0.1:5432";
        assertThat(admin("status").err()).contains("is no JDBC URL");
        url = "jdbc:mariadb://127.0.0.1:1/orders";
        assertThat(admin("status").err()).contains("add --driver", "mariadb-java-client");
        url = "jdbc:mysql://127.0.0.1:1/orders";
        assertThat(admin("status").err()).contains("add --driver", "mysql-connector-j");
        for (String given : List.of("//127.0.0.1:1/orders?password=hunter2", "//me:hunter2@127.0.0.1:1/orders")) {
            url = "jdbc:postgresql:" + given;
            assertThat(admin("status").err()).contains(Database.PASSWORD).doesNotContain("hunter2");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldAskDisposableInstancesAndForgetTheirGroup() throws Exception {
        assertThat(admin("status").err()).contains("the table handover_store cannot be read");
        disposable().counter("c").add(7);
        disposable();
        HaNode second = nodes.get(1);
        assertThat(succeed("status")).contains("LEADER", second.id().value());
        succeed("transfer --group g --to " + second.id());
        assertThat(second.status(GROUP).orElseThrow().leader()).isEqualTo(second.id());
        try (AdminClient without = new AdminClient(
                NettyTransport.listen("127.0.0.1", 0),
                "orders",
                Map.of(second.id(), second.address()),
                Await.LIMIT,
                null)) {
            assertThatThrownBy(() -> without.ask(second.id(), GROUP, AdminVerb.STATUS, ""))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the same secret");
        }

        String plan = planWith("topologySpreadConstraints", "all calls after the store lease");
        assertThat(admin("risks").out()).doesNotContain("acknowledged writes can be lost");
        assertThat(plan)
                .contains(PlanDisposable.ALL, "has every write")
                .doesNotContain("ZooKeeper", "voter", "data directory", "force-recover");
        assertThat(admin("group forget g --yes-i-lose-data g").err()).contains("runs with group g");
        stopNodes();

        assertThat(succeed("archive list --store database")).contains("entries ");
        Ran verify = Ran.command("", "archive", "verify", "--database", url);
        assertThat(verify.out()).as(verify.err()).contains("sound: true");
        Ran restore = admin("archive restore --store database --group g", "--to", directory + "/restored");
        assertThat(restore.code()).isEqualTo(Admin.REFUSED);
        assertThat(restore.err()).contains("group g is disposable", "Start an instance");
        String voters = TestNodes.voters("a");
        nodes.add(TestNodes.witness("a", voters, directory.resolve("a")));
        Ran copy = admin("store copy --to voters", "--voters", voters);
        assertThat(copy.code()).isEqualTo(Admin.REFUSED);
        assertThat(copy.err()).contains("only a database can keep such a group");
        stopNodes();

        long epoch = ((Number) admin("config show --group g --json").json().get("epoch")).longValue();
        assertThat(plan).contains("group forget \"${GROUP:?set it to its name}\"", "HA_ADMIN_DATABASE=");
        succeed("group forget g --yes-i-lose-data g");
        assertThat(disposable().counter("c").get()).isZero();
        assertThat(nodes.get(0).status(GROUP).orElseThrow().epoch()).isGreaterThan(epoch);
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldMoveADisposableGroupToDisksAsTheManualSays() throws Exception {
        disposable().counter("c").add(7);
        stopNodes();

        for (String command : List.of("group forget", "archive restore")) {
            String[] words = PageCommand.of("operations/database.md", command)
                    .local(
                            "shared",
                            "g",
                            "/var/lib/orders",
                            directory.resolve("a").toString());
            Ran ran = Ran.command("g\n", "--database " + url + " --cluster orders", words);
            assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(Admin.OK);
        }

        for (String name : List.of("a", "b")) {
            SharedState shared = SharedState.join(start(withDisk(name)), GROUP.value());
            assertThat(shared.counter("c").get()).isEqualTo(7);
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldMoveNodesWithDisksFromVotersToTheDatabaseAndBack() throws Exception {
        String voters = TestNodes.voters("a");
        assertThat(count(TestNodes.voter("a", voters, directory.resolve("a")))).isEqualTo(1);
        copy("database", voters);
        assertThat(count(withDisk("a"))).isEqualTo(2);
        assertThat(planWith("`the database`"))
                .contains("the data of the database", " recover a=", Database.PASSWORD)
                .doesNotContain("ZooKeeper", "voter");
        copy("voters", voters);
        assertThat(count(TestNodes.voter("a", voters, directory.resolve("a")))).isEqualTo(3);
    }

    private void copy(String to, String voters) throws IOException {
        stopNodes();
        nodes.add(TestNodes.witness("a", voters, directory.resolve("a")));
        assertThat(succeed("store copy --to " + to, "--voters", voters)).contains("groups: [g]");
        stopNodes();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldRecoverNodesWithDisksFromALostDatabase() throws Exception {
        assertThat(count(withDisk("a"))).isEqualTo(1);
        stopNodes();
        url = newDatabase();
        disposable();
        stopNodes();
        assertThat(admin("force-recover --store-was-lost --yes-i-lose-data g", directory + "/a/g")
                        .err())
                .contains("group g is disposable");
        url = newDatabase();
        succeed("force-recover --store-was-lost --yes-i-lose-data g", directory + "/a/g");
        assertThat(count(withDisk("a"))).isEqualTo(2);
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldLoadADriverAndTakeCredentialsFromTheEnvironment() throws Exception {
        url = "jdbc:h2:" + directory.resolve("file");
        count(withDisk("a"));
        stopNodes();
        execute("CREATE USER operator PASSWORD 'hunter2' ADMIN");
        execute("SHUTDOWN");
        Map<Boolean, List<String>> isDriver = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .collect(Collectors.partitioningBy(entry -> entry.contains("h2database")));
        Program tool = Program.java("-cp", String.join(File.pathSeparator, isDriver.get(false)))
                .with(AdminMain.class.getName(), "config", "show", "--group", "g", "--cluster", "orders")
                .with("--database", url, "--driver", isDriver.get(true).get(0))
                .env(Database.USERNAME, "operator");
        assertThat(tool.env(Database.PASSWORD, "wrong").run().output()).contains("Wrong user name or password");
        assertThat(tool.env(Database.PASSWORD, "hunter2").succeed()).contains("leader: a");
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
