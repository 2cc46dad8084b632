package dev.handover.fencing;

import dev.handover.FencedException;
import dev.handover.internal.H2Tables;
import dev.handover.internal.RefusedEpoch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of one resource in the table {@value FenceDialect#TABLE}, on connections of the caller.
 *
 * <p>One row has the epoch. If the resource has an owner, a second row has a negative hash of the owner's name; 0
 * means none. It is no column, because an application may lack the right to alter the table.
 */
final class FenceTable {
    static final int MAX_NAME_LENGTH = 200;
    static final String OWNER_SUFFIX = " #owner";

    private static final String TABLE = FenceDialect.TABLE;
    private static final int PREPARE_TIMEOUT_SECONDS = 30;

    private final String resource;

    FenceTable(String resource) {
        this.resource = resource;
    }

    /** Returns the name of the row with the epoch. */
    String resource() {
        return resource;
    }

    /** Returns the row whose name has this suffix. */
    FenceTable beside(String suffix) {
        boolean fits = resource.length() + suffix.length() <= MAX_NAME_LENGTH;
        return new FenceTable((fits ? resource : Long.toHexString(hash(resource))) + suffix);
    }

    private static long hash(String text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no SHA-256", e);
        }
    }

    /**
     * Does the same as {@link #admit(Connection, long)} for an owner, which claims a resource that has none. A refusal
     * changes neither epoch nor owner, even if the caller commits. So a cluster whose epoch is too low claims nothing.
     */
    void admit(Connection connection, long epoch, @Nullable String owner) throws SQLException {
        if (owner == null) {
            admit(connection, epoch);
            return;
        }
        FenceDialect dialect = FenceDialect.of(connection);
        try (PreparedStatement lock = connection.prepareStatement(dialect.lock())) { // protects the owner's row, too
            lock.setString(1, resource);
            lock.executeUpdate();
        }
        FenceTable claim = beside(OWNER_SUFFIX);
        long id = hash(owner) | Long.MIN_VALUE;
        if (dialect == FenceDialect.MYSQL) { // reading a missing row would lock the gap that new resources need
            claim.insert(connection, dialect.insert() + " ON DUPLICATE KEY UPDATE epoch = epoch", 0);
        }
        Long present = claim.select(connection, dialect.selectLocked());
        if (present != null && present != 0 && present != id) {
            throw new FencedException("'" + resource + "' belongs to another cluster than '" + owner + "', and the"
                    + " epochs of two clusters cannot be compared. Give each cluster its own database or resource. If '"
                    + owner + "' replaces the other one, as after a rename, stop that one and run: "
                    + dialect.transfer(resource, claim.resource, id));
        }
        admit(connection, epoch);
        if (present == null) {
            try {
                claim.insert(connection, dialect.insert(), id);
            } catch (SQLIntegrityConstraintViolationException e) { // H2's snapshot can be older than the lock
                throw new SQLTransactionRollbackException(
                        "'" + resource + "' was claimed at the same moment; try again", "40001", e);
            }
        } else if (present == 0) {
            claim.update(connection, dialect, id, 0);
        }
    }

    /**
     * Locks the row and raises its epoch.
     *
     * <p>The row is written even if its epoch stays the same. Above READ COMMITTED, a transaction that has waited for
     * the lock may read from a snapshot that does not contain the previous transaction's changes. The database refuses
     * this only if both transactions have written the same row. Database clusters that compare the write sets of
     * transactions need the write, too.
     *
     * @throws FencedException if the row has a higher epoch or does not exist
     */
    private void admit(Connection connection, long epoch) throws SQLException {
        if (epoch < 0) {
            throw new FencedException(EpochChecks.negative(epoch, resource));
        }
        FenceDialect dialect = FenceDialect.of(connection);
        if (dialect.skipsEqualUpdates() && epoch < Long.MAX_VALUE) {
            if (update(connection, dialect, epoch + 1, epoch) > 0) {
                update(connection, dialect, epoch, epoch + 1);
                return;
            }
        } else if (update(connection, dialect, epoch, epoch) > 0) {
            return;
        }
        Long highest = select(connection, dialect.selectLocked());
        if (highest == null) {
            throw new FencedException("there is no row for '" + resource + "' in table " + TABLE
                    + "; call prepare() first, or put a deleted one back with the highest epoch that was used");
        }
        if (highest > epoch) {
            RefusedEpoch.note(epoch);
            throw new FencedException(EpochChecks.tooLow(epoch, resource, highest));
        }
        if (highest < epoch) {
            throw new SQLTransactionRollbackException(
                    "the row of '" + resource + "' in table " + TABLE + " changed at the same moment; try again",
                    "40001");
        }
        // The row has this epoch and is locked. The driver does not count rows that stay the same.
    }

    private int update(Connection connection, FenceDialect dialect, long epoch, long atMost) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(dialect.update())) {
            update.setLong(1, epoch);
            update.setString(2, resource);
            update.setLong(3, atMost);
            return update.executeUpdate();
        }
    }

    /**
     * Repeats the check of the epoch in the same transaction. Fails if the database has aborted the transaction,
     * and locks the row again if the application has ended the transaction.
     */
    void confirm(Connection connection, long epoch) throws SQLException {
        FenceDialect dialect = FenceDialect.of(connection);
        if (dialect.selectsLocked()) {
            Long highest = select(connection, dialect.selectLocked());
            if (highest != null && highest == epoch) {
                return;
            }
        }
        admit(connection, epoch);
    }

    /** Returns the highest epoch; null if there is no row. */
    @Nullable
    Long highest(Connection connection) throws SQLException {
        return select(connection, FenceDialect.of(connection).select());
    }

    private @Nullable Long select(Connection connection, String sql) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, resource);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    return null;
                }
                String name = found.getString(1);
                if (!resource.equals(name)) {
                    throw new IllegalStateException("table " + TABLE + " takes the resources '" + resource + "' and '"
                            + name + "' for one, because its column has a collation that does not tell them apart; use"
                            + " one spelling, or give the column a binary collation, as in: "
                            + FenceDialect.of(connection).createTable());
                }
                return found.getLong(2);
            }
        }
    }

    /** Returns whether the table and the row exist. The connection's open transaction can continue in either case. */
    boolean isSeenBy(Connection connection) throws SQLException {
        if (!FenceDialect.of(connection).abortsOnError()) {
            return canBeRead(connection);
        }
        Savepoint before = connection.setSavepoint();
        boolean seen = canBeRead(connection);
        if (!seen) {
            connection.rollback(before);
        }
        connection.releaseSavepoint(before);
        return seen;
    }

    private boolean canBeRead(Connection connection) {
        try {
            return highest(connection) != null;
        } catch (SQLException missing) {
            return false; // if it cannot be created either, that error has the cause
        }
    }

    /** Creates the table and the row if they are missing. The connection must be in auto-commit mode. */
    void create(Connection connection) throws SQLException {
        FenceDialect dialect = FenceDialect.of(connection);
        Long highest;
        try {
            highest = highest(connection);
        } catch (SQLException unreadable) {
            createTable(connection, dialect, unreadable);
            highest = highest(connection);
        }
        if (highest == null) {
            insertFirstEpoch(connection, dialect);
        }
    }

    private void createTable(Connection connection, FenceDialect dialect, SQLException unreadable) throws SQLException {
        try (Statement create = connection.createStatement()) {
            if (dialect == FenceDialect.H2) {
                H2Tables.create(connection, TABLE, dialect::createTable);
            } else {
                create.setQueryTimeout(PREPARE_TIMEOUT_SECONDS);
                create.execute(dialect.createTable());
            }
        } catch (SQLException e) {
            try {
                highest(connection); // another instance may have created it at the same moment
            } catch (SQLException missing) {
                SQLException failure = new SQLException(
                        "cannot read table " + TABLE + " (" + firstLine(unreadable) + ") nor create it ("
                                + firstLine(e) + "); create it with a user who may: " + dialect.createTable()
                                + "; and grant this user SELECT, INSERT and UPDATE on it",
                        e.getSQLState(),
                        e.getErrorCode(),
                        e);
                failure.addSuppressed(unreadable);
                throw failure;
            }
        }
    }

    private void insert(Connection connection, String sql, long value) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setQueryTimeout(PREPARE_TIMEOUT_SECONDS);
            insert.setString(1, resource);
            insert.setLong(2, value);
            insert.executeUpdate();
        }
    }

    private void insertFirstEpoch(Connection connection, FenceDialect dialect) throws SQLException {
        try {
            insert(connection, dialect.insert(), 0);
        } catch (SQLException e) {
            if (highest(connection) == null) { // otherwise another instance has just inserted it
                throw new SQLException(
                        "cannot insert the row of '" + resource + "' into table " + TABLE + " (" + firstLine(e)
                                + "); grant this user SELECT, INSERT and UPDATE on it",
                        e.getSQLState(),
                        e.getErrorCode(),
                        e);
            }
        }
    }

    private static String firstLine(SQLException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
