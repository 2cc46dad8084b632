package dev.handover.replication.internal;

import dev.handover.replication.HaNode;

/**
 * Faults that a test causes in running nodes of its JVM. Internal: only the test kit implements this interface, so that
 * nothing in production can cause them. Tests of applications use {@code InMemoryCluster} of the test kit or {@code
 * HandoverCluster} for Spring, which finds the implementation with a {@link java.util.ServiceLoader}.
 */
public interface NodeFaults {
    /** Ends a node as SIGKILL ends a process: it notifies no other node, and keeps only what it has synced. */
    void kill(HaNode node);

    /**
     * Holds the threads of a node, as SIGSTOP or a long garbage collection does. Returns when all of them are held.
     *
     * @return lets the threads continue
     */
    Runnable pause(HaNode node);
}
