package dev.handover.replication.internal;

import dev.handover.replication.internal.threads.StageThreads;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** Linearizable reads of a state that any thread may read, such as that of shared state. Any thread. */
public interface OwnCopy {
    /** Stands for the whole state, in the place of a key. */
    int ALL_KEYS = -1;

    /** A state machine that can tell which part of its state a command changes. */
    interface Keys {
        /**
         * Reports the hash of each key that the command can change, which is not negative, or {@link #ALL_KEYS}. Runs
         * on the event loop and throws nothing, whatever the bytes are.
         */
        void keysOf(byte[] command, int offset, int length, IntConsumer changed);
    }

    /**
     * Returns whether a lease proves that this replica has applied every change of the key that was acknowledged before
     * the call. Takes no lock and sends nothing.
     *
     * @param key a hash as those of {@link Keys#keysOf}, or {@link #ALL_KEYS}
     */
    boolean isCurrent(int key);

    /**
     * Returns a future that completes when this replica has applied everything that was acknowledged before the call.
     * It fails like a linearizable read. It may complete on the event loop, so only wait for it, and add no stage.
     */
    CompletableFuture<?> whenCurrent();

    /** Returns a view of the log whose futures complete on the node's own threads, for stages that never block. */
    <T> T direct(Class<T> type);

    /** Returns the threads on which the node completes the application's futures. */
    StageThreads stageThreads();
}
