package dev.handover.replication.internal.disposable;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.node.NodeRuntime;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Remembers the nodes that run although this one has never reached them (D14), and warns of them. Any thread. */
final class UnreachedNodes {
    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** Longer than the registration of a killed node lasts in a database. */
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final NodeRuntime node;

    // Guarded by this.
    /** The last members that have shown a sign of life, in each group in which this node is stranded. */
    private final Map<GroupId, List<NodeId>> liveMembers = new HashMap<>();
    /** The logs that were announced at the last such sign. */
    private Set<UUID> earlierLogs = Set.of();
    /** Since when each registered node has been without a connection. */
    private final Map<NodeId, Long> sinceNanos = new HashMap<>();
    /** The registered nodes that were connected, or named in a warning. */
    private final Set<NodeId> settled = new HashSet<>();

    UnreachedNodes(NodeRuntime node) {
        this.node = node;
    }

    /** Notes that these members of a group run. */
    synchronized void areAlive(GroupId group, List<NodeId> members) {
        if (liveMembers.isEmpty()) {
            warn(
                    members,
                    "It cannot join them. When they have ended, it gives way to instances that start later, and"
                            + " continues by itself only if none does");
        }
        liveMembers.put(group, members);
        settled.addAll(members);
        earlierLogs = node.members().stream()
                .flatMap(member -> member.logs().values().stream())
                .collect(Collectors.toSet());
    }

    /** Notes that this node has reached a member of the group, or is one. */
    synchronized void reached(GroupId group) {
        liveMembers.remove(group);
    }

    /** Returns whether one of these nodes has shown a sign of life, in any group. */
    synchronized boolean wasAnyAlive(List<NodeId> nodes) {
        return liveMembers.values().stream().anyMatch(alive -> !Collections.disjoint(alive, nodes));
    }

    /** Returns whether another node has joined the group since the last sign of life. */
    synchronized boolean hasNewcomer(GroupId group) {
        return node.members().stream()
                .filter(member -> !member.node().equals(node.self()))
                .map(member -> member.logs().get(group))
                .anyMatch(log -> log != null && !earlierLogs.contains(log));
    }

    /** Names each node that stays registered for one of these groups without ever connecting. Call it regularly. */
    synchronized void warnOfUnconnected(Set<GroupId> groups) {
        long nanos = node.environment().nanoTime();
        Set<NodeId> registered = new HashSet<>();
        settled.addAll(node.connected());
        for (Member member : node.members()) {
            NodeId other = member.node();
            registered.add(other);
            if (!other.equals(node.self())
                    && !settled.contains(other)
                    && !Collections.disjoint(member.logs().keySet(), groups)
                    && nanos - sinceNanos.computeIfAbsent(other, any -> nanos) >= WARN_NANOS) {
                settled.add(other);
                warn(List.of(other), "That instance has been registered for 20 s");
            }
        }
        sinceNanos.keySet().retainAll(registered);
        settled.retainAll(registered);
    }

    private void warn(List<NodeId> others, String situation) {
        LOG.warn(
                "[{}] has never reached {}, and advertises {}. {}. Allow connections between these addresses, or"
                        + " correct handover.transport.advertised-host. Another developer or environment needs its own"
                        + " handover.cluster instead of '{}'",
                node.self(),
                others.stream().map(this::describe).collect(Collectors.joining(", ")),
                text(node.address()),
                situation,
                node.options().cluster());
    }

    private String describe(NodeId other) {
        InetSocketAddress address = node.addressOf(other);
        return address == null ? other.toString() : other + " at " + text(address);
    }

    private static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}
