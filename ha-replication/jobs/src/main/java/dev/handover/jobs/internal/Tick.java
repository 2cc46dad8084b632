package dev.handover.jobs.internal;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** One call of a job by its schedule. */
public final class Tick {
    private final JobPlan plan;
    private final Instant due;
    private final int attempt;
    private final @Nullable Instant previous;
    private volatile Job.@Nullable Refusal refusal;
    private volatile boolean admitted;
    private volatile RunResult.@Nullable Outcome outcome;
    private volatile boolean hasReturned;
    private volatile Runnable onAdmission = () -> {};

    Tick(JobPlan plan, Instant due, int attempt, @Nullable Instant previous) {
        this.plan = plan;
        this.due = due;
        this.attempt = attempt;
        this.previous = previous;
    }

    public Instant due() {
        return due;
    }

    public int attempt() {
        return attempt;
    }

    /** Returns when the last finished run was due; null if that is not known. */
    public @Nullable Instant previous() {
        return previous;
    }

    /** Returns whether its work stays undone for long if it does not run to its end. */
    public boolean canBeLost() {
        return plan.catchUp() == null && !plan.isFrequent();
    }

    void whenAdmitted(Runnable action) {
        onAdmission = action;
    }

    void answer(Job.Admission admission) {
        if (admission instanceof Job.Refusal refused) {
            refusal = refused;
        } else {
            outcome = null; // an advice may call the method again
            admitted = true;
            onAdmission.run();
        }
    }

    void end(RunResult.Outcome how) {
        outcome = how;
    }

    /** Notes that the scheduler's call has returned. The work may go on, or begin, on another thread. */
    void returned() {
        hasReturned = true;
    }

    boolean hasReturned() {
        return hasReturned;
    }

    boolean isAnswered() {
        return admitted || refusal != null;
    }

    boolean isAtWork() {
        return admitted && outcome == null;
    }

    /** Returns null unless the method has begun and ended. */
    RunResult.@Nullable Outcome outcome() {
        return outcome;
    }

    /** Returns why the method has not begun; null if it has, or if another thread has yet to ask. */
    Job.@Nullable Refusal refusal() {
        return admitted ? null : refusal;
    }
}
