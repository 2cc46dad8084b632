package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Names instances as people know them: by their hosts. */
public final class HostNames {
    private HostNames() {}

    /**
     * Returns the names. Nodes that share a host also get their ids, and a node of an unknown host has only its id.
     *
     * @param reported hosts of nodes whose profiles may not have been read yet
     * @param former hosts of nodes that may be gone. They do not lengthen the names of the present ones
     */
    public static Function<NodeId, String> of(
            Collection<Profile> profiles, Map<NodeId, String> reported, Map<NodeId, String> former) {
        Map<NodeId, String> hosts = new HashMap<>(reported);
        profiles.forEach(profile -> hosts.put(profile.node(), profile.host()));
        hosts.values().removeIf(String::isEmpty);
        Map<String, Long> counts =
                hosts.values().stream().collect(Collectors.groupingBy(host -> host, Collectors.counting()));
        hosts.replaceAll((node, host) -> counts.getOrDefault(host, 0L) > 1 ? host + "/" + node : host);
        former.forEach((node, host) -> hosts.putIfAbsent(node, counts.containsKey(host) ? host + "/" + node : host));
        return node -> hosts.getOrDefault(node, node.value());
    }
}
