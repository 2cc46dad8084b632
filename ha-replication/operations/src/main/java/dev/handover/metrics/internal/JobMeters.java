package dev.handover.metrics.internal;

import dev.handover.Registration;
import dev.handover.coordination.Member;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.replication.HaNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The meters of jobs in one registry. A node and the starter can both offer a job; the first one counts. */
public final class JobMeters implements Registration {
    private static final long CHECK_SECONDS = 2;
    private static final Object REGISTERING = new Object();

    private record Figure(String name, @Nullable String unit, String description, ToDoubleFunction<JobStatus> value) {
        double of(Supplier<@Nullable JobStatus> source) {
            JobStatus job = source.get();
            return job == null ? Double.NaN : value.applyAsDouble(job);
        }
    }

    private static final List<Figure> GAUGES = List.of(
            new Figure(
                    "handover.job.last.start",
                    "seconds",
                    "when the last run began, since 1970",
                    job -> seconds(job.last().start())),
            new Figure(
                    "handover.job.last.success",
                    "seconds",
                    "when the last successful run ended, since 1970",
                    job -> seconds(job.last().success())),
            new Figure(
                    "handover.job.last.duration",
                    "seconds",
                    "how long the last run took",
                    job -> seconds(job.last().duration())),
            new Figure(
                    "handover.job.next.due",
                    "seconds",
                    "when the next run is due, since 1970",
                    job -> seconds(job.nextDue())),
            new Figure(
                    "handover.job.overdue",
                    "seconds",
                    "for how long a run has been due without beginning",
                    job -> seconds(job.overdue())),
            new Figure(
                    "handover.job.consecutive.failures",
                    null,
                    "runs that have failed, or were lost or missed, since the last success",
                    JobStatus::consecutiveFailures),
            new Figure(
                    "handover.job.paused",
                    null,
                    "1 while an operator has paused the job",
                    job -> job.paused() == null ? 0 : 1));
    private static final List<Figure> COUNTERS = List.of(
            new Figure(
                    "handover.job.missed",
                    "runs",
                    "runs that this instance has given up; several in a row count as one",
                    JobStatus::missed),
            new Figure(
                    "handover.job.failed",
                    "runs",
                    "runs that have thrown or timed out on this instance",
                    JobStatus::failed));

    private final MeterRegistry registry;
    // Guarded by this:
    private final Map<Tags, List<Meter>> meters = new HashMap<>();
    private boolean closed;

    public JobMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Registers the meters of all jobs in the node's cluster until the result is closed. */
    public static Registration start(HaNode node, MeterRegistry registry) {
        JobMeters meters = new JobMeters(registry);
        JobBoard board = JobBoard.of(node);
        AtomicBoolean hasChanged = new AtomicBoolean(true);
        AtomicReference<List<Member>> members = new AtomicReference<>(List.of());
        Registration changes = board.onChange(() -> hasChanged.set(true));
        Registration timer = node.internals().environment().timers().every(CHECK_SECONDS, TimeUnit.SECONDS, () -> {
            List<Member> now = node.members();
            if (hasChanged.getAndSet(false) || !now.equals(members.get())) {
                members.set(now);
                meters.follow(board);
            }
        });
        return () -> {
            changes.close();
            timer.close();
            meters.close();
        };
    }

    private synchronized void follow(JobBoard board) {
        Set<Tags> gone = new HashSet<>(meters.keySet());
        for (JobStatus job : board.jobs()) {
            String id = job.id();
            if (!job.removed()) {
                gone.remove(add(job.leadership(), job.name(), () -> board.job(id)));
            }
        }
        board.removedGroups().forEach(group -> gone.remove(addRemoved(group)));
        gone.forEach(this::remove);
    }

    /** Adds the meters of a job, unless the registry has them. Returns their tags. */
    public synchronized Tags add(String leadership, String method, Supplier<@Nullable JobStatus> job) {
        Tags tags = Tags.of("leadership", leadership, "method", method);
        synchronized (REGISTERING) {
            if (closed || meters.containsKey(tags)) {
                return tags;
            }
            List<Meter> added = new ArrayList<>();
            meters.put(tags, added);
            if (registry.find("handover.job.overdue").tags(tags).meter() == null) {
                GAUGES.forEach(figure -> added.add(Gauge.builder(figure.name, this, self -> figure.of(job))
                        .baseUnit(figure.unit)
                        .description(figure.description)
                        .tags(tags)
                        .register(registry)));
                COUNTERS.forEach(figure -> added.add(FunctionCounter.builder(figure.name, this, self -> figure.of(job))
                        .baseUnit(figure.unit)
                        .description(figure.description)
                        .tags(tags)
                        .register(registry)));
            }
        }
        return tags;
    }

    /** Marks an election as removed. Returns its tags. */
    public synchronized Tags addRemoved(String group) {
        Tags tags = Tags.of("group", group);
        if (!closed && !meters.containsKey(tags)) {
            meters.put(
                    tags,
                    List.of(Gauge.builder("handover.job.removed", () -> 1)
                            .description("1 for an election that has no leader because its jobs were removed")
                            .tags(tags)
                            .register(registry)));
        }
        return tags;
    }

    private void remove(Tags tags) {
        Objects.requireNonNull(meters.remove(tags)).forEach(registry::remove);
    }

    private static double seconds(@Nullable Instant time) {
        return time == null ? Double.NaN : time.toEpochMilli() / 1e3;
    }

    private static double seconds(@Nullable Duration time) {
        return time == null ? Double.NaN : time.getSeconds() + time.getNano() / 1e9;
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(meters.keySet()).forEach(this::remove);
    }
}
