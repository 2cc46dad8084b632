package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.SeedRange;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates switches, their ends, restarts, outages and restores of the store, and failing calls. It judges only which
 * calls reach the partner, and whether instances stay in service. Even seeds use a database, and odd ones voters, of
 * which the instance {@code d} is none.
 */
@Tag(Repetitions.SAMPLED)
class BreakerSwitchesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<String> INSTANCES = List.of("a", "b", "c", "d");

    @Test
    void shouldLetOnlyThePermittedCallsReachThePartner() {
        SeedRange seeds = SeedRange.of("breakers.seeds", 2, 12, 1000);
        Set<String> checked = new TreeSet<>();
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            try (WatchedCluster cluster = new WatchedCluster(seed)) {
                new Story(cluster, seed, checked).run();
            }
        }
        assertThat(checked)
                .as("the rules that the seeds have met")
                .contains("open", "disabled", "ended", "judges", "first call", "without the store");
    }

    private enum Mode {
        NONE,
        OPEN,
        DISABLED,
        /** A switch may or may not have begun or ended. */
        CHANGING
    }

    /** A decision, which began at {@code since} in place of the mode {@code before}. */
    private record Decision(Mode mode, Mode before, long since, long end) {
        Mode at(long now) {
            if (now < since + 3 * SECOND && (before != mode || now >= end)) {
                return Mode.CHANGING;
            }
            return now < end ? mode : now - end <= 1_100_000_000L ? Mode.CHANGING : Mode.NONE;
        }
    }

    private static final class Instance {
        final PartnerClient client = new PartnerClient();
        /** The names whose breaker may have opened by itself. */
        final Set<String> failed = new HashSet<>();
        /** Whether it has started without the store, and so may know no switch. */
        boolean uninformed;
    }

    private static final class Story {
        private final WatchedCluster cluster;
        private final SplittableRandom random;
        private final Set<String> checked;
        private final boolean usesDatabase;
        private final Map<String, Instance> instances = new TreeMap<>();
        private final Map<String, Decision> decisions = new HashMap<>();
        private final List<String> steps = new ArrayList<>();
        private SimulatedDatabase.Backup backup;
        private boolean isStoreAway;

        Story(WatchedCluster cluster, long seed, Set<String> checked) {
            this.cluster = cluster;
            this.checked = checked;
            random = new SplittableRandom(seed);
            usesDatabase = seed % 2 == 0;
            cluster.voters = usesDatabase ? null : WatchedCluster.VOTERS;
            cluster.disposable = usesDatabase;
            cluster.archives = false;
            steps.add("seed " + seed);
        }

        void run() {
            INSTANCES.forEach(cluster::launch);
            INSTANCES.forEach(this::serve);
            pass(10);
            backup = cluster.database.backup();
            for (int step = 0; step < 40; step++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> decide();
                    case 4, 5 -> restart(any(INSTANCES));
                    case 6 -> outage();
                    case 7 -> restore();
                    default -> fail(any(INSTANCES), any(PartnerClient.NAMES));
                }
                pass(3 + random.nextInt(6));
            }
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private long now() {
            return cluster.simulator.nowNanos();
        }

        private void note(String step) {
            steps.add(now() / 1_000_000 + " ms: " + step);
        }

        private Mode mode(String name) {
            return decisions.containsKey(name) ? decisions.get(name).at(now()) : Mode.NONE;
        }

        private void decide() {
            String name = any(PartnerClient.NAMES);
            Mode mode = any(List.of(Mode.OPEN, Mode.OPEN, Mode.DISABLED, Mode.NONE));
            int seconds = mode == Mode.NONE || random.nextInt(3) == 0 ? 0 : 5 + random.nextInt(60);
            String action = mode == Mode.OPEN ? "open-guard" : mode == Mode.NONE ? "resume-guard" : "disable-guard";
            String through = any(INSTANCES);
            note(action + " " + name + " for " + seconds + " s through " + through);
            long end = seconds == 0 ? Long.MAX_VALUE : now() + seconds * SECOND - 2_000_000;
            Decision earlier = decisions.get(name);
            Mode before = earlier != null && earlier.end < now() + 3 * SECOND ? Mode.CHANGING : mode(name);
            String duration = seconds == 0 ? "until-resumed" : seconds + "s";
            cluster.model(through)
                    .perform(action, name, mode == Mode.NONE ? null : duration, name)
                    .join();
            decisions.put(name, new Decision(mode, before, now(), end));
        }

        private void restart(String name) {
            note("restart " + name);
            if (random.nextBoolean()) {
                cluster.running.get(name).node().close();
            }
            cluster.kill(name);
            cluster.launch(name);
            serve(name);
            if (!isStoreAway) {
                PartnerClient.NAMES.stream()
                        .filter(breaker -> check(name, breaker) == Mode.OPEN)
                        .forEach(breaker -> checked.add("first call"));
            }
        }

        private void serve(String name) {
            Instance instance = new Instance();
            instance.uninformed = isStoreAway;
            long before = now();
            cluster.model(name).guards(instance.client.registry);
            assertThat(now() - before).as("the wait at the start; %s", steps).isLessThan(5_100_000_000L);
            instances.put(name, instance);
        }

        private void outage() {
            note("the store is away");
            isStoreAway = true;
            if (!usesDatabase) {
                for (String voter : List.of("b", "c")) {
                    INSTANCES.forEach(other -> cluster.network.cutOneWay(voter, other));
                }
            } else if (random.nextBoolean()) {
                cluster.database.stop();
            } else {
                cluster.database.freeze();
            }
            pass(1 + random.nextInt(20));
            if (random.nextBoolean()) {
                restart("d");
            }
            pass(1 + random.nextInt(20));
            note("the store is back");
            cluster.database.start();
            cluster.network.heal();
            pass(15); // for new connections
            isStoreAway = false;
            instances.values().forEach(instance -> instance.uninformed = false);
        }

        /** The running instances repair the record, so a restore changes no switch. */
        private void restore() {
            if (usesDatabase) {
                note("the database is restored");
                SimulatedDatabase.Backup next = cluster.database.backup();
                cluster.database.restore(backup);
                backup = next;
                pass(10);
            }
        }

        private void fail(String instanceName, String name) {
            note("calls of " + name + " fail on " + instanceName);
            Instance instance = instances.get(instanceName);
            Mode mode = mode(name);
            int reached = 0;
            for (int call = 0; call < 12; call++) {
                reached += instance.client.reaches(name, true) ? 1 : 0;
            }
            if (mode == Mode.OPEN || mode == Mode.DISABLED) {
                assertThat(reached).as("failing calls; %s", steps).isEqualTo(mode == Mode.OPEN ? 0 : 12);
            } else if (mode == Mode.NONE && List.of("payments", "plain").contains(name)) {
                assertThat(reached).as("the breaker judges; %s", steps).isLessThanOrEqualTo(4);
                checked.add("judges");
            }
            // The ejections of a group outlast a switch.
            if (mode == Mode.NONE || mode == Mode.CHANGING || name.equals("stock")) {
                instance.failed.add(name);
            }
        }

        private void pass(int seconds) {
            for (int tick = 0; tick < 4 * seconds; tick++) {
                cluster.simulator.sleep(Duration.ofMillis(250));
                instances.forEach((id, instance) -> {
                    PartnerClient.NAMES.forEach(name -> check(id, name));
                    if (instance.failed.isEmpty()
                            && cluster.model(id).dependencies().outage().isPresent()) {
                        throw new AssertionError(id + " is out of service, although no call has failed; " + steps);
                    }
                });
            }
        }

        private Mode check(String instanceName, String name) {
            Instance instance = instances.get(instanceName);
            Mode mode = instance.uninformed && mode(name) != Mode.NONE ? Mode.CHANGING : mode(name);
            boolean reached = instance.client.reaches(name, false);
            if (mode == Mode.OPEN || mode == Mode.DISABLED) {
                instance.failed.removeIf(failed -> failed.equals(name) && !name.equals("stock"));
                checked.add(isStoreAway ? "without the store" : mode == Mode.OPEN ? "open" : "disabled");
            } else if (mode == Mode.NONE && decisions.containsKey(name) && decisions.get(name).end < now()) {
                checked.add("ended");
            }
            boolean isDecided = mode != Mode.CHANGING && (mode != Mode.NONE || !instance.failed.contains(name));
            if (isDecided && reached == (mode == Mode.OPEN)) {
                throw new AssertionError("at %d ms, a call of %s on %s is %s, although its mode is %s; %s"
                        .formatted(now() / 1_000_000, name, instanceName, reached ? "made" : "refused", mode, steps));
            }
            return mode;
        }
    }
}
