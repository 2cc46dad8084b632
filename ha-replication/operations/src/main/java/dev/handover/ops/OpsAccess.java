package dev.handover.ops;

import dev.handover.Registration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The actions of the whole cluster, for a server of the operations page that authenticates operators. An action that
 * only another node offers is forwarded, so a load balancer may send the request to any node. Any thread.
 *
 * <pre>{@code
 * OpsAccess access = model.allowActions(token);
 * String json = access.offering(model.snapshot()).toJson();
 * access.perform("transfer", "orders", null, "orders", request.getRemoteUser());
 * }</pre>
 */
public final class OpsAccess implements AutoCloseable {
    private final ActionRouter router;
    private final String key;
    private final Registration admitted;

    OpsAccess(ActionRouter router, String key) {
        this.router = router;
        this.key = key;
        admitted = router.admit(key);
    }

    /** Returns the snapshot with the actions of all nodes that allow actions. */
    public OpsSnapshot offering(OpsSnapshot snapshot) {
        return snapshot.withActions(router.withOthers(snapshot.actions()));
    }

    /**
     * Does the same as {@link OpsModel#perform}, on the node that offers the action.
     *
     * @param user the authenticated operator, for the timeline
     * @return fails with an {@link IllegalArgumentException} if no node offers the action with this target, and with an
     *     {@link dev.handover.OutcomeUnknownException} if that node does not answer within 26 s
     * @throws IllegalArgumentException if the confirmation is wrong
     */
    public CompletableFuture<String> perform(
            String name, String subject, @Nullable String target, String confirmation, String user) {
        return router.perform(new ActionRequest(name, subject, target, user), confirmation, key);
    }

    /** Stops accepting actions from other nodes. */
    @Override
    public void close() {
        admitted.close();
    }
}
