package dev.handover.replication.simulator;

import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * State machines that stand still for a while or take long to restore, and processes that hear of their stop some time
 * before it comes (R7, R18, R23). In some worlds only, and with a chance of its own, so that it disturbs no other; in
 * worlds in which nothing goes wrong by chance only as far as a test says.
 */
final class SimAppliers {
    /** Of 19; none of {@link SimulatorRegressionTest}, whose seeds keep their worlds. */
    private static final Set<Integer> WORLDS = Set.of(5, 7, 12, 17);

    private final Simulation sim;
    private final Dice dice;
    private final boolean foul;
    private final boolean any;
    /** Processes that know that they are being stopped, by the index of their replica. */
    private final Map<Integer, Integer> stopping = new TreeMap<>();

    SimAppliers(Simulation sim, boolean foul) {
        this.sim = sim;
        this.foul = foul;
        any = !foul || WORLDS.contains((int) Math.floorMod(sim.seed(), 19L));
        dice = new Dice(sim.seed() * 43 + 19);
    }

    /** Whether the cores of this world judge their state machines, as those of real nodes do. */
    boolean any() {
        return any;
    }

    void start() {
        if (any && foul) {
            next();
        }
    }

    private void next() {
        long timeout = sim.parameters.options.failureTimeoutNanos();
        sim.after(dice.after(10 * timeout), () -> {
            if (!sim.isHealing()) {
                SimReplica one = dice.pick(sim.replicas);
                if (one.isRunning()) {
                    one.shell().standStillFor(dice.after(4 * timeout));
                }
                next();
            }
        });
    }

    /** How long a process restores the state that it finds. */
    long restoreNanos() {
        return foul && dice.chance(0.5) && !sim.isHealing()
                ? dice.after(4 * sim.parameters.options.failureTimeoutNanos())
                : 0;
    }

    /** R18: who is being stopped is no candidate. */
    void check(SimReplica replica, Effect effect) {
        SimFailure.unless(
                !(effect instanceof Effect.TakeOver step && step.step() == TakeOverStep.PROPOSED)
                        || !Integer.valueOf(replica.boot()).equals(stopping.get(replica.index())),
                "R18",
                replica.node() + " takes over while it is being stopped: " + effect);
    }

    /** The process is to end in order: it hears of it now, and has to leave some time later. */
    void stop(SimReplica replica) {
        if (!any || !foul || dice.chance(0.2)) {
            replica.deliver(new Event.Stop());
            return;
        }
        int boot = replica.boot();
        replica.deliver(new Event.PrepareStop());
        if (!replica.isPaused()) {
            stopping.put(replica.index(), boot);
        }
        sim.after(dice.after(4 * sim.parameters.options.failureTimeoutNanos()), () -> {
            if (replica.isRunning() && replica.boot() == boot) {
                replica.deliver(new Event.Stop());
            }
        });
    }
}
