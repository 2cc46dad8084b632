package dev.handover.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Makes up for the runs of a scheduled {@link LeaderOnly} method that were missed or interrupted:
 *
 * <pre>{@code
 * @LeaderOnly("orders")
 * @CatchUp("6h") // how late a run may begin
 * @Scheduled(cron = "0 0 2 * * *", zone = "Europe/Berlin")
 * public void bill(ScheduledRun run) { ... }
 * }</pre>
 *
 * <p>The runs are recorded in the configuration store. The leader makes up for the latest run that was missed, and for
 * a run that was interrupted. Each run is therefore carried out at least once, and the method must skip what an earlier
 * attempt has done. A parameter of type {@link ScheduledRun} identifies the run. A failed run is tried again, up to ten
 * attempts in all, after a pause that starts at 10 s and grows to 10 min.
 *
 * <p>The method must be {@code void}, with exactly one {@code @Scheduled(cron = ..., zone = ...)}. A run at fixed hours
 * is due once on each day, even when daylight-saving time begins or ends.
 *
 * <p>If daylight-saving time skips the hour of a run, it begins right after the change. Runs that were due before the
 * first start, or before a change of the schedule, are not made up for. An attempt that ended with its process counts
 * as one of the ten, and only the first is repeated without a pause. After the last attempt, or when the run is too
 * late, an error is logged and the schedule continues.
 *
 * <p>A run is finished when the method returns and the leadership in which it began is still valid. Otherwise the run
 * begins again, so the method may return early when its leadership has ended. Each bean has its own record, and
 * a renamed bean or method begins a new one. No run begins while the configuration store does not answer.
 *
 * <p>At a stop, a run also counts as finished if it was not interrupted and {@code isValid()} never gave it false.
 *
 * <p>The method must not be {@code @Async}. It runs on the scheduler's thread, like any cron job, and never overlaps
 * itself. Its failures go to the log and to the observation {@code tasks.scheduled.execution}, not to the scheduler's
 * {@code ErrorHandler}.
 */
@Documented
@Reflective // for native images, as LeaderOnly
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface CatchUp {
    /** How late a run may begin, such as {@code 6h}. Placeholders are replaced. */
    String value();
}
