package dev.handover.simulation;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.event.HaEvent;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One instance is left, and is killed or cut off again and again. Nothing is lost, and the next one serves soon. If it
 * dies together with a partner, a loss is announced.
 */
@SuppressWarnings("try") // periods only have to be closed
final class LoneInstance implements Procedure {

    /** The short lease, a claim of an instance that is gone, and a few of the slowest failure time-outs. */
    static final Duration SOON = Duration.ofSeconds(9);

    private World world;

    @Override
    public void prepare(World world) {
        world.leadingSite().settings.add(builder -> builder.minInSync(1));
    }

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.ledger.checkLoss();
        while (world.machines().size() > 1) {
            kill(world.shuffled(world.machines()).subList(0, 1));
            world.awaitInSync();
            world.sleep(2000);
        }
        for (int left = 4; left > 0; left--) {
            world.sleep(world.random.nextInt(Plan.pick(world.random, List.of(10, 3000))));
            switch (world.random.nextInt(6)) {
                case 0 -> killWithPartner();
                case 1 -> killDuringAdmission();
                case 2, 3 -> cutOff();
                default -> killAlone();
            }
            world.awaitInSync();
            world.ledger.checkLoss();
            world.platform.remove(
                    world.shuffled(world.machines()).stream().skip(1).toList(), Outages.Ending.STOP);
            world.awaitInSync();
            world.sleep(1500); // the archive gets what the others had
        }
        world.platform.add(2);
        world.awaitInSync();
    }

    private void kill(List<Machine> victims) {
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            List<Machine> all = List.copyOf(victims);
            all.forEach(world.random.nextBoolean() ? Machine::losePower : Machine::kill);
            world.leadingSite().machines.removeAll(all);
        }
    }

    private void killAlone() {
        world.counts.add("the only instance is killed");
        long began = world.now();
        if (world.random.nextInt(3) == 0) {
            world.platform.database.lock(ArchiveTable.NAME, any -> true);
            world.sleep(world.random.nextInt(2000));
        }
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, List.of())) {
            kill(world.machines());
            world.platform.database.unlock(ArchiveTable.NAME);
            if (world.random.nextInt(3) == 0) { // at about the time when it takes over
                world.platform.add(1);
                world.sleep(2500 + world.random.nextInt(2000));
                kill(world.machines());
            }
            world.platform.add(1 + world.random.nextInt(2));
            world.awaitService(SOON.plus(world.plan.failureTimeout().multipliedBy(4)), "the only instance was killed");
        }
        world.platform.histories.checkNoneSince(began, "the only instance was killed");
    }

    /** The old instance regains the database before it hears its successor. */
    private void cutOff() {
        world.counts.add("the only instance is cut off");
        long began = world.now();
        Machine old = world.machines().get(0);
        Machine next = world.platform.create(1).get(0);
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            List<Runnable> repairs = new ArrayList<>();
            repairs.add(old.cutFromDatabase());
            repairs.add(world.network.cutOneWay(old.host, next.host));
            repairs.add(world.network.cutOneWay(next.host, old.host));
            next.start();
            world.sleep(2000 + world.random.nextInt(8000));
            for (Runnable repair : repairs) {
                repair.run();
                world.sleep(world.random.nextInt(1500));
            }
        }
        world.awaitInSync();
        world.platform.histories.checkNoneSince(began, "the only instance was cut off");
    }

    /** The survivor dies before the archive has what both had acknowledged, or before it knows that it is alone. */
    private void killWithPartner() {
        world.counts.add("a pair is killed within a moment");
        world.platform.add(1);
        world.awaitInSync();
        world.platform.database.lock(ArchiveTable.NAME, any -> true);
        world.sleep(1000 + world.random.nextInt(2000));
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, List.of())) {
            if (world.random.nextInt(3) > 0) {
                kill(world.shuffled(world.machines()).subList(0, 1));
                world.sleep(1500);
                world.platform.database.unlock(ArchiveTable.NAME);
                world.sleep(world.random.nextInt(8));
            }
            kill(world.machines());
            world.platform.database.unlock(ArchiveTable.NAME);
            world.platform.add(1);
            world.awaitInSync();
        }
    }

    /** The leader does not learn whether its partner was admitted. */
    private void killDuringAdmission() {
        world.counts.add("a pair is killed during the admission");
        Instance old = world.running().get(0);
        AtomicBoolean isLocked = new AtomicBoolean();
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, List.of());
                Period away = world.disturbances.begin(Kind.DATABASE, List.of(old.machine))) {
            old.node.events().subscribe(event -> {
                if (event instanceof HaEvent.PeerConnection && isLocked.compareAndSet(false, true)) {
                    world.platform.database.lock(StoreTable.NAME, process -> process == old.process);
                }
            });
            world.platform.add(1);
            world.sleep(500 + world.random.nextInt(2000));
            kill(world.machines());
            world.platform.database.unlock(StoreTable.NAME);
            world.platform.add(1);
            world.awaitInSync();
        }
    }
}
