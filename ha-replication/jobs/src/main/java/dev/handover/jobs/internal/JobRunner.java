package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What an application gives to one schedule.
 *
 * @param work calls the job's method, which asks {@link Job#admit} with the tick
 * @param records null if the application has no store
 * @param startNanos when this instance has begun to schedule the job
 * @param skipped called for each tick that this instance leaves to another leader
 */
public record JobRunner(
        Consumer<Tick> work,
        JobTimer.Alarms alarms,
        @Nullable RecordStore records,
        long startNanos,
        Runnable skipped) {}
