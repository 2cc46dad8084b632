package dev.handover.jobs.internal;

import java.util.List;

/**
 * Where the record of a schedule is stored.
 *
 * @param shared where released versions keep a job with a catch-up; empty for other jobs. It lacks the bean, so the
 *     first job that writes there owns it, and other beans of that class use their own names
 */
record RecordName(String own, String shared) {
    /**
     * Returns the names that the record can have. Released versions choose one by the job's settings. So does a new
     * record, which takes the first, and then keeps its name and format through any change of the settings.
     */
    static List<RecordName> all(String leadership, JobPlan plan) {
        // The hash keeps keys apart that differ only in characters which a name cannot have.
        String rest = leadership + ":" + plan.key() + ":"
                + Integer.toHexString(plan.key().hashCode());
        RecordName plain = new RecordName(RecordText.name("schedule:" + rest), "");
        RecordName withCatchUp = new RecordName(
                RecordText.name("job:" + rest), RecordText.name("job:" + leadership + ":" + plan.method()));
        return plan.catchUp() == null ? List.of(plain, withCatchUp) : List.of(withCatchUp, plain);
    }

    boolean hasCatchUp() {
        return !shared.isEmpty();
    }
}
