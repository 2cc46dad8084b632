package dev.handover.replication.internal.releases;

import dev.handover.GroupId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Says in which groups a node blocks the commands that it cannot read. By default, it does so in all. A waiver has no
 * effect while the node leads the group, or {@code minInSync} needs it. Any thread.
 */
public final class Vetoes {
    private final Map<String, Predicate<GroupId>> waivers = new ConcurrentHashMap<>();
    private final Runnable changed;

    public Vetoes(Runnable changed) {
        this.changed = changed;
    }

    /**
     * Lets the other nodes commit commands that stop this node's replicas, because its colour is not live.
     *
     * @param groups the groups of the service; must not block
     */
    public void waive(String service, Predicate<GroupId> groups) {
        if (waivers.put(service, groups) == null) {
            changed.run();
        }
    }

    /** Ends the waiver of the service, if there is one. */
    public void restore(String service) {
        if (waivers.remove(service) != null) {
            changed.run();
        }
    }

    public boolean isWaived(GroupId group) {
        for (Predicate<GroupId> groups : waivers.values()) {
            if (groups.test(group)) {
                return true;
            }
        }
        return false;
    }
}
