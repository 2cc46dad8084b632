package dev.handover.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Nights in which many jobs are due together, on instances with few threads. Releases change the jobs' settings.
 * Without faults, each run takes place once, as on one instance. With faults, it takes place or is reported.
 */
final class BusyNights {
    private static final Duration DAY = Duration.ofDays(1);
    /** Leaves time for all jobs on one instance. */
    private static final Duration NIGHT = Duration.ofHours(2);

    private static final Schedule NIGHTLY = JobCluster.cron("0 0 3 * * *", DAY, Duration.ofHours(3));
    private static final Schedule REWORDED = JobCluster.cron("0 0 3 ? * *", DAY, Duration.ofHours(3));

    private final JobCluster cluster;
    private final SplittableRandom random;
    private final List<Nightly> jobs = new ArrayList<>();
    private final boolean hasFaults;

    private BusyNights(JobCluster cluster, int count, boolean hasFaults) {
        this.cluster = cluster;
        this.hasFaults = hasFaults;
        random = cluster.simulator.newRandom();
        cluster.threads = count < 100 ? 1 : 10;
        for (int i = 0; i < count; i++) {
            jobs.add(new Nightly("job-" + i));
        }
        cluster.methods.addAll(jobs);
    }

    static void run(long seed, int jobs, int instances, int nights, boolean hasFaults) {
        try (JobCluster cluster = new JobCluster(seed)) {
            new BusyNights(cluster, jobs, hasFaults).run(instances, nights);
        }
    }

    private void run(int instances, int nights) {
        for (int night = 0; night < nights; night++) {
            Instant due = NIGHTLY.next(cluster.now());
            cluster.sleepUntil(due.minusSeconds(100));
            release(instances);
            cluster.sleepUntil(due.minusSeconds(5));
            for (int i = 0; i < 3; i++) {
                cluster.simulator.sleep(Duration.ofMillis(random.nextInt(150_000)));
                disturb(instances);
            }
            while (cluster.now().isBefore(due.plus(NIGHT)) && !jobs.stream().allMatch(job -> job.isOver(due))) {
                cluster.simulator.sleep(Duration.ofMinutes(1));
            }
            cluster.simulator.sleep(Duration.ofMinutes(3)); // a repetition would begin by then
            jobs.forEach(job -> job.check(due));
            List.copyOf(cluster.members).forEach(cluster::stop); // idle days would take most of the time
        }
    }

    private void release(int instances) {
        List<JobCluster.Member> old = List.copyOf(cluster.members);
        jobs.forEach(Nightly::changeSettings);
        for (int i = 0; i < instances; i++) {
            cluster.start(true, Duration.ZERO);
        }
        cluster.electOwn();
        cluster.simulator.sleep(Duration.ofSeconds(1));
        old.forEach(cluster::stop);
    }

    private void disturb(int instances) {
        switch (random.nextInt(hasFaults ? 5 : 2)) {
            case 0 -> release(instances);
            case 2, 3 -> {
                cluster.kill(cluster.members.get(random.nextInt(instances)), Duration.ZERO);
                cluster.start(true, Duration.ZERO);
                cluster.electOwn();
            }
            case 4 -> {
                cluster.losesAnswers = random.nextBoolean();
                cluster.storeAnswers = cluster.losesAnswers;
                cluster.simulator.sleep(Duration.ofSeconds(random.nextInt(30)));
                cluster.losesAnswers = false;
                cluster.storeAnswers = true;
            }
            default -> {}
        }
    }

    private final class Nightly implements JobCluster.Method {
        private final String name;
        private final List<String> attempts = new ArrayList<>();
        private final List<Instant> finished = new ArrayList<>();
        private boolean catchesUp;
        private boolean isReworded;

        Nightly(String name) {
            this.name = name;
        }

        void changeSettings() {
            catchesUp = random.nextBoolean();
            isReworded = random.nextInt(8) == 0;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean hasOwnName() {
            return true;
        }

        @Override
        public Schedule schedule() {
            return isReworded ? REWORDED : NIGHTLY;
        }

        @Override
        public @Nullable Duration catchUp() {
            return catchesUp ? NIGHT : null;
        }

        @Override
        public void run(JobCluster.Member on, @Nullable Tick tick) throws InterruptedException {
            attempts.add(tick.due() + "/" + tick.attempt());
            on.process.sleep(TimeUnit.SECONDS.toNanos(random.nextInt(20, 58))); // within the grace period of a stop
            finished.add(tick.due());
        }

        boolean isOver(Instant due) {
            return finished.contains(due)
                    || (hasFaults
                            && cluster.members.get(0).status(this).runs().stream()
                                    .anyMatch(run -> run.start().equals(due)
                                            && run.outcome().isFailure()));
        }

        void check(Instant due) {
            String what = cluster.simulator.describe(name + " in the night of " + due);
            assertThat(isOver(due)).as(what).isTrue();
            assertThat(attempts).as(what).doesNotHaveDuplicates();
            if (!hasFaults) {
                assertThat(attempts).as(what).containsExactly(due + "/1");
                attempts.clear();
            }
        }
    }
}
