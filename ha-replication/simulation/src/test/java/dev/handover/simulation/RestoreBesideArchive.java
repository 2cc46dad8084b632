package dev.handover.simulation;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.util.List;

/**
 * The database returns from a backup while no instance runs, and the archive beside it has later entries (D9). That
 * archive may not answer at the start. The groups continue with the backup's state, in new histories.
 */
@SuppressWarnings("try") // periods only have to be closed
final class RestoreBesideArchive implements Procedure {
    private boolean writesThrough;

    @Override
    public void prepare(World world) {
        writesThrough = world.random.nextBoolean();
        world.leadingSite().archive = new ArchiveVolume(world);
        world.platform.writing = writesThrough ? Platform.Writing.DEFAULT : Platform.Writing.FROM_MEMORY;
    }

    @Override
    public void run(World world) {
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.ledger.checkLoss();
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, world.machines());
                Period silence = world.disturbances.begin(Kind.SILENCE, world.machines());
                Period loss = world.disturbances.begin(Kind.LOSS, world.machines());
                Period away = world.disturbances.begin(Kind.DATABASE, List.of())) {
            if (!writesThrough) {
                world.machines().forEach(Machine::stop);
            }
            long backedUp = world.now();
            SimulatedDatabase.Backup backup = world.platform.database.backup();
            world.startInAnyOrder(world.machines());
            world.awaitInSync();
            world.sleep(world.random.nextInt(4000, 12_000));
            Outages.end(world, world.machines(), Outages.anyEnding(world));
            long restored = world.now();
            world.platform.restore(backup);
            start(world);
            world.await(
                    world.recovery(),
                    () -> "all groups have a new history:" + world.describe(),
                    () -> world.groups.stream()
                            .allMatch(group -> world.platform.histories.hasRestartedSince(group, restored)));
            world.awaitInSync();
            world.platform.histories.isRestoreUnnoticed = false;
            world.ledger.checkLoss(
                    write -> write.acknowledgedNanos() > backedUp && write.beganNanos() < restored,
                    write -> write.beganNanos() > backedUp && write.beganNanos() < restored);
        }
    }

    private static void start(World world) {
        boolean isArchiveAway = world.random.nextBoolean();
        world.platform.database.lock(ArchiveTable.NAME, any -> true); // a node does not start without its volume
        world.machines().forEach(Machine::start);
        world.await(
                World.RECOVERY,
                () -> "all have started",
                () -> world.running().size() == world.machines().size());
        if (isArchiveAway) {
            world.leadingSite().archive.mounted(false);
            world.platform.histories.isRestoreUnnoticed = true;
        }
        world.platform.database.unlock(ArchiveTable.NAME);
        world.awaitService(World.RECONNECTION, "the restore");
        if (isArchiveAway) {
            world.sleep(world.random.nextInt(15_000));
            world.leadingSite().archive.mounted(true);
        } else {
            world.groups.forEach(world.platform.histories::checkLastIsAnnounced);
        }
    }
}
