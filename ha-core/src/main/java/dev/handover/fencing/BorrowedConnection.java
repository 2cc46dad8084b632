package dev.handover.fencing;

import dev.handover.logging.internal.Loggers;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;

/**
 * A connection that is borrowed from a data source. Closing it restores its auto-commit mode and returns it. Closing
 * never throws, because what was committed stays committed.
 */
final class BorrowedConnection implements AutoCloseable {
    private static final Logger LOG = Loggers.of(JdbcFence.class);

    private final Connection connection;
    private final boolean autoCommitBefore;
    private boolean aborted;

    private BorrowedConnection(Connection connection, boolean autoCommitBefore) {
        this.connection = connection;
        this.autoCommitBefore = autoCommitBefore;
    }

    static BorrowedConnection of(DataSource dataSource, boolean autoCommit) throws SQLException {
        Connection connection = dataSource.getConnection();
        try {
            boolean before = connection.getAutoCommit();
            if (before != autoCommit) {
                connection.setAutoCommit(autoCommit);
            }
            return new BorrowedConnection(connection, before);
        } catch (Throwable e) {
            closeAfter(connection, e);
            throw e;
        }
    }

    Connection connection() {
        return connection;
    }

    /**
     * Rolls back. If that fails, aborts the connection, because changing the auto-commit mode during an open
     * transaction would commit it.
     */
    void rollBack(Throwable cause) {
        try {
            connection.rollback();
        } catch (SQLException | RuntimeException e) {
            suppress(cause, e);
            aborted = true;
            try {
                connection.abort(Runnable::run);
            } catch (SQLException | RuntimeException notAborted) {
                suppress(cause, notAborted);
            }
        }
    }

    @Override
    public void close() {
        try {
            if (!aborted && connection.getAutoCommit() != autoCommitBefore) {
                connection.setAutoCommit(autoCommitBefore);
            }
        } catch (SQLException | RuntimeException e) {
            LOG.warn("cannot set a connection back to auto-commit {} after a fenced transaction", autoCommitBefore, e);
        }
        try {
            connection.close();
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot close a connection after a fenced transaction", e);
        }
    }

    private static void closeAfter(Connection connection, Throwable cause) {
        try {
            connection.close();
        } catch (SQLException | RuntimeException e) {
            suppress(cause, e);
        }
    }

    private static void suppress(Throwable cause, Throwable later) {
        if (later != cause) {
            cause.addSuppressed(later);
        }
    }
}
