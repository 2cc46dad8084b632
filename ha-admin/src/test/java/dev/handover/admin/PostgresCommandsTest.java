package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The runbook's remedies on a real PostgreSQL, with nodes on the loopback interface. */
@Timeout(180)
@Tag(Tier.SYSTEM)
class PostgresCommandsTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final String RUNBOOK = "operations/runbook.md";

    private static PostgresServer server;

    @TempDir
    Path directory;

    private final List<HaNode> nodes = new ArrayList<>();
    private String url;
    /** The number on which the state machines throw. */
    private int poison = -1;

    @BeforeAll
    static void startServer(@TempDir Path files) throws IOException {
        server = new PostgresServer(files);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        url = newDatabase();
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(HaNode::close);
        nodes.clear();
    }

    private static String newDatabase() throws SQLException {
        String name = "d" + UUID.randomUUID().toString().replace("-", "");
        sql(server.url(), "CREATE DATABASE " + name);
        return server.url().replace("/postgres?", "/" + name + "?");
    }

    /** Returns the first column of the result. */
    private static List<String> sql(String database, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(database);
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
            }
        }
        return values;
    }

    /** Loads a dump of the present database into a new one. */
    private String copy() throws SQLException {
        String copy = newDatabase();
        Program.bash("set -o pipefail; PATH=$(echo /usr/lib/postgresql/*/bin | tr ' ' :):$PATH; pg_dump '"
                        + url.substring("jdbc:".length()) + "' | psql -X -v ON_ERROR_STOP=1 '"
                        + copy.substring("jdbc:".length()) + "'")
                .succeed();
        return copy;
    }

    private ReplicatedLog join(HaNode.Builder builder, String database) throws SQLException {
        DataSource source = new DriverSource(DriverManager.getDriver(database), database, new Properties());
        HaNode node = builder.database(source, "orders")
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .storage(new StorageOptions(1 << 20, 0))
                .start();
        nodes.add(node);
        AtomicInteger sum = new AtomicInteger();
        int fatal = poison;
        return node.join(GROUP, command -> {
            if (command.payload()[0] == fatal) {
                throw new IllegalStateException("poison");
            }
            return String.valueOf(sum.addAndGet(command.payload()[0])).getBytes(US_ASCII);
        });
    }

    private ReplicatedLog disposable(String database) throws SQLException {
        return join(HaNode.builder().temporaryDirectory(directory), database);
    }

    private ReplicatedLog withDisk(String name) throws SQLException {
        return join(HaNode.builder(NodeId.of(name)).dataDirectory(directory.resolve(name)), url);
    }

    private static int add(ReplicatedLog log, int number) throws Exception {
        Await.get(log.awaitInSync(Await.LIMIT));
        return Integer.parseInt(new String(Await.get(log.submit(new byte[] {(byte) number})), US_ASCII));
    }

    private static Ran expect(int code, Ran ran) {
        assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(code);
        return ran;
    }

    private Ran recover(String node, String... more) {
        String[] common = {node + "=" + directory.resolve(node), "--database", url, "--cluster", "orders"};
        return Ran.command("yes\n", "recover", common, more);
    }

    /** Runs the command on the hosts of a and b at the same time. */
    private void recoverBoth(String... more) throws Exception {
        CompletableFuture<Ran> other = CompletableFuture.supplyAsync(() -> recover("b", more));
        expect(Admin.OK, recover("a", more));
        expect(Admin.OK, Await.get(other));
    }

    private void assertPairHas(int sum) throws Exception {
        List<ReplicatedLog> logs = List.of(withDisk("a"), withDisk("b"));
        for (ReplicatedLog log : logs) {
            assertThat(add(log, 0)).isEqualTo(sum);
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverNodesWithDisksFromARestoredAndFromALostDatabase() throws Exception {
        ReplicatedLog first = withDisk("a");
        add(first, 1);
        add(withDisk("b"), 1);
        String backup = copy();
        Await.get(first.transferTo(NodeId.of("b")));
        add(first, 1);
        assertThat(expect(Admin.REFUSED, recover("a")).err()).contains("Nothing was changed");
        stopNodes();

        url = backup;
        sql(url, "UPDATE handover_store SET written_millis = written_millis - 60000"); // an older backup
        recoverBoth("--rolled-back");
        assertPairHas(3);
        stopNodes();

        url = newDatabase();
        recoverBoth("--nodes", "a,b");
        assertPairHas(3);
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRecoverFromTheLastCopy() throws Exception {
        ReplicatedLog first = withDisk("a");
        add(first, 1);
        ReplicatedLog second = withDisk("b");
        add(second, 1);
        nodes.remove(0).close();
        add(second, 1);
        stopNodes();
        Files.move(directory.resolve("b"), directory.resolve("lost"));

        expect(Admin.OK, recover("a", "--lost", "b"));

        assertPairHas(2);
    }

    @Test
    void shouldLeaveDisposableInstancesToContinueByThemselves() throws Exception {
        add(disposable(url), 7);
        stopNodes();
        url = copy(); // restored after a disaster
        Files.createDirectory(directory.resolve("a"));

        assertThat(expect(Admin.REFUSED, Ran.command("", "recover", "--database", url, "--cluster", "orders"))
                        .err())
                .contains("Start an instance");
        assertThat(expect(Admin.REFUSED, recover("a")).err()).contains("Start an instance");
        assertThat(expect(Admin.REFUSED, recover("a", "--nodes", "a", "--rolled-back"))
                        .err())
                .contains("Start an instance");

        Queue<String> warnings = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> listener = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent line) {
                warnings.add(line.getFormattedMessage());
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("dev.handover.replication.database");
        listener.start();
        log.addAppender(listener);
        try {
            assertThat(add(disposable(url), 0)).isEqualTo(7);
            Await.until(
                    "it warns", () -> warnings.stream().anyMatch(line -> line.contains("is a copy of the database")));
        } finally {
            log.detachAppender(listener);
        }
    }

    @Test
    void shouldSkipAnArchivedEntryAfterAllInstancesWereReplaced() throws Exception {
        ReplicatedLog first = disposable(url);
        for (int number : new int[] {1, 13, 2}) {
            add(first, number);
        }
        stopNodes();
        assertThat(expect(Admin.REFUSED, skip("3")).err()).contains("Start an instance");
        poison = 13;
        ReplicatedLog next = disposable(url);
        Await.until("it stops", () -> next.status().fault() != null);
        Matcher index = Pattern.compile("log skip --group g --index (\\d+)")
                .matcher(String.valueOf(next.status().fault()));
        assertThat(index.find()).isTrue();
        stopNodes();

        assertThat(expect(Admin.REFUSED, skip("1")).err()).contains("has stopped at index " + index.group(1));
        expect(Admin.OK, skip(index.group(1)));

        assertThat(add(disposable(url), 0)).isEqualTo(3);
    }

    private Ran skip(String index) throws IOException {
        String[] words = PageCommand.of(RUNBOOK, "log skip").local("G", "g", "8", index, "JDBC_URL", url);
        return Ran.command("g\n", words);
    }

    private static Ran reset(String database, String typed, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(PageCommand.of(RUNBOOK, "store reset-copy --database")
                .local("jdbc:postgresql://staging-db/orders", database)));
        words.addAll(List.of(more));
        return Ran.command(typed + "\n", words.toArray(String[]::new));
    }

    @Test
    void shouldStartACopyEmptyAndNotTheOriginal() throws Exception {
        ReplicatedLog production = disposable(url);
        add(production, 7);
        String archived = "SELECT name FROM handover_archive";
        Await.until("something is archived", () -> !sql(url, archived).isEmpty());
        String staging = copy();
        long epoch = production.status().epoch();

        assertThat(expect(Admin.REFUSED, reset(url, "orders", "--clone")).err()).contains("is running on this");
        expect(Admin.WRONG_ARGUMENTS, Ran.with(Map.of("HA_ADMIN_DATABASE", staging), "", "store", "reset-copy"));
        expect(Admin.REFUSED, reset(staging, "yes"));
        expect(Admin.OK, reset(staging, "orders"));

        assertThat(sql(staging, archived)).isEmpty();
        ReplicatedLog empty = disposable(staging);
        assertThat(add(empty, 0)).isZero();
        assertThat(empty.status().epoch()).as("fences were copied, too").isGreaterThan(epoch);
        assertThat(add(production, 0)).isEqualTo(7);
        assertThat(production.status().epoch()).isEqualTo(epoch);
        stopNodes();
        assertThat(expect(Admin.REFUSED, reset(url, "orders")).err()).contains("may be the original");

        // After pg_upgrade, the stored identifier is not the server's. This puts another digit in front of it.
        sql(
                url,
                "UPDATE handover_store SET content = overlay(content PLACING '1'::bytea"
                        + " FROM position('\\x00'::bytea IN content) + 1 FOR 0) WHERE name = 'origin'");
        assertThat(expect(Admin.REFUSED, reset(url, "orders")).err()).contains("may be the original");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldKeepNodesWithTheSameIdsOnACopyApart() throws Exception {
        ReplicatedLog production = withDisk("a");
        add(production, 7);
        add(withDisk("b"), 0);
        long epoch = production.status().epoch();
        String staging = copy();
        sql(staging, "DELETE FROM handover_store WHERE name = 'm/b'"); // so that this b dials the original a
        sql(staging, "UPDATE handover_store SET written_millis = written_millis + 5000"); // listed for longer

        ReplicatedLog b = join(HaNode.builder(NodeId.of("b")).dataDirectory(directory.resolve("b2")), staging);
        Await.until(
                "b is refused", () -> String.valueOf(b.status().leaderless()).contains("copy of the database"));
        ReplicatedLog a = join(HaNode.builder(NodeId.of("a")).dataDirectory(directory.resolve("a2")), staging);
        Await.until("a stops", () -> String.valueOf(a.status().fault()).contains("copy of the database"));

        assertThat(b.status().lastIndex()).isZero();
        assertThat(add(production, 0)).isEqualTo(7);
        assertThat(production.status().epoch()).isEqualTo(epoch);
        assertThat(nodes.subList(0, 2)).allMatch(node -> node.duplicateNodes().isEmpty());

        stopNodes();
        expect(Admin.OK, reset(staging, "orders"));
        assertThat(add(join(HaNode.builder(NodeId.of("a")).dataDirectory(directory.resolve("a3")), staging), 0))
                .isZero();
    }
}
