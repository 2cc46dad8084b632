package dev.handover.replication.database.internal;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a database can lose what it has committed. Settings and servers change, so each new connection is
 * checked. {@link Dialect#writeSettings} has what a session of PostgreSQL can set itself.
 */
final class CommitSafety {
    private static final String SEE = "See docs/operations/database.md#which-set-ups-are-safe";
    private static final String INNODB_FLUSH = "innodb_flush_log_at_trx_commit";

    /** Selects the names of the variables that matter with their present values. Each product lacks some of them. */
    private static final String MYSQL_FINDINGS = "SHOW VARIABLES"
            + " WHERE (Variable_name IN ('wsrep_on', 'log_bin') AND Value = 'ON')"
            + " OR (Variable_name = 'wsrep_provider' AND Value NOT IN ('', 'none'))"
            + " OR (Variable_name = '" + INNODB_FLUSH + "' AND Value IN ('0', '2'))"
            + " OR (Variable_name = 'binlog_format' AND Value = 'STATEMENT')"
            + " OR (Variable_name = 'sync_binlog' AND Value <> '1')";

    private volatile @Nullable String unsafeSetting;

    /** Returns the setting with which the last connection's server can lose commits; null if none is known. */
    @Nullable
    String unsafeSetting() {
        return unsafeSetting;
    }

    /** Sets what a connection can set, warns once of what it cannot, and refuses Galera. Any thread. */
    void check(JdbcConnection connection) throws SQLException, DatabaseException {
        String found =
                switch (connection.dialect()) {
                    case POSTGRESQL ->
                        connection.text("SELECT current_setting('fsync')").equals("on") ? null : "fsync";
                    case MARIADB, MYSQL -> ofMySql(connection);
                    case H2 -> endWriteDelay(connection) || writeDelays(connection) == 0 ? null : "WRITE_DELAY";
                };
        remember(found, connection.dialect());
    }

    private synchronized void remember(@Nullable String found, Dialect dialect) {
        if (found != null && !found.equals(unsafeSetting)) {
            JdbcConnection.LOG.warn(
                    "The database does not confirm that it has {}={}. Without that, its crash can lose acknowledged"
                            + " writes and let two nodes lead. Have its administrator set it. {}",
                    found,
                    dialect == Dialect.POSTGRESQL ? "on" : dialect == Dialect.H2 ? "0" : "1",
                    SEE);
        }
        unsafeSetting = found;
    }

    private static @Nullable String ofMySql(JdbcConnection connection) throws SQLException, DatabaseException {
        List<String> findings;
        try {
            findings = connection.texts(MYSQL_FINDINGS);
        } catch (SQLException e) {
            if (!SqlErrors.isRefusal(e)) {
                throw e;
            }
            JdbcConnection.LOG.debug("the variables of the database cannot be read: {}", SqlErrors.text(e));
            return INNODB_FLUSH;
        }
        if (!findings.containsAll(List.of("log_bin", "binlog_format"))) {
            connection.allowVariablesInChanges();
        }
        if (findings.containsAll(List.of("wsrep_on", "wsrep_provider"))) {
            throw new DatabaseException(
                    DatabaseException.Kind.REFUSED,
                    "the database is a Galera cluster (wsrep_on=ON). Its reads can be outdated, so two nodes could lead"
                            + " at once. Give Handover a database without Galera (with Spring Boot:"
                            + " @HandoverDataSource), or use voters or ZooKeeper. " + SEE);
        } else if (findings.contains(INNODB_FLUSH)) {
            return INNODB_FLUSH;
        }
        return findings.containsAll(List.of("log_bin", "sync_binlog")) ? "sync_binlog" : null;
    }

    /**
     * Makes H2 write each commit to its file at once. H2 forgets this whenever it opens the file. A delay that the user
     * has set stays, because each new connection with that URL would set it again.
     *
     * @return whether it has changed the setting; false if there was no need, or this user may not
     */
    static boolean endWriteDelay(JdbcConnection connection) throws SQLException {
        // A user who is no administrator sees only its own row.
        if (writeDelays(connection) != 1
                || connection
                        .text("SELECT 1 FROM INFORMATION_SCHEMA.USERS WHERE IS_ADMIN")
                        .isEmpty()) {
            return false;
        }
        connection.execute("SET WRITE_DELAY 0");
        connection.execute("CHECKPOINT"); // for the commits until now
        return true;
    }

    /** H2 lists both the value that was last set and the one that applies. So its default counts 1, a set delay 2. */
    private static int writeDelays(JdbcConnection connection) throws SQLException {
        return connection
                .texts("SELECT 1 FROM INFORMATION_SCHEMA.SETTINGS"
                        + " WHERE SETTING_NAME = 'WRITE_DELAY' AND SETTING_VALUE <> '0'")
                .size();
    }
}
