package dev.handover.replication.internal;

import java.util.concurrent.CompletableFuture;

/**
 * A session for threads that block until their commands are answered. Such commands need no order among each other,
 * and their answers run no code. So they are sent and answered sooner than others.
 */
public interface BlockingSession {
    /**
     * Submits a command. The calling thread waits for the future and adds no stage to it. If it stops waiting before
     * the future is complete, it calls {@link #stopWaiting}. The array is not copied, and must never change.
     */
    CompletableFuture<byte[]> submitBlocking(byte[] command);

    /** Keeps later commands from taking effect before those that are in progress. */
    void stopWaiting();
}
