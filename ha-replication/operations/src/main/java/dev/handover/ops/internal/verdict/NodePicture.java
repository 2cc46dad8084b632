package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.coordination.VoterStatus;
import dev.handover.ops.OpsVerdict.Node;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists the nodes with their roles in all groups. */
final class NodePicture {
    private NodePicture() {}

    static List<Node> of(Observation seen, List<GroupState> groups, Set<NodeId> missing) {
        SortedSet<NodeId> nodes = new TreeSet<>(seen.facts().members().keySet());
        VoterStatus voters = seen.facts().voters();
        if (voters != null) {
            nodes.addAll(voters.voters());
        }
        nodes.addAll(seen.reached());
        nodes.removeIf(node -> !seen.isUp(node));
        nodes.addAll(missing);
        return nodes.stream().map(node -> node(seen, node, groups)).toList();
    }

    private static Node node(Observation seen, NodeId node, List<GroupState> groups) {
        SortedMap<String, List<String>> roles = new TreeMap<>();
        for (GroupState group : groups) {
            String role = role(seen, node, group);
            if (!role.isEmpty()) {
                roles.computeIfAbsent(role, any -> new ArrayList<>()).add(group.id.value());
            }
        }
        Member member = seen.facts().members().get(node);
        Map<String, String> attributes = member == null ? Map.of() : member.attributes();
        String condition = !seen.isUp(node)
                ? "missing"
                : seen.silent().containsKey(node)
                        ? "no answer"
                        : attributes.containsKey(MemberAttributes.DRAINING) ? "draining" : "up";
        Profile profile = seen.facts().profiles().get(node);
        String host = profile != null
                ? profile.host()
                : member != null
                        ? member.host()
                        : seen.isDisposable() ? seen.hosts().apply(node) : "";
        String zone = profile != null ? profile.zone() : attributes.getOrDefault(MemberAttributes.ZONE, "");
        String place = host.isEmpty() || zone.isEmpty() ? host + zone : host + ", " + zone;
        return new Node(node.value(), condition, seen.isVoter(node), place, roles);
    }

    private static String role(Observation seen, NodeId node, GroupState group) {
        if (group.absent.contains(node)) {
            return "missing";
        } else if (group.faulted.contains(node)) {
            return "stopped";
        } else if (group.copies.contains(node)) {
            return group.isLedBy(node) ? "leads" : "in sync";
        } else if (!group.joined.contains(node)) {
            return "";
        } else if (group.service == Service.FOLLOWS) {
            return group.isCurrent(node) ? "copies" : "not in sync";
        }
        boolean isBehind = group.awaited.contains(node) || seen.silent().containsKey(node);
        return isBehind ? "not in sync" : group.isFull() ? "standby" : "learner";
    }
}
