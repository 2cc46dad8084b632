package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.LastRun;
import dev.handover.jobs.internal.RunResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jobs as their leaders report them. The stored record of a frequent job can be ten minutes old. */
public final class JobReports {
    private static final String JOBS = "led jobs";
    private static final String RUNS = "led runs";

    private record Report(NodeId leader, Row job, List<Row> runs) {}

    private final Map<String, Report> reports = new HashMap<>();

    /** Reads the reports of the other nodes. */
    public JobReports(Map<NodeId, List<Row>> peers) {
        peers.forEach((peer, rows) -> {
            List<Row> runs = new ArrayList<>();
            for (Row row : rows) {
                if (row.table().equals(RUNS)) {
                    runs.add(row);
                } else if (row.table().equals(JOBS)) {
                    reports.put(row.text("id"), new Report(peer, row, List.copyOf(runs)));
                    runs.clear();
                }
            }
        });
    }

    /** Returns the jobs that this node leads. Each follows its runs, because the end of a long answer is dropped. */
    public static List<Row> encode(List<JobStatus> jobs) {
        List<Row> rows = new ArrayList<>();
        for (JobStatus job : jobs.stream().filter(JobStatus::leads).toList()) {
            job.runs()
                    .forEach(run -> rows.add(new Row(RUNS)
                            .with("at", run.start())
                            .with("instance", run.instance())
                            .with("version", run.version())
                            .with("millis", run.duration())
                            .with("outcome", run.outcome())
                            .with("error", run.error())));
            rows.add(new Row(JOBS)
                    .with("id", job.id())
                    .with("runningSince", job.runningSince())
                    .with("next", job.nextDue())
                    .with("overdue", job.overdue())
                    .with("failures", job.consecutiveFailures())
                    .with("start", job.last().start())
                    .with("success", job.last().success())
                    .with("millis", job.last().duration()));
        }
        return rows;
    }

    /** Returns whether the job's figures are those of its leader, and not those of the store. */
    public boolean isCurrent(JobStatus job) {
        return job.leads() || reports.containsKey(job.id());
    }

    /** Returns the job with the figures of its leader, if that has reported them. */
    public JobStatus update(JobStatus job, Instant now) {
        Report report = reports.get(job.id());
        if (report == null || job.leads()) {
            return job;
        }
        Row row = report.job();
        Instant next = time(row, "next");
        boolean hasPassedSince = next != null && next.isBefore(now) && row.number("overdue") == 0;
        return new JobStatus(
                job.id(),
                job.leadership(),
                job.name(),
                job.schedule(),
                report.leader().value(),
                false,
                row.has("runningSince") || job.hangsOn() != null,
                job.hangsOn() != null ? job.runningSince() : time(row, "runningSince"),
                job.hangsOn(),
                hasPassedSince ? now : next, // the age of the report is no delay of the job
                Duration.ofMillis(row.number("overdue")),
                job.paused(),
                job.requested(),
                job.removed(),
                (int) row.number("failures"),
                report.runs().stream().map(JobReports::run).toList(),
                new LastRun(
                        time(row, "start"),
                        time(row, "success"),
                        row.has("millis") ? Duration.ofMillis(row.number("millis")) : null),
                job.missed(),
                job.failed());
    }

    private static @Nullable Instant time(Row row, String name) {
        return row.has(name) ? Instant.ofEpochMilli(row.number(name)) : null;
    }

    /** An outcome that only a later release knows is shown as a failure. */
    private static RunResult run(Row row) {
        return new RunResult(
                Instant.ofEpochMilli(row.number("at")),
                row.text("instance"),
                row.text("version"),
                Duration.ofMillis(row.number("millis")),
                Stream.of(RunResult.Outcome.values())
                        .filter(outcome -> Row.word(outcome).equals(row.text("outcome")))
                        .findFirst()
                        .orElse(RunResult.Outcome.FAILED),
                row.text("error"));
    }
}
