package dev.handover.replication.database;

import static dev.handover.replication.database.TestServer.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlDataSource;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.harness.Child;
import dev.handover.harness.MySql;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.JdbcConnection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Real servers with the settings that lose commits, and without them. */
@Timeout(180)
class CommitSafetyIT {
    private static final String FLUSH = "innodb_flush_log_at_trx_commit";

    @TempDir
    Path directory;

    private final int port = FreePort.next();

    private static String unsafeSetting(DataSource source) throws Exception {
        try (DatabaseStore store = new DatabaseStore(source, "shop")) {
            assertThat(Await.get(store.groups())).isEmpty();
            return DatabaseRegisters.unsafeSetting(store);
        }
    }

    @Test
    void shouldWarnOnceOfAPostgresThatDoesNotSync() throws Exception {
        try (PostgresServer server = new PostgresServer(directory)) {
            assertThat(unsafeSetting(postgres(server.url()))).isEqualTo("fsync");
            assertThat(Program.java(CommitSafetyIT.class).with(server.url()).succeed())
                    .containsOnlyOnce("fsync=on");
        }
        try (PostgresServer server = PostgresServer.durable(directory, "127.0.0.1")) {
            assertThat(unsafeSetting(postgres(server.url() + "&options=-c%20synchronous_commit=off")))
                    .as("the session sets that itself")
                    .isNull();
        }
    }

    @Test
    void shouldTrustAPostgresWhoseCommitsWaitForTheStorageOfNeon() throws Exception {
        try (PostgresServer server = new PostgresServer(directory)) {
            DataSource plain = postgres(server.url());
            DataSource neon = postgres(server.url() + "&options=-c%20neon.safekeepers=127.0.0.1");
            assertThat(unsafeSetting(neon)).as("no commit waits").isEqualTo("fsync");

            server.execute("ALTER SYSTEM SET synchronous_standby_names = 'walproposer'");
            server.stop();
            server.start();

            assertThat(unsafeSetting(neon)).isNull();
            assertThat(unsafeSetting(plain)).as("an ordinary standby").isEqualTo("fsync");
        }
    }

