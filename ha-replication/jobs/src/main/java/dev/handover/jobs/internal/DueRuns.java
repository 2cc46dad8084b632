package dev.handover.jobs.internal;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a {@link Job} and its {@link JobLeadership} need of each of its schedules. Any thread. */
interface DueRuns {
    /** Asks for a check of the runs before its time. */
    void wake();

    /** Returns when the next run is due by this instance's clock; null if that is not known here. */
    @Nullable
    Instant nextDue();

    /** Stores what the next leader must know, after the last run before a transfer. Never fails. */
    CompletableFuture<?> release();
}
