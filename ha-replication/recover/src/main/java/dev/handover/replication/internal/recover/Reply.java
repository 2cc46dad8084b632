package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import java.util.List;
import java.util.UUID;

/**
 * The answer of one host to an order.
 *
 * @param host identifies its process
 * @param nodes whose directories it has
 * @param error empty if the order was carried out
 */
record Reply(UUID round, int number, UUID host, List<NodeId> nodes, List<DirectoryInventory> surveys, String error) {
    boolean answers(Order order) {
        return round.equals(order.round()) && number == order.number();
    }
}
