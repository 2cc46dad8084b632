package dev.handover.coordination;

import dev.handover.Registration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The registry of nodes, through which they find each other. It does not decide which of them are alive. */
public interface Membership {
    /**
     * Announces this node, or replaces its announcement, and restores it after lost sessions until the store is closed.
     *
     * @return completes when it is visible to others for the first time
     */
    CompletableFuture<Void> announce(Member self);

    /**
     * Announces this node as {@link #announce(Member)} does, unless another running process has announced a group of
     * this node under the same id before. The default does not check this.
     *
     * @param check is asked about another process that is announced under this id
     * @return completes when the announcement is visible to others for the first time; fails with a {@code
     *     NodeIdInUseException} if the other process runs and has a group in common with this node, or if the check
     *     does not allow its replacement. The node is then not announced. While another process runs, a node without
     *     groups is not announced, and the future waits
     */
    default CompletableFuture<Void> announce(Member self, DuplicateCheck check) {
        return announce(self);
    }

    /** Calls the listener with the present members, sorted by node, and after every change, one call at a time. */
    Registration watch(Consumer<List<Member>> listener);
}
