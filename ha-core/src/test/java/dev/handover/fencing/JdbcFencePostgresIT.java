package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.OutcomeUnknownException;
import dev.handover.guard.ServiceStatus;
import dev.handover.harness.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Against the PostgreSQL of the machine's Debian packages, started here in a directory of its own on loopback. */
class JdbcFencePostgresIT extends JdbcFenceFailuresContract {
    @TempDir
    static Path serverDirectory;

    private static PostgresServer server;

    @BeforeAll
    static void startServer() throws IOException {
        server = new PostgresServer(serverDirectory);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    DataSource dataSource() throws Exception {
        String database = "t" + UUID.randomUUID().toString().replace("-", "");
        try (Connection connection = open("postgres").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + database);
        }
        return open(database);
    }

    @Override
    DataSource forUserWithoutDdl(DataSource dataSource) throws Exception {
        execute("DO $$ BEGIN CREATE ROLE limited LOGIN; EXCEPTION WHEN duplicate_object THEN NULL; END $$");
        execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        execute("GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA public TO limited");
        PGSimpleDataSource limited = new PGSimpleDataSource();
        limited.setURL(((PGSimpleDataSource) dataSource).getURL());
        limited.setUser("limited");
        return limited;
    }

    @Test
    @Timeout(120)
    void shouldNoticeWithoutATransactionThatTheServerIsGoneAndBack() throws Exception {
        JdbcFence critical = fence.critical();
        Await.until("the database is up", () -> critical.serviceStatus().state() == ServiceStatus.State.UP);
        server.stop();
        try {
            Await.until("the database is down", () -> critical.serviceStatus().state() == ServiceStatus.State.DOWN);
            assertThat(critical.serviceStatus().detail()).isEqualTo("it does not answer: PSQLException 08001");
            assertThatThrownBy(() -> critical.inTransaction(1, connection -> 1)).isInstanceOf(SQLException.class);
        } finally {
            server.start();
        }
        Await.until("the database is up", () -> critical.serviceStatus().state() == ServiceStatus.State.UP);
    }

    /** COMMIT of an aborted transaction answers ROLLBACK, which the driver does not report. */
    @Test
    void shouldReportWorkThatWasRolledBackAfterAnErrorThatItCaught() throws Exception {
        assertThatThrownBy(() -> fence.inTransaction(1, connection -> {
                    insert(connection, "a");
                    try {
                        number(connection, "INSERT INTO customer VALUES (1, 'again') RETURNING id");
                    } catch (SQLException duplicate) {
                        assertThat(duplicate.getSQLState()).isEqualTo("23505");
                    }
                    return "billed";
                }))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("was rolled back")
                .hasMessageContaining("savepoint");
        assertThat(bills()).isEmpty();
        assertThat(fence.highest()).isZero();

        assertThat(fence.<String>inTransaction(1, connection -> {
                    insert(connection, "a");
                    Savepoint before = connection.setSavepoint();
                    try {
                        number(connection, "INSERT INTO customer VALUES (1, 'again') RETURNING id");
                    } catch (SQLException duplicate) {
                        connection.rollback(before);
                    }
                    return "billed";
                }))
                .isEqualTo("billed");
        assertThat(bills()).isEqualTo("a ");
    }

    @Test
    void shouldTellARefusedCommitFromALostOne() throws Exception {
        execute("CREATE TABLE invoice (customer INT REFERENCES customer DEFERRABLE INITIALLY DEFERRED)");
        assertThatThrownBy(() -> fence.inTransaction(1, connection -> {
                    try (Statement statement = connection.createStatement()) {
                        return statement.executeUpdate("INSERT INTO invoice VALUES (99)");
                    }
                }))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("23503"));

        execute("CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS"
                + " 'BEGIN PERFORM pg_sleep(50); RETURN NEW; END'");
        execute("CREATE CONSTRAINT TRIGGER slow AFTER INSERT ON bill DEFERRABLE INITIALLY DEFERRED"
                + " FOR EACH ROW EXECUTE FUNCTION wait()");
        CompletableFuture<Integer> lost = CompletableFuture.supplyAsync(() -> {
            try {
                return fence.inTransaction(1, connection -> insert(connection, "a"));
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        try (Connection connection = dataSource.getConnection()) {
            String committing = "FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";
            Await.until("the commit is in progress", () -> {
                assertThat(lost).isNotDone();
                return number(connection, "SELECT COUNT(*) " + committing) > 0;
            });
            number(connection, "SELECT COUNT(pg_terminate_backend(pid)) " + committing);
        }
        assertThatThrownBy(() -> lost.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    private static DataSource open(String database) {
        PGSimpleDataSource dataSource = new PGSimpleDataSource();
        dataSource.setURL("jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database);
        dataSource.setUser(PostgresServer.USER);
        return dataSource;
    }
}
