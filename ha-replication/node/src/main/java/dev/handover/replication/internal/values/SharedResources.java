package dev.handover.replication.internal.values;

import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.transport.Transport;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Counts which transports, configuration stores and archive stores the nodes of this process use, so that no node
 * closes what another one still needs. Any thread.
 */
public final class SharedResources {
    private static final Map<Object, Integer> USERS = new IdentityHashMap<>();

    private SharedResources() {}

    /**
     * Registers that a node uses both.
     *
     * @throws IllegalArgumentException if another node uses the transport
     */
    public static void take(Transport transport, ConfigurationStore store) {
        synchronized (USERS) {
            if (USERS.containsKey(transport)) {
                throw new IllegalArgumentException(
                        "the transport is used by another node of this process; give each node a transport of its own, with a port of its own");
            }
            USERS.put(transport, 1);
            USERS.merge(store, 1, Integer::sum);
        }
    }

    /** Registers a further user of something that several nodes may use. */
    public static void share(Object resource) {
        synchronized (USERS) {
            USERS.merge(resource, 1, Integer::sum);
        }
    }

    /** Returns whether a node uses the resource. */
    public static boolean isUsed(Object resource) {
        synchronized (USERS) {
            return USERS.containsKey(resource);
        }
    }

    /** Ends the use by one node. Returns true if that was the last one, which must close the resource. */
    public static boolean release(Object resource) {
        synchronized (USERS) {
            return USERS.computeIfPresent(resource, (key, users) -> users == 1 ? null : users - 1) == null;
        }
    }
}
