package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.admin.Nodes.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds what keeps a group from being copied between two sites, in the statuses of one site's nodes. Pure. */
final class SiteProblems {
    static final String NOT_SET =
            "otherSite is not set (handover.other-site, --other-site); set it on all nodes of both sites";

    private static final String PROBLEM = "siteProblem";

    private SiteProblems() {}

    /** Returns one line for each cause. Replicas that have stopped themselves are reported elsewhere. */
    static List<String> of(Configuration stored, List<Status> replicas) {
        boolean follows = stored.followsOtherSite();
        if (follows && replicas.isEmpty()) {
            return List.of("no node of this site runs with the group, so nothing is copied from the other site");
        }
        boolean hasOtherSite = hasOtherSite(follows, replicas);
        Map<String, List<NodeId>> causes = new LinkedHashMap<>();
        for (Status replica : replicas) {
            String cause = hasOtherSite && replica.field("fault").isEmpty() ? cause(replica, follows) : "";
            if (!cause.isEmpty()) {
                causes.computeIfAbsent(cause, any -> new ArrayList<>())
                        .add(replica.member().node());
            }
        }
        String problem = follows ? "not all replicas copy from the other site" : "the other site's copy is at risk";
        return causes.entrySet().stream()
                .map(cause -> problem + ", on nodes " + cause.getValue() + ": " + cause.getKey())
                .toList();
    }

    static boolean hasOtherSite(boolean follows, List<Status> replicas) {
        return follows || replicas.stream().anyMatch(each -> !each.field("site").isEmpty());
    }

    /** Returns what keeps one replica of a cluster with two sites from copying or being copied; empty if nothing. */
    static String cause(Status replica, boolean follows) {
        String silence = replica.problem();
        if (silence != null) {
            return follows ? silence : "";
        } else if (replica.field("site").isEmpty()) {
            return NOT_SET;
        } else if (replica.fields().containsKey(PROBLEM)) {
            return replica.field(PROBLEM);
        }
        return !follows || isCurrent(replica) ? "" : "'ha-admin site status' says why";
    }

    /** Returns whether a replica of a following site has a current copy. */
    static boolean isCurrent(Status replica) {
        return replica.field("site").equals("follows")
                && !replica.field("otherLeader").isEmpty()
                && replica.field(PROBLEM).isEmpty();
    }

    /** Returns the nodes of a following site whose copies are current. */
    static List<NodeId> current(List<Status> replicas) {
        return replicas.stream()
                .filter(SiteProblems::isCurrent)
                .map(replica -> replica.member().node())
                .toList();
    }
}
