package dev.handover.replication.database.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.OptionalInt;

/** What a connection to PostgreSQL needs beyond JDBC. The driver is no dependency, so it is called by reflection. */
final class PostgresSession {
    /** Selects the first of two roles, or else the login user ({@code none}), that may use a schema's store. */
    static final String ENTITLED_ROLE = "SELECT wanted FROM (VALUES (1, ?), (2, ?), (3, 'none')) w (place, wanted)"
            + " JOIN pg_roles r ON rolname = CASE WHEN wanted = 'none' THEN session_user::text ELSE wanted END,"
            + " pg_class c JOIN pg_namespace n ON n.oid = relnamespace"
            + " WHERE nspname = ? AND relname = '" + StoreTable.NAME + "'"
            + " AND pg_has_role(session_user, r.oid, 'MEMBER') AND has_schema_privilege(r.oid, n.oid, 'USAGE')"
            + " AND has_table_privilege(r.oid, c.oid, 'SELECT') AND has_table_privilege(r.oid, c.oid, 'UPDATE')"
            + " ORDER BY place";

    private static final String FAILED_TRANSACTION = "25P02";

    private PostgresSession() {}

    /**
     * Sets the number of executions from which the driver names a statement; 0 is never. Behind a pooler in transaction
     * mode, a name is missing in the next session, or denotes another statement there.
     *
     * @return the previous number; empty if this is another driver, or a wrapper hides it
     */
    static OptionalInt setPrepareThreshold(Connection connection, int executions) {
        return onDriver(connection, (type, driver) -> {
            int before = (Integer) type.getMethod("getPrepareThreshold").invoke(driver);
            type.getMethod("setPrepareThreshold", int.class).invoke(driver, executions);
            return before;
        });
    }

    /**
     * Returns whether the connection has one session of the server for itself. A pooler that changes sessions greets
     * its client with a process id of its own, because it has to route cancellations.
     */
    static boolean isDirect(Connection connection) throws SQLException {
        OptionalInt greeted = onDriver(connection, (type, driver) ->
                (Integer) type.getMethod("getBackendPID").invoke(driver));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            return row.next() && greeted.equals(OptionalInt.of(row.getInt(1)));
        }
    }

    /**
     * Returns a query that sets the role until the transaction ends. The driver sends the statements of one text as one
     * transaction. {@code SET LOCAL} would log a warning there.
     */
    static String setLocalRole(String role) {
        return "SELECT set_config('role', E'" + role.replace("\\", "\\\\").replace("'", "''") + "', true)";
    }

    private interface DriverCall {
        int on(Class<?> type, Object driver) throws ReflectiveOperationException;
    }

    private static OptionalInt onDriver(Connection connection, DriverCall call) {
        ClassLoader[] loaders = {
            connection.getClass().getClassLoader(),
            Thread.currentThread().getContextClassLoader(),
            PostgresSession.class.getClassLoader()
        };
        for (ClassLoader loader : loaders) {
            try {
                Class<?> type = Class.forName("org.postgresql.PGConnection", false, loader);
                return OptionalInt.of(call.on(type, connection.unwrap(type)));
            } catch (ReflectiveOperationException | SQLException | RuntimeException e) {
                JdbcConnection.LOG.debug("cannot reach the driver of PostgreSQL: {}", SqlErrors.text(e));
            }
        }
        return OptionalInt.empty();
    }

    /**
     * Ends the transaction of a connection without auto-commit, and keeps its settings. A pool sets the schema and runs
     * its initial statements in the first transaction, and a rollback would undo them. Changes of rows are never
     * committed, because an earlier user may have left them unfinished.
     */
    static void endTransaction(Connection connection) throws SQLException {
        String path;
        String role;
        boolean hasWritten;
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT current_setting('search_path'), current_setting('role'),"
                        + " txid_current_if_assigned() IS NOT NULL")) {
            row.next();
            path = row.getString(1);
            role = row.getString(2);
            hasWritten = row.getBoolean(3);
        } catch (SQLException e) {
            if (!FAILED_TRANSACTION.equals(e.getSQLState())) {
                throw e;
            }
            connection.rollback();
            return;
        }
        if (hasWritten) {
            connection.rollback();
            try (PreparedStatement statement = connection.prepareStatement(
                    "SELECT set_config('search_path', ?, false), set_config('role', ?, false)")) {
                statement.setString(1, path);
                statement.setString(2, role);
                statement.execute();
            }
        }
        connection.commit();
    }

    /** Fails if the commit of a statement has stopped waiting for a standby, which the server only warns of. */
    static void requireReplicated(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (isCancelledWait(warning)) {
                throw new SQLException("no synchronous standby has confirmed the commit: " + warning.getMessage());
            }
        }
    }

    private static boolean isCancelledWait(SQLWarning warning) {
        try { // the server translates its messages, but not the name of the function that reports them
            Object details =
                    warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
            return "SyncRepWaitForLSN"
                    .equals(details.getClass().getMethod("getRoutine").invoke(details));
        } catch (ReflectiveOperationException e) {
            return String.valueOf(warning.getMessage()).contains("synchronous replication");
        }
    }
}
