package dev.handover.jobs;

import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.jobs.internal.CronExpressions;
import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.JobPlan;
import dev.handover.jobs.internal.NodeJobs;
import dev.handover.jobs.internal.Schedule;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Schedules jobs that run on one instance at a time. Make the same call on every instance that can do the work:
 *
 * <pre>{@code
 * Registration billing = Jobs.recurring(node, "billing")
 *         .cron("0 0 2 * * *", ZoneId.of("Europe/Berlin"))
 *         .catchUp(Duration.ofHours(6))
 *         .execute(run -> bill(run.due().toLocalDate()));
 * }</pre>
 *
 * <p>The instances elect a leader for the name, which records its progress in the configuration store. Its successor
 * continues the schedule. Each run begins at most once, unless the job has a {@linkplain Builder#catchUp catch-up}.
 * After three failed runs in a row, the job moves to another instance. See {@code docs/guides/jobs.md}.
 *
 * <p>The jobs of a node share up to ten daemon threads. When the node is closed, a run may finish within the
 * {@link HaNode.Builder#jobGracePeriod}, by default 20 s. It is then interrupted.
 */
public final class Jobs {
    private Jobs() {}

    /** The work of a job. */
    @FunctionalInterface
    public interface Task {
        /** Carries out one run, and returns when it is done. It may block. An exception is logged as a failed run. */
        void run(JobRun run) throws Exception;
    }

    /**
     * Returns a builder for a job.
     *
     * @param name of the job and of its election, as in {@link HaNode#leadership}. If the node has joined a group of
     *     that name with a state machine, the job runs on its leader
     * @throws IllegalArgumentException if this is no valid name of a group
     */
    public static Builder recurring(HaNode node, String name) {
        return new Builder(
                Objects.requireNonNull(node, "node"), GroupId.of(name).value());
    }

    /** The settings of a job, which needs exactly one schedule. Durations must be positive. Not thread-safe. */
    public static final class Builder {
        private final HaNode node;
        private final String name;
        private @Nullable Schedule schedule;
        private ZoneId zone = ZoneOffset.UTC;
        private @Nullable Duration catchUp;
        private @Nullable Duration timeLimit;

        private Builder(HaNode node, String name) {
            this.node = node;
            this.name = name;
        }

        /**
         * Runs the job at the times of a cron expression. A run at a fixed hour is due once on each of its days, also
         * when summer time begins or ends.
         *
         * @param expression second, minute, hour, day of the month, month and day of the week, as in Spring
         * @throws IllegalArgumentException if the expression is malformed, or never matches
         */
        public Builder cron(String expression, ZoneId timeZone) {
            schedule(CronExpressions.parse(expression, Objects.requireNonNull(timeZone, "timeZone")));
            zone = timeZone;
            return this;
        }

        /** Runs the job when the cluster first has it, and then this long after the end of each run. */
        public Builder fixedDelay(Duration delay) {
            return schedule(new Interval(positive("fixedDelay", delay), Duration.ZERO, false));
        }

        /** Runs the job when the cluster first has it, and then once in each period. Late runs do not pile up. */
        public Builder fixedRate(Duration period) {
            return schedule(new Interval(positive("fixedRate", period), Duration.ZERO, true));
        }

        /**
         * Carries out each run at least once, so the task must skip what an earlier attempt has done. A run that has
         * failed or was lost gets up to ten attempts, with pauses from 10 s to 10 min. Of several missed runs, the
         * latest is made up for. Each attempt costs two writes to the configuration store.
         *
         * @param window how late an attempt may begin
         */
        public Builder catchUp(Duration window) {
            catchUp = positive("catchUp", window);
            return this;
        }

        /**
         * Interrupts a run after this time, and counts it as failed. The next run waits until it has returned. Check
         * {@code run.leading().isValid()} before a commit if the task catches interrupts. There is no limit by default.
         */
        public Builder timeLimit(Duration limit) {
            timeLimit = positive("timeLimit", limit);
            return this;
        }

        /**
         * Adds the job to this instance, at any time while its node runs. Blocks while the node joins the election.
         *
         * @return cancels the job on this instance, without waiting for a run in progress. Other instances that have it
         *     continue. It need not be closed before the node
         * @throws IllegalStateException if there is no schedule, or the node already has a job of this name
         * @throws dev.handover.ReplicaClosedException if the node is closed
         */
        public Registration execute(Task task) {
            Objects.requireNonNull(task, "task");
            if (schedule == null) {
                throw new IllegalStateException("job " + name + " has no schedule; call cron, fixedDelay or fixedRate");
            }
            return NodeJobs.of(node)
                    .schedule(new JobPlan(name, name, schedule, catchUp), timeLimit, (tick, leading) -> {
                        Instant previous = tick.previous();
                        task.run(new JobRun(
                                tick.due().atZone(zone),
                                tick.attempt(),
                                previous == null ? null : previous.atZone(zone),
                                leading));
                    });
        }

        private Builder schedule(Schedule times) {
            if (schedule != null) {
                throw new IllegalStateException(
                        "job " + name + " has a schedule already; call only one of cron, fixedDelay and fixedRate");
            }
            schedule = times;
            return this;
        }

        private Duration positive(String setting, Duration value) {
            if (value.isNegative() || value.isZero()) {
                throw new IllegalArgumentException(
                        setting + " of job " + name + " is " + value + "; make it longer than 0");
            }
            return value;
        }
    }
}
