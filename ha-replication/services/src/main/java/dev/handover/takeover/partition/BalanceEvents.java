package dev.handover.takeover.partition;

import dev.handover.GroupId;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.BalanceStep;
import dev.handover.replication.HaNode;
import org.jspecify.annotations.Nullable;

/** Publishes {@link HaEvent.PartitionBalance} events about the partitions. Used on the balancer's thread. */
final class BalanceEvents {
    private final HaNode node;
    private final String name;
    private final GroupId first;
    private @Nullable BalanceStep last;
    private String lastDetail = "";

    BalanceEvents(HaNode node, String name, GroupId first) {
        this.node = node;
        this.name = name;
        this.first = first;
    }

    /** Publishes an event about one partition. */
    void publishForPartition(GroupId group, BalanceStep step, String detail) {
        node.events()
                .publish(new HaEvent.PartitionBalance(
                        node.internals().environment().now(), node.id(), group, name, step, detail));
    }

    /**
     * Publishes the result of a look if it has changed: the balance is settled or no longer settled, or other instances
     * are awaited or draining.
     */
    void publishIfChanged(BalanceStatus status) {
        BalanceStep step = status.settled() ? BalanceStep.SETTLED : BalanceStep.SPREADING;
        String detail = (status.awaited().isEmpty() ? "" : ", awaited: " + status.awaited())
                + (status.draining().isEmpty() ? "" : ", draining: " + status.draining());
        if (step != last || !detail.equals(lastDetail)) {
            last = step;
            lastDetail = detail;
            String left = status.left() == 0 ? "" : ", " + status.left() + " are to move";
            publishForPartition(first, step, "this instance leads " + status.led() + left + detail);
        }
    }
}
