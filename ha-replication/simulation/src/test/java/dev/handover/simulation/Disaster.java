package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A disaster, and "Recover" of docs/operations/disks.md. The command is interrupted, nodes are started too early, and
 * nodes that were declared lost return with their old disks. Only what the best source lacks may be lost.
 */
final class Disaster implements Procedure {
    /** The slowest replica has a write this long after it was acknowledged. */
    private static final long MOMENT_NANOS = Duration.ofMillis(400).toNanos();

    enum Loss {
        MAX_NODES,
        ALL_DISKS,
        ROLLBACK,
        STORE
    }

    private final Loss loss;
    private World world;
    private Site site;
    private LedgerWorkload ledger;
    private final Map<Machine, SimulatedDisk> oldDisks = new LinkedHashMap<>();
    private List<Machine> shown;
    /** What was acknowledged before this time must be kept. */
    private long keptNanos;

    Disaster(Loss loss) {
        this.loss = loss;
    }

    @Override
    public void prepare(World prepared) {
        world = prepared;
        site = world.leadingSite();
        if (loss == Loss.ALL_DISKS || world.random.nextInt(3) == 0) {
            site.archive = new ArchiveVolume(world);
        }
        ledger = world.ledger == null ? new LedgerWorkload(world) : world.ledger;
        if (world.ledger == null) {
            world.workloads.add(ledger);
        }
    }

    @Override
    public void run(World same) {
        for (int left = world.random.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
            Outages.prepareLogs(world);
            loseAndRecover();
        }
    }

    private void loseAndRecover() {
        Mark mark = new Mark(world);
        List<Period> periods = Stream.of(Kind.LOSS, Kind.ALL_DOWN, Kind.SILENCE)
                .map(kind -> world.disturbances.begin(kind, site.machines))
                .toList();
        oldDisks.clear();
        shown = site.machines;
        switch (loss) {
            case MAX_NODES -> loseMostNodes(mark);
            case ALL_DISKS -> loseAllDisks(mark);
            case ROLLBACK -> rollBack(mark);
            case STORE -> loseStore(mark);
        }
        long lostNanos = world.now();
        world.sleep(Outages.REACTION_MILLIS);
        boolean isRecovered = recover();
        periods.forEach(Period::close);
        start();
        for (GroupId group : isRecovered ? world.groups : Set.<GroupId>of()) {
            mark.checkEpochAbove(
                    group,
                    site.running().get(0).node.status(group).orElseThrow().epoch());
        }
        ledger.checkLoss(
                entry -> entry.beganNanos() <= lostNanos && entry.acknowledgedNanos() > keptNanos, entry -> false);
    }

    private void endAll(Mark mark) {
        mark.noteEpochs();
        Outages.end(world, site.machines, Outages.anyEnding(world));
    }

    private void loseMostNodes(Mark mark) {
        keptNanos = world.now() - MOMENT_NANOS;
        Machine survivor = Plan.pick(
                world.random, site.voters.stream().filter(this::isInSync).toList());
        endAll(mark);
        shown = List.of(survivor);
        Outages.without(site.machines, shown).forEach(this::loseDisk);
    }

    private boolean isInSync(Machine machine) {
        return machine.instance().statuses().stream()
                        .allMatch(status -> status.configuration().isInSync(status.self()))
                || site.voters.stream().allMatch(voter -> voter == machine || voter.name.compareTo(machine.name) < 0);
    }

    private void loseDisk(Machine machine) {
        oldDisks.put(machine, machine.disk);
        Outages.replaceDisk(world, machine);
    }

    private void loseAllDisks(Mark mark) {
        keptNanos = world.now() - MOMENT_NANOS;
        world.groups.forEach(
                group -> ArchiveWorkload.awaitArchived(world, group, ArchiveWorkload.commitIndex(world, group)));
        endAll(mark);
        site.machines.forEach(this::loseDisk);
        if (world.random.nextBoolean()) {
            shown = List.of(Plan.pick(world.random, site.voters));
            oldDisks.remove(shown.get(0));
        } else {
            oldDisks.clear();
            startInVain();
        }
    }

    private void rollBack(Mark mark) {
        Map<Machine, SimulatedDisk> snapshots = new LinkedHashMap<>();
        for (Machine machine : world.shuffled(site.machines)) {
            keptNanos = world.now() - MOMENT_NANOS;
            snapshots.put(machine, machine.disk.copy());
            if (world.random.nextInt(3) == 0) {
                machine.stop();
                machine.start();
                world.awaitInSync();
            }
            world.sleep(world.random.nextInt(2000));
        }
        endAll(mark);
        snapshots.forEach((machine, snapshot) -> machine.disk = snapshot);
    }

    private void loseStore(Mark mark) {
        keptNanos = Long.MAX_VALUE;
        endAll(mark);
        if (world.store == Store.VOTERS) {
            site.voters.forEach(voter -> voter.disk.deleteRecursively(Outages.VOTE));
        } else {
            world.platform.restore(new SimulatedDatabase(world.simulator).backup());
        }
    }

    /** Returns false if the command has found that the groups continue by themselves. */
    private boolean recover() {
        RecoverShell shell = new RecoverShell(world, shown, loss == Loss.ROLLBACK);
        for (int left = world.random.nextInt(4); left > 0; left--) {
            Machine victim = Plan.pick(world.random, shown);
            int change = world.random.nextInt(Plan.pick(world.random, List.of(10, 40, 120)));
            if (shell.run(victim, change).stream().anyMatch(exit -> exit.text().equals("killed"))) {
                world.counts.add("recover is interrupted");
            }
            if (world.random.nextBoolean()) {
                victim.disk.losePower(world.random);
            }
            // Rolled back nodes can serve their old state, which nothing can prevent before the command has run.
            if (loss != Loss.ROLLBACK && world.random.nextInt(3) == 0) {
                startInVain();
            }
        }
        List<RecoverShell.Exit> exits = shell.run();
        boolean isNotNeeded = exits.stream().allMatch(exit -> exit.text().contains("there is nothing to recover"));
        world.check(
                isNotNeeded || exits.stream().allMatch(RecoverShell.Exit::isDone),
                () -> "recover has failed: " + exits);
        world.counts.add(isNotNeeded ? "recover is not needed" : "recovered from " + loss);
        return !isNotNeeded;
    }

    /** The operator starts the nodes that are shown too early. What they acknowledge must be kept. */
    private void startInVain() {
        world.counts.add("start before the end of a recovery");
        shown.forEach(machine -> machine.mayFail = true);
        world.startInAnyOrder(shown);
        world.sleep(4000);
        Outages.end(world, shown, Outages.Ending.STOP);
        shown.forEach(machine -> machine.mayFail = false);
        world.sleep(1000);
    }

    private void start() {
        if (!oldDisks.isEmpty() && world.random.nextBoolean()) {
            world.counts.add("lost nodes return");
            world.startInAnyOrder(shown);
            world.sleep(2000 + world.random.nextInt(3000));
            oldDisks.forEach((machine, disk) -> machine.disk = disk);
        }
        world.startInAnyOrder(site.machines);
        world.awaitInSync();
    }
}
