package dev.handover.jobs.internal;

import java.time.Instant;

/** Decides what becomes of a run that was missed, has failed or was lost. It keeps no state, and reports to its job. */
sealed interface RunPolicy permits AtMostOnce, AtLeastOnce {
    /** How an attempt has ended. */
    enum Ending {
        FINISHED,
        FAILED,
        /** A stop or the end of the leadership may have ended it early. */
        CUT_SHORT
    }

    /** Continues after the last leader has begun a run, and has not recorded its end. */
    Progress lost(Progress progress, ScheduleRecord record, Instant now);

    /** Continues after an attempt. */
    Progress ended(Progress progress, Tick tick, Ending ending, Instant now);

    /** Gives up the runs that may no longer begin. */
    Progress settled(Progress progress, boolean isPaused, Instant now);
}
