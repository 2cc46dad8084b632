package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one instance knows at one moment. Decisions depend only on this and on the record.
 *
 * @param self the instance that decides
 * @param at wall clock, only for the history
 * @param inStepNanos how long this instance has seen the current step, by its monotonic clock
 * @param groups groups that every instance has, sorted
 * @param reports reports of the instances that are in sync in any group, or take part
 * @param complete false while this instance does not know everything yet; it then decides nothing
 * @param ids supplies nonces
 * @param stopped who has stopped automatic actions, and why; empty if they are allowed
 * @param others the further groups that the colour of this instance covers
 * @param ages for how long this instance has seen no change of each report, in nanoseconds
 * @param voters the nodes that keep the configurations; empty with another store
 */
record Evidence(
        NodeId self,
        Instant at,
        long inStepNanos,
        List<GroupView> groups,
        SortedMap<NodeId, InstanceReport> reports,
        boolean complete,
        Supplier<UUID> ids,
        String stopped,
        List<OtherGroup> others,
        Map<NodeId, Long> ages,
        List<NodeId> voters) {
    /** Creates evidence with new reports and no further groups, while automatic actions are allowed. */
    Evidence(
            NodeId self,
            Instant at,
            long inStepNanos,
            List<GroupView> groups,
            SortedMap<NodeId, InstanceReport> reports,
            boolean complete,
            Supplier<UUID> ids) {
        this(self, at, inStepNanos, groups, reports, complete, ids, "", List.of(), Map.of(), List.of());
    }

    Evidence {
        groups = List.copyOf(groups);
        reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
    }

    /**
     * A group as this instance knows it.
     *
     * @param leader null if it is unknown
     * @param inSync nodes of the in-sync set, and standbys, which are admitted when they should lead
     */
    record GroupView(
            GroupId group,
            @Nullable NodeId leader,
            SortedSet<NodeId> inSync,
            int minInSync,
            int featureLevel,
            long commitIndex) {
        GroupView {
            inSync = Collections.unmodifiableSortedSet(new TreeSet<>(inSync));
        }
    }

    /** A group that only some instances may have, such as the job of one version. */
    record OtherGroup(GroupView view, Set<NodeId> joined) {}

    /** Returns the groups that the colour has to lead when it is live. */
    List<GroupView> groupsOf(String colour) {
        Set<NodeId> instances = inSyncEverywhere(colour).keySet();
        List<GroupView> all = new ArrayList<>(groups);
        for (OtherGroup other : others) {
            if (!Collections.disjoint(other.joined(), instances)
                    && followsColour(other.view().leader())) {
                all.add(other.view());
            }
        }
        return all;
    }

    /** A node of another service keeps a group that the service does not name. */
    private boolean followsColour(@Nullable NodeId leader) {
        return leader == null || reports.containsKey(leader);
    }

    /** Returns the versions of the instances of a colour that are in sync. */
    SortedSet<String> versionsOf(String colour) {
        return instancesOf(colour).stream().map(InstanceReport::version).collect(Collectors.toCollection(TreeSet::new));
    }

    Release running(String colour) {
        return new Release(colour, List.copyOf(versionsOf(colour)));
    }

    /** Returns the reports of the instances of a colour that are in sync. */
    List<InstanceReport> instancesOf(String colour) {
        Set<NodeId> instances = inSyncEverywhere(colour).keySet();
        return reports.values().stream()
                .filter(report -> instances.contains(report.node()))
                .toList();
    }

    /** Returns the nodes that are in sync in any group. */
    SortedSet<NodeId> inSync() {
        SortedSet<NodeId> all = new TreeSet<>();
        groups.forEach(group -> all.addAll(group.inSync()));
        return all;
    }

    boolean refusesTraffic(NodeId node) {
        InstanceReport report = reports.get(node);
        return report != null && report.vitals().refuses();
    }

    boolean isOf(NodeId node, String colour) {
        InstanceReport report = reports.get(node);
        return report != null && report.colour().equals(colour);
    }

    /** Returns the instances of a colour that are in the in-sync set of every group. */
    SortedMap<NodeId, UUID> inSyncEverywhere(String colour) {
        SortedMap<NodeId, UUID> found = new TreeMap<>();
        for (Map.Entry<NodeId, InstanceReport> report : reports.entrySet()) {
            boolean everywhere =
                    groups.stream().allMatch(group -> group.inSync().contains(report.getKey()));
            if (everywhere && report.getValue().colour().equals(colour)) {
                found.put(report.getKey(), report.getValue().process());
            }
        }
        return found;
    }

    /** Returns the groups that no instance of the colour leads, except elections whose leader finishes a run. */
    List<GroupView> notLedBy(String colour) {
        return groupsOf(colour).stream()
                .filter(group -> group.leader() == null || !isOf(group.leader(), colour))
                .filter(group -> !isFinishing(group))
                .toList();
    }

    boolean isFinishing(GroupView group) {
        InstanceReport leader = group.leader() == null ? null : reports.get(group.leader());
        return leader != null && leader.finishing().keeps(group.group());
    }
}
