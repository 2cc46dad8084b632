package dev.handover.simulation;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Instances write through beside their partners (L5), and all are killed or cut off again and again. Nothing is lost,
 * and with the short lease the next ones serve soon. If only some write through, a loss is announced.
 */
@SuppressWarnings("try") // periods only have to be closed
final class WrittenThrough implements Procedure {
    private World world;
    private boolean isMixed;
    private boolean mayLose;

    @Override
    public void prepare(World world) {
        isMixed = world.random.nextInt(2) == 0;
        if (isMixed) { // each start has another setting
            mayLose = world.random.nextBoolean();
            world.platform.writing = mayLose ? Platform.Writing.FROM_MEMORY : Platform.Writing.DEFAULT;
            world.leadingSite().settings.add(builder -> {
                int setting = world.random.nextInt(mayLose ? 3 : 2);
                builder.writeThrough(setting < 2).quickRestart(setting == 1);
            });
        } else if (!world.platform.writesThrough()) {
            world.platform.writing = Platform.Writing.QUICK_RESTART;
        }
    }

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        for (int left = 3; left > 0; left--) {
            world.sleep(world.random.nextInt(2000));
            if (!mayLose && world.random.nextInt(4) == 0) {
                cutOffAll();
            } else {
                killAll();
            }
            world.awaitInSync();
            world.ledger.checkLoss(write -> mayLose);
        }
    }

    /** Survivors take over for a moment, often without storing their marks. */
    private void killAll() {
        world.counts.add("instances that write through are killed");
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, List.of());
                Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            if (world.random.nextBoolean()) {
                world.platform.database.lock(ArchiveTable.NAME, any -> true);
                world.sleep(world.random.nextInt(1000));
            }
            int apartMillis = Plan.pick(world.random, List.of(1, 10, 400, 1500));
            for (Machine victim : world.shuffled(world.machines())) {
                victim.kill();
                world.leadingSite().machines.remove(victim);
                world.sleep(world.random.nextInt(apartMillis));
            }
            world.platform.database.unlock(ArchiveTable.NAME);
            world.platform.add(3);
            Duration soon = LoneInstance.SOON.plus(world.plan.failureTimeout().multipliedBy(4));
            boolean isQuick = !isMixed && world.platform.writing == Platform.Writing.QUICK_RESTART;
            world.awaitService(!isQuick ? soon.plus(world.platform.restartTime()) : soon, "all were killed");
        }
    }

    /** The old instances still hear each other, and regain the database before they hear their successors. */
    private void cutOffAll() {
        world.counts.add("instances that write through are cut off");
        List<Machine> old = world.machines();
        List<Machine> next = world.platform.create(2);
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            List<Runnable> database = old.stream().map(Machine::cutFromDatabase).toList();
            List<Runnable> network = new ArrayList<>();
            for (Machine one : old) {
                for (Machine other : next) {
                    network.add(world.network.cutOneWay(one.host, other.host));
                    network.add(world.network.cutOneWay(other.host, one.host));
                }
            }
            next.forEach(Machine::start);
            world.sleep(2000 + world.random.nextLong(8000 + world.platform.lease.toMillis()));
            database.forEach(Runnable::run);
            world.sleep(world.random.nextInt(1500));
            network.forEach(Runnable::run);
        }
        world.awaitInSync();
        world.platform.remove(world.shuffled(world.machines()).subList(0, 2), Outages.Ending.STOP);
    }
}
