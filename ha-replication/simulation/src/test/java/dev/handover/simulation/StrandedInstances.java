package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Instances reach only the database and each other, and wait beside live members, which then end. They give way to
 * instances that start later, and continue by themselves if there are none (D14).
 */
@SuppressWarnings("try") // periods only have to be closed
final class StrandedInstances implements Procedure {
    /** Two notices of a group with the longest lease, and their removals. */
    private static final int BESIDE_MILLIS = 20_000;
    /** The hold of a minute, by the fastest clock. */
    private static final int HOLD_MILLIS = 56_000;

    /** What follows the end of the members. */
    private enum Sequel {
        SUCCESSORS,
        /** The first successors are killed, and the last ones start after more than one hold. */
        CRASH_LOOP,
        NONE
    }

    private final List<Runnable> repairs = new ArrayList<>();
    private World world;
    private List<Machine> stranded;

    @Override
    public void run(World same) {
        world = same;
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        List<Machine> old = world.machines();
        stranded = world.platform.create(1 + world.random.nextInt(2));
        Sequel sequel = Plan.pick(world.random, List.of(Sequel.values()));
        world.counts.add("after stranded instances: " + sequel);
        try (Period silence = world.disturbances.begin(Kind.SILENCE, world.machines())) {
            separate(old);
            world.startInAnyOrder(stranded);
            world.sleep(BESIDE_MILLIS + world.random.nextInt(5000));
            long endNanos = world.now();
            repairs.add(world.disturbances.begin(Kind.ALL_DOWN, old)::close);
            world.platform.remove(old, Outages.anyEnding(world));
            if (sequel == Sequel.NONE) {
                awaitOwnStart(endNanos);
            } else {
                awaitSuccessors(sequel == Sequel.CRASH_LOOP ? 3 : 0);
            }
            world.note("the stranded instances reach the others");
            repairs.forEach(Runnable::run);
        }
        world.sleep(3000); // they read the register
        world.awaitInSync();
    }

    private void awaitOwnStart(long endNanos) {
        long heldNanos = Duration.ofMillis(HOLD_MILLIS).toNanos();
        // A notice that was stored just before the end counts from then.
        giveWayFor((heldNanos - (world.now() - endNanos)) / 1_000_000 - 3000);
        world.await(
                world.platform.restartTime().plusSeconds(10),
                () -> "stranded instances continue by themselves:" + world.describe(),
                () -> world.groups.stream().allMatch(group -> isLedBy(stranded, group)));
        startSuccessors();
        world.sleep(world.platform.restartTime().toMillis());
        world.check(
                world.groups.stream().allMatch(group -> isLedBy(stranded, group)),
                () -> "an instance that serves has given way:" + world.describe());
    }

    private void awaitSuccessors(int crashes) {
        for (int left = crashes; left > 0; left--) {
            giveWayFor(world.random.nextInt(15_000, 25_000));
            List<Machine> doomed = startSuccessors();
            giveWayFor(world.random.nextInt(2000, 4000));
            doomed.forEach(Machine::kill);
            world.leadingSite().machines.removeAll(doomed);
        }
        giveWayFor(world.random.nextInt(25_000));
        List<Machine> next = startSuccessors();
        world.await(
                world.platform.restartTime(),
                () -> "the successors continue:" + world.describe(),
                () -> world.groups.stream().allMatch(group -> isLedBy(next, group)));
        giveWayFor(5000);
    }

    private List<Machine> startSuccessors() {
        List<Machine> next = world.platform.create(1 + world.random.nextInt(2));
        repairs.add(world.disturbances.begin(Kind.SILENCE, next)::close);
        separate(next);
        next.forEach(Machine::start);
        return next;
    }

    private void giveWayFor(long millis) {
        world.sleep(Math.max(0, millis));
        for (GroupId group : world.groups) {
            world.check(!isLedBy(stranded, group), () -> "a stranded instance has taken " + group + world.describe());
        }
    }

    private boolean isLedBy(List<Machine> machines, GroupId group) {
        return world.platform.members(group).stream().anyMatch(machines::contains);
    }

    private void separate(List<Machine> others) {
        for (Machine one : stranded) {
            for (Machine other : others) {
                repairs.add(world.network.cutOneWay(one.host, other.host));
                repairs.add(world.network.cutOneWay(other.host, one.host));
            }
        }
    }
}
