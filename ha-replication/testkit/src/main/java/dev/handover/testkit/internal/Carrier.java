package dev.handover.testkit.internal;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A thread of the system that runs turns of simulated threads, one after another, until one of them waits. */
final class Carrier extends Thread {

    final Baton baton = new Baton(this);

    /** The simulated thread whose turn is on this stack. */
    @Nullable
    SimulatedThread occupant;

    private final Consumer<Carrier> work;

    Carrier(Consumer<Carrier> work) {
        super("handover-simulation");
        this.work = work;
        setDaemon(true);
    }

    @Override
    public void run() {
        work.accept(this);
    }

    /** Passes the interrupt to the simulated thread, so that the simulator decides when that continues. */
    @Override
    public void interrupt() {
        SimulatedThread thread = occupant;
        if (Thread.currentThread() == this) {
            super.interrupt();
        } else if (thread != null) {
            thread.interrupt();
        }
    }
}