    private static DataSource postgres(String url) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(url);
        return source;
    }

    /** Opens several connections of one store to the PostgreSQL at this URL, or to this file of H2. */
    public static void main(String[] arguments) throws Exception {
        DataSource source = arguments[0].startsWith("jdbc:") ? postgres(arguments[0]) : h2(arguments[0]);
        try (DatabaseStore store = new DatabaseStore(source, "shop")) {
            Await.get(store.groups());
            DatabaseRegisters.of(store)
                    .source()
                    .borrow("shop", "any", Await.LIMIT, Await.LIMIT)
                    .close();
        }
    }

    @Test
    void shouldNameTheUnsafeSettingsOfMariaDb() throws Exception {
        DataSource source = new MariaDbDataSource("jdbc:mariadb://127.0.0.1:" + port + "/test");
        Program server = mariaDb();
        try (Child running = server.start()) {
            running.awaitLine("mariadbd: ready for connections");
            assertThat(unsafeSetting(source)).as("the defaults").isNull();
            assertThat(unsafeSetting(withoutShow(DataSource.class, source))).isEqualTo(FLUSH);
        }
        try (Child running = server.with("--log-bin=binlog").start()) {
            running.awaitLine("mariadbd: ready for connections");
            checkInnoDb(source, source);
            checkSemiSync(source, source, "rpl_semi_sync_master_", "slave");
            assertThat(unsafeSetting(new MariaDbDataSource(
                            "jdbc:mariadb://127.0.0.1:" + port + "/test?sessionVariables=sql_log_bin=0")))
                    .isEqualTo("sql_log_bin");
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldNameTheUnsafeSettingsOfMySqlToAUserWithoutGlobalRights() throws Exception {
        MySql.initialize(directory);
        try (Child running = MySql.server(directory, port).start()) {
            running.awaitLine("mysqld: " + MySql.READY);
            DataSource root = mySql("mysql?user=root");
            execute(root, "CREATE DATABASE shop", "CREATE USER shop", "GRANT ALL ON shop.* TO shop");
            DataSource user = mySql("shop?user=shop");
            checkInnoDb(root, user);
            execute(root, "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
            checkSemiSync(root, user, "rpl_semi_sync_source_", "replica");
            execute(root, "INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
            checkGroupReplication(root, user);
        }
    }

    private DataSource mySql(String path) {
        MysqlDataSource source = new MysqlDataSource();
        source.setURL("jdbc:mysql://127.0.0.1:" + port + "/" + path);
        return source;
    }

    private static void checkInnoDb(DataSource administrator, DataSource source) throws Exception {
        for (int flush = 0; flush <= 2; flush++) {
            for (int binlog = 0; binlog <= 2; binlog++) {
                execute(administrator, "SET GLOBAL " + FLUSH + " = " + flush + ", GLOBAL sync_binlog = " + binlog);
                String ofBinlog = binlog != 1 ? "sync_binlog" : null;
                assertThat(unsafeSetting(source))
                        .isEqualTo(flush == 1 ? ofBinlog : ofBinlog == null ? FLUSH : FLUSH + ", " + ofBinlog);
            }
        }
        execute(administrator, "SET GLOBAL " + FLUSH + " = 1, GLOBAL sync_binlog = 1");
    }

    private static void checkSemiSync(DataSource administrator, DataSource source, String prefix, String replica)
            throws Exception {
        String set = "SET GLOBAL " + prefix;
        String noReplica = "wait_no_" + replica;
        execute(administrator, set + "wait_point = AFTER_COMMIT", set + noReplica + " = OFF");
        assertThat(unsafeSetting(source)).as("it is switched off").isNull();

        execute(administrator, set + "enabled = ON");
        assertThat(unsafeSetting(source))
                .isEqualTo(prefix + "wait_point, " + prefix + "timeout, " + prefix + noReplica);
        execute(administrator, set + "wait_point = AFTER_SYNC", set + noReplica + " = ON", set + "timeout = 3599999");
        assertThat(unsafeSetting(source)).isEqualTo(prefix + "timeout");
        execute(administrator, set + "timeout = 3600000");
        assertThat(unsafeSetting(source)).isNull();
        execute(administrator, set + "enabled = OFF");
    }

    private static void checkGroupReplication(DataSource administrator, DataSource source) throws Exception {
        String set = "SET GLOBAL group_replication_";
        execute(administrator, set + "consistency = EVENTUAL", set + "single_primary_mode = OFF");
        assertThat(unsafeSetting(source)).as("there is no group").isNull();

        execute(administrator, set + "group_name = '" + new UUID(1, 1) + "'");
        assertThat(unsafeSetting(source))
                .isEqualTo("group_replication_consistency, group_replication_single_primary_mode");
        execute(administrator, set + "consistency = BEFORE_ON_PRIMARY_FAILOVER", set + "single_primary_mode = ON");
        assertThat(unsafeSetting(source)).isNull();
    }

    /** Refuses {@code SHOW}, as a proxy with a list of allowed statements does. */
    private static <T> T withoutShow(Class<T> type, Object real) {
        return type.cast(Proxy.newProxyInstance(
                CommitSafetyIT.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof String sql && sql.startsWith("SHOW")) {
                        throw new SQLException("access denied", "42000", 1227);
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof Connection ? withoutShow(Connection.class, result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldRefuseGalera() throws Exception {
        DataSource source = new MariaDbDataSource("jdbc:mariadb://127.0.0.1:" + port + "/test");
        try (Child running = mariaDb()
                .with("--wsrep-on=ON", "--wsrep-provider=/usr/lib/galera/libgalera_smm.so", "--binlog-format=ROW")
                .with("--wsrep-cluster-address=gcomm://", "--wsrep-node-address=127.0.0.1")
                .with("--wsrep-provider-options=gcache.size=4M;gmcast.listen_addr=tcp://127.0.0.1:" + FreePort.next())
                .start()) {
            running.awaitLine("mariadbd: ready for connections");

            assertThatThrownBy(() -> unsafeSetting(source))
                    .cause()
                    .isInstanceOf(StoreRefusedException.class)
                    .hasMessageContainingAll("is a Galera cluster", "voters or ZooKeeper");
        }
    }

    private Program mariaDb() {
        program("/usr/bin/mariadb-install-db").succeed();
        return program("/usr/sbin/mariadbd")
                .with("--port=" + port, "--bind-address=127.0.0.1", "--skip-grant-tables")
                .with("--socket=" + directory.resolve("socket"));
    }

    private Program program(String file) {
        // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        return Program.of(file, "--no-defaults", "--datadir=" + directory.resolve("data"), "--tmpdir=" + directory)
                .with("--user=" + System.getProperty("user.name"), "--skip-name-resolve", "--innodb-log-file-size=8M")
                .in(directory);
    }

    @Test
    void shouldKeepWhatH2HasCommittedBeforeACrash() throws Exception {
        DataSource file = h2(directory.resolve("shop").toString());
        for (int version = 0; version < 3; version++) {
            try (DatabaseStore store = new DatabaseStore(file, "shop")) {
                write(store, version);
                assertThat(DatabaseRegisters.unsafeSetting(store)).isNull();
                execute(file, "SHUTDOWN IMMEDIATELY");
            }
        }
    }

    @Test
    void shouldSayOnceThatItChangesTheWholeFileOfH2() {
        Program program = Program.java(CommitSafetyIT.class).with(directory + "/shop");

        assertThat(program.succeed()).containsOnlyOnce("WRITE_DELAY=0");
    }

    @Test
    void shouldKeepWhatH2HasCommittedAfterItsDriverHasReconnected() throws Exception {
        DataSource file = h2(directory.resolve("shop").toString());
        Server server = Server.createTcpServer("-tcpPort", String.valueOf(port), "-ifNotExists")
                .start();
        try (DatabaseStore store = new DatabaseStore(
                h2("tcp://127.0.0.1:" + port + "/" + directory.resolve("shop") + ";AUTO_RECONNECT=TRUE"), "shop")) {
            write(store, 0);
            server.stop();
            server.start();
            write(store, 1);
            execute(file, "SHUTDOWN IMMEDIATELY");
        } finally {
            server.stop();
        }
        try (DatabaseStore store = new DatabaseStore(file, "shop")) {
            write(store, 2);
        }
    }

    @Test
    void shouldNameTheWriteDelayOfH2ToAUserThatMayNotSetIt() throws Exception {
        String file = directory.resolve("shop").toString();
        execute(h2(file), "CREATE USER shop PASSWORD ''", "GRANT ALTER ANY SCHEMA TO shop");

        JdbcDataSource user = h2(file);
        user.setUser("shop");

        assertThat(unsafeSetting(user)).isEqualTo("WRITE_DELAY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop"})
    void shouldAskAnEmbeddedH2NothingAfterAChange(String user) throws Exception {
        String file = directory.resolve("shop").toString();
        execute(h2(file), "CREATE USER shop PASSWORD ''", "GRANT ALTER ANY SCHEMA TO shop");
        JdbcDataSource source = h2(file);
        source.setUser(user);
        try (DatabaseStore store = new DatabaseStore(source, "shop")) {
            write(store, 0);
            execute(h2(file), "SET QUERY_STATISTICS TRUE");
            for (int version = 1; version <= 50; version++) {
                write(store, version);
            }

            try (Connection connection = h2(file).getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet count = statement.executeQuery("SELECT COALESCE(SUM(EXECUTION_COUNT), 0) FROM"
                            + " INFORMATION_SCHEMA.QUERY_STATISTICS WHERE SQL_STATEMENT LIKE '%INFORMATION_SCHEMA%'")) {
                assertThat(count.next()).isTrue();
                assertThat(count.getInt(1))
                        .as("only new connections are checked")
                        .isLessThan(25);
            }
        }
    }

    @Test
    void shouldNameAWriteDelayInTheUrlOfH2AndFailNoChange() throws Exception {
        Server server = Server.createTcpServer("-tcpPort", String.valueOf(port), "-ifNotExists")
                .start();
        DataSource source = h2("tcp://127.0.0.1:" + port + "/" + directory.resolve("shop") + ";WRITE_DELAY=100");
        try (DatabaseStore store = new DatabaseStore(source, "shop")) {
            write(store, 0);
            try (JdbcConnection connection =
                            DatabaseRegisters.of(store).source().borrow("shop", "any", Await.LIMIT, Await.LIMIT);
                    PreparedStatement change = connection.change("DELETE FROM handover_store WHERE FALSE")) {
                source.getConnection().close(); // each new connection of the application sets the delay again

                assertThat(connection.commit(change)).isZero();
            }
            assertThat(DatabaseRegisters.unsafeSetting(store)).isEqualTo("WRITE_DELAY");
        } finally {
            server.stop();
        }
    }

    private static void write(DatabaseStore store, int version) throws Exception {
        assertThat(Await.get(store.records().compareAndSet("note", version - 1, new byte[] {(byte) version})))
                .isEqualTo(new RecordOutcome.Applied(version));
    }

    private static JdbcDataSource h2(String place) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:" + place);
        return source;
    }
}
