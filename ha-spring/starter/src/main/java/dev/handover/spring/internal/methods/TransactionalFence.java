package dev.handover.spring.internal.methods;

import dev.handover.fencing.JdbcFence;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks a fence in a database within Spring's transaction. Needs spring-jdbc. */
public final class TransactionalFence {
    private TransactionalFence() {}

    /**
     * Checks the owner and the epoch now, and the epoch once more before the commit.
     *
     * @param owner null if the cluster is not known
     * @throws DataAccessException if the database fails. It is unchecked, because Spring commits a transaction that
     *     ends with a checked exception
     */
    public static void check(JdbcFence fence, @Nullable String owner, long epoch, Method method) throws SQLException {
        DataSource source = fence.dataSource();
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.hasResource(source)) {
            throw new IllegalStateException(method
                    + " is @Fenced in a database, and there is no transaction of its data source: annotate it with @Transactional, since"
                    + " a fence holds only inside the transaction that it protects");
        }
        check(owner == null ? fence : fence.ownedBy(owner), epoch);
        CheckBeforeCommit again = new CheckBeforeCommit(fence, epoch);
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.getSynchronizations().contains(again)) {
            TransactionSynchronizationManager.registerSynchronization(again);
        }
    }

    private static void check(JdbcFence fence, long epoch) {
        DataSource source = fence.dataSource();
        Connection connection = DataSourceUtils.getConnection(source);
        try {
            fence.check(connection, epoch);
        } catch (SQLException e) {
            String task = "check of epoch " + epoch + " in the transaction";
            DataAccessException translated = new SQLExceptionSubclassTranslator().translate(task, null, e);
            throw translated == null ? new UncategorizedSQLException(task, null, e) : translated;
        } finally {
            DataSourceUtils.releaseConnection(connection, source);
        }
    }

    /**
     * Runs a statement before the commit, to detect a transaction that PostgreSQL would roll back. If a statement has
     * failed and the application has caught the exception, PostgreSQL answers COMMIT with a rollback and reports no
     * error. Another statement in that transaction does report one.
     */
    private record CheckBeforeCommit(JdbcFence fence, long epoch) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            check(fence, epoch);
        }
    }
}
