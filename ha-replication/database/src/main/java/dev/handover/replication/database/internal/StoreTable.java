package dev.handover.replication.database.internal;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one cluster, over one connection. Each method is committed by itself, and blocks. A statement that fails
 * may have taken effect, or may still do so. One thread at a time, except for {@link #abort}.
 */
public interface StoreTable {
    /** The name of the table. */
    String NAME = "handover_store";

    /** Opens connections. A {@code DataSource} of a simulation implements this in place of JDBC. */
    @FunctionalInterface
    interface Source {
        /** Opens a connection. May block without a limit. */
        StoreTable open(String cluster) throws DatabaseException;
    }

    /**
     * The result of a query.
     *
     * @param nowMillis the database's clock
     * @param rows the rows by their names, as they were at one moment
     */
    record Snapshot(long nowMillis, SortedMap<String, Row> rows) {}

    /**
     * A new value of a row.
     *
     * @param baseVersion the version that the row must have; -1 if there must be no row
     * @param baseStamp the stamp that the row must have
     * @param content null marks the row as deleted
     */
    record Write(String name, int baseVersion, long baseStamp, long stamp, byte @Nullable [] content) {}

    /** Returns the host of the database; empty if it is embedded or unknown. Is no statement. */
    String host();

    /** Returns the identity of the database. May take several queries. */
    default DatabaseIdentity identity() throws DatabaseException {
        return DatabaseIdentity.UNKNOWN;
    }

    /** Creates the table unless it exists. */
    void create() throws DatabaseException;

    /** Reads rows linearizably, with their content if they are in {@code withContent}. Refuses a read-only server. */
    Snapshot select(RowSelection rows, RowSelection withContent) throws DatabaseException;

    /** Inserts rows with version 0, and returns their number. If one of them exists, others may be left out, too. */
    int insert(List<Write> writes) throws DatabaseException;

    /** Changes those of the rows that have their base version and stamp, and returns their number. */
    int update(List<Write> writes) throws DatabaseException;

    /** Makes all of these insertions and updates in one transaction, or none. Returns whether it has made them. */
    boolean writeAll(List<Write> writes) throws DatabaseException;

    /** Stores a row as it is, if the table still has {@code base}, which is null for no row. Returns whether it has. */
    boolean put(Row row, @Nullable Row base) throws DatabaseException;

    /** Raises the version of a row and sets its time, if it has this stamp and at least this version. */
    boolean renew(String name, long stamp, int leastVersion) throws DatabaseException;

    /**
     * Returns when a row is as safe as after a change that has succeeded; false if that could not be established. A
     * server can show a change before its standbys have it. Standbys receive commits in order, so this commits another
     * change, which keeps the row's version. A database without standbys has nothing to do.
     */
    default boolean confirm(String name) throws DatabaseException {
        return true;
    }

    /** Removes a row if it has this stamp and at most this version. */
    boolean remove(String name, long stamp, int maxVersion) throws DatabaseException;

    /** Removes the rows with this prefix that were marked as deleted at least this long ago; returns their number. */
    int purge(String prefix, long ageMillis) throws DatabaseException;

    /** Returns whether the connection can still be used after a statement has failed. */
    boolean isUsable();

    /** Breaks the connection, so that a statement in progress fails. Any thread. May block. */
    void abort();

    /** Returns the connection to its source. */
    void close();
}
