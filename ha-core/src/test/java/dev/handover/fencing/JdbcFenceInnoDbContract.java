package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FencedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** What the fence does with MariaDB and with MySQL. */
abstract class JdbcFenceInnoDbContract extends JdbcFenceFailuresContract {
    /** One statement a line, for the server's {@code --init-file}. */
    static final String USERS =
            """
            CREATE USER test@localhost;
            GRANT ALL ON *.* TO test@localhost WITH GRANT OPTION;
            CREATE USER limited@localhost;
            """;

    /** Returns a data source whose URL ends with these options. */
    abstract DataSource open(String database, String user, String options) throws SQLException;

    @Override
    DataSource dataSource() throws Exception {
        return newDatabase("");
    }

    DataSource newDatabase(String options) throws SQLException {
        String database = "t" + UUID.randomUUID().toString().replace("-", "");
        try (Connection connection = open("mysql", "test", "").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + database);
        }
        return open(database, "test", options);
    }

    @Override
    DataSource forUserWithoutDdl(DataSource dataSource) throws Exception {
        execute("GRANT SELECT, INSERT, UPDATE ON * TO limited@localhost");
        try (Connection connection = dataSource.getConnection()) {
            return open(connection.getCatalog(), "limited", "");
        }
    }

    /** The server is set up so that a lock time-out rolls back everything, as deadlocks do. */
    @Test
    void shouldCommitNothingAfterALockTimeOutThatTheWorkCaught() throws Exception {
        execute("CREATE TABLE locked (id INT PRIMARY KEY) ENGINE=InnoDB");
        execute("INSERT INTO locked VALUES (1)");
        fence.prepare();
        try (Connection holder = dataSource.getConnection();
                Statement lock = holder.createStatement()) {
            holder.setAutoCommit(false);
            lock.execute("SELECT * FROM locked WHERE id = 1 FOR UPDATE");
            assertThatThrownBy(() -> fence.inTransaction(3, connection -> {
                        insert(connection, "first half");
                        try (Statement waiting = connection.createStatement()) {
                            waiting.execute("SET innodb_lock_wait_timeout = 1");
                            waiting.execute("DELETE FROM locked WHERE id = 1");
                        } catch (SQLException timeout) {
                            return insert(connection, "second half");
                        }
                        return 0;
                    }))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("was rolled back, because the database had ended it");
            holder.rollback();
        }
        assertThat(bills()).isEmpty();
    }

    /** A locking read of a missing row would lock the gap into which the second connection inserts. */
    @Test
    void shouldLetOtherResourcesBeginWhileOneIsClaimed() throws Exception {
        DataSource impatient = newDatabase("&sessionVariables=innodb_lock_wait_timeout=2");
        List<JdbcFence> fences = Stream.of("billing", "billing-1", "shipping", "ö".repeat(200), "audit")
                .map(resource -> new JdbcFence(impatient, resource))
                .toList();
        try (Connection connection = impatient.getConnection()) {
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            for (JdbcFence each : fences) {
                each.ownedBy("shop").check(connection, 3);
            }
            connection.commit();
        }
        for (JdbcFence each : fences) {
            assertThatThrownBy(() -> each.ownedBy("laptop").admit(4)).hasMessageContaining("another cluster");
        }
    }

    /** Updates that change nothing count no rows then. */
    @Test
    void shouldTakeTheSameEpochAgainIfOnlyChangedRowsCount() throws Exception {
        JdbcFence affected = new JdbcFence(newDatabase("&useAffectedRows=true"), "billing");
        for (int i = 0; i < 2; i++) {
            assertThat(affected.<String>inTransaction(3, connection -> "billed"))
                    .isEqualTo("billed");
        }
        assertThatThrownBy(() -> affected.inTransaction(2, connection -> 1)).isInstanceOf(FencedException.class);
        assertThat(affected.highest()).isEqualTo(3);
    }

    @Test
    void shouldRefuseNamesThatAnOlderTableCannotTellApart() throws Exception {
        execute("CREATE TABLE handover_fence (resource VARCHAR(200) PRIMARY KEY, epoch BIGINT NOT NULL)");
        fence.admit(9);
        assertThatThrownBy(() -> new JdbcFence(dataSource, "Billing").admit(2))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'Billing' and 'billing'")
                .hasMessageContaining("COLLATE utf8mb4_bin");
    }

    /** DDL commits here. */
    @Test
    void shouldKeepTheFenceAroundWorkThatCreatesTables() throws Exception {
        fence.inTransaction(3, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE created_by_the_leader (id INT)");
            }
            return insert(connection, "a");
        });
        assertThat(bills()).isEqualTo("a ");
        assertThatThrownBy(() -> fence.inTransaction(3, connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("CREATE TABLE created_by_a_deposed_leader (id INT)");
                    }
                    new JdbcFence(dataSource, "billing").admit(4);
                    return insert(connection, "late");
                }))
                .isInstanceOf(FencedException.class);
        assertThat(bills()).isEqualTo("a ");
    }
}
