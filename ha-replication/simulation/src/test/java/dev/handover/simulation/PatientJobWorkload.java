package dev.handover.simulation;

import dev.handover.GroupId;
import dev.handover.leadership.Leadership;
import dev.handover.replication.ReplicatedLog;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A job with a patience never runs on two instances at once, unless one of them was paused when it should have ended.
 * It takes a moment to end, runs again after the faults, and can then be moved. Its group is none of
 * {@link World#groups}.
 */
final class PatientJobWorkload implements Workload {

    /** Shorter than many faults. */
    static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final GroupId JOB = GroupId.of("job");
    private static final long LAST_STEP_MILLIS = 200;
    /** The procedures that need no operator for the job's group. */
    private static final List<Class<?>> PROCEDURES = List.of(
            Procedures.NoProcedure.class,
            RollingRestart.class,
            RollingReplacement.class,
            Scaling.class,
            CutOffInstances.class,
            SplitNetwork.class,
            LostDatabase.class,
            DatabaseOutage.class);

    private final World world;
    private final List<Instance> working = new ArrayList<>();

    PatientJobWorkload(World world) {
        this.world = world;
    }

    /** Takes no random number, so that the other worlds stay the same. */
    static boolean isIn(long seed, Procedure procedure) {
        return Math.floorMod(seed, 3) != 0 && PROCEDURES.contains(procedure.getClass());
    }

    @Override
    public GroupId group() {
        return JOB;
    }

    @Override
    public void startOn(Instance instance) {
        try {
            instance.node.leadership(JOB.value()).runWhileLeading(leading -> run(instance, leading));
        } catch (UncheckedIOException e) {
            world.check(instance.machine.mayFail, () -> instance + " cannot join the job: " + e);
        }
    }

    private void run(Instance instance, Leadership.Leading leading) throws InterruptedException {
        long lately = world.now()
                - PATIENCE.toNanos() / 5
                - Duration.ofMillis(LAST_STEP_MILLIS).toNanos();
        for (Instance other : working) {
            world.check(
                    !other.process.isAlive() || other.wasPausedSince(lately),
                    () -> "the job begins on " + instance + " in " + leading + ", and still runs on " + other);
        }
        world.counts.add("patient job begun");
        working.add(instance);
        try {
            instance.process.sleep(Duration.ofDays(1).toNanos());
        } catch (InterruptedException e) {
            instance.process.sleep(Duration.ofMillis(LAST_STEP_MILLIS).toNanos());
        } finally {
            working.remove(instance);
        }
    }

    @Override
    public void checkAtEnd() {
        world.await(world.recovery(), () -> "the patient job runs", () -> working.stream()
                .anyMatch(Instance::runs));
        if (world.plan.members(world.running().size()) > 1) {
            moveFrom(working.stream().filter(Instance::runs).findFirst().orElseThrow());
        }
    }

    /** Elects a successor while the job is at work. A stop ends the job first, and a fault outlasts the pledges. */
    private void moveFrom(Instance holder) {
        ReplicatedLog log = holder.node.log(JOB).orElseThrow();
        world.await(
                world.recovery(),
                () -> "the patient job has a successor: " + log.status(),
                () -> log.status().configuration().inSync().size() > 1);
        holder.spawn("operator", () -> holder.await("moving the patient job", log::handOver));
        world.await(PATIENCE, () -> "the patient job moves from " + holder, () -> working.stream()
                .anyMatch(other -> other != holder && other.runs()));
    }
}
