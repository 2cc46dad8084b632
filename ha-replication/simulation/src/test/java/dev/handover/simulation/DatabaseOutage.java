package dev.handover.simulation;

import dev.handover.Role;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.List;

/**
 * The database is frozen or stopped. No call fails, unless the instances are disposable and it takes about as long as
 * their lease. If they write through, that holds for reads of shared state. Nothing is lost either way.
 */
@SuppressWarnings("try") // periods only have to be closed
final class DatabaseOutage implements Procedure {

    /** A lease may be one poll old when the outage begins, and a node may need a few seconds to connect again. */
    private static final int MARGIN_MILLIS = 7000;

    /** A member that is being stopped waits 20 s for its removal, of which the nodes need some to connect again. */
    private static final int STAY_MILLIS = 14_000;

    private boolean stopsFollower;

    @Override
    public void prepare(World world) {
        stopsFollower = world.store == Store.DISPOSABLE && world.random.nextInt(3) == 0;
        if (stopsFollower) {
            world.platform.lease = Duration.ofSeconds(30);
        }
    }

    @Override
    public void run(World world) {
        world.awaitInSync();
        world.sleep(3000);
        long began = world.now();
        SimulatedDatabase database = world.platform.database;
        long leaseMillis = world.platform.lease.toMillis();
        boolean isShort = stopsFollower || leaseMillis > MARGIN_MILLIS && world.random.nextBoolean();
        long millis = isShort ? leaseMillis - MARGIN_MILLIS : leaseMillis + world.random.nextInt(40_000);
        world.counts.add(isShort ? "short outage of the database" : "long outage of the database");
        world.loseNoRequest(isShort && !world.platform.writesThrough() || world.store == Store.DATABASE);
        try (Period away = world.disturbances.begin(Kind.DATABASE, List.of())) {
            boolean freezes = world.random.nextBoolean();
            world.note("the database is " + (freezes ? "frozen" : "stopped") + " for " + millis + " ms");
            (freezes ? (Runnable) database::freeze : (Runnable) database::stop).run();
            if (stopsFollower) {
                stopFollower(world, Math.max(0, millis - STAY_MILLIS));
            }
            world.sleep(millis - (world.now() - began) / 1_000_000);
            if (isShort && world.platform.writing == Platform.Writing.DEFAULT) {
                checkReads(world);
            }
            database.start();
            world.sleep(MARGIN_MILLIS);
        }
        world.loseNoRequest(false);
        world.machines().forEach(Machine::start);
        world.awaitInSync();
        world.platform.histories.checkNoneSince(began, "an outage of the database");
    }

    private static void checkReads(World world) {
        for (Instance instance : world.running()) {
            if (world.groups.contains(Instance.SHARED) && instance.runs()) {
                world.counts.add("read during an outage");
                instance.shared.map("ledger").get("any");
            }
        }
    }

    /** Begins the orderly stop of an instance that leads no group, if there is one. */
    private static void stopFollower(World world, long afterMillis) {
        world.sleep(afterMillis);
        world.running().stream()
                .filter(instance -> instance.statuses().stream().allMatch(status -> status.role() == Role.FOLLOWER))
                .findFirst()
                .ifPresent(follower -> {
                    world.note("stop " + follower);
                    world.counts.add("a follower stops during an outage");
                    follower.stop();
                });
    }
}
