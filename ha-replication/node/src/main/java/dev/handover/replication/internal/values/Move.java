package dev.handover.replication.internal.values;

/** Why an election moves to another instance, and which calls that waits for. {@link ElectionRuns} applies it. */
public enum Move {
    STOP(Calls.ALL),
    TRANSFER(Calls.ALL),
    PREFERENCE(Calls.RARE_TICKS),
    RELEASE(Calls.SCHEDULED),
    REJECTION(Calls.NONE);

    /** Sets of calls, each of which includes the ones before it. */
    public enum Calls {
        NONE,
        /** The runs that a schedule begins, unless it is frequent. */
        RARE_TICKS,
        /** The runs that a schedule begins. */
        TICKS,
        /** Also the application's own calls of a scheduled method. */
        SCHEDULED,
        /** Also other methods and message listeners, which may be endless, or one of many. */
        ALL;

        boolean includes(Calls other) {
            return compareTo(other) >= 0;
        }
    }

    /** The calls in progress for which the move waits. */
    final Calls awaited;

    Move(Calls awaited) {
        this.awaited = awaited;
    }
}
