package dev.handover.replication.internal.runs;

/**
 * Why an election moves to another instance, and what that does to its runs. {@link ElectionRuns} applies this table,
 * and {@code docs/rules/jobs.md} shows it to users.
 *
 * <pre>
 * move         runs that it finds  new runs begin              the wait ends with
 * STOP         finish              no                          the runs, or the grace period
 * RELEASE      finish              until those have ended      the last run
 * PREFERENCE   finish              until those have ended      the last run
 * BALANCE      finish              until those have ended      the last run, or an hour
 * RESIGNATION  finish              yes                         a moment without a call
 * TRANSFER     are interrupted     until the interrupt         the notice, if there is no patience
 * REJECTION    are interrupted     no                          (no wait)
 * </pre>
 */
public enum Move {
    /** The instance stops. */
    STOP(Calls.SCHEDULED, Calls.NONE),
    /** Another colour has become live. */
    RELEASE(Calls.SCHEDULED, Calls.SCHEDULED),
    /** Another node ranks higher, because of a priority or a drain. */
    PREFERENCE(Calls.SCHEDULED, Calls.TICKS),
    /** A partition moves to spread the load. */
    BALANCE(Calls.ALL, Calls.TICKS),
    /** The leader cannot do its jobs. */
    RESIGNATION(Calls.ALL, Calls.NONE),
    /** An operator or the application demands it. */
    TRANSFER(Calls.ALL, Calls.NONE),
    /** This version was rolled back, or left by going back. */
    REJECTION(Calls.NONE, Calls.NONE);

    /** Sets of calls, each of which includes the ones before it. */
    public enum Calls {
        NONE,
        /** The runs that a schedule begins. */
        TICKS,
        /** Also the application's own calls of a scheduled method. */
        SCHEDULED,
        /** Also other methods and message listeners, which may be endless, or one of many. */
        ALL,
        /** Also leader tasks, which last as long as the leadership. No move waits for them to end by themselves. */
        WITH_TASKS;

        boolean includes(Calls other) {
            return compareTo(other) >= 0;
        }
    }

    /** The calls in progress for which the move waits. */
    final Calls awaited;

    /** The later calls for which it waits, too. None of them begins once the awaited ones have returned. */
    final Calls later;

    Move(Calls awaited, Calls later) {
        this.awaited = awaited;
        this.later = later;
    }
}
