package dev.handover.archive.internal.database;

import dev.handover.archive.ArchiveStore.Item;
import dev.handover.replication.database.internal.DatabaseException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The archive's rows of one cluster, over one connection. Each method is one statement that is committed by itself, and
 * blocks. A statement that fails may have taken effect, or may still do so. One thread at a time, except for {@link
 * #abort}.
 */
public interface ArchiveTable {
    /** The name of the table. */
    String NAME = "handover_archive";

    /** Opens connections. A {@code DataSource} of a simulation implements this in place of JDBC. */
    @FunctionalInterface
    interface Source {
        /** Opens a connection. May block without a limit. */
        ArchiveTable openArchive(String cluster) throws DatabaseException;
    }

    /**
     * A row: an object, or a part of one.
     *
     * @param upload a random number that all parts of a large object have; 0 for an object with one part
     * @param part 0 for the first part, which has the object's name when the object is complete
     * @param bytes length of the whole object in its first part; 0 in other parts, and while it is not complete
     */
    record Part(String name, long upload, int part, long bytes, byte[] content) {}

    /**
     * The rows of a large object that is not complete, or no longer.
     *
     * @param hasFirstPart whether it can still be completed
     * @param lastPart the highest number of its parts
     */
    record Leftover(long upload, boolean hasFirstPart, int lastPart) {}

    /** Creates the table unless it exists. */
    void create() throws DatabaseException;

    /** Inserts a row. Returns false if there is one with this name, or if another statement was in the way. */
    boolean insert(Part part) throws DatabaseException;

    /**
     * Stores rows with one commit. A row that an earlier attempt has stored is {@linkplain #confirm confirmed}.
     *
     * @param parts with different names. A name always has the same content
     */
    void store(Collection<Part> parts) throws DatabaseException;

    /** Returns a row; null if there is none. */
    @Nullable
    Part select(String name) throws DatabaseException;

    /**
     * Returns the first names in a range, in ascending order, with the lengths of their objects.
     *
     * @param from the least name
     * @param before a name after all that are returned
     */
    List<Item> list(String from, String before, int limit) throws DatabaseException;

    /** Returns the first rows in a range, as {@link #list} returns their names. */
    List<Part> selectAll(String from, String before, int limit) throws DatabaseException;

    /**
     * Renames a row and sets its length, if this number of rows have names that continue its name. Returns false if it
     * has not done that, also because the new name exists.
     */
    boolean publish(String name, int laterParts, String newName, long bytes) throws DatabaseException;

    /**
     * Returns when a row is as safe as after a change that has succeeded; false if there is no such row. See {@link
     * dev.handover.replication.database.internal.StoreTable#confirm}.
     */
    default boolean confirm(String name) throws DatabaseException {
        return true;
    }

    /** Deletes a row if it belongs to this upload. Returns whether it has. */
    boolean delete(String name, long upload) throws DatabaseException;

    /** Deletes the rows from the first name to the last one. */
    void deleteAll(String first, String last) throws DatabaseException;

    /** Returns the uploads that have no name below {@code before}, and to which no row was added for this time. */
    List<Leftover> leftovers(String before, long ageMillis) throws DatabaseException;

    /** Returns whether the server is working on a statement that came on another connection of the same source. */
    boolean runsEarlierStatement() throws DatabaseException;

    /** Returns whether the connection can still be used. */
    boolean isUsable();

    /** Breaks the connection, so that a statement in progress fails. Any thread. May block. */
    void abort();

    /** Returns the connection to its source. */
    void close();
}
