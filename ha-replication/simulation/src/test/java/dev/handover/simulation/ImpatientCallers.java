package dev.handover.simulation;

import dev.handover.HandoverException;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.shared.SharedState;
import dev.handover.simulation.Disturbances.Kind;
import dev.handover.simulation.Disturbances.Period;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * All instances are killed, and the new ones do not wait for the restart of the shared state: they time out and repeat.
 * The group returns nevertheless, also if the answer to the restart arrives after a time-out.
 */
@SuppressWarnings("try") // periods only have to be closed
final class ImpatientCallers implements Procedure {

    /** How an application begins to use the shared state. Blocks until it can. */
    interface Start {
        SharedState join(Instance instance);
    }

    private enum Habit {
        REPEATS_JOIN,
        LEAVES_AND_JOINS,
        EXITS
    }

    /** Longer than the minute for which {@code SharedState.join} waits. */
    private static final int LATE_MILLIS = 62_000;

    private World world;
    private Habit habit;
    private boolean answersLate;

    @Override
    public void prepare(World world) {
        this.world = world;
        world.groups.add(Instance.SHARED);
        habit = Plan.pick(world.random, List.of(Habit.values()));
        answersLate = habit != Habit.EXITS && world.random.nextInt(3) > 0;
        if (!answersLate && habit != Habit.LEAVES_AND_JOINS) {
            world.platform.lease = Duration.ofSeconds(60);
        } else if (habit == Habit.LEAVES_AND_JOINS) { // the wait must outlast a caller's patience
            world.platform.lease = Duration.ofSeconds(15);
        }
    }

    @Override
    public void run(World world) {
        Outages.prepareLogs(world);
        world.sleep(Outages.ARCHIVE_RECOVERY_MILLIS);
        world.note("new instances: " + habit + (answersLate ? ", and the restart is answered late" : ""));
        world.counts.add("impatient callers: " + habit);
        world.platform.start = this::join;
        try (Period down = world.disturbances.begin(Kind.ALL_DOWN, world.machines())) {
            world.machines().forEach(Machine::kill);
            // With a short lease, the restart can be over before the last instance has started.
            world.platform.histories.whenRestarted = group -> answersLate &= !group.equals(Instance.SHARED);
            world.startInAnyOrder(world.machines());
            Duration restart = world.platform.restartTime().plus(World.RECONNECTION);
            if (answersLate) {
                answerLate(restart);
            }
            // A replica that has left cannot use its restart. Another one takes the time of a lease again.
            boolean isRestarted = answersLate && habit == Habit.REPEATS_JOIN;
            world.await(
                    isRestarted ? World.RECONNECTION : restart.multipliedBy(answersLate ? 2 : 1),
                    () -> "all instances have joined:" + world.describe(),
                    () -> world.running().size() == world.machines().size());
            world.platform.start = null;
            if (!world.platform.writesThrough()) {
                world.platform.histories.checkLastIsAnnounced(Instance.SHARED);
            }
            world.awaitService(world.platform.restartTime(), "all have joined"); // other groups began their wait later
            world.awaitInSync();
        }
    }

    private void answerLate(Duration restart) {
        long began = world.now();
        Runnable[] repair = {null};
        world.platform.histories.whenRestarted = group -> {
            if (group.equals(Instance.SHARED) && repair[0] == null) {
                repair[0] = world.random.nextBoolean() ? freeze() : loseAnswer();
            }
        };
        try (Period away = world.disturbances.begin(Kind.DATABASE, List.of())) {
            world.await(restart, () -> "the restart is stored", () -> repair[0] != null);
            world.sleep(Math.max(8000, LATE_MILLIS + 10_000 - (world.now() - began) / 1_000_000));
            repair[0].run();
        }
    }

    private Runnable freeze() {
        world.platform.database.freeze();
        return world.platform.database::thaw;
    }

    /** The archive still answers, so the replica makes further attempts. */
    private Runnable loseAnswer() {
        SimulatedDatabase database = world.platform.database;
        database.lock(StoreTable.NAME, any -> true);
        database.loseAnswers(1);
        world.simulator.world().timers().after(10, TimeUnit.MILLISECONDS, () -> database.loseAnswers(0));
        return () -> database.unlock(StoreTable.NAME);
    }

    private SharedState join(Instance instance) {
        while (true) {
            try {
                return habit == Habit.LEAVES_AND_JOINS ? joinOrLeave(instance) : SharedState.join(instance.node);
            } catch (HandoverException e) {
                world.note("the join has failed: " + e.getMessage());
                world.check(
                        answersLate || habit == Habit.LEAVES_AND_JOINS,
                        () -> "the join does not outlast the wait for a long lease: " + e.getMessage());
                if (habit == Habit.EXITS) {
                    world.simulator.world().timers().after(300, TimeUnit.MILLISECONDS, instance.machine::start);
                    instance.process.kill();
                }
                instance.sleep(100);
            }
        }
    }

    private SharedState joinOrLeave(Instance instance) {
        StateMachine machine = SharedState.stateMachine();
        ReplicatedLog log = instance.node.join(Instance.SHARED, machine);
        try {
            log.awaitReady(Duration.ofSeconds(10)).join();
            return SharedState.of(log, machine);
        } catch (CompletionException e) {
            log.close();
            throw e.getCause() instanceof HandoverException known ? known : e;
        }
    }
}
