package dev.handover.ops;

import dev.handover.OutcomeUnknownException;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.ops.internal.verdict.JobProblems;
import dev.handover.replication.register.internal.RegisterGroups;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jobs as items, and their actions {@code run-job}, {@code pause-job} and {@code resume-job}. */
final class OpsJobs {
    private static final String RUN = "run-job";
    private static final String PAUSE = "pause-job";
    private static final String RESUME = "resume-job";

    private OpsJobs() {}

    /** These actions only change a record, so they are never forwarded. */
    static boolean isOfferedEverywhere(OpsAction action) {
        return List.of(RUN, PAUSE, RESUME).contains(action.name());
    }

    /** A pause and its end are always offered, because another instance may have changed it a moment ago. */
    static List<OpsHandler> handlers(JobBoard board) {
        return board.jobs().stream()
                .filter(job -> !job.removed())
                .map(JobStatus::id)
                .flatMap(id -> Stream.of(
                        handler(
                                RUN,
                                id,
                                "runs the job once on its leader, after a run that is under way",
                                board::runNow,
                                "a run is requested"),
                        handler(
                                PAUSE,
                                id,
                                "begins no further run until the job is resumed, also after a deployment",
                                board::pause,
                                "the job is paused"),
                        handler(
                                RESUME,
                                id,
                                "lets the job follow its schedule again",
                                board::resume,
                                "the job is resumed")))
                .toList();
    }

    private static OpsHandler handler(
            String name,
            String job,
            String help,
            BiFunction<String, String, CompletableFuture<Void>> change,
            String done) {
        return new OpsHandler(
                new OpsAction(name, job, List.of(), help), (target, user) -> whenStored(change.apply(job, user), done));
    }

    /** Returns the outcome of an action that changes a record. */
    static CompletableFuture<String> whenStored(CompletableFuture<Void> change, String done) {
        return change.thenApply(stored -> done)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        RegisterGroups.cause(failure) instanceof IOException away
                                ? new OutcomeUnknownException("the change was not confirmed: " + away.getMessage())
                                : failure));
    }

    static List<OpsItem> items(List<JobStatus> jobs) {
        return jobs.stream().filter(job -> !job.removed()).map(OpsJobs::item).toList();
    }

    private static OpsItem item(JobStatus job) {
        TreeMap<String, Double> figures = new TreeMap<>();
        Duration duration = job.last().duration();
        if (duration != null) {
            figures.put("duration s", duration.toMillis() / 1e3);
        }
        figures.put("overdue s", (double) job.overdue().toSeconds());
        figures.put("missed", (double) job.missed());
        figures.put("failures in a row", (double) job.consecutiveFailures());
        OpsLevel level = JobProblems.level(job);
        String here = !job.leads() ? "not led here" : job.running() ? "running" : "waiting";
        return new OpsItem(
                "jobs",
                job.id(),
                level,
                level == OpsLevel.OK ? here : JobProblems.state(job) + ", " + here,
                figures,
                "last start: " + text(job.last().start()) + "\nlast success: "
                        + text(job.last().success()) + "\nnext due: " + text(job.nextDue()));
    }

    private static String text(@Nullable Instant time) {
        return time == null
                ? "unknown"
                : time.plusMillis(500).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
