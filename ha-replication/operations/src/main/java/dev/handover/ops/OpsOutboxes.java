package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.replication.HaNode;
import dev.handover.replication.Outbox;
import dev.handover.replication.Outbox.Backlog;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows what waits in outboxes. */
final class OpsOutboxes {
    /** The threshold of the alert. */
    private static final Duration LATE = Duration.ofMinutes(5);

    private OpsOutboxes() {}

    /** Returns one item for each group whose state machine has an outbox. */
    static List<OpsItem> items(HaNode node) {
        return node.groups().stream()
                .flatMap(group -> node.outboxBacklog(group).map(backlog -> item(group, backlog)).stream())
                .toList();
    }

    static OpsItem item(GroupId group, Backlog backlog) {
        SortedMap<String, Double> figures = new TreeMap<>();
        figures.put("messages", (double) backlog.messages());
        figures.put("oldest, seconds", (double) backlog.age().toSeconds());
        OpsLevel level = Amounts.level(backlog.bytes(), Outbox.MAX_BYTES);
        String state = backlog.messages() == 0 ? "empty" : Amounts.full(backlog.bytes(), Outbox.MAX_BYTES);
        String detail = Amounts.bytes(backlog.bytes()) + " of " + Amounts.bytes(Outbox.MAX_BYTES);
        if (level != OpsLevel.OK) {
            detail += "\nA full outbox rejects commands that add a message.";
        }
        if (backlog.age().compareTo(LATE) > 0) {
            detail += "\nThe oldest message has waited for " + Amounts.time(backlog.age()) + ".";
            if (level == OpsLevel.OK) {
                level = OpsLevel.WARN;
                state = "late";
            }
        }
        if (level != OpsLevel.OK) {
            detail += "\nIf the sender fails, the leader's log says why.";
        }
        return new OpsItem("outboxes", group.value(), level, state, figures, detail);
    }
}
