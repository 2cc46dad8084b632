package dev.handover.testkit.internal.memory;

import dev.handover.replication.HaNode;
import dev.handover.replication.internal.NodeFaults;

/** Lets the cluster of a Spring test kill and pause its nodes. A {@link java.util.ServiceLoader} creates it. */
public final class KitNodeFaults implements NodeFaults {
    /** Creates an instance. Applications need not call this. */
    public KitNodeFaults() {}

    @Override
    public void kill(HaNode node) {
        TestNodes.crash(node);
    }

    @Override
    public Runnable pause(HaNode node) {
        try {
            return TestNodes.pause(node);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while node " + node.id() + " was paused", e);
        } catch (Exception e) {
            throw new AssertionError("node " + node.id() + " cannot be paused", e);
        }
    }
}
