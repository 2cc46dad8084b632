package dev.handover.jobs;

import dev.handover.leadership.Leadership;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a run of a scheduled job. A later release may add components.
 *
 * @param due when the run was due, in the zone of its cron expression, or in UTC. All attempts of a run have the same
 *     value, so it identifies the work that an earlier attempt may have done
 * @param attempt 1 for the first attempt; a higher number after a failure or the end of a process
 * @param previous when the last finished run was due; null if that is not known
 * @param leading the leadership, whose epoch is the fencing token. It becomes invalid when the run should end: at a
 *     stop, at the time limit, and when another instance may lead
 */
public record JobRun(ZonedDateTime due, int attempt, @Nullable ZonedDateTime previous, Leadership.Leading leading) {}
