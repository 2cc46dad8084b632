package dev.handover.simulation;

import dev.handover.jobs.internal.CronSchedule;
import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A month of jobs with periods from a second to a week. It has deployments, kills, outages of the store, wrong clocks
 * and the change to summer time. No run may happen twice or beside another one, and none may be missing. Each
 * {@link TroubledJob} also fails, under one of the two policies.
 */
final class JobCalendar {
    static final Duration MONTH = Duration.ofDays(31);

    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final Instant FIRST_START = Instant.parse("2027-03-10T09:10:00Z");
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TOLERANCE = Duration.ofMillis(50);
    private static final int CLOCK_ERROR_MILLIS = 8_000;
    /** An event lasts up to 20 s, and two clocks differ by up to 16 s. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(40);

    private final JobCluster cluster;
    private final SplittableRandom random;
    private final List<Checked> all = new ArrayList<>();
    private final List<TroubledJob> troubled;
    /** The job that the application calls, too. */
    private final Checked report;

    private Instant lastEvent = FIRST_START;

    private JobCalendar(JobCluster cluster) {
        this.cluster = cluster;
        random = cluster.simulator.newRandom();
        Duration hour = Duration.ofHours(1);
        Duration day = Duration.ofDays(1);
        add("each second", JobCluster.cron("* * * * * *", SECOND, Duration.ZERO), SECOND);
        add("poll", new Interval(SECOND, Duration.ZERO, false), SECOND);
        add("hourly rate", new Interval(hour, Duration.ZERO, true), hour);
        report = add("report", JobCluster.cron("0 0 * * * *", hour, Duration.ZERO), hour);
        add("nightly", JobCluster.cron("0 0 2 * * *", day, Duration.ofHours(2)), day);
        add("weekly", new Interval(day.multipliedBy(7), Duration.ZERO, false), day.multipliedBy(7));
        troubled = List.of(
                new TroubledJob(cluster, 0, true, this::killSoon),
                new TroubledJob(cluster, 20, false, this::killSoon),
                new TroubledJob(cluster, 30, true, this::killSoon));
        cluster.methods.addAll(troubled);
    }

    private void killSoon(JobCluster.Member member) {
        cluster.simulator.world().timers().execute(() -> {
            lastEvent = cluster.now();
            cluster.kill(member, upTo(10_000));
            start(true);
        });
    }

    private Checked add(String name, Schedule schedule, Duration period) {
        Checked job = new Checked(name, schedule, period);
        all.add(job);
        cluster.methods.add(job);
        return job;
    }

    /**
     * Runs one seed.
     *
     * @param frequent for how long the jobs of every second take part, which cost most of the time
     */
    static void run(long seed, Duration frequent) {
        try (JobCluster cluster = new JobCluster(seed)) {
            new JobCalendar(cluster).run(frequent);
        }
    }

    /** Returns the failure of a seed, for mutations; empty if there is none. */
    static String failureOf(long seed) {
        try {
            run(seed, Duration.ofDays(1));
            return "";
        } catch (AssertionError e) {
            return "seed " + seed + ": " + e.getMessage();
        }
    }

    private void run(Duration frequent) {
        cluster.sleepUntil(FIRST_START);
        start(false);
        CompletableFuture<Boolean> atStart = start(true).call(report);
        start(true);
        cluster.elect(upTo(10_000));
        require(atStart.join(), "the work at the start has not run");
        while (cluster.now().isBefore(FIRST_START.plus(MONTH))) {
            Instant hour = cluster.now()
                    .plusSeconds(600)
                    .truncatedTo(ChronoUnit.HOURS)
                    .plus(Duration.ofHours(random.nextInt(1, 4)));
            cluster.sleepUntil(hour.minusSeconds(12).plus(upTo(24_000))); // most runs are due at a full hour
            all.forEach(Checked::checkNotLate);
            troubled.forEach(TroubledJob::checkShown);
            if (cluster.now().isAfter(FIRST_START.plus(frequent))) {
                all.stream().filter(job -> job.schedule.isFrequent()).forEach(cluster::remove);
                all.removeIf(job -> job.schedule.isFrequent());
            }
            lastEvent = cluster.now();
            disturb();
        }
        troubled.forEach(TroubledJob::checkMonth);
        require(!cluster.transfers.isEmpty(), "no leader has given up a job that keeps failing");
    }

