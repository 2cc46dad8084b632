package dev.handover.spring.internal.actuator;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds the health groups {@code leader}, {@code in-sync} and {@code traffic} for load balancers. Their contributors are
 * excluded from all other groups, because an instance that does not lead is still healthy. A group of the application
 * with the same name takes precedence.
 *
 * @param <G> Spring Boot's type of a health group
 */
abstract class LoadBalancerGroups<G> {
    /** Names of the contributors, and of their groups. */
    private static final Map<String, String> GROUPS =
            Map.of("handoverLeader", "leader", "handoverInSync", "in-sync", "handoverTraffic", "traffic");

    abstract boolean isMember(G group, String contributor);

    /** Returns a group with the same settings and other members. */
    abstract G withMembers(G group, Predicate<String> members);

    /** Returns the groups that have a name: those of the application, and ours. */
    final Map<String, G> named(G primary, Set<String> names, Function<String, @Nullable G> groups) {
        Map<String, G> all = new LinkedHashMap<>();
        for (String name : names) {
            G group = groups.apply(name);
            if (group != null) {
                all.put(name, without(group, name));
            }
        }
        GROUPS.forEach((contributor, name) ->
                all.computeIfAbsent(name, it -> withMembers(primary, member -> isPart(member, contributor))));
        return all;
    }

    final G withoutOurs(G group) {
        return without(group, "");
    }

    /** Removes our contributors from a group, except for those that its name allows. */
    private G without(G group, String name) {
        return withMembers(
                group,
                member -> GROUPS.keySet().stream().noneMatch(ours -> isPart(member, ours) && !allows(name, ours))

                        // An instance must be ready while the live colour is gone, so that it can take over.
                        && !(name.equals("readiness") && member.equals("handover/live-colour"))
                        && isMember(group, member));
    }

    private static boolean allows(String name, String contributor) {
        return GROUPS.containsValue(name) && name.equals("traffic") == contributor.equals("handoverTraffic");
    }

    private static boolean isPart(String member, String contributor) {
        return member.equals(contributor) || member.startsWith(contributor + "/");
    }
}
