package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With default settings, a cluster in a database admits exactly the processes that can write to that database. */
@Tag(Tier.SYSTEM)
class StrangersTest {
    private static final GroupId GROUP = GroupId.of("g");

    @TempDir
    Path directory;

    private final List<HaNode> nodes = new ArrayList<>();
    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<Connection> keptOpen = new ArrayList<>();

    @AfterEach
    void close() throws SQLException {
        nodes.forEach(HaNode::close);
        for (Connection connection : keptOpen) {
            connection.close();
        }
    }

    private JdbcDataSource newDatabase() throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        keptOpen.add(database.getConnection());
        return database;
    }

    private static void execute(JdbcDataSource database, String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private HaNode start(String id, JdbcDataSource database) {
        NettyTransport transport = NettyTransport.listen("127.0.0.1", 0);
        HaNode node = HaNode.builder(NodeId.of(id))
                .database(database, "shop")
                .transport(transport)
                .dataDirectory(directory.resolve(id))
                .start();
        nodes.add(node);
        transports.add(transport);
        Await.until(id + " is announced", () -> node.members().stream()
                .anyMatch(member -> member.node().equals(node.id())));
        return node;
    }

    private static Map<String, String> status(HaNode node, JdbcDataSource database) throws IOException {
        try (DatabaseStore store = new DatabaseStore(database, "shop");
                AdminClient client = new AdminClient(
                        NettyTransport.listen("127.0.0.1", 0),
                        "shop",
                        Map.of(node.id(), node.address()),
                        Duration.ofSeconds(20),
                        store)) {
            return client.ask(node.id(), GROUP, AdminVerb.STATUS, "");
        }
    }

    @Test
    void shouldAdmitAToolOnlyIfItCanWrite() throws Exception {
        JdbcDataSource database = newDatabase();
        HaNode a = start("a", database);
        Await.get(a.join(GROUP, command -> new byte[0]).awaitInSync(Await.LIMIT));
        execute(database, "CREATE USER reports PASSWORD ''; GRANT SELECT ON handover_store TO reports");
        JdbcDataSource readOnly = new JdbcDataSource();
        readOnly.setURL(database.getURL());
        readOnly.setUser("reports");

        assertThat(status(a, database)).containsEntry("role", "LEADER");
        assertThatThrownBy(() -> status(a, readOnly)).hasMessageContaining("only if it can write its key");
    }

    @Test
    void shouldAdmitNeitherNodesNorToolsOfACopy() throws Exception {
        JdbcDataSource database = newDatabase();
        HaNode a = start("a", database);
        JdbcDataSource copy = newDatabase();
        execute(database, "SCRIPT TO '" + directory.resolve("dump") + "'");
        execute(copy, "RUNSCRIPT FROM '" + directory.resolve("dump") + "'");
        HaNode staging = start("s", copy);

        assertThatThrownBy(() -> status(a, copy)).hasMessageContaining("not in a copy of the database");
        assertThat(Await.get(transports.get(1).greetingAt(a.id(), a.address()))).isEmpty();
        assertThat(Await.get(transports.get(0).greetingAt(staging.id(), staging.address())))
                .isEmpty();
    }

    /** The question for a greeting needs the whole authentication of a new connection. */
    @Test
    void shouldAdmitKnownPeersWithoutTheirRowsAndWithoutTheDatabase() throws Exception {
        JdbcDataSource database = newDatabase();
        HaNode a = start("a", database);
        HaNode b = start("b", database);
        Await.until("a knows b", () -> a.members().size() == 2 && b.members().size() == 2);

        execute(database, "DELETE FROM handover_store WHERE name = STRINGTOUTF8('m/b')");
        assertThat(Await.get(transports.get(0).greetingAt(b.id(), b.address()))).isPresent();
        execute(database, "DELETE FROM handover_store");
        assertThat(Await.get(transports.get(1).greetingAt(a.id(), a.address()))).isPresent();
        execute(database, "SET EXCLUSIVE 2"); // ends all other connections
        database.setURL("jdbc:h2:mem:none;IFEXISTS=TRUE");
        assertThat(Await.get(transports.get(0).greetingAt(b.id(), b.address()))).isPresent();
        assertThat(Await.get(transports.get(1).greetingAt(a.id(), a.address()))).isPresent();
    }

    @Test
    void shouldLetOnlyALoneVoterOnLoopbackStartWithoutASecret() {
        nodes.add(voter("self", "127.0.0.1").start());

        assertThatThrownBy(voter("self", "0.0.0.0")::start).hasMessageContaining("HANDOVER_SECRET");
        assertThatThrownBy(voter("a=127.0.0.1:1", "127.0.0.1")::start).hasMessageContaining("HANDOVER_SECRET");
        assertThatThrownBy(voter("self", "127.0.0.1").otherSite("b=127.0.0.1:1")::start)
                .hasMessageContaining("HANDOVER_SECRET");
    }

    private HaNode.Builder voter(String voters, String host) {
        return HaNode.builder(NodeId.of("a"))
                .voters(voters)
                .transport(NettyTransport.builder(host, 0)
                        .advertisedAddress("127.0.0.1", 0)
                        .secret("")
                        .build())
                .dataDirectory(directory.resolve(UUID.randomUUID().toString()));
    }
}
