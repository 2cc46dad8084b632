package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.internal.RefusedEpoch;
import dev.handover.leadership.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run of a job in plain Java, on the thread that has created it. */
public final class TaskCall {
    /** Shorter runs need no listener, which has a thread. */
    private static final long SHORT_RUN_MILLIS = 100;

    /** The application's code. */
    public interface Task {
        void run(Tick tick, Leadership.Leading leading) throws Exception;
    }

    /** Gets the end of a run, unless a stop or the end of the leadership cuts it short. */
    public interface Report {
        void ended(long nanos, boolean failed);
    }

    private final Job job;
    private final Tick tick;
    private final Report report;
    private final Interruption interruption;
    private volatile boolean wasAskedToEnd;

    public TaskCall(Job job, Tick tick, Report report) {
        this.report = report;
        this.job = job;
        this.tick = tick;
        interruption = new Interruption(job.leadership().environment());
    }

    /** Runs the task if the job admits it. Its failure is thrown as the cause of a {@link CompletionException}. */
    public void make(Task task, @Nullable ClassLoader loader) {
        if (!(job.admit(tick, false, interruption::interrupt) instanceof Job.Run run)) {
            interruption.end(true);
            return;
        }
        run.whenTimedOut(() -> report.ended(run.nanos(), true));
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Registration watched = watch(run.leading());
        Throwable failure = null;
        try {
            Thread.currentThread().setContextClassLoader(loader);
            task.run(tick, new Leadership.Leading(run.leading().epoch(), () -> isValid(run)));
        } catch (Throwable e) {
            failure = e;
            job.leadership().environment().callbackFailed(e);
        }
        Thread.currentThread().setContextClassLoader(before);
        interruption.end(true);
        watched.close();
        RefusedEpoch.noteIfCause(failure, run.leading().epoch());
        job.leadership().source().current(); // lets the source see a refusal of its token on this thread
        RefusedEpoch.forget();
        RunResult.Outcome outcome = run.end(failure, Job.Disturbance.of(interruption.hasHappened(), wasAskedToEnd));
        if (outcome == RunResult.Outcome.SUCCEEDED) {
            report.ended(run.nanos(), false);
        } else if (outcome == RunResult.Outcome.FAILED) {
            report.ended(run.nanos(), true);
            throw new CompletionException(failure);
        }
    }

    private boolean isValid(Job.Run run) {
        boolean isValid =
                !wasAskedToEnd && !interruption.hasHappened() && run.leading().isValid();
        if (!isValid) {
            wasAskedToEnd = true;
        }
        return isValid;
    }

    private Registration watch(Leadership.Leading leading) {
        CompletableFuture<Boolean> isLong = new CompletableFuture<>();
        CompletableFuture<Registration> listening =
                isLong.thenApply(lasts -> job.leadership().source().listen(now -> {
                    if (!leading.equals(now)) {
                        interruption.interrupt();
                    }
                }));
        job.leadership()
                .environment()
                .timers()
                .completeOnTimeout(isLong, true, SHORT_RUN_MILLIS, TimeUnit.MILLISECONDS);
        return () -> {
            isLong.cancel(false);
            listening.thenAccept(Registration::close);
        };
    }
}
