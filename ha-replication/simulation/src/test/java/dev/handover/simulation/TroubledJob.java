package dev.handover.simulation;

import dev.handover.internal.Environment;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A job of the {@link JobCalendar} whose runs throw, hang and end their process. It checks its policy itself. */
final class TroubledJob implements JobCluster.Method {
    private static final Duration PERIOD = Duration.ofHours(3);
    private static final Duration TIME_LIMIT = Duration.ofSeconds(20);
    private static final Duration CLOCK_DIFFERENCE = Duration.ofSeconds(16);
    private static final int MAX_TROUBLES = 4;

    private final JobCluster cluster;
    private final SplittableRandom random;
    private final int minute;
    private final boolean catchesUp;
    private final Consumer<JobCluster.Member> killer;
    private final Set<RunResult.Outcome> seen = EnumSet.noneOf(RunResult.Outcome.class);
    private JobCluster.@Nullable Member running;
    private @Nullable Tick last;
    private RunResult.Outcome outcome = RunResult.Outcome.SUCCEEDED;
    private Instant ended = Instant.MIN;

    /** @param minute 0 for a job that has no troubles of its own, and meets the events of the calendar instead */
    TroubledJob(JobCluster cluster, int minute, boolean catchesUp, Consumer<JobCluster.Member> killer) {
        this.cluster = cluster;
        this.minute = minute;
        this.catchesUp = catchesUp;
        this.killer = killer;
        random = cluster.simulator.newRandom();
    }

    @Override
    public String name() {
        return "at minute " + minute;
    }

    @Override
    public Schedule schedule() {
        return JobCluster.cron("0 " + minute + " */3 * * *", PERIOD, Duration.ofMinutes(minute));
    }

    @Override
    public @Nullable Duration catchUp() {
        return catchesUp ? Duration.ofHours(1) : null;
    }

    @Override
    public Duration timeLimit() {
        return TIME_LIMIT;
    }

    @Override
    public void run(JobCluster.Member on, @Nullable Tick tick) throws Exception {
        check(running == null || !running.process.isAlive(), "overlaps itself");
        if (last != null) {
            checkOrder(last, Objects.requireNonNull(tick));
        }
        last = Objects.requireNonNull(tick);
        running = on;
        outcome = RunResult.Outcome.LOST;
        ended = cluster.now();
        cluster.simulator.sleep(Duration.ofMillis(random.nextInt(4_000)));
        switch (minute == 0 || tick.attempt() > MAX_TROUBLES ? -1 : random.nextInt(5)) {
            case 0 -> {
                end(RunResult.Outcome.FAILED);
                throw new IOException("no paper");
            }
            case 1 -> hang(on);
            case 2 -> {
                killer.accept(on);
                on.process.sleep(Environment.FOREVER);
            }
            default -> end(RunResult.Outcome.SUCCEEDED);
        }
    }

    private void hang(JobCluster.Member on) {
        try {
            on.process.sleep(Environment.FOREVER);
        } catch (InterruptedException e) { // it is slow to react, and then returns as if it had finished
            cluster.simulator.sleep(Duration.ofSeconds(random.nextInt(90)));
        }
        end(RunResult.Outcome.TIMED_OUT);
    }

    private void end(RunResult.Outcome how) {
        running = null;
        outcome = how;
        ended = cluster.now();
    }

    private void checkOrder(Tick before, Tick tick) {
        seen.add(outcome);
        if (!catchesUp || outcome == RunResult.Outcome.SUCCEEDED) {
            boolean endWasNotStored =
                    minute == 0 && tick.due().equals(before.due()) && tick.attempt() > before.attempt();
            check(tick.due().equals(before.due().plus(PERIOD)) || endWasNotStored, "repeats or leaves out a run");
            return;
        }
        check(tick.due().equals(before.due()) && tick.attempt() == before.attempt() + 1, "leaves a run unfinished");
        Duration pause = Duration.ofSeconds(10L << (before.attempt() - 1)).minus(CLOCK_DIFFERENCE);
        check(!cluster.now().isBefore(ended.plus(pause)), "makes no pause");
    }

    /** Checks, between two runs, that none is missing, and that each instance shows how the last one has ended. */
    void checkShown() {
        if (last == null || minute == 0) {
            return;
        }
        check(cluster.now().isBefore(last.due().plus(PERIOD)), "is missing");
        for (JobCluster.Member member : cluster.members) {
            if (member.schedules(this)) {
                JobStatus shown = member.status(this);
                check(
                        shown.runs().get(0).outcome() == outcome
                                && (shown.consecutiveFailures() > 0) == outcome.isFailure(),
                        "is shown as " + shown);
            }
        }
    }

    void checkMonth() {
        check(last != null && last.due().plus(PERIOD.multipliedBy(2)).isAfter(cluster.now()), "has stopped");
        check(minute == 0 || seen.size() == 4, "has ended only as " + seen);
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(cluster.simulator.describe(
                    "the job " + name() + " " + violation + " after " + outcome + " at " + ended));
        }
    }
}
