package dev.handover.coordination;

import java.util.concurrent.CompletableFuture;

/** Checks whether another process that is announced under a node's id still runs. It must not block. */
@FunctionalInterface
public interface DuplicateCheck {
    /** Completes with whether that process still runs. */
    CompletableFuture<Boolean> isRunning(Member other);
}
