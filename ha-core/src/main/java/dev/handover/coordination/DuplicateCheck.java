package dev.handover.coordination;

import java.util.concurrent.CompletableFuture;

/**
 * Checks whether another process that is announced under a node's id still runs and may be replaced. The methods must
 * not block.
 */
@FunctionalInterface
public interface DuplicateCheck {
    /** Completes with whether that process still runs. */
    CompletableFuture<Boolean> isRunning(Member other);

    /**
     * Completes if the node may be announced in the place of that process, with which it has no group in common. Fails
     * with a {@code NodeIdInUseException} if this would disturb a running application, and with another exception if
     * that is not known yet.
     */
    default CompletableFuture<Void> mayReplace(Member other) {
        return CompletableFuture.completedFuture(null);
    }
}
