package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.Restore;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.testkit.internal.Simulator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** All disks are lost, and the groups are restored from the archive with everything that its status had shown. */
final class ArchiveRestore implements Procedure {

    /** A node learns of a commit, and publishes its status, a moment after the caller may have its answer. */
    private static final long MOMENT_NANOS = Duration.ofMillis(50).toNanos();

    private enum Point {
        NEWEST,
        INDEX,
        TIME
    }

    /** What a restore of one group must contain: the entries up to an index, and those committed before a time. */
    private record State(long index, long nanos) {
        State max(State other) {
            return new State(Math.max(index, other.index), Math.max(nanos, other.nanos));
        }
    }

    private World world;
    private Site site;
    private LedgerWorkload ledger;
    private Point point;
    private final Map<GroupId, State> wanted = new TreeMap<>();

    @Override
    public void prepare(World prepared) {
        world = prepared;
        site = world.leadingSite();
        ledger = ArchiveWorkload.addTo(world);
    }

    @Override
    public void run(World same) {
        ArchiveVolume volume = site.archive;
        int variant = world.random.nextInt(4);
        chooseState();
        if (variant == 0) {
            // The second place has an archive of its own, so the first archive learns nothing of it.
            world.counts.add("restored twice from the same state");
            for (int round = 0; round < 2; round++) {
                site.archive = new ArchiveVolume(world);
                loseAndRestore(volume, true);
                world.sleep(1500);
            }
        } else {
            loseAndRestore(volume, world.random.nextBoolean());
            if (variant == 1) {
                world.counts.add("restored from a restored history");
                chooseState();
                loseAndRestore(volume, world.random.nextBoolean());
            }
        }
    }

    private void chooseState() {
        point = Plan.pick(world.random, List.of(Point.NEWEST, Point.NEWEST, Point.INDEX, Point.TIME));
        wanted.clear();
        if (point == Point.NEWEST) {
            world.groups.forEach(group -> ArchiveWorkload.awaitArchived(world, group, 1));
            if (world.random.nextInt(3) == 0) {
                site.archive.disk.syncTime(Duration.ofDays(1).toNanos());
            }
            for (int left = 1 + world.random.nextInt(30); left > 0; left--) {
                world.sleep(100);
                world.groups.forEach(
                        group -> ArchiveWorkload.statuses(world, group).forEach(status -> shown(group, status)));
            }
        } else {
            world.awaitInSync();
            world.groups.forEach(group -> ArchiveWorkload.awaitArchived(world, group, 1));
            world.sleep(500);
            world.groups.forEach(
                    group -> wanted.put(group, new State(ArchiveWorkload.commitIndex(world, group), world.now())));
            world.sleep(1000);
            world.groups.forEach(
                    group -> ArchiveWorkload.awaitArchived(world, group, ArchiveWorkload.commitIndex(world, group)));
        }
    }

    private void shown(GroupId group, ArchiveStatus status) {
        long nanos =
                status.completeUntil() == null ? 0 : world.now() - status.age().toNanos();
        // A node that was cut off at that time could not know all commits.
        boolean informed = !world.disturbances.any(Kind.SILENCE, nanos - 1_000_000_000L, nanos);
        wanted.merge(group, new State(status.archivedIndex(), informed ? nanos : 0), State::max);
    }

