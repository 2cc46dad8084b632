package dev.handover.replication.internal.settings;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.protocol.FollowerStatus;
import dev.handover.replication.protocol.internal.ReplicaLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The limit for the size of the in-sync set, as nodes announce it. A node that has a limit announces it as an
 * attribute, which also shows that the node can stand by.
 */
public final class ReplicaLimits {
    private static final String ATTRIBUTE = "handover.replicas";
    /** Marks a node with a limit that is a learner by its own setting, and therefore no standby. */
    private static final String LEARNER = "handover.learner";

    /** Identifies the running kernel of a node with a limit that does not name its host. */
    private static final String KERNEL = "handover.kernel";

    /** The kernel is left out beyond this number of attributes, so that it takes no place that an application needs. */
    private static final int MANY_ATTRIBUTES = 16;

    private ReplicaLimits() {}

    /** Returns the attributes of a node, with its limit if it has one. */
    public static Map<String, String> announce(Map<String, String> attributes, int limit, boolean learner) {
        Map<String, String> all = new TreeMap<>(attributes);
        all.remove(ATTRIBUTE);
        if (limit != ReplicaLimit.NONE) {
            all.put(ATTRIBUTE, Integer.toString(limit));
        }
        if (learner && all.containsKey(ATTRIBUTE)) {
            all.put(LEARNER, "true");
        }
        return all;
    }

    /** Adds the id of the kernel to the result of {@link #announce}, if the choice of standbys needs it. */
    public static Map<String, String> withKernel(Map<String, String> announced, Supplier<String> id) {
        Map<String, String> all = new TreeMap<>(announced);
        if (all.containsKey(ATTRIBUTE) && !all.containsKey(MemberAttributes.HOST) && all.size() < MANY_ATTRIBUTES) {
            String kernel = id.get();
            if (!kernel.isEmpty()) {
                all.put(KERNEL, kernel);
            }
        }
        return all;
    }

    /**
     * Returns the in-sync nodes and the standbys, as far as every node can know them. Only the leader knows whether
     * another node is up to date, so one that has just started is included.
     */
    public static SortedSet<NodeId> serving(Collection<Member> members, ReplicatedLog log, GroupStatus status) {
        SortedSet<NodeId> serving = new TreeSet<>();
        Configuration configuration = status.configuration();
        if (configuration == null) {
            return serving;
        }
        configuration.inSync().forEach(replica -> serving.add(replica.node()));
        for (Member member : members) {
            NodeId node = member.node();
            boolean standsBy = node.equals(status.self().node())
                    ? status.role() == Role.STANDBY
                    : of(member.attributes()) != ReplicaLimit.NONE
                            && !member.attributes().containsKey(LEARNER)
                            && member.logs().containsKey(log.group())
                            && !configuration.isRemoved(node)
                            && !log.hasEnded(node);
            if (standsBy && !configuration.followsOtherSite()) {
                serving.add(node);
            }
        }
        return serving;
    }

    /** Returns the nodes to which a leader with this status could transfer the leadership: members and standbys. */
    public static List<NodeId> heirs(GroupStatus status) {
        List<NodeId> heirs = new ArrayList<>();
        Configuration configuration = status.configuration();
        for (ReplicaId member : configuration == null ? List.<ReplicaId>of() : configuration.inSync()) {
            heirs.add(member.node());
        }
        heirs.remove(status.self().node());
        for (FollowerStatus follower : status.followers()) {
            if (follower.standby() && !heirs.contains(follower.id().node())) {
                heirs.add(follower.id().node());
            }
        }
        return heirs;
    }

    /**
     * Returns the limit of a node with these attributes; {@link ReplicaLimit#NONE} if it has none or an invalid one.
     */
    public static int of(Map<String, String> attributes) {
        String value = attributes.get(ATTRIBUTE);
        try {
            return value == null ? ReplicaLimit.NONE : Math.max(1, Integer.parseInt(value));
        } catch (NumberFormatException e) {
            return ReplicaLimit.NONE;
        }
    }

    /**
     * Returns the places with the colour as the widest one, while two colours run. The in-sync set then has both, so
     * that either can continue without a loss when all instances of the other one end together.
     */
    public static Map<NodeId, ReplicaLimit.Announced> byColour(
            Map<NodeId, ReplicaLimit.Announced> places, Set<NodeId> live) {
        if (live.isEmpty() || live.containsAll(places.keySet())) {
            return places;
        }
        Map<NodeId, ReplicaLimit.Announced> all = new TreeMap<>(places);
        all.replaceAll((node, place) -> new ReplicaLimit.Announced(
                place.replicas(), live.contains(node) ? "live" : "other", place.zone(), place.machine()));
        return all;
    }

    /** Returns the limits and places of the nodes that have joined the group. */
    public static Map<NodeId, ReplicaLimit.Announced> of(Collection<Member> members, GroupId group) {
        Map<NodeId, ReplicaLimit.Announced> all = new TreeMap<>();
        for (Member member : members) {
            if (member.logs().containsKey(group)) {
                Map<String, String> attributes = member.attributes();
                String host = attributes.getOrDefault(MemberAttributes.HOST, member.host());
                all.put(
                        member.node(),
                        new ReplicaLimit.Announced(
                                of(attributes),
                                attributes.getOrDefault(MemberAttributes.ZONE, ""),
                                attributes.getOrDefault(KERNEL, host),
                                host));
            }
        }
        return all;
    }
}
