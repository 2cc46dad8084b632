package dev.handover.simulation;

import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * All instances are cut off, and each of their successors is killed before it has waited for their lease. The waits
 * continue each other, and never end early (D12).
 */
@SuppressWarnings("try") // periods only have to be closed
final class CrashLoop implements Procedure {
    private static final Duration LEASE = Duration.ofSeconds(30);
    /** The wait of D4 for a group with state, by the fastest clock. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(41);

    /** That of L5. */
    private static final Duration MIN_WAIT_WITHOUT_LOSS = Duration.ofSeconds(32);

    private static final int LIFE_MILLIS = 20_000;
    private static final int LONG_LIFE_MILLIS = 31_000;
    private static final int MAX_LIVES = 5;

    private final List<Runnable> repairs = new ArrayList<>();
    private World world;
    private List<Machine> old;

    @Override
    public void prepare(World world) {
        this.world = world;
        world.platform.lease = LEASE;
        if (world.platform.writesThrough()) {
            world.platform.writing = Platform.Writing.DEFAULT;
        }
    }

    @Override
    public void run(World world) {
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        old = world.machines();
        try (Period silence = world.disturbances.begin(Kind.SILENCE, old)) {
            if (world.random.nextBoolean()) {
                world.counts.add("a stored wait outlasts its notice");
                cutOld();
                kill(live(LONG_LIFE_MILLIS));
                repair();
                world.sleep(World.RECONNECTION.toMillis());
                world.awaitInSync();
            }
            long cutNanos = cutOld();
            world.platform.histories.whenRestarted = group -> world.check(
                    world.now() - cutNanos
                            >= (world.platform.writesThrough() ? MIN_WAIT_WITHOUT_LOSS : MIN_WAIT).toNanos(),
                    () -> group + " continues after " + Duration.ofNanos(world.now() - cutNanos));
            List<Machine> next = live(LIFE_MILLIS);
            for (int lives = 1; !haveRestartedSince(cutNanos); lives++) {
                world.check(lives < MAX_LIVES, () -> "each new instance begins the wait again:" + world.describe());
                kill(next);
                next = live(LIFE_MILLIS);
            }
            world.platform.histories.whenRestarted = group -> {};
            repair();
        }
        world.sleep(3000); // the old instances read the register
        world.awaitInSync();
    }

    private boolean haveRestartedSince(long nanos) {
        return world.groups.stream().anyMatch(group -> world.platform.histories.hasContinuedSince(group, nanos));
    }

    private long cutOld() {
        world.note(old + " are cut off");
        old.forEach(machine -> repairs.add(machine.cutFromDatabase()));
        return world.now();
    }

    /** Runs new instances that reach only the database and each other. */
    private List<Machine> live(int millis) {
        List<Machine> next = world.platform.create(1 + world.random.nextInt(3));
        repairs.add(world.disturbances.begin(Kind.SILENCE, next)::close);
        for (Machine one : next) {
            for (Machine other : old) {
                repairs.add(world.network.cutOneWay(one.host, other.host));
                repairs.add(world.network.cutOneWay(other.host, one.host));
            }
            one.start();
        }
        world.sleep(millis);
        return next;
    }

    private void kill(List<Machine> victims) {
        victims.forEach(Machine::kill);
        world.leadingSite().machines.removeAll(victims);
    }

    private void repair() {
        repairs.forEach(Runnable::run);
        repairs.clear();
    }
}
