package dev.handover.simulation;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's part of the network loses the other instances one after another, and all keep the database. The larger
 * part serves in the end, and nothing is lost (R7, D11).
 */
@SuppressWarnings("try") // periods only have to be closed
final class SplitNetwork implements Procedure {
    private static final Duration SOON = Duration.ofSeconds(45);

    @Override
    public void prepare(World world) {
        int copies = Math.min(2, world.plan.minInSync()); // the larger part may have only two
        world.leadingSite().settings.add(builder -> builder.minInSync(copies));
    }

    @Override
    public void run(World world) {
        if (world.store == Store.DISPOSABLE && world.random.nextBoolean()) { // the leader keeps a partner
            world.platform.add(5 - world.machines().size());
            world.awaitInSync();
        }
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.awaitInSync();
        boolean isDisposable = world.store == Store.DISPOSABLE; // otherwise, only R7 applies
        long began = world.now();
        List<Machine> smaller = world.platform
                .members(world.groups.first())
                .subList(0, isDisposable ? (world.machines().size() - 1) / 2 : 1);
        List<Machine> larger = Outages.without(world.machines(), smaller);
        List<Runnable> repairs = new ArrayList<>();
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            int pauseMillis = Plan.pick(world.random, List.of(1, 700, 20_000));
            for (Machine other : world.shuffled(larger)) {
                world.sleep(pauseMillis / 2 + world.random.nextInt(pauseMillis));
                world.note(smaller + " are cut off from " + other);
                for (Machine one : smaller) {
                    repairs.add(world.network.cutOneWay(one.host, other.host));
                    repairs.add(world.network.cutOneWay(other.host, one.host));
                }
            }
            boolean isLocked = isDisposable && world.random.nextInt(3) == 0;
            if (isLocked) {
                lockTable(world, smaller);
            }
            awaitWrites(world, larger, isLocked ? SOON.plusMinutes(2) : SOON);
            world.sleep(5000);
            awaitWrites(world, larger, Duration.ofSeconds(5));
            repairs.forEach(Runnable::run);
            world.awaitInSync();
        }
        world.platform.histories.checkNoneSince(began, "the network was split");
        world.ledger.checkLoss();
    }

    /** A leader that cannot complete the table must keep the group. */
    private static void lockTable(World world, List<Machine> part) {
        world.note("the table is locked for " + part);
        var processes = part.stream().map(machine -> machine.instance().process).toList();
        world.platform.database.lock(ArchiveTable.NAME, processes::contains);
        world.sleep(world.platform.restartTime().toMillis() + 10_000);
        world.platform.database.unlock(ArchiveTable.NAME);
    }

    private static void awaitWrites(World world, List<Machine> part, Duration limit) {
        long since = world.now();
        world.await(limit, () -> "the larger part " + part + " serves:" + world.describe(), () -> part.stream()
                .allMatch(machine -> world.ledger.hasWrittenAllSince(machine, since)));
    }
}
