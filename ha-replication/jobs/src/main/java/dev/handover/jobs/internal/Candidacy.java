package dev.handover.jobs.internal;

/** How an instance takes part in the election of a name. One that would not run the jobs must not keep the lead. */
public enum Candidacy {
    /** It may lead. */
    FULL,
    /** It has a low priority, so it leads only while no instance with a scheduler can. */
    LAST_RESORT,
    /** It does not join the election. */
    NONE;

    /**
     * Decides for one name.
     *
     * @param schedulesJobs false if the name has scheduled methods, and this instance schedules none of them
     * @param isNeeded whether the instance has other work under the name, or its replica may be the last one in sync
     */
    public static Candidacy of(boolean schedulesJobs, boolean isNeeded) {
        if (schedulesJobs) {
            return FULL;
        }
        return isNeeded ? LAST_RESORT : NONE;
    }
}
