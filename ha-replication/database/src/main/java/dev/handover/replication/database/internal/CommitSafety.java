package dev.handover.replication.database.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a database can lose what it has committed. Settings and servers change, so each new connection is
 * checked. {@link Dialect#writeSettings} has what a session of PostgreSQL can set itself.
 */
final class CommitSafety {
    private static final String SEE = "See docs/operations/database.md#which-set-ups-are-safe";
    private static final String INNODB_FLUSH = "innodb_flush_log_at_trx_commit";

    /** Neon does not sync itself. Its commits wait for storage servers, which it presents as a synchronous standby. */
    private static final String POSTGRESQL_SYNCS = "SELECT 1 WHERE current_setting('fsync') = 'on'"
            + " OR (current_setting('neon.safekeepers', true) <> ''"
            + " AND current_setting('synchronous_standby_names') = 'walproposer')";

    /**
     * A variable of MySQL or MariaDB.
     *
     * @param isUnsafe the condition on its {@code Value}
     * @param feature the variable that must be switched on for it to matter; null if it always does
     */
    private record Variable(String name, String safeValue, String isUnsafe, @Nullable String feature) {}

    /** Each product lacks some of them. MySQL has two plugins for semi-synchronous replicas, with other names. */
    private static final List<Variable> VARIABLES = Stream.concat(
                    Stream.of(
                            new Variable(INNODB_FLUSH, "1", "IN ('0', '2')", null),
                            new Variable("sync_binlog", "1", "<> '1'", "log_bin"),
                            new Variable("sql_log_bin", "ON", "= 'OFF'", "log_bin"),
                            ofGroup("consistency", "BEFORE_ON_PRIMARY_FAILOVER", "= 'EVENTUAL'"),
                            ofGroup("single_primary_mode", "ON", "= 'OFF'")),
                    Stream.concat(
                            ofSemiSync("rpl_semi_sync_source_", "replica"),
                            ofSemiSync("rpl_semi_sync_master_", "slave")))
            .toList();

    /** Selects the names of the unsafe variables, and of the features that are switched on. */
    private static final String MYSQL_FINDINGS = "SHOW VARIABLES WHERE (Variable_name IN ('wsrep_on', 'wsrep_provider',"
            + " 'log_bin', 'group_replication_group_name', 'rpl_semi_sync_source_enabled',"
            + " 'rpl_semi_sync_master_enabled') AND Value NOT IN ('', 'none', 'OFF'))"
            + " OR (Variable_name = 'binlog_format' AND Value = 'STATEMENT')"
            + VARIABLES.stream()
                    .map(one -> " OR (Variable_name = '" + one.name + "' AND Value " + one.isUnsafe + ")")
                    .collect(Collectors.joining());

    private volatile @Nullable String unsafeSetting;

    private static Variable ofGroup(String name, String safeValue, String isUnsafe) {
        return new Variable("group_replication_" + name, safeValue, isUnsafe, "group_replication_group_name");
    }

    private static Stream<Variable> ofSemiSync(String prefix, String replica) {
        return Stream.of(
                new Variable(prefix + "wait_point", "AFTER_SYNC", "= 'AFTER_COMMIT'", prefix + "enabled"),
                new Variable(prefix + "timeout", "3600000 or more", "< 3600000", prefix + "enabled"),
                new Variable(prefix + "wait_no_" + replica, "ON", "= 'OFF'", prefix + "enabled"));
    }

    /** Returns the names of the settings with which the last connection's server can lose commits; null for none. */
    @Nullable
    String unsafeSetting() {
        return unsafeSetting;
    }

    /** Sets what a connection can set, warns once of what it cannot, and refuses Galera. Any thread. */
    void check(JdbcConnection connection) throws SQLException, DatabaseException {
        remember(
                switch (connection.dialect()) {
                    case POSTGRESQL -> connection.text(POSTGRESQL_SYNCS).isEmpty() ? List.of("fsync=on") : List.of();
                    case MARIADB, MYSQL -> ofMySql(connection);
                    case H2 ->
                        endWriteDelay(connection) || writeDelays(connection) == 0
                                ? List.of()
                                : List.of("WRITE_DELAY=0");
                });
    }

    /** @param missing the settings that the server should have, each as {@code name=value} */
    private synchronized void remember(List<String> missing) {
        String wanted = String.join(", ", missing);
        String names = missing.isEmpty() ? null : wanted.replaceAll("=[^,]*", "");
        if (names != null && !names.equals(unsafeSetting)) {
            JdbcConnection.LOG.warn(
                    "The database does not confirm that it has {}. Without that, its crash or failover can lose"
                            + " acknowledged writes and let two nodes lead. Have its administrator set it. {}",
                    wanted,
                    SEE);
        }
        unsafeSetting = names;
    }

    private static List<String> ofMySql(JdbcConnection connection) throws SQLException, DatabaseException {
        List<String> findings;
        try {
            findings = connection.texts(MYSQL_FINDINGS);
        } catch (SQLException e) {
            if (!SqlErrors.isRefusal(e)) {
                throw e;
            }
            JdbcConnection.LOG.debug("the variables of the database cannot be read: {}", SqlErrors.text(e));
            return List.of(INNODB_FLUSH + "=1");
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
        }
        return VARIABLES.stream()
                .filter(one -> findings.contains(one.name) && (one.feature == null || findings.contains(one.feature)))
                .map(one -> one.name + "=" + one.safeValue)
                .toList();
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
        JdbcConnection.LOG.info("H2 now has WRITE_DELAY=0, so that a kill loses no commit. That applies to all its"
                + " tables: the file grows with each commit, until H2 closes it. SHUTDOWN COMPACT shrinks it");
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
