package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A leader loses the database, but not its peers. The groups serve although that fault lasts. */
@SuppressWarnings("try") // periods only have to be closed
final class LostDatabase implements Procedure {

    /** Time in which the leader's row expires, and a follower notices that. */
    private static final Duration NOTICED = Duration.ofSeconds(25);

    /** L7: time until a leader that cannot write through is replaced. A shorter command time-out ends before. */
    private static final Duration TABLE_FAILOVER = Duration.ofMillis(2500);

    /** The statement that met the cut may still arrive within this time, and list the node once more. */
    private static final Duration LATE_RENEWAL = Duration.ofSeconds(43);

    private final List<Runnable> repairs = new ArrayList<>();
    private World world;

    @Override
    public void run(World world) {
        this.world = world;
        world.awaitInSync();
        world.sleep(20_000); // after a failure of the database, no row expires for a while
        GroupId group = Plan.pick(world.random, List.copyOf(world.groups));
        List<Machine> members = world.platform.members(group);
        if (world.store == Store.DISPOSABLE && world.random.nextInt(3) == 0) {
            cutAll();
        } else {
            cutLeader(group, members);
        }
        repairs.forEach(Runnable::run);
        world.machines().forEach(Machine::start);
        world.sleep(3000);
        world.awaitInSync();
    }

    private void cutLeader(GroupId group, List<Machine> members) {
        long began = world.now();
        Machine leader = members.get(0);
        world.note(leader + " loses the database");
        world.counts.add("a leader loses the database");
        repairs.add(leader.cutFromDatabase());
        boolean losesFollower =
                world.store == Store.DATABASE && world.plan.minInSync() < members.size() && members.size() > 2;
        if (losesFollower) {
            members.get(1).kill(); // the leader cannot remove it
        }
        world.sleep(NOTICED.toMillis());
        world.awaitService(Duration.ofSeconds(5), leader + " has lost the database");
        boolean isLong = world.platform.lease.compareTo(NOTICED) > 0;
        long firstSafeWrite = began
                + Math.max(0, TABLE_FAILOVER.minus(world.plan.commandTimeout()).toNanos());
        world.check(
                !isLong || losesFollower || !world.ledger.hasFailedSince(firstSafeWrite),
                () -> "a write has failed within the lease");
        if (world.store == Store.DISPOSABLE) {
            world.sleep(Math.max(world.platform.lease.toMillis(), LATE_RENEWAL.toMillis()));
            checkIsNoTarget(group, leader);
        }
        world.platform.histories.checkNoneSince(began, "its leader has lost the database");
    }

    private void checkIsNoTarget(GroupId group, Machine cut) {
        for (Instance instance : world.running()) {
            if (instance.machine != cut) {
                instance.spawn("operator", () -> instance.node
                        .log(group)
                        .orElseThrow()
                        .transferTo(cut.instance().node.id())
                        .whenComplete((result, failure) -> world.check(
                                failure != null, () -> cut + " has got the leadership without the database")));
            }
        }
        world.sleep(1000);
        world.awaitService(Duration.ofSeconds(5), "a transfer to " + cut + " was asked for");
    }

    /** Standbys have the database and hear leaders that cannot admit them, or new instances are refused. */
    private void cutAll() {
        List<Machine> old = world.machines();
        boolean haveJoined = world.random.nextInt(3) > 0;
        if (haveJoined) {
            world.platform.add(2);
            world.awaitInSync();
        }
        world.note(old + " lose the database");
        world.counts.add("all members lose the database");
        try (Period silence = world.disturbances.begin(Kind.SILENCE, old)) {
            old.forEach(machine -> repairs.add(machine.cutFromDatabase()));
            world.platform.add(haveJoined ? 0 : 2);
            world.sleep(world.platform.lease.plusSeconds(2).toMillis());
            world.awaitService(NOTICED.plus(world.platform.restartTime()), "all members have lost the database");
        }
    }
}
