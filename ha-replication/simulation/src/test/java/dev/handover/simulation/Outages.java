package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.RedundancyException;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Ways in which procedures end processes and lose data. */
@SuppressWarnings("try") // periods and witnesses only have to be closed
final class Outages {

    static final String VOTE = Machine.DATA + "/_voter";

    /** No operator is faster. Epochs that are derived from the clock need time between two recoveries. */
    static final int REACTION_MILLIS = 30_000;

    /** Time in which the archive of disposable instances catches up after faults. */
    static final int ARCHIVE_RECOVERY_MILLIS = 6000;

    enum Ending {
        STOP,
        KILL,
        POWER_CUT
    }

    private Outages() {}

    /**
     * Waits until all replicas are in sync. Where snapshots are frequent, logs then begin behind one, as old ones do.
     */
    static void prepareLogs(World world) {
        world.awaitInSync();
        Instance any = world.leadingSite().running().get(0);
        if (any.shared != null && world.plan.frequentSnapshots()) {
            awaitArchive(world);
            for (int left = 40; left > 0; left--) {
                putBallast(world, any, "x".repeat(left > 15 ? 6000 : 1));
            }
            world.sleep(300);
        }
    }

    /**
     * A removal that was proposed during the last fault is repeated until the store has it (R10), also if its member
     * has returned. Too few replicas may then be in sync for a moment, after all seemed to be.
     */
    private static void putBallast(World world, Instance instance, String value) {
        try {
            instance.shared.map("ballast").put("key", value);
        } catch (RedundancyException refused) {
            world.note("a late removal has taken effect: " + refused.getMessage());
            world.awaitInSync();
            instance.shared.map("ballast").put("key", value);
        }
    }

    /** D6: after a fault of the database, disposable instances may refuse writes until their archive has caught up. */
    static void awaitArchive(World world) {
        long since = world.now() - TimeUnit.MILLISECONDS.toNanos(ARCHIVE_RECOVERY_MILLIS);
        if (world.platform != null && world.disturbances.any(Disturbances.Kind.DATABASE, since, world.now())) {
            world.sleep(ARCHIVE_RECOVERY_MILLIS);
        }
    }

    static Ending anyEnding(World world) {
        return Plan.pick(world.random, List.of(Ending.values()));
    }

    /** Ends the applications at once or one after the other, and waits until all have ended. */
    static void end(World world, List<Machine> machines, Ending ending) {
        int longestPause = Plan.pick(world.random, List.of(1, 1, 30, 800));
        for (Machine machine : world.shuffled(machines)) {
            if (ending == Ending.POWER_CUT) {
                machine.losePower();
            } else if (ending == Ending.KILL) {
                machine.kill();
            } else if (machine.instance() != null) {
                world.note("stop " + machine);
                machine.instance().stop();
            }
            world.sleep(world.random.nextInt(longestPause));
        }
        world.await(Duration.ofMinutes(2), () -> machines + " have stopped", () -> machines.stream()
                .allMatch(machine -> machine.instance() == null));
    }

    /** Ends all applications of a site. The caller closes the period when they have started again. */
    static Period endAll(World world, Site site) {
        Period down = world.disturbances.begin(Kind.ALL_DOWN, site.machines);
        try (Period silence = world.disturbances.begin(Kind.SILENCE, site.machines)) {
            end(world, site.machines, anyEnding(world));
        }
        return down;
    }

    /** Gives a machine a new disk, of which the data directory is the mount point. */
    static void replaceDisk(World world, Machine machine) {
        world.note("new disk for " + machine);
        machine.disk = new SimulatedDisk();
        new Shell(world, machine).run(session -> Files.createDirectories(session.data.resolve("lost+found")));
    }

    /** "Give up a copy" of docs/operations/disks.md, for a node that is stopped. */
    static void giveUpCopy(World world, Machine machine, GroupId group) {
        world.note(machine + " gives up its copy of " + group);
        machine.disk.deleteRecursively(Machine.DATA + "/" + group);
    }

    static List<Machine> without(List<Machine> all, List<Machine> some) {
        return all.stream().filter(machine -> !some.contains(machine)).toList();
    }
}
