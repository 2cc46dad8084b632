package dev.handover.continuity;

/**
 * What an application does when something is wrong, such as recycling a pool or sending an alert. {@link Continuity#on}
 * and {@link Continuity#tell} register it.
 *
 * <p>It runs on the instance that saw the trouble, about a second later. If that one does not act for five seconds,
 * another one does. While it blocks, all other actions of the cluster wait. The run of a dead instance is given up
 * after two minutes. For work that every instance must do, use the listeners of a guard or of the node's events.
 *
 * <p>Actions for {@code STORE} run when the configuration store is back. When automatic actions are allowed again,
 * actions run for troubles that are not over or ended within five minutes. A budget that continues to burn across
 * restarts is one incident, for up to six hours. Runs are in the record {@code actions} of the configuration store.
 */
@FunctionalInterface
public interface TroubleAction {
    /**
     * Acts on a thread of its own, and may block. The thread is interrupted after a minute, when automatic actions are
     * stopped, and when the node is closed.
     *
     * @param trouble it may be over already, and another node may have seen it
     * @throws Exception is logged and recorded; the action is not repeated for this incident
     */
    void run(Trouble trouble) throws Exception;
}
