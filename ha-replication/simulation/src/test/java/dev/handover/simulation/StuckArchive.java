package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/**
 * The archive is stuck while the database answers. If all instances are then killed, the loss stays within its bound.
 * If it is stuck for one instance only, the groups serve on.
 */
@SuppressWarnings("try") // periods only have to be closed
final class StuckArchive implements Procedure {

    private static final Duration MIN_BOUND = Duration.ofSeconds(15);

    private World world;
    private Duration bound;

    /** Only without write-through is there a loss to bound, so most worlds get that setting. */
    @Override
    public void prepare(World world) {
        boolean wasLossy = world.platform.writing == Platform.Writing.FROM_MEMORY;
        world.platform.writing = wasLossy ? Platform.Writing.DEFAULT : Platform.Writing.FROM_MEMORY;
    }

    @Override
    public void run(World world) {
        this.world = world;
        bound = world.platform.lease.compareTo(MIN_BOUND) > 0 ? world.platform.lease : MIN_BOUND;
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.ledger.checkLoss();
        if (world.random.nextInt(3) == 0) {
            stuckForLeader();
            return;
        }
        world.note("the archive is stuck");
        world.counts.add("the archive is stuck");
        stuck(true);
        world.sleep(bound.toMillis() + 3000);
        // Only in these worlds can a newcomer gain time with entries from the log, and only a kill shows it.
        boolean catchesUpByLog =
                world.platform.writing == Platform.Writing.FROM_MEMORY && !world.plan.frequentSnapshots();
        if (world.random.nextInt(4) > 0 || catchesUpByLog) {
            replaceAll();
        }
        world.sleep(10_000);
        if (world.random.nextInt(3) == 0 && !catchesUpByLog) {
            stuck(false);
            world.awaitService(World.RECONNECTION, "the archive has returned");
        } else {
            killAll();
        }
        world.awaitInSync();
    }

    private void stuck(boolean stuck) {
        if (stuck) {
            world.platform.database.lock(ArchiveTable.NAME, any -> true);
        } else {
            world.platform.database.unlock(ArchiveTable.NAME);
        }
    }

    /** The new instances cannot know how old the entries are that the archive lacks. */
    private void replaceAll() {
        world.counts.add("instances are replaced while the archive is stuck");
        List<Machine> old = world.machines();
        keepBusy(world.platform.add(3));
        world.sleep(2500);
        world.platform.remove(old, Outages.Ending.STOP);
    }

    /** A busy instance handles several messages in one turn, so that it catches up and changes its role at once. */
    private void keepBusy(List<Machine> machines) {
        List<Instance> instances = machines.stream().map(Machine::instance).toList();
        for (int turn = 0; turn < 25; turn++) {
            instances.forEach(Instance::pause);
            world.sleep(20);
            instances.forEach(Instance::resume);
            world.simulator.sleep(Duration.ofNanos(world.random.nextInt(400_000)));
        }
    }

    private void killAll() {
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, world.machines())) {
            world.machines().forEach(Machine::kill);
            stuck(false);
            world.startInAnyOrder(world.machines());
            world.awaitService(world.platform.restartTime().plus(World.RECONNECTION), "all were killed");
            world.awaitInSync();
        }
        Map<GroupId, LongSummaryStatistics> lost = new TreeMap<>();
        world.ledger.checkLoss(write -> {
            lost.computeIfAbsent(write.group(), any -> new LongSummaryStatistics())
                    .accept(write.acknowledgedNanos());
            return true;
        });
        long maxNanos = bound.toNanos() * (world.hasDriftingClocks() ? 105 : 100) / 100;
        lost.forEach((group, times) -> world.check(
                times.getMax() - times.getMin() <= maxNanos,
                () -> group + " has lost the writes of " + Duration.ofNanos(times.getMax() - times.getMin())));
    }

    private void stuckForLeader() {
        GroupId group = Plan.pick(world.random, List.copyOf(world.groups));
        Instance leader = world.platform.members(group).get(0).instance();
        world.note("the archive is stuck for " + leader);
        world.counts.add("the archive is stuck for one instance");
        world.platform.database.lock(ArchiveTable.NAME, process -> process == leader.process);
        world.sleep(bound.toMillis() + 3000);
        world.awaitService(Duration.ofSeconds(5), "the leader has lost the archive");
        world.platform.database.unlock(ArchiveTable.NAME);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
    }
}
