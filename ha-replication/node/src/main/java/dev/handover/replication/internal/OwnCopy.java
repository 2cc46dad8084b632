package dev.handover.replication.internal;

import java.util.concurrent.CompletableFuture;

/** Linearizable reads of a state that any thread may read, such as that of shared state. Any thread. */
public interface OwnCopy {
    /** Stands for the whole state, in the place of a key. */
    int ALL_KEYS = -1;

    /** Stands for a change that no read of a single key depends on. */
    int NO_KEY = -2;

    /** A state machine that can tell which part of its state a command changes. */
    interface Keys {
        /**
         * Returns the hash of the only key that the command can change, which is not negative, or else {@link
         * #ALL_KEYS} or {@link #NO_KEY}. Runs on the event loop and throws nothing, whatever the bytes are.
         */
        int keyOf(byte[] command, int offset, int length);
    }

    /**
     * Returns whether a lease proves that this replica has applied every change of the key that was acknowledged before
     * the call. Takes no lock and sends nothing.
     *
     * @param key a hash as that of {@link Keys#keyOf}, or {@link #ALL_KEYS}
     */
    boolean isCurrent(int key);

    /**
     * Returns a future that completes when this replica has applied everything that was acknowledged before the call.
     * It fails like a linearizable read. It may complete on the event loop, so only wait for it, and add no stage.
     */
    CompletableFuture<?> whenCurrent();
}
