package dev.handover.jobs.internal;

/**
 * Where the record of a schedule is stored.
 *
 * @param shared where released versions keep a job with a catch-up; empty for other jobs. It lacks the bean, so the
 *     first job that writes there owns it, and other beans of that class use their own names
 */
record RecordName(String own, String shared) {
    static RecordName of(String leadership, JobPlan plan) {
        // The hash keeps keys apart that differ only in characters which a name cannot have.
        String rest = leadership + ":" + plan.key() + ":"
                + Integer.toHexString(plan.key().hashCode());
        return plan.catchUp() == null
                ? new RecordName(RecordText.name("schedule:" + rest), "")
                : new RecordName(
                        RecordText.name("job:" + rest), RecordText.name("job:" + leadership + ":" + plan.method()));
    }

    boolean hasCatchUp() {
        return !shared.isEmpty();
    }
}
