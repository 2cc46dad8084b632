package dev.handover.jobs.internal;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.replication.internal.runs.JobPort;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The jobs of one node: its engine, and the threads for jobs in plain Java. Any thread. */
public final class NodeJobs implements JobPort.Attachment {
    private static final Logger LOG = Loggers.of(NodeJobs.class);
    private static final int MAX_THREADS = 10;
    /** Operators and blue-green do not wait long for a transfer. */
    private static final Duration LONGEST_NOTICE = Duration.ofSeconds(5);

    private final HaNode node;
    private final JobPort port;
    private final Environment environment;
    private final JobEngine engine;

    private final ExecutorService threads;
    private final Map<GroupId, Named> named = new TreeMap<>(); // guarded by this

    /** A name that has or had a job. */
    private static final class Named {
        final JobLeadership leadership;
        JobEngine.@Nullable Scheduled schedule;

        @Nullable
        CompletableFuture<?> stopped;

        Named(JobLeadership leadership) {
            this.leadership = leadership;
        }
    }

    private NodeJobs(HaNode node, JobPort port) {
        this.node = node;
        this.port = port;
        environment = node.internals().environment();
        engine = port.isClosed() ? new JobEngine(environment) : startEngine();

        threads = environment.newPool("handover-" + node.id() + "-jobs", MAX_THREADS, Duration.ofSeconds(5));
    }

    public static NodeJobs of(HaNode node) {
        JobPort port = node.internals().jobs();
        return (NodeJobs) port.attach(() -> new NodeJobs(node, port));
    }

    private JobEngine startEngine() {
        try {
            return JobEngine.start(environment, new NodeFleet(node, port), node.records());
        } catch (UnsupportedOperationException e) {
            LOG.debug("{} has no list of jobs, because its store has no records", node.id(), e);
            return new JobEngine(environment);
        }
    }

    public JobEngine engine() {
        return engine;
    }

    /** Joins the election that has the plan's key as its name, and schedules the task. */
    public Registration schedule(JobPlan plan, @Nullable Duration timeLimit, TaskCall.Task task) {
        RecordStore records = node.records();
        GroupLeadership source = node.leadership(plan.key());
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        synchronized (this) {
            Named name = name(source);
            if (port.isClosed() || name.stopped != null) {
                throw new ReplicaClosedException(
                        "job " + plan.key() + " cannot be added, because node " + node.id() + " is closing");
            } else if (name.schedule != null) {
                throw new IllegalStateException("node " + node.id() + " already has a job '" + plan.key()
                        + "'; close its registration first, or choose another name");
            }
            GroupId group = source.internals().log().group();
            ColourClaims colours = node.internals().colours();
            colours.declareJob(group);
            Job job = new Job(plan.key(), name.leadership, true, timeLimit);
            JobRunner runner = new JobRunner(
                    tick -> new TaskCall(job, tick, (nanos, failed) -> colours.recordRun(group, nanos, failed))
                            .make(task, loader),
                    (nanos, check) -> after(nanos, job, check),
                    records,
                    environment.nanoTime(),
                    () -> {});
            JobEngine.Scheduled schedule = engine.schedule(job, plan, runner);
            name.schedule = schedule;
            return () -> cancel(name, schedule);
        }
    }

    private Named name(GroupLeadership source) {
        GroupId group = source.internals().log().group();
        Named known = named.get(group);
        if (known != null
                && known.leadership.source() instanceof GroupLeadership same
                && same.internals().log().equals(source.internals().log())) {
            return known;
        }
        Named name = new Named(JobLeadership.of(group.value(), source, node));
        engine.add(name.leadership);
        source.internals().log().onStatus(status -> name.leadership.changed()); // ends with the log
        named.put(group, name);
        return name;
    }

    private synchronized void cancel(Named name, JobEngine.Scheduled schedule) {
        schedule.end(JobEngine.End.CANCELLED);
        if (name.schedule == schedule) {
            name.schedule = null;
        }
    }

    private Registration after(long nanos, Job job, Runnable check) {
        CompletableFuture<Boolean> alarm = new CompletableFuture<>();
        alarm.thenRunAsync(
                () -> {
                    try {
                        check.run();
                    } catch (RuntimeException | Error e) {
                        LOG.error(
                                "{}: a run has failed",
                                job.name(),
                                e instanceof CompletionException ? e.getCause() : e);
                    }
                },
                threads);
        environment.timers().completeOnTimeout(alarm, true, nanos, TimeUnit.NANOSECONDS);
        return () -> alarm.cancel(false);
    }

    @Override
    public <T> CompletableFuture<T> afterRuns(GroupId group, Supplier<CompletableFuture<T>> transfer) {
        Resignation election = engine.electionOf(group.value());
        Duration notice = Collections.min(List.of(port.drainTimeout(), LONGEST_NOTICE));
        return election == null ? transfer.get() : election.afterRuns(notice, transfer);
    }

    @Override
    public synchronized CompletableFuture<?> stop(GroupId group) {
        Named name = named.get(group);
        if (name == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (name.stopped == null) {
            endSchedule(name);
            Duration limit = Collections.max(List.of(port.drainTimeout(), name.leadership.patience()));
            name.stopped = name.leadership.suspend(port.grace(), new CompletableFuture<>(), limit);
        }
        return name.stopped;
    }

    private static void endSchedule(Named name) {
        if (name.schedule != null) {
            name.schedule.end(JobEngine.End.STOPPED);
        }
    }

    @Override
    public CompletableFuture<?> leave() {
        return environment
                .timers()
                .completeOnTimeout(engine.leave(), null, ScheduleStore.USUAL_WAIT.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public synchronized void close() {
        named.values().forEach(NodeJobs::endSchedule);
        engine.close();
        threads.shutdown();
    }
}
