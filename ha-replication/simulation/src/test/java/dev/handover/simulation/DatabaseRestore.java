package dev.handover.simulation;

import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.util.List;

/**
 * The database is restored from a backup. Instances that run lose nothing, and complete the archive again. Without
 * them, the state of the backup continues, with higher tokens.
 */
@SuppressWarnings("try") // periods only have to be closed
final class DatabaseRestore implements Procedure {

    private World world;

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        SimulatedDatabase.Backup backup = world.platform.database.backup();
        long backedUp = world.now();
        world.note("backup of the database");
        change();
        world.ledger.checkLoss();
        // Without instances, only the wall clock says which tokens were given.
        boolean mayKill = !world.disturbances.any(Kind.WALL_CLOCK, 0, world.now());
        long lostFrom = Long.MAX_VALUE;
        boolean isUnnoticed = false;
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines());
                Period away = world.disturbances.begin(Kind.DATABASE, List.of())) {
            if (mayKill && world.random.nextInt(4) == 0) {
                world.counts.add("restore without instances");
                lostFrom = backedUp;
                killAllAnd(() -> world.platform.restore(backup));
                world.disturbances.begin(Kind.LOSS, world.machines()).close();
                isUnnoticed = world.platform.writesThrough();
            } else if (world.random.nextInt(3) == 0) {
                world.counts.add("restore that some instances miss");
                lostFrom = 0; // a copy that is not reached does not count, so only the announcement limits the loss
                restoreWhileSomeAreCut(backup);
            } else {
                world.counts.add("restore beside instances");
                world.platform.restore(backup);
                world.sleep(8000);
            }
            world.awaitInSync();
        }
        if (isUnnoticed) { // like any table, the state is exactly that of the backup
            world.ledger.checkLoss(write -> write.acknowledgedNanos() > backedUp, write -> false);
        } else {
            checkLossFrom(lostFrom);
        }
        if (world.random.nextBoolean()) {
            world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
            long killed = world.now();
            killAllAnd(() -> {});
            world.awaitInSync();
            checkLossFrom(world.platform.writesThrough() ? Long.MAX_VALUE : killed);
        }
    }

    private void restoreWhileSomeAreCut(SimulatedDatabase.Backup backup) {
        List<Machine> cut = world.shuffled(world.machines()).subList(0, 1 + world.random.nextInt(2));
        world.note(cut + " are cut off from the database");
        List<Runnable> repairs = cut.stream().map(Machine::cutFromDatabase).toList();
        world.platform.restore(backup);
        world.sleep(world.random.nextLong(world.platform.restartTime().toMillis()));
        repairs.forEach(Runnable::run);
        world.sleep(8000);
    }

    private void checkLossFrom(long nanos) {
        world.ledger.checkLoss(write -> write.acknowledgedNanos() > nanos - KilledMembers.LOST.toNanos());
    }

    /** Lets the groups continue, with or without new configurations. */
    private void change() {
        for (int left = world.random.nextInt(4); left > 0; left--) {
            Machine machine = Plan.pick(world.random, world.machines());
            if (world.random.nextInt(6) == 0) {
                Outages.endAll(world, world.leadingSite()).close();
                world.startInAnyOrder(world.machines());
                world.awaitInSync();
            } else if (world.random.nextBoolean()) {
                machine.instance()
                        .spawn("operator", () -> machine.instance().logs().forEach(log -> log.handOver()));
                world.sleep(500);
            } else {
                RollingReplacement.replace(world, List.of(machine));
            }
        }
        world.sleep(world.random.nextInt(2000, 12_000));
        world.awaitInSync();
    }

    private void killAllAnd(Runnable meanwhile) {
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, world.machines())) {
            world.machines().forEach(Machine::kill);
            meanwhile.run();
            world.startInAnyOrder(world.machines());
        }
    }
}