    private void disturb() {
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                List<JobCluster.Member> old = List.copyOf(cluster.members);
                List.of(false, true, true).forEach(this::start);
                cluster.simulator.sleep(SECOND); // until they are ready
                old.forEach(cluster::stop);
            }
            case 2, 3 -> {
                Instant clock = cluster.leader().process.now();
                all.forEach(job -> job.excuse(clock.minus(TOLERANCE), clock)); // claimed, and not yet begun
                cluster.kill(cluster.leader(), upTo(10_000));
                start(true);
            }
            case 4 -> {
                cluster.losesAnswers = random.nextBoolean();
                cluster.storeAnswers = cluster.losesAnswers;
                cluster.simulator.sleep(upTo(20_000));
                cluster.losesAnswers = false;
                cluster.storeAnswers = true;
            }
            default -> {
                JobCluster.Member leader = cluster.leader();
                List.of(leader.call(report), leader.call(report))
                        .forEach(ran -> require(ran.join(), "a call has not run"));
            }
        }
    }

    private JobCluster.Member start(boolean hasScheduler) {
        return cluster.start(hasScheduler, upTo(2 * CLOCK_ERROR_MILLIS).minusMillis(CLOCK_ERROR_MILLIS));
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(random.nextInt(millis));
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(cluster.simulator.describe(violation));
        }
    }

    /** A job that knows, without the product's help, when its next run is due. */
    private final class Checked implements JobCluster.Method {
        private final String name;
        private final Schedule schedule;
        private final Duration period;
        private Instant expected;
        private @Nullable Instant excused;
        private JobCluster.@Nullable Member running;

        Checked(String name, Schedule schedule, Duration period) {
            this.name = name;
            this.schedule = schedule;
            this.period = period;
            expected =
                    schedule instanceof Interval ? FIRST_START : tickAfter(FIRST_START.minusMillis(CLOCK_ERROR_MILLIS));
        }

        private Instant tickAfter(Instant time) {
            if (period.toDays() == 1) { // 3 am on the day without 2 am
                return time.atZone(ZONE)
                        .toLocalDate()
                        .plusDays(1)
                        .atTime(2, 0)
                        .atZone(ZONE)
                        .toInstant();
            }
            return Instant.ofEpochSecond((time.getEpochSecond() / period.toSeconds() + 1) * period.toSeconds());
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Schedule schedule() {
            return schedule;
        }

        @Override
        public void run(JobCluster.Member on, @Nullable Tick tick) {
            require(running == null || !running.process.isAlive(), "two runs at the same time");
            Instant begun = on.process.now();
            if (tick != null) {
                begin(tick.due(), begun);
            }
            running = on;
            if (!schedule.isFrequent()) {
                cluster.simulator.sleep(upTo(4_000));
            }
            running = null;
            if (tick == null) {
                excuse(begun.minus(TOLERANCE), on.process.now()); // a tick during a call is skipped
            } else if (schedule instanceof Interval interval && !interval.isRate()) {
                expected = cluster.now().plus(period);
            }
        }

        private void begin(Instant due, Instant ownClock) {
            if (schedule instanceof Interval interval) {
                check(!cluster.now().isBefore(expected.minus(SECOND.dividedBy(2))), "runs before its period is over");
                checkNotLate();
                expected = (interval.isRate() ? expected : cluster.now()).plus(period);
            } else if (due.equals(excused)) {
                excused = null;
            } else {
                check(!due.isBefore(expected), "repeats a tick");
                check(!ownClock.isBefore(due), "runs early");
                check(due.equals(expected) || (schedule.isFrequent() && isDisturbed()), "has left out a tick");
                checkNotLate();
                expected = tickAfter(due);
            }
        }

        /** Lets a tick in this time run or not. */
        void excuse(Instant from, Instant until) {
            if (schedule instanceof CronSchedule && !expected.isBefore(from) && !expected.isAfter(until)) {
                excused = expected;
                expected = tickAfter(expected);
            }
        }

        private boolean isDisturbed() {
            Instant transfer =
                    cluster.transfers.isEmpty() ? FIRST_START : cluster.transfers.get(cluster.transfers.size() - 1);
            return cluster.now()
                    .isBefore(Collections.max(List.of(lastEvent, transfer)).plus(LONGEST_DELAY));
        }

        void checkNotLate() {
            Duration usual = schedule instanceof Interval ? SECOND : SECOND.plusMillis(CLOCK_ERROR_MILLIS);
            check(cluster.now().isBefore(expected.plus(isDisturbed() ? LONGEST_DELAY : usual)), "is missing");
        }

        private void check(boolean holds, String violation) {
            if (!holds) {
                require(false, name + " " + violation + " at " + cluster.now() + "; due was " + expected);
            }
        }
    }
}
