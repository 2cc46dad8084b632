package dev.handover.continuity;

/**
 * What an application does when something is wrong, such as recycling a pool or sending an alert. {@link Continuity#on}
 * and {@link Continuity#tell} register it.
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
