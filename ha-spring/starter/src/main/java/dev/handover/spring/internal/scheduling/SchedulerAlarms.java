package dev.handover.spring.internal.scheduling;

import dev.handover.Registration;
import dev.handover.jobs.internal.JobTimer;
import dev.handover.logging.internal.Loggers;
import java.time.ZoneId;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Runs the checks of a job on the scheduler that its annotation names.
 *
 * @param label names the job in the scheduler's messages
 */
record SchedulerAlarms(TaskScheduler scheduler, String qualifier, String label) implements JobTimer.Alarms {
    private static final Logger LOG = Loggers.of(SchedulerAlarms.class);

    /** Uses a trigger, so that the scheduler applies its own clock and the error handler of repeating tasks. */
    @Override
    public Registration after(long nanos, Runnable task) {
        Future<?> future;
        try {
            future = scheduler.schedule(
                    new Check(task, this),
                    context -> context.lastScheduledExecution() == null
                            ? context.getClock().instant().plusNanos(nanos)
                            : null);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} ends, because its scheduler is shut down", label, e);
            return () -> {};
        }
        return future == null ? () -> {} : () -> future.cancel(false);
    }

    /** Returns the zone in which the scheduler reads cron expressions. Spring's router shows it only to triggers. */
    ZoneId zone() {
        AtomicReference<ZoneId> zone =
                new AtomicReference<>(scheduler.getClock().getZone());
        scheduler.schedule(new Check(() -> {}, this), context -> {
            zone.set(context.getClock().getZone());
            return null;
        });
        return Objects.requireNonNull(zone.get());
    }

    private record Check(Runnable task, SchedulerAlarms alarms) implements SchedulingAwareRunnable {
        @Override
        public void run() {
            task.run();
        }

        @Override
        public String getQualifier() {
            return alarms.qualifier;
        }

        @Override
        public String toString() {
            return alarms.label;
        }
    }
}
