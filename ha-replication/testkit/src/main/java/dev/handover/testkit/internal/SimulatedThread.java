package dev.handover.testkit.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A thread of a simulated process. It has a stack only during a turn. */
public final class SimulatedThread implements ManagedThread {

    private enum State {
        NEW,
        /** Between two turns. */
        ASLEEP,
        RUNNING,
        /** In a turn, until {@link #wake}. */
        PARKED,
        /** In a turn, until a condition holds. */
        WAITING,
        ENDED
    }

    // These belong to the run queue.
    int place = RunQueue.ABSENT;
    long dueNanos;
    long order;

    /** The baton of the thread of the system that has the present turn on its stack. */
    @Nullable
    Baton baton;

    /** Number of waits that were refused because the process was killed. */
    int refusedWaits;

    final SimulatedProcess process;

    private final Simulator simulator;
    private final String name;
    private final Turn turn;
    private State state = State.NEW;
    private boolean woken;
    private boolean interrupted;
    private boolean ranBefore;
    private @Nullable List<SimulatedThread> joiners;

    SimulatedThread(SimulatedProcess process, String name, Turn turn) {
        this.process = process;
        this.name = name;
        this.turn = turn;
        simulator = process.simulator();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void keepsProcessAlive() {
        // a simulated process runs until it is killed
    }

    @Override
    public void start() {
        startAfter(0);
    }

    /** Starts the thread after this time of the simulator. */
    void startAfter(long nanos) {
        if (state != State.NEW) {
            throw new IllegalThreadStateException("thread " + name + " was started before");
        }
        if (process.isAlive()) {
            state = State.ASLEEP;
            process.started(this);
            simulator.schedule(this, nanos);
        } else {
            state = State.ENDED;
        }
    }

    /** Makes this the thread that runs now. */
    void adopt(Baton running) {
        baton = running;
        state = State.RUNNING;
    }

    /** Runs one turn on the calling carrier. */
    void runTurn(Carrier carrier) {
        adopt(carrier.baton);
        carrier.occupant = this;
        if (interrupted && !ranBefore) {
            carrier.interrupt();
        }
        interrupted = false;
        ranBefore = true;
        long nanos = END;
        try {
            nanos = turn.run();
        } catch (Throwable e) {
            if (process.isAlive()) {
                simulator.fail("thread " + name + " of " + process + " has ended with " + e, e);
            }
        }
        Thread.interrupted();
        carrier.occupant = null;
        baton = null;
        state = State.ASLEEP;
        if (nanos == END || !process.isAlive()) {
            end();
        } else if (nanos <= 0 || takeWake()) {
            simulator.schedule(this, 0);
        } else {
            simulator.schedule(this, process.simulatorNanos(nanos));
        }
    }

    /** Ends a thread that is between two turns. */
    void end() {
        if (state != State.ASLEEP) {
            return;
        }
        state = State.ENDED;
        simulator.unschedule(this);
        process.ended(this);
        if (joiners != null) {
            joiners.forEach(SimulatedThread::signal);
        }
    }

    private boolean takeWake() {
        boolean was = woken;
        woken = false;
        return was;
    }

    @Override
    public void wake() {
        if (state == State.ASLEEP || state == State.PARKED) {
            simulator.schedule(this, 0);
        } else {
            woken = true;
        }
    }

    /** Lets the next turn begin after this time of the simulator at the latest, unless a turn is in progress. */
    public void wakeAfter(long nanos) {
        if (state == State.ASLEEP) {
            simulator.schedule(this, nanos);
        }
    }

    /** Lets a thread that waits in a turn check its condition. */
    void signal() {
        if (state == State.WAITING || state == State.PARKED) {
            simulator.schedule(this, 0);
        }
    }

    @Override
    public void interrupt() {
        if (isCurrent()) {
            Thread.currentThread().interrupt();
        } else {
            interrupted = true;
            simulator.checkCaller();
            if (state == State.ASLEEP) {
                wake();
            }
            signal();
        }
    }

    /** Waits like {@link Environment#park}, for a time of the simulator. Called by this thread. */
    void park(long nanos) {
        if (nanos > 0 && !takeWake() && !Thread.currentThread().isInterrupted()) {
            block(State.PARKED, nanos, null);
        }
    }

    /** Waits until the condition holds, for at most this time of the simulator. Called by this thread. */
    void await(BooleanSupplier condition, long nanos, @Nullable Object monitor) throws InterruptedException {
        long began = simulator.nowNanos();
        while (!condition.getAsBoolean()) {
            if (Thread.interrupted()) {
                throw new InterruptedException("simulated thread " + name + " was interrupted");
            }
            long left = nanos == Environment.FOREVER ? nanos : nanos - (simulator.nowNanos() - began);
            if (left <= 0) {
                return;
            }
            block(State.WAITING, left, monitor);
        }
    }

    private void block(State waiting, long nanos, @Nullable Object monitor) {
        state = waiting;
        try {
            simulator.block(this, nanos, monitor);
        } finally {
            state = State.RUNNING;
            if (interrupted) {
                interrupted = false;
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public boolean isCurrent() {
        return simulator.isRunning(this);
    }

    @Override
    public boolean isAlive() {
        return state != State.NEW && state != State.ENDED;
    }

    @Override
    public boolean join(long nanos) throws InterruptedException {
        SimulatedThread caller = simulator.caller();
        List<SimulatedThread> waiting = joiners == null ? new ArrayList<>() : joiners;
        joiners = waiting;
        waiting.add(caller);
        try {
            caller.await(() -> !isAlive(), process.simulatorNanos(nanos), null);
        } finally {
            waiting.remove(caller);
        }
        return !isAlive();
    }

    @Override
    public StackTraceElement[] stackTrace() {
        return baton == null ? new StackTraceElement[0] : baton.owner().getStackTrace();
    }

    @Override
    public boolean isInSystemExit() {
        return false;
    }

    @Override
    public String toString() {
        return name;
    }
}