    private void loseAndRestore(ArchiveVolume volume, boolean storeIsLost) {
        world.counts.add("restore of " + point + (storeIsLost ? " without the store" : " with the store"));
        world.note("all disks are lost; the archive must have " + wanted);
        List<Disturbances.Period> periods = Stream.of(Kind.LOSS, Kind.ALL_DOWN, Kind.SILENCE)
                .map(kind -> world.disturbances.begin(kind, site.machines))
                .toList();
        long lostNanos = world.now();
        for (Machine machine : site.machines) {
            machine.losePower();
            if (storeIsLost) {
                Outages.replaceDisk(world, machine);
            } else {
                world.groups.forEach(group -> Outages.giveUpCopy(world, machine, group));
            }
        }
        volume.disk.losePower(world.random);
        volume.disk.syncTime(0);
        if (storeIsLost && volume == site.archive && world.random.nextInt(3) == 0) {
            startWithoutRestore();
        }

        world.sleep(Outages.REACTION_MILLIS);
        Machine target = Plan.pick(world.random, site.machines);
        Witnesses witnesses = new Witnesses(world, site, false);
        world.groups.forEach(group -> restore(volume, group, target));
        witnesses.close();
        periods.forEach(Disturbances.Period::close);
        target.start();
        world.startInAnyOrder(site.machines);
        world.awaitInSync();
        ledger.checkLoss(
                entry -> entry.beganNanos() <= lostNanos
                        && entry.acknowledgedNanos() > wanted.get(entry.group()).nanos - MOMENT_NANOS,
                entry -> point != Point.NEWEST
                        && entry.beganNanos() <= lostNanos
                        && entry.beganNanos() > wanted.get(entry.group()).nanos + MOMENT_NANOS);
    }

    /** Nodes that are simply started again do not serve an empty group, and name the remedy. */
    private void startWithoutRestore() {
        world.counts.add("started without a restore");
        site.machines.forEach(machine -> machine.mayFail = true);
        world.startInAnyOrder(site.machines);
        world.await(
                World.RECOVERY,
                () -> "the replicas stop:" + world.describe(),
                () -> site.running().size() == site.machines.size()
                        && site.running().stream()
                                .flatMap(instance -> instance.statuses().stream())
                                .allMatch(status -> status.fault() != null
                                        && status.fault().contains("the archive has its history")));
        for (Machine machine : site.machines) {
            machine.stop();
            machine.mayFail = false;
        }
    }

    /** The command is sometimes killed in the middle, and then runs again. */
    private void restore(ArchiveVolume volume, GroupId group, Machine target) {
        int[] changesLeft = {world.random.nextInt(3) == 0 ? world.random.nextInt(40) : Integer.MAX_VALUE};
        new Shell(world, target).repeat(session -> {
            target.disk.beforeChange(() -> {
                if (world.simulator.currentProcess() == session.process && changesLeft[0]-- == 0) {
                    world.counts.add("restore interrupted");
                    session.process.kill();
                }
            });
            try (ArchiveStore archive = volume.open(session.process);
                    ConfigurationStore voters = session.connect()) {
                RestorePlan plan = plan(
                        Restore.from(archive, group).keys(volume.keys).node(NodeId.of(target.name)), group, voters);
                world.note("restores " + group + " of " + plan.lineage() + ": " + plan.loss());
                world.check(
                        point == Point.TIME || plan.loss().index() >= wanted.get(group).index,
                        () -> "the archive ends before " + wanted.get(group) + ": " + plan.loss());
                world.check(plan.later().isEmpty(), () -> "another cluster is suspected: " + plan.later());
                // It may have been killed after its last step.
                return changesLeft[0] < 0 && hasData(plan, session.data)
                        ? plan
                        : plan.carryOut(session.data, progress -> {});
            } catch (RestoreRefusedException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
        target.disk.beforeChange(null);
    }

    private static boolean hasData(RestorePlan plan, Path data) {
        try {
            plan.check(data);
            return false;
        } catch (RestoreRefusedException e) {
            return true;
        }
    }

    private RestorePlan plan(Restore restore, GroupId group, ConfigurationStore voters)
            throws IOException, RestoreRefusedException {
        State state = wanted.get(group);
        // After a wrong clock, the log's time may be ahead for long, and the manual says to restore by index.
        if (point == Point.TIME && !world.disturbances.any(Kind.WALL_CLOCK, 0, world.now())) {
            restore.toTime(Simulator.BEGINNING.plusNanos(state.nanos));
        } else if (point != Point.NEWEST) {
            restore.toIndex(state.index);
        }
        return restore.plan(voters, List.of());
    }
}
