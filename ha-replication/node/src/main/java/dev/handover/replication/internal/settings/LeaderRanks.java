package dev.handover.replication.internal.settings;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.replication.HaNode;
import dev.handover.replication.NodeScore;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Ranks the nodes as leaders of a group (R23). The ranks are computed from what the nodes have announced, so all nodes
 * get the same result. A node's rank is its priority (the one for the group, if set, instead of the one for all
 * groups), plus a bonus above all priorities if it is in the zone that it names as preferred. Slow nodes ({@link
 * NodeScore}) rank below the others, and draining nodes ({@link HaNode#drain}) below these. Nodes that were favoured on
 * this node ({@link HaNode#favour}) rank above all others.
 */
public final class LeaderRanks {
    static final int HIGHEST_PRIORITY = 1000;
    private static final int ZONE_BONUS = 10 * HIGHEST_PRIORITY;
    private static final int FAVOUR = 10 * ZONE_BONUS;
    /**
     * Ranks below all nodes that are not favoured. A favoured node that drains still ranks above those, because
     * draining would otherwise make another colour live.
     */
    private static final int DRAINING = -FAVOUR / 2;

    /** Outweighs priority and zone, but not draining or a favour. */
    private static final int SLOW = -2 * ZONE_BONUS;

    private static final String OF_GROUP = MemberAttributes.PRIORITY + ".";

    /** Attribute with a short hash of each group that the node declines. Their names might not fit. */
    public static final String DECLINES = "declines";

    private static final int HASH_LENGTH = 4;
    private static final int HASHES = 36 * 36 * 36 * 36;
    public static final int MAX_DECLINED = 51;
    private static final String ALL = "*";

    private LeaderRanks() {}

    /** Returns the value of {@link #DECLINES}. In those groups, the node ranks like one that drains. */
    public static String declining(Collection<GroupId> groups) {
        return groups.size() > MAX_DECLINED
                ? ALL
                : String.join(" ", groups.stream().map(LeaderRanks::hash).toList());
    }

    private static String hash(GroupId group) {
        return Integer.toString(HASHES + Math.floorMod(group.value().hashCode(), HASHES), 36)
                .substring(1, 1 + HASH_LENGTH);
    }

    public static String priorityOf(GroupId group) {
        return OF_GROUP + group;
    }

    /** Returns the ranks of the announced nodes in one group. */
    public static SortedMap<NodeId, Integer> of(
            Collection<Member> members, GroupId group, Set<NodeId> favoured, Predicate<NodeId> slow) {
        SortedMap<NodeId, Integer> ranks = new TreeMap<>();
        for (Member member : members) {
            int favour = favoured.contains(member.node()) ? FAVOUR : 0;
            ranks.put(member.node(), rank(member.attributes(), group) + favour + (slow.test(member.node()) ? SLOW : 0));
        }
        return ranks;
    }

    /** Returns whether a node with this rank is favoured, as those of the live colour are. */
    public static boolean isFavoured(int rank) {
        return rank > ZONE_BONUS + HIGHEST_PRIORITY;
    }

    /** Returns the rank that a slow node has when it has recovered. That of a draining node is unchanged. */
    public static int withoutSlowness(int rank) {
        int own = isFavoured(rank) ? rank - FAVOUR : rank;
        return own < -HIGHEST_PRIORITY && own >= SLOW - HIGHEST_PRIORITY ? rank - SLOW : rank;
    }

    /** Returns the nodes that are slow or drain, given ranks without favours. */
    public static Set<NodeId> lowered(Map<NodeId, Integer> ranks) {
        Set<NodeId> lowered = new TreeSet<>(ranks.keySet());
        lowered.removeIf(node -> ranks.getOrDefault(node, 0) >= -HIGHEST_PRIORITY);
        return lowered;
    }

    private static int rank(Map<String, String> attributes, GroupId group) {
        String priority =
                attributes.getOrDefault(priorityOf(group), attributes.getOrDefault(MemberAttributes.PRIORITY, "0"));
        String preferred = attributes.get(MemberAttributes.PREFERRED_ZONE);
        boolean there = preferred != null && preferred.equals(attributes.get(MemberAttributes.ZONE));
        boolean draining = Boolean.parseBoolean(attributes.get(MemberAttributes.DRAINING));
        String declined = attributes.get(DECLINES);
        boolean declines = declined != null && (declined.equals(ALL) || declined.contains(hash(group)));
        return number(priority) + (there ? ZONE_BONUS : 0) + (draining || declines ? DRAINING : 0);
    }

    /** Parses a priority. Another release may have announced an invalid one, which counts as the default. */
    private static int number(String text) {
        try {
            return Math.max(-HIGHEST_PRIORITY, Math.min(HIGHEST_PRIORITY, Integer.parseInt(text)));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Checks an attribute that this node is about to announce.
     *
     * @throws IllegalArgumentException if it is a priority, but not a whole number within the limits
     */
    public static void check(String name, String value) {
        if (!name.equals(MemberAttributes.PRIORITY) && !name.startsWith(OF_GROUP)) {
            return;
        }
        boolean allowed;
        try {
            allowed = Math.abs(Long.parseLong(value)) <= HIGHEST_PRIORITY;
        } catch (NumberFormatException e) {
            allowed = false;
        }
        if (!allowed) {
            throw new IllegalArgumentException("attribute " + name + " '" + value + "' is not a whole number from "
                    + -HIGHEST_PRIORITY + " to " + HIGHEST_PRIORITY);
        }
    }
}
