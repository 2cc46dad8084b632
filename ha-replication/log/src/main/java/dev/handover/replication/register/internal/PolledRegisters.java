package dev.handover.replication.register.internal;

import dev.handover.Registration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The registers of a store that outlives all nodes, and that each node reads regularly. Any thread. Futures complete,
 * and listeners are called, on a thread of the store, which they must not block.
 */
public interface PolledRegisters {
    /** Receives the results of linearizable reads. */
    @FunctionalInterface
    interface Observer {
        /**
         * Takes a register.
         *
         * @param register its value at some moment after {@code begunNanos}; without content if nothing is stored
         * @param begunNanos a time on this process's monotonic clock at which the request had not yet been sent
         */
        void read(Register register, long begunNanos);
    }

    /** Receives the results of reads on which a lease can rest. */
    @FunctionalInterface
    interface LeaseObserver {
        /**
         * Takes a register, as {@link Observer#read} does.
         *
         * @param committedNanos a time before the read at which the server that has answered could still commit. A
         *     primary that is cut off lacks later changes. It may be long ago, and before that of an earlier call
         */
        void read(Register register, long begunNanos, long committedNanos);
    }

    /** A configuration store that has such registers. */
    interface Holder {
        /** Returns the registers in which this store keeps its groups. */
        PolledRegisters registers();
    }

    /** Reads a register linearizably. Fails with an {@link java.io.IOException} if there is no answer in time. */
    CompletableFuture<Register> read(String name);

    /**
     * Changes a register atomically. Fails with an {@link java.io.IOException} if the outcome is unknown. The change
     * may then still be stored, but only on top of the value to which it was applied.
     */
    <T> CompletableFuture<T> change(String name, RegisterChange<T> change);

    /**
     * Calls the observer after every poll and every {@link #read} of this register, also if it is unchanged. The calls
     * are in the order in which the store has answered. Polls are about two seconds apart.
     */
    Registration observe(String name, Observer observer);

    /** Does the same as {@link #observe}, and tries to commit a change before each poll and {@link #read}. */
    Registration observeForLease(String name, LeaseObserver observer);

    /**
     * Calls the listener with a description each time the store is found to have lost changes that this process has
     * seen, in any register.
     */
    Registration watchRollbacks(Consumer<String> listener);
}
