package dev.handover.replication;

import dev.handover.GroupId;
import java.util.Map;
import java.util.Set;

/**
 * What a node knows about its configuration store. Each node sends the store a request every two seconds, so this is
 * never much older.
 *
 * @param reachable false if the store has not answered for three seconds or more; true until the first request
 * @param detail why the store is not reachable, for people; empty if it is reachable
 * @param rolledBack groups of which the store has an older configuration than this node has seen, for example after an
 *     old backup was restored; see {@link dev.handover.event.HaEvent.StoreRolledBack}
 * @param refused groups that the store does not allow this node to read or change, with the reason: a wrong password,
 *     for example, or a group of another cluster
 */
public record StoreStatus(boolean reachable, String detail, Set<GroupId> rolledBack, Map<GroupId, String> refused) {
    /** Copies the collections. */
    public StoreStatus {
        rolledBack = Set.copyOf(rolledBack);
        refused = Map.copyOf(refused);
    }
}
