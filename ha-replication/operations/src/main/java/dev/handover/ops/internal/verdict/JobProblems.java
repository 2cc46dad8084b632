package dev.handover.ops.internal.verdict;

import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsVerdict.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Judges jobs by their records, which all nodes and tools share. */
public final class JobProblems {
    /** The alert {@code HandoverJobOverdue} has the same limit. */
    private static final Duration OVERDUE = Duration.ofMinutes(10);

    /** Number of failures in a row from which a job is critical. */
    private static final int KEEPS_FAILING = 3;

    private JobProblems() {}

    public static OpsLevel level(JobStatus job) {
        if (hangs(job) || (job.paused() == null && job.consecutiveFailures() >= KEEPS_FAILING)) {
            return OpsLevel.BAD;
        }
        return job.paused() != null || job.consecutiveFailures() > 0 || isOverdue(job) ? OpsLevel.WARN : OpsLevel.OK;
    }

    /** Returns the state in a word or two. */
    public static String state(JobStatus job) {
        if (hangs(job)) {
            return "hangs";
        } else if (job.requested() != null) {
            return "run requested";
        } else if (job.paused() != null) {
            return "paused";
        } else if (isOverdue(job)) {
            return "overdue";
        } else if (job.consecutiveFailures() > 0) {
            return "failing";
        }
        return job.running() ? "running" : "waiting";
    }

    /** Returns whether the present run has passed its time limit or outlasted its leadership, and has not ended. */
    private static boolean hangs(JobStatus job) {
        Instant start = job.last().start();
        if (job.hangsOn() != null) {
            return true;
        }
        return job.running()
                && start != null
                && job.runs().stream()
                        .anyMatch(run -> run.outcome() == RunResult.Outcome.TIMED_OUT
                                && start.isBefore(
                                        run.start().plus(run.duration().dividedBy(2))));
    }

    private static boolean isOverdue(JobStatus job) {
        return job.overdue().compareTo(OVERDUE) > 0;
    }

    /** Returns the job's name, or its id if others have the same name, as the jobs of partitions do. */
    public static String name(JobStatus job, List<JobStatus> all) {
        return all.stream().filter(one -> one.name().equals(job.name())).count() > 1 ? job.id() : job.name();
    }

    public static Optional<RunResult> lastFailure(JobStatus job) {
        return job.runs().stream().filter(run -> run.outcome().isFailure()).findFirst();
    }

    /** Returns the first line of the error, or else the outcome. */
    public static String error(RunResult run) {
        return run.error().isEmpty()
                ? run.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                : run.error();
    }

    /** Jobs in the same condition are one problem, which has the details of the first. */
    static void addAll(Observation seen, Problems problems) {
        Words.inOrder(
                        seen.jobs().stream().filter(job -> !job.removed() && level(job) != OpsLevel.OK),
                        job -> List.of(level(job), hangs(job), job.paused() != null, isOverdue(job)))
                .forEach(alike -> add(seen, alike, problems));
    }

    private static void add(Observation seen, List<JobStatus> alike, Problems problems) {
        JobStatus job = alike.get(0);
        List<String> names = alike.stream().map(one -> name(one, seen.jobs())).toList();
        State state = level(job) == OpsLevel.BAD ? State.CRITICAL : State.WARNING;
        String first = names.size() == 1 ? "" : names.get(0) + ": ";
        String id = job.id().matches("[\\w./-]+") ? job.id() : "'" + job.id().replace("'", "'\\''") + "'";
        RunResult run = lastFailure(job).orElse(null);
        String hangsOn = job.hangsOn();
        String hanging = hangsOn != null
                ? "The job has moved, and a run ignores its interrupt (on " + host(seen, hangsOn) + ")"
                : run == null ? null : "A run has passed its time limit and ignores its interrupt" + where(seen, run);
        if (hangs(job) && hanging != null) {
            String wait = hangsOn == null ? "" : "If the run still makes progress, let it end. Otherwise: ";
            String title = Words.subject("job", names, "hangs", "hang");
            problems.quote(state, title, first + hanging + ". No other can begin.")
                    .remedy(wait
                            + "Take a thread dump of that instance, and kill it. Give the job's sockets time-outs");
        } else if (job.paused() != null) {
            String detail = first + "It was paused by " + job.paused().user() + ".";
            problems.quote(state, Words.subject("job", names, "is paused", "are paused"), detail)
                    .remedy("Resume it when it may run again.")
                    .command("", seen.admin("job resume " + id));
        } else if (isOverdue(job)) {
            String remedy = job.running()
                    ? "Its last run has not ended. If it hangs, kill that instance, and give the job a time limit."
                    : "Start an instance that has the job, and read its log.";
            String title = Words.subject("job", names, "is overdue", "are overdue");
            problems.add(state, title, "A run has been due for more than ten minutes.")
                    .remedy(remedy)
                    .command("Only if a release has removed the job:", seen.admin("job forget " + id));
        } else {
            String title = state == State.WARNING
                    ? Words.subject("job", names, "has failed", "have failed")
                    : Words.subject("job", names, "keeps failing", "keep failing");
            problems.quote(state, title, run == null ? "" : first + error(run) + where(seen, run))
                    .remedy(remedy(job, run == null ? "" : run.version()))
                    .command("Then run it again, on the page or with:", seen.admin("job run " + id));
        }
    }

    private static String remedy(JobStatus job, String failingVersion) {
        return job.runs().stream()
                        .filter(run -> run.outcome() == RunResult.Outcome.SUCCEEDED)
                        .findFirst()
                        .map(success -> success.version().equals(failingVersion)
                                ? "It has succeeded " + (failingVersion.isEmpty() ? "before" : "in this version")
                                        + ", so check its data and the services that it calls."
                                : "It last succeeded in version " + success.version()
                                        + ". Unless that version is live again, go back to it or fix the cause.")
                        .orElse("Fix the cause, or go back if a release brought it.")
                + " The instance's log has the details.";
    }

    private static String host(Observation seen, String instance) {
        return Words.node(instance).map(seen.hosts()).orElse(instance);
    }

    private static String where(Observation seen, RunResult run) {
        return " (on " + host(seen, run.instance()) + (run.version().isEmpty() ? "" : ", version " + run.version())
                + ")";
    }
}
