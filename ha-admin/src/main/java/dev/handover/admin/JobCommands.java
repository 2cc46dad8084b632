package dev.handover.admin;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.ops.internal.overview.Row;
import dev.handover.ops.internal.verdict.JobProblems;
import dev.handover.replication.register.internal.RegisterGroups;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists, runs, pauses and resumes jobs. It uses only the configuration store. */
final class JobCommands {
    private final String verb;
    private final String job;
    private final String user;

    JobCommands(String verb, Arguments arguments) {
        if (!verb.equals("list") && arguments.words().size() != 1) {
            throw new IllegalArgumentException("expected one JOB after 'job " + verb + "'; 'job list' shows them");
        }
        this.verb = verb;
        job = String.join("", arguments.words());
        user = new Operator(arguments).name();
    }

    ExitCode run(ConfigurationStore store, Output output) throws IOException, RefusedException {
        JobBoard board = JobBoard.of(store.records(), Nodes.announced(store));
        List<JobStatus> jobs = Store.answer(board.refresh(), store);
        if (verb.equals("list")) {
            output.print("jobs", jobs.stream().map(JobCommands::describe).toList());
            if (jobs.isEmpty()) {
                output.say("no job is stored there"
                        + (Store.answer(store.groups(), store).isEmpty()
                                ? Store.clusters(store)
                                : ". Only scheduled jobs are listed; 'status' shows the elections of this cluster"));
            }
            return ExitCode.DONE;
        }
        String done =
                switch (verb) {
                    case "run" ->
                        await(board.runNow(job, user), store, "a run is requested; 'job list' shows its outcome");
                    case "pause" -> await(board.pause(job, user), store, "paused; a run that is under way continues");
                    case "resume" -> await(board.resume(job, user), store, "resumed");
                    default -> await(board.forget(job, user), store, "forgotten");
                };
        output.print(new CommandResult().with("job", job).with("state", done));
        return ExitCode.DONE;
    }

    /** Waits for the change of a record, and throws its refusal. */
    static String await(CompletableFuture<Void> change, ConfigurationStore store, String done)
            throws IOException, RefusedException {
        Throwable failure = Store.answer(
                        change.handle(
                                (stored, thrown) -> Optional.ofNullable(thrown).map(RegisterGroups::cause)),
                        store)
                .orElse(null);
        if (failure instanceof IllegalArgumentException wrong) {
            throw wrong;
        } else if (failure instanceof IllegalStateException refusal) {
            throw new RefusedException(Objects.toString(refusal.getMessage()));
        }
        return Store.answer(change.thenApply(stored -> done), store);
    }

    static String inWords(RunResult run) {
        boolean hasNoEnd =
                run.outcome() == RunResult.Outcome.LOST && run.duration().isZero();
        return run.start().truncatedTo(ChronoUnit.SECONDS) + " " + Row.word(run.outcome())
                + (hasNoEnd ? "" : " after " + run.duration().toMillis() + " ms") + " on " + run.instance()
                + (run.version().isEmpty() ? "" : ", version " + run.version())
                + (run.error().isEmpty() ? "" : ": " + run.error());
    }

    private static CommandResult describe(JobStatus job) {
        CommandResult result = new CommandResult()
                .with("job", job.id())
                .with("state", job.removed() ? "removed" : JobProblems.state(job))
                .with("instance", job.instance())
                .with("schedule", job.schedule())
                .with("next", job.nextDue() == null ? null : job.nextDue().truncatedTo(ChronoUnit.SECONDS));
        if (job.runningSince() != null) {
            result.with("runningSince", job.runningSince().truncatedTo(ChronoUnit.SECONDS));
        }
        if (job.paused() != null) {
            result.with("pausedBy", job.paused().user())
                    .with("pausedAt", job.paused().time());
        }
        return result.with(
                "runs",
                job.runs().stream()
                        .map(run -> CommandResult.inWords(inWords(run))
                                .with("start", run.start())
                                .with("outcome", Row.word(run.outcome()))
                                .with("millis", run.duration().toMillis())
                                .with("instance", run.instance())
                                .with("version", run.version())
                                .with("error", run.error()))
                        .toList());
    }
}
