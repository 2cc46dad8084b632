package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Members are killed at once. If one is left, nothing is lost. Otherwise the standbys or new instances continue, and
 * without write-through only the last moments are lost, also just after a replacement.
 */
@SuppressWarnings("try") // periods only have to be closed
final class KilledMembers implements Procedure {

    /** "The last second or two". */
    static final Duration LOST = Duration.ofMillis(2200);

    private World world;

    @Override
    public void run(World world) {
        this.world = world;
        Outages.prepareLogs(world);
        GroupId group = Plan.pick(world.random, List.copyOf(world.groups));
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.ledger.checkLoss();
        for (int left = world.random.nextInt(4); left > 0; left--) {
            RollingReplacement.replace(world, List.of(Plan.pick(world.random, world.platform.members(group))));
            world.sleep(world.random.nextInt(Plan.pick(world.random, List.of(10, 1500))));
        }
        List<Machine> victims = victims(group);
        List<GroupId> surviving = world.groups.stream()
                .filter(one -> !victims.containsAll(world.platform.members(one)))
                .toList();
        world.counts.add(surviving.contains(group) ? "some members are killed" : "all members are killed");
        long killed = world.now();
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, victims)) {
            kill(victims);
            List<Machine> next = world.platform.create(
                    Math.max(victims.size(), 3 - world.machines().size()));
            world.sleep(world.random.nextInt(Plan.pick(world.random, List.of(10, 3000, 25_000))));
            world.startInAnyOrder(next);
            if (surviving.isEmpty() && world.random.nextInt(3) == 0) {
                killDuringRestart(group, killed);
                world.awaitInSync();
                return;
            }
            world.awaitInSync();
        }
        surviving.forEach(one -> world.check(
                !world.platform.histories.hasRestartedSince(one, killed),
                () -> one + " has begun a new history, although a member has survived"));
        world.ledger.checkLoss(write -> write.acknowledgedNanos() > killed - LOST.toNanos());
    }

    private List<Machine> victims(GroupId group) {
        List<Machine> members = world.shuffled(world.platform.members(group));
        return switch (world.random.nextInt(5)) {
            case 0 -> members.subList(0, 1);
            case 1 -> members.subList(0, Math.max(1, members.size() - 1));
            case 2 -> members;
            default -> world.machines();
        };
    }

    private void kill(List<Machine> victims) {
        boolean isSilent = world.random.nextBoolean();
        victims.forEach(isSilent ? Machine::losePower : Machine::kill);
        world.leadingSite().machines.removeAll(victims);
    }

    /** Kills the instances that wait for the new history, or have just begun it, and starts others. */
    private void killDuringRestart(GroupId group, long sinceNanos) {
        world.counts.add("kill during a restart");
        if (world.random.nextInt(3) == 0) {
            world.sleep(world.random.nextInt(15_000));
        } else {
            long until = world.now()
                    + World.RECOVERY.plus(world.platform.restartTime()).toNanos();
            while (!world.platform.histories.hasContinuedSince(group, sinceNanos) && world.now() < until) {
                world.sleep(10);
            }
            world.sleep(world.random.nextInt(Plan.pick(world.random, List.of(5, 300, 2000))));
        }
        List<Machine> victims = new ArrayList<>(world.random.nextBoolean() ? world.machines() : victims(group, 1));
        kill(victims);
        world.platform.add(victims.size());
    }

    /** Returns the members of a group, or any machines if it has none that runs. */
    private List<Machine> victims(GroupId group, int otherwise) {
        List<Machine> members = world.platform.members(group);
        return members.isEmpty() ? world.shuffled(world.machines()).subList(0, otherwise) : members;
    }
}
