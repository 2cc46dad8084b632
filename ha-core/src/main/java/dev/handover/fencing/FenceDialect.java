package dev.handover.fencing;

import dev.handover.logging.internal.Loggers;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import org.slf4j.Logger;

/** The differences between databases that matter to a fence. */
enum FenceDialect {
    /**
     * PostgreSQL, and databases that speak its protocol. A failed statement aborts the transaction until a rollback.
     */
    POSTGRESQL("resource", "resource VARCHAR(200) PRIMARY KEY, epoch BIGINT NOT NULL", "", " FOR UPDATE"),
    /** MySQL and MariaDB. Comparisons of text ignore case unless the column has a binary collation. */
    MYSQL(
            "resource",
            "resource VARCHAR(200) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin PRIMARY KEY, epoch BIGINT NOT NULL",
            " ENGINE=InnoDB",
            " FOR UPDATE"),
    /** RESOURCE is a reserved word, and there is no BIGINT. */
    ORACLE("\"RESOURCE\"", "\"RESOURCE\" VARCHAR2(200 CHAR) PRIMARY KEY, epoch NUMBER(19) NOT NULL", "", " FOR UPDATE"),
    /** Comparisons of text ignore case unless the column has a binary collation. */
    SQL_SERVER(
            "resource",
            "resource NVARCHAR(200) COLLATE Latin1_General_100_BIN2 PRIMARY KEY, epoch BIGINT NOT NULL",
            "",
            ""),
    /** Some errors roll the transaction back, such as a full disk or a constraint with ON CONFLICT ROLLBACK. */
    SQLITE("resource", "resource VARCHAR(200) NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL", "", ""),
    /** A new table is visible before it has its primary key. */
    H2("resource", "resource VARCHAR(200) NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL", "", ""),
    /** Unknown databases. */
    OTHER("resource", "resource VARCHAR(200) NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL", "", "");

    static final String TABLE = "handover_fence";

    private static final Logger LOG = Loggers.of(JdbcFence.class);
    private static final int MYSQL_LOCK_TIMEOUT = 1205;
    private static final int MYSQL_LOCK_TABLE_FULL = 1206;

    private final String resourceColumn;
    private final String columns;
    private final String options;
    private final String forUpdate;

    FenceDialect(String resourceColumn, String columns, String options, String forUpdate) {
        this.resourceColumn = resourceColumn;
        this.columns = columns;
        this.options = options;
        this.forUpdate = forUpdate;
    }

    static FenceDialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT);
        if (product.contains("postgresql")) {
            return POSTGRESQL;
        }
        if (product.contains("mysql") || product.contains("mariadb")) {
            return MYSQL;
        }
        if (product.contains("oracle")) {
            return ORACLE;
        }
        if (product.contains("sqlite")) {
            return SQLITE;
        }
        if (product.equals("h2")) {
            return H2;
        }
        return product.contains("sql server") ? SQL_SERVER : OTHER;
    }

    String createTable() {
        return createTable(TABLE);
    }

    String createTable(String name) {
        return "CREATE TABLE " + name + " (" + columns + ")" + options;
    }

    String insert() {
        return "INSERT INTO " + TABLE + " (" + resourceColumn + ", epoch) VALUES (?, ?)";
    }

    /** Returns a statement that locks a row, and leaves its value. */
    String lock() {
        return "UPDATE " + TABLE + " SET epoch = epoch WHERE " + resourceColumn + " = ?";
    }

    /**
     * Returns the statement with which an operator gives a resource to another owner, whose epochs begin again. It
     * changes nothing if that owner has it already. MySQL reads the updated table only through a derived table.
     */
    String transfer(String row, String ownerRow, long owner) {
        return "UPDATE " + TABLE + " SET epoch = CASE WHEN epoch < 0 THEN " + owner + " ELSE 0 END WHERE "
                + resourceColumn + " IN (" + literal(row) + ", " + literal(ownerRow)
                + ") AND (SELECT id FROM (SELECT MIN(epoch) AS id FROM "
                + TABLE + " WHERE " + resourceColumn + " = " + literal(ownerRow) + ") claim) <> " + owner;
    }

    private String literal(String text) {
        return "'" + (this == MYSQL ? text.replace("\\", "\\\\") : text).replace("'", "''") + "'";
    }

    String update() {
        return "UPDATE " + TABLE + " SET epoch = ? WHERE " + resourceColumn + " = ? AND epoch <= ?";
    }

    /** Returns the query for the last committed row. */
    String select() {
        return "SELECT " + resourceColumn + ", epoch FROM " + TABLE + " WHERE " + resourceColumn + " = ?";
    }

    /**
     * Returns the same query with a row lock if {@link #selectsLocked}. With the lock, it reads the newest row even if
     * the transaction otherwise reads from an older snapshot.
     */
    String selectLocked() {
        return select() + forUpdate;
    }

    boolean selectsLocked() {
        return !forUpdate.isEmpty();
    }

    /** Returns whether an UPDATE that does not change the value writes nothing. */
    boolean skipsEqualUpdates() {
        return this == MYSQL;
    }

    /**
     * Returns whether a failed statement aborts the transaction, so that every later statement fails until a rollback.
     * The other databases continue, some of them in a new transaction after they have rolled back the first.
     */
    boolean abortsOnError() {
        return this == POSTGRESQL;
    }

    /**
     * Returns whether the database has rolled back the whole transaction with this error, although the error does not
     * say so. Must be called before the next statement, which may begin another transaction. Returns true if the
     * database cannot be asked.
     */
    boolean hasEnded(Connection connection, SQLException error) {
        if (SqlFailures.isLostConnection(error)) {
            return true; // some drivers reconnect by themselves
        }
        return switch (this) {
            // a lock timeout rolls back the statement, or the transaction if the server is configured so
            case MYSQL ->
                error.getErrorCode() == MYSQL_LOCK_TABLE_FULL
                        || error.getErrorCode() == MYSQL_LOCK_TIMEOUT
                                && isTrue(connection, "SELECT @@innodb_rollback_on_timeout = 1");
            // with XACT_ABORT any error ends the transaction, and without it some errors do
            case SQL_SERVER -> isTrue(connection, "SELECT CASE WHEN @@TRANCOUNT = 0 THEN 1 ELSE 0 END");
            case SQLITE -> begins(connection);
            case POSTGRESQL, ORACLE, H2, OTHER -> false;
        };
    }

    private static boolean isTrue(Connection connection, String question) {
        try (Statement statement = connection.createStatement();
                ResultSet answer = statement.executeQuery(question)) {
            return !answer.next() || answer.getInt(1) != 0;
        } catch (SQLException e) {
            LOG.debug("the database does not say whether a transaction goes on", e);
            return true;
        }
    }

    /**
     * Returns whether the previous transaction has ended, because only then can another one begin. The following
     * statements can then be rolled back.
     */
    private static boolean begins(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            return true;
        } catch (SQLException e) {
            LOG.trace("the transaction goes on", e);
            return false;
        }
    }

    /** Returns whether this transaction cannot update a row that was inserted after its first statement. */
    boolean missesNewRows(Connection connection) throws SQLException {
        return this != MYSQL && connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED;
    }
}
