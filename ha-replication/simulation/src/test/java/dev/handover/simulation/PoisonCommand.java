package dev.handover.simulation;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.SimulatedProcess;
import java.util.List;

/** A command stops all replicas while the archive lags. The corrected release has every acknowledged write. */
@SuppressWarnings("try") // periods only have to be closed
final class PoisonCommand implements Procedure {
    @Override
    public void prepare(World world) {
        world.groups.add(Instance.MAILS);
    }

    @Override
    public void run(World world) {
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.ledger.checkLoss();
        List<Machine> old = world.machines();
        List<SimulatedProcess> lagging =
                world.running().stream().map(one -> one.process).toList();
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, old);
                Period silence = world.disturbances.begin(Kind.SILENCE, old)) {
            if (world.platform.writesThrough()) { // the command commits only with the table
                poison(world);
                world.platform.database.lock(ArchiveTable.NAME, lagging::contains);
            } else {
                world.platform.database.lock(ArchiveTable.NAME, lagging::contains);
                world.sleep(1500);
                poison(world);
            }
            boolean startsBeside = world.random.nextInt(3) > 0;
            if (startsBeside) {
                world.platform.add(3);
                world.sleep(world.random.nextLong(world.platform.restartTime().toMillis()));
            }
            world.platform.database.unlock(ArchiveTable.NAME);
            if (startsBeside) {
                world.awaitService(world.recovery(), "the corrected release has started");
            }
            world.platform.remove(old, Outages.Ending.STOP);
            world.platform.add(startsBeside ? 0 : 3);
            world.awaitInSync();
        }
        world.ledger.checkLoss(write -> false);
    }

    private static void poison(World world) {
        for (Instance instance : world.running()) {
            instance.machine.mayFail = true;
            instance.mails.failsOnPoison = true;
        }
        Instance caller = Plan.pick(world.random, world.running());
        caller.spawn(
                "poison",
                () -> caller.await("poison", () -> caller.mailLog.submit(MailMachine.encode(MailMachine.POISON))));
        world.await(World.RECOVERY, () -> "a replica stops:" + world.describe(), () -> world.running().stream()
                .anyMatch(one -> one.mailLog.status().fault() != null));
    }
}
