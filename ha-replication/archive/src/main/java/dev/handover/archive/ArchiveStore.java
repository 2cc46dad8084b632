package dev.handover.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A place for the objects of an archive, such as a directory or a bucket. Objects never change: each is stored once
 * under its own name, read, and deleted.
 *
 * <p>Names consist of letters, digits, {@code - _ .} and {@code /}, and have at most 300 characters. Methods are called
 * by several threads, and may block. Operations that can take long should have a time-out. A thread is interrupted if
 * it makes no progress for a minute, ten minutes after it has read all of an object's content, and when the node is
 * closed. After that, nothing waits for the thread. Every {@link IOException} is regarded as temporary, and the
 * operation is tried again later.
 *
 * <p>{@code dev.handover.testkit.ArchiveStoreCheck} tests an implementation.
 */
public interface ArchiveStore extends AutoCloseable {
    /**
     * An object in a store.
     *
     * @param name name under which it was stored
     * @param bytes length of its content
     */
    record Item(String name, long bytes) {}

    /**
     * A part of a list of objects.
     *
     * @param items in ascending order of their names, compared by character; may be empty
     * @param more whether objects with greater names may follow, so that the last name of this page should be the
     *     {@code after} of another call. Always false if {@code items} is empty
     */
    record Page(List<Item> items, boolean more) {
        /** Checks that the next page can be found. */
        public Page {
            items = List.copyOf(items);
            if (more && items.isEmpty()) {
                throw new IllegalArgumentException("an empty page says that more objects follow");
            }
        }
    }

    /**
     * Stores everything up to the end of the stream. On return the object is durable. Until then, and if this fails, no
     * other method shows any part of it.
     *
     * @param content is not closed by this method. If reading it fails, nothing may be stored, and its exception is
     *     thrown
     * @return false if an object with that name exists already; it stays as it is. A store that cannot detect this may
     *     replace the object, because the same name always has the same content
     * @throws IOException if the object was not stored, or if it is unknown whether it was
     */
    boolean putIfAbsent(String name, InputStream content) throws IOException;

    /**
     * Opens an object for reading, from its beginning. The stream may end early or fail if the connection is lost; the
     * reader notices both.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such object
     * @throws java.nio.file.AccessDeniedException if this object cannot be read at present although the store works,
     *     for example because it was moved to a cold storage class. Nodes skip the object and continue to archive
     */
    InputStream get(String name) throws IOException;

    /**
     * Lists the objects whose names begin with a prefix. Objects that were stored before the call are included.
     *
     * @param prefix beginning of the names; it may end within a part of a name
     * @param after only objects with greater names are listed; empty for all
     */
    Page list(String prefix, String after) throws IOException;

    /** Deletes an object. If it does not exist, nothing happens. */
    void delete(String name) throws IOException;

    /**
     * Removes unfinished objects that killed processes left behind some days ago. Called about once a day for each
     * group. The default does nothing, which suits a store where no such objects remain.
     */
    default void removeAbandoned() throws IOException {}

    /**
     * Returns where the objects are, as {@link ArchiveStores#open} and {@code ha-admin} take it. Nodes publish it, so
     * it must contain no secret. The default is the name of the class, in parentheses.
     */
    default String location() {
        return "(" + getClass().getName() + ")";
    }

    /** Releases connections. Closing twice has no effect. */
    @Override
    default void close() {}
}
