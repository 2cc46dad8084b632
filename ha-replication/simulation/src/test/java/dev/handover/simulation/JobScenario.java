package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;

import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A {@link JobCluster} with one hourly job, for tests of single events. Times are seconds since a full hour. */
@Timeout(60)
abstract class JobScenario {
    final JobCluster cluster = new JobCluster(1);
    final Scripted bill = new Scripted("bill");

    interface Script {
        void run(JobCluster.Member on) throws Exception;
    }

    final class Scripted implements JobCluster.Method {
        private final String name;
        /** Instance and time of each run. */
        final List<String> runs = new ArrayList<>();

        final List<Tick> ticks = new ArrayList<>();
        Schedule schedule = JobCluster.cron("0 0 * * * *", ofHours(1), ZERO);

        @Nullable
        Duration catchUp;

        @Nullable
        Duration timeLimit;

        Script script = on -> {};
        boolean hasOwnName;

        Scripted(String name) {
            this.name = name;
            cluster.methods.add(this);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean hasOwnName() {
            return hasOwnName;
        }

        @Override
        public String declaration() {
            return "shop.Billing.bill";
        }

        @Override
        public Schedule schedule() {
            return schedule;
        }

        @Override
        public @Nullable Duration catchUp() {
            return catchUp;
        }

        @Override
        public @Nullable Duration timeLimit() {
            return timeLimit;
        }

        @Override
        public void run(JobCluster.Member on, @Nullable Tick tick) throws Exception {
            runs.add(on.name + " "
                    + Duration.between(time(0), cluster.now()).plusMillis(100).toSeconds());
            if (tick != null) {
                ticks.add(tick);
            }
            script.run(on);
        }

        void failsOn(String instances) {
            script = on -> {
                if (on.name.matches(instances)) {
                    throw new IOException("no paper\nin tray 2");
                }
            };
        }
    }

    JobScenario() {
        cluster.simulator.sleep(Duration.ofMillis(5)); // after the tick of the first hour
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static Instant time(long seconds) {
        return Simulator.BEGINNING.plusSeconds(seconds);
    }

    void at(long seconds) {
        cluster.sleepUntil(time(seconds));
    }

    /** Starts a leader, and returns a follower. */
    JobCluster.Member startTwo() {
        cluster.lead(start());
        return start();
    }

    JobCluster.Member start() {
        return cluster.start(true, ZERO);
    }
}
