package dev.handover.ops;

import dev.handover.coordination.VoterStatus;
import dev.handover.replication.HaNode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows which voters answer, and what the loss of those that do not means. */
final class OpsVoters {
    private OpsVoters() {}

    /** Returns one item; none if the configuration store is another service. */
    static List<OpsItem> items(HaNode node) {
        return node.voterStatus().map(OpsVoters::item).stream().toList();
    }

    static OpsItem item(VoterStatus status) {
        int missing = status.missing().size();
        SortedMap<String, Double> figures = new TreeMap<>();
        figures.put("missing", (double) missing);
        return new OpsItem(
                "configuration store",
                "voters",
                missing == 0 ? OpsLevel.OK : status.canDecide() ? OpsLevel.WARN : OpsLevel.BAD,
                missing == 0
                        ? "all answer"
                        : missing + " of " + status.voters().size() + (missing == 1 ? " is missing" : " are missing"),
                figures,
                "voters: " + String.join(", ", OpsGroups.names(status.voters()))
                        + (missing == 0 ? "" : "\n" + status.problem()));
    }
}
