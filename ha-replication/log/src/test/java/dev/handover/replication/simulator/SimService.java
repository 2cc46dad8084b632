package dev.handover.replication.simulator;

import dev.handover.replication.protocol.internal.LogEntry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of a higher module, which takes the place of the simulator's numbers. The clients decide when to read
 * or write which key, and repeat commands as usual. The service decides what each command is, keeps the history, and
 * checks it afterwards. Commands and answers pass through the simulated world as numbers that the service has chosen.
 */
public abstract class SimService {
    private static final ThreadLocal<@Nullable SimService> PRESENT = new ThreadLocal<>();

    /** The state of one process. */
    public interface Machine {
        /** Applies the command with this number, and returns the number of the answer. */
        long apply(long command, LogEntry entry);

        /** Returns the number of the answer to a read. */
        long read(int key);

        void save(DataOutput out) throws IOException;

        void load(DataInput in) throws IOException;
    }

    /** Forgets everything, because a world begins. A world that has failed begins a second time. */
    protected abstract void begin(long seed);

    /** Returns an empty state for a process that starts. */
    protected abstract Machine newMachine();

    /** Chooses the command with this number, which a client is about to send. */
    protected abstract void choose(long command, int key);

    /**
     * Receives an operation that was answered.
     *
     * @param command 0 for a read
     */
    protected abstract void answered(String client, int key, long command, long answer, long invoked, long completed);

    /** Receives a command that its client has given up. */
    protected abstract void unknown(String client, int key, long command, long invoked);

    /**
     * Runs one world with all faults and checkers of the simulator.
     *
     * @throws AssertionError if one of those checkers fails
     */
    public final void run(long seed, long steps) {
        PRESENT.set(this);
        try {
            SimFailure failure = Simulation.run(seed, steps).failure();
            if (failure != null) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        } finally {
            PRESENT.remove();
        }
    }

    /** Returns the service of the world that this thread runs; null if it has the numbers. */
    static @Nullable SimService present() {
        return PRESENT.get();
    }
}
