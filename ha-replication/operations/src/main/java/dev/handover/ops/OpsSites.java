package dev.handover.ops;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.SiteStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows the state of a node's groups between two sites. */
final class OpsSites {
    private static final int MAX_GROUPS = 64;

    private OpsSites() {}

    /** Returns an item for each group, the worst first; none without another site. */
    static List<OpsItem> items(HaNode node) {
        return node.groups().stream()
                .flatMap(group -> node.siteStatus(group).map(status -> item(group, status)).stream())
                .sorted(Comparator.comparing(OpsItem::level).reversed())
                .limit(MAX_GROUPS)
                .toList();
    }

    private static OpsItem item(GroupId group, SiteStatus status) {
        Duration age = status.age();
        SortedMap<String, Double> figures = new TreeMap<>();
        if (age != null) {
            figures.put("age of the copy ms", (double) age.toMillis());
        }
        OpsLevel level =
                switch (status.state()) {
                    case LEADS, FOLLOWS -> status.isCurrent() ? OpsLevel.OK : OpsLevel.WARN;
                    case UNKNOWN, GIVEN -> OpsLevel.WARN;
                    case BLOCKED, LEFT -> OpsLevel.BAD;
                };
        return new OpsItem("two sites", group.value(), level, status.state().id(), figures, status.detail());
    }

    /** Returns whether this site only copies the group. */
    static boolean follows(HaNode node, GroupId group) {
        return node.status(group)
                .map(GroupStatus::configuration)
                .filter(Configuration::followsOtherSite)
                .isPresent();
    }

    /** Returns why the other site keeps the node's replica from serving; empty if it does not. */
    static Optional<String> obstacle(HaNode node, GroupId group) {
        return node.siteStatus(group)
                .filter(status -> status.state() == SiteStatus.State.UNKNOWN || follows(node, group))
                .filter(status -> !status.isCurrent())
                .map(SiteStatus::detail);
    }

    /** Returns why the node needs a restart; empty if its site has not given way. */
    static Optional<String> left(HaNode node) {
        return node.groups().stream()
                .flatMap(group -> node.siteStatus(group).stream())
                .filter(status -> status.state() == SiteStatus.State.LEFT)
                .map(SiteStatus::detail)
                .findFirst();
    }
}
