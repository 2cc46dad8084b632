package dev.handover.simulation;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What runs the instances of a world with a database: it adds and removes them, and restarts those that are broken. */
final class Platform {

    /** Any two monotonic clocks may differ by 10 %. */
    private static final double MAX_DRIFT = 0.047;

    private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    /** How disposable instances keep their writes. */
    enum Writing {
        DEFAULT,
        QUICK_RESTART,
        /** Only here may a kill lose writes. Procedures that mix the settings choose it, too. */
        FROM_MEMORY
    }

    final SimulatedDatabase database;
    final Histories histories;
    Duration lease;
    /** How new instances join the shared state; null for those that do not wait. */
    ImpatientCallers.Start start;

    Writing writing;
    /** Whether monotonic clocks drift so much that times to live and limits promise nothing. */
    final boolean drifts;

    private final World world;
    private int added;
    private long restoredNanos = -1;

    Platform(World world, long seed) {
        writing = List.of(Writing.DEFAULT, Writing.FROM_MEMORY, Writing.DEFAULT, Writing.QUICK_RESTART, Writing.DEFAULT)
                .get(Math.floorMod(seed, 5));
        this.world = world;
        database = new SimulatedDatabase(world.simulator);
        histories = new Histories(world, database);
        lease = Duration.ofSeconds(Plan.pick(world.random, List.of(5, 5, 5, 8, 8, 30)));
        drifts = world.store == Store.DISPOSABLE && world.random.nextInt(3) == 0;
    }

    /** Gives some worlds a further archive or a slow database, and begins the liveness checks. */
    void start() {
        if (world.store == Store.DISPOSABLE && world.random.nextInt(6) == 0) {
            world.note("the archive is on a volume");
            world.leadingSite().archive = new ArchiveVolume(world);
        }
        if (world.store == Store.DISPOSABLE && world.plan.frequentSnapshots()) {
            database.bandwidth(2_000_000);
        }
        if (world.store == Store.DISPOSABLE && writing != Writing.DEFAULT) {
            world.leadingSite()
                    .settings
                    .add(
                            0,
                            writing == Writing.QUICK_RESTART
                                    ? builder -> builder.quickRestart(true)
                                    : builder -> builder.writeThrough(false));
        }
        world.note(writing + ", lease " + lease + (drifts ? ", clocks drift" : ""));
        world.simulator.world().timers().every(2, TimeUnit.SECONDS, () -> world.running().stream()
                .filter(instance -> !instance.machine.mayFail && !instance.process.isPaused())
                .filter(instance -> instance.statuses().stream().anyMatch(status -> status.fault() != null))
                .forEach(this::restart));
    }

    private void restart(Instance broken) {
        world.note("the liveness check of " + broken + " fails");
        world.counts.add("restart by the liveness check");
        broken.process.whenKilled(() -> world.simulator.world().timers().after(300, TimeUnit.MILLISECONDS, () -> {
            if (world.machines().contains(broken.machine)) {
                broken.machine.start();
            }
        }));
        broken.stop();
    }

    /** Returns the speed of a new machine's monotonic clock, which is often the worst that is allowed. */
    double driftingRate() {
        return 1 + MAX_DRIFT * Plan.pick(world.random, List.of(-1.0, 1.0, world.random.nextDouble(-1, 1)));
    }

    /** Returns whether the replicas of an instance have the stored, unfrozen configurations, whose members all run. */
    boolean isCurrent(Instance instance) {
        return instance.logs().stream().allMatch(log -> {
            Configuration known = log.status().configuration();
            return histories.isPresent(log.group(), known)
                    && !histories.isFrozen(log.group())
                    && members(log.group()).size() == known.inSync().size();
        });
    }

    // ---- instances

    /** Starts instances on new machines, and returns at once. */
    List<Machine> add(int count) {
        List<Machine> machines = create(count);
        machines.forEach(Machine::start);
        return machines;
    }

    /** Adds machines that are not started yet. */
    List<Machine> create(int count) {
        List<Machine> machines = new ArrayList<>();
        while (machines.size() < count) {
            machines.add(new Machine(world, world.leadingSite(), "n" + ++added));
        }
        world.note("new machines " + machines);
        world.leadingSite().machines.addAll(machines);
        return machines;
    }

    /** Ends the instances of these machines for good, and waits for that. */
    void remove(List<Machine> machines, Outages.Ending ending) {
        long began = world.now();
        Outages.end(world, machines, ending);
        world.check(
                world.now() - began < GRACE_PERIOD.toNanos(), () -> machines + " have not stopped in " + GRACE_PERIOD);
        world.leadingSite().machines.removeAll(machines);
    }

    /** Returns the machines whose instances are in the stored in-sync set of a group, with the leader first. */
    List<Machine> members(GroupId group) {
        List<Machine> members = new ArrayList<>();
        for (Instance instance : world.running()) {
            GroupStatus status = instance.node.status(group).orElseThrow();
            if (histories.isMember(group, status.self())) {
                members.add(status.role() == Role.LEADER ? 0 : members.size(), instance.machine);
            }
        }
        return members;
    }

    // ---- the database

    /** Restores a backup. Connections usually break, but not behind every proxy. */
    void restore(SimulatedDatabase.Backup backup) {
        restore(backup, world.random.nextInt(4) > 0);
    }

    void restore(SimulatedDatabase.Backup backup, boolean restarts) {
        world.note("the database is restored from its backup");
        restoredNanos = world.now();
        if (restarts) {
            database.stop();
            world.sleep(world.random.nextInt(3000));
        }
        database.restore(backup);
        histories.restored();
        restoredNanos = world.now();
        database.start();
    }

    boolean writesThrough() {
        return world.store == Store.DISPOSABLE && writing != Writing.FROM_MEMORY;
    }

    /** Returns whether neither kills nor outages excuse a new history or a lost write. */
    boolean losesNothing() {
        return writesThrough() && !wasRestoredSince(0) && !world.disturbances.lossSince(0);
    }

    boolean wasRestoredSince(long nanos) {
        return restoredNanos >= nanos;
    }

    /** Returns whether the manual lets a replica stop itself on an instance that has run since this time. */
    boolean excusesFault(GroupId group, long startedNanos) {
        return wasRestoredSince(startedNanos) || histories.hasRestartedSince(group, startedNanos);
    }

    /** Returns the time within which a group serves again after all its members were killed. */
    Duration restartTime() {
        return lease.multipliedBy(12).dividedBy(10).plusSeconds(world.store == Store.DISPOSABLE ? 25 : 0);
    }
}
