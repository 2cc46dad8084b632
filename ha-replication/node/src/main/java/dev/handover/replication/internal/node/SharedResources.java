package dev.handover.replication.internal.node;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.internal.Environment;
import dev.handover.replication.transport.Transport;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Counts which transports, configuration stores and archive stores the nodes of this process use, so that no node
 * closes what another one still needs. Any thread.
 */
public final class SharedResources {
    private final Map<Object, Integer> counts = new IdentityHashMap<>();

    private SharedResources() {}

    /** Returns the counts of the process. */
    public static SharedResources of(Environment environment) {
        return environment.shared(SharedResources.class, any -> new SharedResources());
    }

    /**
     * Registers that a node uses both.
     *
     * @throws IllegalArgumentException if another node uses the transport
     */
    public synchronized void take(Transport transport, ConfigurationStore store) {
        if (counts.containsKey(transport)) {
            throw new IllegalArgumentException(
                    "the transport is used by another node of this process; give each node a transport of its own, with a port of its own");
        }
        counts.put(transport, 1);
        counts.merge(store, 1, Integer::sum);
    }

    /** Registers a further user of something that several nodes may use. */
    public synchronized void share(Object resource) {
        counts.merge(resource, 1, Integer::sum);
    }

    /** Returns whether a node uses the resource. */
    public synchronized boolean isUsed(Object resource) {
        return counts.containsKey(resource);
    }

    /** Ends the use by one node. Returns true if that was the last one, which must close the resource. */
    public synchronized boolean release(Object resource) {
        return counts.computeIfPresent(resource, (key, users) -> users == 1 ? null : users - 1) == null;
    }
}
