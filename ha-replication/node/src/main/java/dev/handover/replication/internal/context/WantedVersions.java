package dev.handover.replication.internal.context;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects blue-green with the comparison of releases: which version is wanted, and how others differ. Any thread. */
public final class WantedVersions {
    /**
     * What an instance knows about the wanted version.
     *
     * @param wanted a hash of that version; 0 if it is unknown, or there are no colours
     * @param rank 2 if the instance runs that version, 1 if it only has its colour, and otherwise 0
     */
    public record View(int wanted, int rank) {}

    private final Map<GroupId, View> views = new ConcurrentHashMap<>();
    private final Map<GroupId, String> differences = new ConcurrentHashMap<>();

    private final Map<GroupId, NodeId> lostFollowers = new ConcurrentHashMap<>();

    /** Notes that a replica cannot follow this leader's outcomes, and that no snapshot lets it begin after them. */
    public void noteLostFollower(GroupId group, NodeId node) {
        lostFollowers.put(group, node);
    }

    /** Returns the last such replica since the previous call; null if there is none. */
    public @Nullable NodeId takeLostFollower(GroupId group) {
        return lostFollowers.remove(group);
    }

    public void set(GroupId group, View view) {
        views.put(group, view);
    }

    public View of(GroupId group) {
        return views.getOrDefault(group, new View(0, 0));
    }

    public void noteDifference(GroupId group, String text) {
        differences.put(group, text);
    }

    /** Returns how this node's replica of one of these groups has differed from another release; empty if none has. */
    public String difference(Predicate<GroupId> groups) {
        return differences.keySet().stream()
                .filter(groups)
                .sorted()
                .findFirst()
                .map(differences::get)
                .orElse("");
    }
}
