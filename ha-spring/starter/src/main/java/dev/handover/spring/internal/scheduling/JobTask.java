package dev.handover.spring.internal.scheduling;

import dev.handover.Registration;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.CatchUpRuns;
import dev.handover.jobs.internal.DueRuns;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobTimer;
import dev.handover.jobs.internal.RunRecord;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.ScheduledRuns;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.methods.CatchUpRule;
import dev.handover.spring.internal.methods.JobMethod;
import dev.handover.spring.internal.methods.JobMethods;
import dev.handover.spring.internal.methods.LeaderOnlyInterceptor;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.ScheduledCall;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.DelayedTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;

/** One {@code @Scheduled} of a {@code @LeaderOnly} method. It has a {@link JobTimer} for each leadership. */
final class JobTask extends CompletableFuture<@Nullable Void> implements ScheduledFuture<@Nullable Void> {
    /** Time between two looks at a leadership that is not a group's. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * What the annotations say.
     *
     * @param key names the schedule in the store
     * @param schedule null for a task that runs only once
     * @param qualifier names the scheduler; empty for the usual one
     */
    record Definition(
            JobMethod method,
            String key,
            @Nullable Schedule schedule,
            @Nullable CatchUpRule catchUp,
            String qualifier) {}

    private final Definition definition;
    private final Task task;
    private final BeanFactory beans;
    private final List<DueRuns> runs = new CopyOnWriteArrayList<>();
    private volatile long startNanos;

    JobTask(Definition definition, Task task, BeanFactory beans) {
        this.definition = definition;
        this.task = task;
        this.beans = beans;
    }

    /** Returns false if the method runs on every instance, by Spring's own schedule. */
    boolean start(TaskScheduler scheduler) {
        if (definition.catchUp == null && sources().runsEverywhere()) {
            return false;
        }
        startNanos = Environment.SYSTEM.nanoTime();
        JobTimer.Alarms alarms = new SchedulerAlarms(scheduler, definition.qualifier, task.toString());
        Duration delay = task instanceof DelayedTask once ? once.getInitialDelayDuration() : Duration.ZERO;
        if (definition.schedule == null && task instanceof IntervalTask endless) {
            delay = endless.getInitialDelayDuration();
        }
        own(alarms.after(TimeUnit.NANOSECONDS.convert(delay), () -> prepare(alarms)));
        return true;
    }

    private LeadershipSources sources() {
        return beans.getBean(LeadershipSources.class);
    }

    private void own(Registration part) {
        whenComplete((nothing, cancellation) -> part.close());
    }

    /** Looks up the leaderships and the store, on the scheduler's thread, when all beans exist. */
    private void prepare(JobTimer.Alarms alarms) {
        Map<LeadershipSources.Named, Runnable> starts = new LinkedHashMap<>();
        try {
            if (JobRecords.isRehearsal(beans)) {
                return; // a rehearsal never leads
            }
            for (LeadershipSources.Named leadership : sources().all(definition.method.rule())) {
                starts.put(leadership, prepare(leadership, alarms));
            }
        } catch (RuntimeException e) {
            own(alarms.after(RETRY_NANOS, () -> prepare(alarms)));
            throw e;
        }
        starts.forEach((leadership, start) -> leadership.joined().thenRun(() -> own(alarms.after(0, start))));
    }

    private Runnable prepare(LeadershipSources.Named leadership, JobTimer.Alarms alarms) {
        Schedule schedule = definition.schedule;
        if (schedule == null) {
            return () -> new ScheduledCall(definition.method, leadership, null, null, false).make(task.getRunnable());
        }
        Job job = definition.method.job(leadership);
        beans.getBean(InstanceColour.class).declareJob(job.name());
        LeaderOnlyInterceptor.Counts counts = beans.getBean(LeaderOnlyInterceptor.Counts.class);
        DueRuns due = runs(job, schedule, leadership, counts);
        boolean reportsChanges = sources().reportChanges(leadership);
        JobMethods methods = beans.getBean(JobMethods.class);
        return () -> {
            runs.add(due);
            own(JobTimer.start(
                    job,
                    due,
                    reportsChanges ? alarms : (nanos, check) -> alarms.after(Math.min(nanos, POLL_NANOS), check)));
            own(methods.show(job));
            counts.measure(job);
        };
    }

    private DueRuns runs(
            Job job, Schedule schedule, LeadershipSources.Named leadership, LeaderOnlyInterceptor.Counts counts) {
        CatchUpRule rule = definition.catchUp;
        DueRuns.Work work = tick -> new ScheduledCall(
                        definition.method,
                        leadership,
                        tick,
                        rule == null ? null : rule.run(tick),
                        schedule.isFrequent())
                .make(task.getRunnable());
        boolean isShared = !sources().runsEverywhere();
        if (rule != null && isShared) {
            Method method = definition.method.method();
            String name =
                    RunRecord.name(leadership.name(), method.getDeclaringClass().getName() + "." + method.getName());
            return new CatchUpRuns(
                    job, name, rule.schedule(), rule.window(), JobRecords.in(beans), Clock.systemUTC(), work);
        }
        RecordStore records = isShared && schedule.hasRecord() ? JobRecords.ifAvailable(beans, job) : null;
        Runnable skipped = () -> counts.count(leadership.name(), job.name(), false);
        return new ScheduledRuns(job, schedule, records, definition.key, startNanos, work, skipped);
    }

    /** Returns the time to the next run, which the actuator's {@code scheduledtasks} shows. */
    @Override
    public long getDelay(TimeUnit unit) {
        return runs.stream()
                .map(DueRuns::nextDue)
                .filter(Objects::nonNull)
                .mapToLong(due -> unit.convert(Duration.between(Instant.now(), due)))
                .min()
                .orElse(0);
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
}
