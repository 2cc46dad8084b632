package dev.handover.replication.database.internal;

import java.sql.SQLException;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the statements of one node and purpose that the server still runs. A session whose commit waits for a standby
 * does not notice that its client has gone, so each further attempt would cost the server a connection. Statements are
 * found by a comment, because a pooler hides the ids of sessions. Any thread.
 */
final class OwnStatements {
    private static final String COMMENT = "/* handover ";

    private final String id;
    /** The number of changes that are in progress, or have ended without a result. */
    private final AtomicLong unanswered = new AtomicLong();

    OwnStatements(UUID id) {
        this.id = HexFormat.of().toHexDigits(id.getLeastSignificantBits());
    }

    String asQuery(String sql) {
        return COMMENT + id + " reads */ " + sql;
    }

    String asChange(String sql) {
        return COMMENT + id + " writes */ " + sql;
    }

    void changeBegins() {
        unanswered.incrementAndGet();
    }

    void changeSucceeded() {
        unanswered.decrementAndGet();
    }

    /** Returns whether the server runs a change from another connection. */
    boolean runsChange(JdbcConnection connection) throws SQLException {
        return unanswered.get() > 0 && connection.dialect() != Dialect.H2 && runs(connection, id + " writes");
    }

    /** Returns whether the server runs any statement from another connection. H2 is assumed to do so. */
    boolean runsAny(JdbcConnection connection) throws SQLException {
        return connection.dialect() == Dialect.H2 || runs(connection, id);
    }

    private static boolean runs(JdbcConnection connection, String mark) throws SQLException {
        // Tracers and MariaDB's driver put text before the comment. The pattern is in parts, so that it does not find
        // another such query.
        // A user sees its own sessions without further rights, but not while it has set another role.
        String sql = connection.dialect() == Dialect.POSTGRESQL
                ? "SELECT CASE WHEN set_config('role', 'none', true) <> '' THEN (SELECT count(*) FROM pg_stat_activity"
                        + " WHERE pid <> pg_backend_pid() AND state = 'active'"
                        + " AND wait_event IS DISTINCT FROM 'ClientRead' AND query LIKE '% handover ' || ?) END"
                : "SELECT COUNT(*) FROM information_schema.processlist WHERE id <> CONNECTION_ID()"
                        + " AND info LIKE CONCAT('% handover ', ?)";
        try {
            return !connection.text(sql, mark + "%").equals("0");
        } catch (SQLException e) {
            if (!SqlErrors.isRefusal(e)) {
                throw e;
            }
            JdbcConnection.LOG.debug("the server does not show its sessions: {}", SqlErrors.text(e));
            return false;
        }
    }
}
