package dev.handover.ops.internal.verdict;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ops.internal.verdict.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica says about itself. Texts are empty if there is nothing to say.
 *
 * @param leaderless why it reaches no leader that serves, which may be empty; null if it reaches one
 * @param missing the nodes that should be in sync
 * @param reduced whether the group has fewer copies than it should
 * @param site the id of its state between two sites
 * @param hearsOtherSite whether it hears a leader of the other site
 * @param siteProblem why the copy on the following site is not current
 */
public record ReplicaReport(
        NodeId node,
        GroupId group,
        long epoch,
        String fault,
        String stalled,
        @Nullable String leaderless,
        List<NodeId> missing,
        boolean reduced,
        String site,
        boolean hearsOtherSite,
        String siteProblem) {

    /** Returns what is wrong. A replica that has stopped itself knows nothing else. */
    public List<Finding> findings() {
        if (site.equals("left")) {
            return List.of(finding(Kind.SITE_BLOCKED, siteProblem));
        } else if (!fault.isEmpty()) {
            return List.of(finding(Kind.FAULT, fault));
        }
        List<Finding> found = new ArrayList<>();
        if (!stalled.isEmpty()) {
            found.add(new Finding(Kind.STALLED, node, group.value(), stalled, "", epoch, 0));
        }
        if (leaderless != null) {
            found.add(new Finding(Kind.LEADERLESS, node, group.value(), leaderless, "", epoch, 0));
        }
        missing.forEach(other -> found.add(finding(Kind.MISSING, other.value())));
        if (reduced && missing.isEmpty()) {
            found.add(finding(Kind.REDUCED, ""));
        }
        if (!siteProblem.isEmpty()) {
            found.add(finding(siteKind(), siteProblem));
        }
        return found;
    }

    private Kind siteKind() {
        return switch (site) {
            case "blocked" -> Kind.SITE_BLOCKED;
            case "given" -> Kind.SITE_SILENT;
            case "follows" -> hearsOtherSite ? Kind.SITE_BEHIND : Kind.SITE_SILENT;
            default -> Kind.SITE_BEHIND;
        };
    }

    private Finding finding(Kind kind, String text) {
        return new Finding(kind, node, group.value(), text);
    }
}
