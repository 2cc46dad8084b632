package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.coordination.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Compares two lists of registered nodes, so that one join does not occupy every group of every node. */
final class MemberChange {

    private MemberChange() {}

    /** Returns the groups that nodes have joined or left; null if anything else has changed, or nothing. */
    static @Nullable Set<GroupId> groupsIfOnlyThose(List<Member> before, List<Member> after) {
        if (before.size() != after.size()) {
            return null;
        }
        Set<GroupId> groups = new HashSet<>();
        for (int i = 0; i < after.size(); i++) {
            Member one = before.get(i);
            Member other = after.get(i);
            if (!withoutGroups(one).equals(withoutGroups(other))) {
                return null;
            } else if (!one.logs().equals(other.logs())) {
                addMissing(one.logs(), other.logs(), groups);
                addMissing(other.logs(), one.logs(), groups);
            }
        }
        return groups.isEmpty() ? null : groups;
    }

    private static Member withoutGroups(Member member) {
        return new Member(
                member.node(),
                member.host(),
                member.port(),
                member.protocolVersion(),
                member.featureLevel(),
                Map.of(),
                member.attributes());
    }

    private static void addMissing(Map<GroupId, UUID> logs, Map<GroupId, UUID> others, Set<GroupId> groups) {
        logs.forEach((group, log) -> {
            if (!log.equals(others.get(group))) {
                groups.add(group);
            }
        });
    }
}
