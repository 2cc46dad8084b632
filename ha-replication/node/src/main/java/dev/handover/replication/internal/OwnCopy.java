package dev.handover.replication.internal;

import java.util.concurrent.CompletableFuture;

/** Linearizable reads of a state that any thread may read, such as that of shared state. Any thread. */
public interface OwnCopy {

    /**
     * Returns a future that completes when this replica has applied everything that was acknowledged before the call.
     * It fails like a linearizable read. It may complete on the event loop, so only wait for it, and add no stage.
     */
    CompletableFuture<?> whenCurrent();
}
