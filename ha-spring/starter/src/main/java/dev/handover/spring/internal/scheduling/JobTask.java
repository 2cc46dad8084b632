package dev.handover.spring.internal.scheduling;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.internal.Timers;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobEngine;
import dev.handover.jobs.internal.JobPlan;
import dev.handover.jobs.internal.JobRunner;
import dev.handover.jobs.internal.JobTimer;
import dev.handover.jobs.internal.Schedule;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.lifecycle.NodeElections;
import dev.handover.spring.internal.methods.CatchUpRule;
import dev.handover.spring.internal.methods.JobMethod;
import dev.handover.spring.internal.methods.LeaderOnlyInterceptor;
import dev.handover.spring.internal.methods.LeadershipSources;
import dev.handover.spring.internal.methods.ScheduledCall;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.PropertyResolver;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.DelayedTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;

/** One {@code @Scheduled} of a {@code @LeaderOnly} method. It is scheduled once for each leadership. */
final class JobTask extends CompletableFuture<@Nullable Void> implements ScheduledFuture<@Nullable Void> {
    private static final Logger LOG = Loggers.of(JobTask.class);
    /** Time between two looks at a leadership that is not a group's. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * What the annotations say.
     *
     * @param key names the schedule in the store
     * @param schedule makes it for the zone of the scheduler; null for a task that runs only once
     * @param qualifier names the scheduler; empty for the usual one
     */
    record Definition(
            JobMethod method,
            String key,
            @Nullable Function<ZoneId, Schedule> schedule,
            @Nullable CatchUpRule catchUp,
            String qualifier) {}

    private final Definition definition;
    private final Task task;
    private final BeanFactory beans;
    private final List<JobEngine.Scheduled> runs = new CopyOnWriteArrayList<>();
    private volatile long startNanos;
    private volatile ZoneId zone = ZoneId.systemDefault();
    private final BooleanSupplier isStopping;

    JobTask(Definition definition, Task task, BeanFactory beans, BooleanSupplier isStopping) {
        this.isStopping = isStopping;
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
        SchedulerAlarms alarms = new SchedulerAlarms(scheduler, definition.qualifier, task.toString());
        zone = alarms.zone();
        if (definition.schedule == null) {
            LOG.warn(
                    "{} is scheduled once after the start. It runs only if this instance leads at that moment, so a"
                            + " rolling update skips it. Give it a fixedDelay and let it check"
                            + " whether its work is done, or"
                            + " remove @LeaderOnly",
                    definition.method.label());
        }
        Duration delay = task instanceof DelayedTask once ? once.getInitialDelayDuration() : Duration.ZERO;
        if (definition.schedule == null && task instanceof IntervalTask endless) {
            delay = endless.getInitialDelayDuration();
        }
        CompletableFuture<Boolean> onScheduler = new CompletableFuture<>();
        own(() -> onScheduler.cancel(false));
        own(alarms.after(TimeUnit.NANOSECONDS.convert(delay), () -> {
            if (onScheduler.complete(true)) {
                prepare(alarms);
            }
        }));
        if (definition.schedule != null) { // the engine must know the job even if another task never leaves the thread
            Timers.SHARED
                    .completeOnTimeout(onScheduler, false, RETRY_NANOS, TimeUnit.NANOSECONDS)
                    .thenAccept(inTime -> {
                        if (!inTime) {
                            Timers.SHARED.execute(() -> prepare(alarms));
                        }
                    });
        }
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
        starts.forEach((leadership, start) -> leadership.joined().thenRun(start).exceptionally(failure -> {
            LOG.error("{} cannot be scheduled", definition.method.label(), failure);
            return null;
        }));
    }

    private Runnable prepare(LeadershipSources.Named leadership, JobTimer.Alarms alarms) {
        if (definition.schedule == null) {
            return () -> own(alarms.after(
                    0, () -> new ScheduledCall(definition.method, leadership, null, null).make(task.getRunnable())));
        }
        Job job = definition.method.job(leadership);
        beans.getBean(InstanceColour.class).declareJob(job.name());
        leadership
                .engine()
                .defaultVersion(beans.getBean("environment", PropertyResolver.class)
                        .getProperty("spring.application.version", ""));
        LeaderOnlyInterceptor.Counts counts = beans.getBean(LeaderOnlyInterceptor.Counts.class);
        JobPlan plan = plan(definition.schedule.apply(zone));
        CatchUpRule rule = definition.catchUp;
        JobRunner runner = new JobRunner(
                tick -> new ScheduledCall(definition.method, leadership, tick, rule == null ? null : rule.run(tick))
                        .make(task.getRunnable()),
                sources().reportChanges(leadership)
                        ? alarms
                        : (nanos, check) -> alarms.after(Math.min(nanos, POLL_NANOS), check),
                sources().runsEverywhere() ? null : JobRecords.of(beans, job, plan),
                startNanos,
                () -> counts.count(leadership.name(), job.name(), false));

        NodeElections elections = beans.getBeanProvider(NodeElections.class).getIfAvailable();
        return () -> {
            if (isDone()) {
                return;
            }
            if (elections != null) {
                elections.joinForSchedule(leadership.name()); // a refresh can switch a schedule on
            }
            JobEngine.Scheduled scheduled = leadership.engine().schedule(job, plan, runner);
            runs.add(scheduled);
            own(() -> end(scheduled));

            counts.measure(job, leadership.engine().board());
        };
    }

    private JobPlan plan(Schedule schedule) {
        Method method = definition.method.method();
        return new JobPlan(
                definition.key,
                method.getDeclaringClass().getName() + "." + method.getName(),
                schedule,
                definition.catchUp == null || sources().runsEverywhere() ? null : definition.catchUp.window());
    }

    private void end(JobEngine.Scheduled scheduled) {
        if (isStopping.getAsBoolean()) {
            scheduled.end(JobEngine.End.STOPPED);
        } else if (ScopedProxyUtils.isScopedTarget(definition.key)) {
            LOG.warn(
                    "{} is not scheduled on this instance until its bean is used again, because its scope was refreshed"
                            + " or has ended. Move the job to a singleton that calls the scoped bean",
                    definition.method.label());
            scheduled.end(JobEngine.End.SUSPENDED);
        } else {
            scheduled.end(JobEngine.End.CANCELLED);
        }
    }

    /** Returns the time to the next run, which the actuator's {@code scheduledtasks} shows. */
    @Override
    public long getDelay(TimeUnit unit) {
        return runs.stream()
                .map(JobEngine.Scheduled::nextDue)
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
