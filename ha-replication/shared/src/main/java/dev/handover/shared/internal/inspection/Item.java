package dev.handover.shared.internal.inspection;

import java.util.List;

/** A map, an entry, a counter or a lock. Times are those of the log, in milliseconds since 1970. */
public sealed interface Item {
    /** Returns the name, or the key of an entry. */
    String name();

    /** A map with its number of entries, and their estimated memory. */
    record MapSize(String name, int entries, long bytes) implements Item {}

    /**
     * An entry of a map.
     *
     * @param dueMillis end of its time to live; {@link Long#MAX_VALUE} if it has none
     * @param bytes size of the whole value
     * @param part the requested part of the value, which must not be changed
     */
    record Entry(String name, long version, long dueMillis, int bytes, byte[] part) implements Item {}

    /** A counter that is not 0. */
    record Counter(String name, long value) implements Item {}

    /**
     * A lock that is held.
     *
     * @param waiting number of requests that wait
     * @param next nodes of the first {@link #MAX_NEXT} of these requests, in the order in which they get the lock
     */
    record Lock(String name, String owner, long sinceMillis, long token, int waiting, List<String> next)
            implements Item {
        /** Maximum number of waiting requests whose nodes are named. */
        public static final int MAX_NEXT = 20;
    }
}
