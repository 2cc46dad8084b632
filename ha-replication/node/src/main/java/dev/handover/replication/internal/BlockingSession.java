package dev.handover.replication.internal;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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

    /** Keeps later commands from taking effect before the command of this future, which may be withdrawn. */
    void stopWaiting(CompletableFuture<?> answer);

    /**
     * Submits a command whose caller does not block. Commands of other threads may overtake it while the group is
     * overloaded, unless they have an equal key.
     */
    CompletableFuture<byte[]> submitInOrderOf(@Nullable Object key, byte[] command);
}
