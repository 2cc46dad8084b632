package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One disk is lost, damaged or rolled back. The operator follows "Messages" of docs/operations/runbook.md. Nothing is
 * lost.
 */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class BadDisk implements Procedure {

    private enum Mishap {
        LOST,
        VOTE_LOST,
        DAMAGED_LOG,
        DAMAGED_SNAPSHOT,
        DAMAGED_VOTE,
        DAMAGED_ANYWHERE,
        COPY_OF_STOPPED_NODE,
        COPY_OF_RUNNING_NODE
    }

    /** Messages whose remedy is to give up the copy. */
    private static final List<String> GIVE_UP =
            List.of("was rolled back or copied", RebuildAdvice.REPLACE_DIRECTORY, "cannot be read");

    private World world;
    private Machine machine;

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        machine = Plan.pick(world.random, world.leadingSite().machines);
        Mishap mishap = Plan.pick(world.random, List.of(Mishap.values()));
        world.note(mishap + ": " + machine);
        world.counts.add("disk: " + mishap);
        SimulatedDisk copy = mishap == Mishap.COPY_OF_STOPPED_NODE || mishap == Mishap.COPY_OF_RUNNING_NODE
                ? copy(mishap == Mishap.COPY_OF_STOPPED_NODE)
                : null;
        try (Period silence = world.disturbances.begin(Kind.SILENCE, List.of(machine))) {
            Outages.end(world, List.of(machine), Outages.anyEnding(world));
            switch (mishap) {
                case LOST -> Outages.replaceDisk(world, machine);
                case VOTE_LOST -> machine.disk.deleteRecursively(Outages.VOTE);
                case DAMAGED_LOG -> flip(path -> path.contains("/log/") && !path.contains("snapshot"));
                case DAMAGED_SNAPSHOT -> flip(path -> path.contains("snapshot"));
                case DAMAGED_VOTE -> flip(path -> path.startsWith(Outages.VOTE));
                case DAMAGED_ANYWHERE -> flip(path -> true);
                default -> machine.disk = copy;
            }
            world.sleep(world.random.nextInt(Plan.pick(world.random, List.of(10, 2000))));
            repair();
        }
    }

    private SimulatedDisk copy(boolean stopped) {
        if (stopped) {
            machine.stop();
        }
        SimulatedDisk copy = machine.disk.copy();
        machine.start();
        world.awaitInSync();
        world.sleep(world.random.nextInt(3000));
        return copy;
    }

    private void flip(Predicate<String> path) {
        for (int left = Plan.pick(world.random, List.of(1, 1, 3, 40)); left > 0; left--) {
            machine.disk.flipBit(world.random, path);
        }
    }

    private void repair() {
        machine.mayFail = true;
        if (world.random.nextInt(4) == 0) {
            machine.start();
            world.sleep(world.random.nextInt(30));
            machine.losePower();
        }
        for (int starts = 1; !startsWell(); starts++) {
            world.check(starts <= world.groups.size() + 1, () -> "the remedies do not help " + machine);
            List<GroupId> refused = refusedGroups();
            if (machine.instance() == null) {
                world.counts.add("remedy: new disk");
                Outages.replaceDisk(world, machine);
            } else {
                world.counts.add("remedy: give up the copy");
                refused.forEach(this::awaitOtherLeader);
                machine.stop();
                refused.forEach(group -> Outages.giveUpCopy(world, machine, group));
            }
        }
        machine.mayFail = false;
    }

    private boolean startsWell() {
        machine.start();
        long[] wellSince = {world.now()};
        world.await(World.RECOVERY, () -> machine + " is in sync or names a fault:" + world.describe(), () -> {
            wellSince[0] = world.isInSync() ? wellSince[0] : world.now();
            return machine.instance() == null || !refusedGroups().isEmpty() || world.now() - wellSince[0] > 500_000_000;
        });
        return machine.instance() != null && refusedGroups().isEmpty();
    }

    private List<GroupId> refusedGroups() {
        Instance instance = machine.instance();
        List<GroupId> refused = new ArrayList<>();
        for (GroupId group : instance != null && instance.runs() ? world.groups : Set.<GroupId>of()) {
            String fault = instance.node.status(group).orElseThrow().fault();
            if (fault != null) {
                world.check(GIVE_UP.stream().anyMatch(fault::contains), () -> "the manual has no remedy for " + fault);
                refused.add(group);
            }
        }
        return refused;
    }

    private void awaitOtherLeader(GroupId group) {
        world.await(
                World.RECOVERY,
                () -> "another node leads " + group + world.describe(),
                () -> world.leadingSite().running().stream()
                        .anyMatch(
                                other -> other.node.status(group).orElseThrow().role() == Role.LEADER));
    }
}
