package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.internal.verdict.JobProblems;
import dev.handover.ops.internal.verdict.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** The tables {@code jobs} and {@code runs}, and the failed runs of the timeline. */
public final class JobRows {
    private JobRows() {}

    /** Returns the jobs that need attention first. Removed jobs are left out. */
    public static List<Row> of(List<JobStatus> jobs, Function<NodeId, String> hosts) {
        return of(jobs, hosts, job -> true, Set.of());
    }

    /**
     * Does the same for the page of a node.
     *
     * @param isCurrent whether the figures of a job are from its leader
     * @param stopped the groups in which no leader can begin a run
     */
    public static List<Row> of(
            List<JobStatus> jobs, Function<NodeId, String> hosts, Predicate<JobStatus> isCurrent, Set<String> stopped) {
        Function<String, String> host = name -> Words.node(name).map(hosts).orElse(name);
        List<Row> rows = new ArrayList<>();
        jobs.stream()
                .filter(job -> !job.removed())
                .sorted(Comparator.comparing(JobProblems::level).reversed())
                .forEach(job -> {
                    String name = JobProblems.name(job, jobs);
                    rows.add(job(job, stopped.contains(job.leadership()))
                            .with("name", name)
                            .with("old", !isCurrent.test(job))
                            .with("host", job.instance() == null ? null : host.apply(job.instance())));
                    job.runs().forEach(run -> rows.add(run(job, run).with("host", host.apply(run.instance()))));
                    failures(job, name, host, rows);
                });
        return rows;
    }

    private static Row job(JobStatus job, boolean lacksLeader) {
        boolean isStopped =
                lacksLeader && job.paused() == null && job.hangsOn() == null && !(job.leads() && job.running());
        Row row = new Row("jobs")
                .with("id", job.id())
                .with("schedule", job.schedule())
                .with("level", isStopped ? OpsLevel.BAD : JobProblems.level(job))
                .with("state", isStopped ? "stopped" : JobProblems.state(job))
                .with("runningSince", isStopped ? null : job.runningSince())
                .with("next", job.paused() == null && !isStopped ? job.nextDue() : null);
        if (job.paused() != null) {
            row.with("pausedBy", job.paused().user())
                    .with("pausedAt", job.paused().time());
        }
        JobProblems.lastFailure(job)
                .ifPresent(run -> row.with("error", JobProblems.error(run)).with("errorAt", run.start()));
        return row;
    }

    private static Row run(JobStatus job, RunResult run) {
        return new Row("runs")
                .with("job", job.id())
                .with("at", run.start())
                .with("outcome", run.outcome())
                .with("failed", run.outcome().isFailure())
                .with("millis", run.duration())
                .with("version", run.version())
                .with("error", run.error());
    }

    /** Adds the newest of each series of failed runs. */
    private static void failures(JobStatus job, String name, Function<String, String> host, List<Row> rows) {
        boolean inSeries = false;
        for (RunResult run : job.runs()) {
            if (run.outcome().isFailure() && !inSeries) {
                rows.add(Changes.change(
                        run.start(),
                        "bad",
                        "job",
                        name + " failed on " + host.apply(run.instance()) + ": " + JobProblems.error(run)));
            }
            inSeries = run.outcome().isFailure();
        }
    }
}
