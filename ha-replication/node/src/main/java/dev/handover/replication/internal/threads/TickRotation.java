package dev.handover.replication.internal.threads;

/**
 * Chooses which members of a changing list are next. Short lists are visited completely. Of a long list, a part is
 * visited each time, so that each member is visited within {@link #ROUNDS} times. The order is from the end to the
 * beginning, so a visited member can be replaced by the last one of the list, which was visited before. Not
 * thread-safe.
 */
final class TickRotation {
    /** Lists up to this length are visited completely. */
    static final int AT_ONCE = 8;

    /** Number of times within which each member is visited. */
    static final int ROUNDS = 4;

    private int below;

    /** Returns how many members are to be visited this time. */
    int count(int size) {
        return Math.min(size, Math.max(AT_ONCE, (size + ROUNDS - 1) / ROUNDS));
    }

    /** Returns the position of the next member in a list of this size, which must not be empty. */
    int next(int size) {
        if (below <= 0 || below > size) {
            below = size;
        }
        return --below;
    }
}
