package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.continuity.Dependency;
import dev.handover.continuity.Dependency.Kind;
import dev.handover.continuity.Dependency.State;
import dev.handover.coordination.VoterStatus;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.StoreStatus;
import dev.handover.replication.internal.node.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Describes the logs of a node and its configuration store as dependencies. Any thread; nothing blocks. */
final class NodeDependencies implements Supplier<List<Dependency>> {
    private static final List<String> NEED_THE_STORE = List.of("failovers", "changes of members", "starts of nodes");

    private final HaNode node;
    private final NodeRuntime runtime;

    NodeDependencies(HaNode node, NodeRuntime runtime) {
        this.node = node;
        this.runtime = runtime;
    }

    @Override
    public List<Dependency> get() {
        List<Dependency> all = new ArrayList<>();
        for (GroupId group : node.groups()) {
            node.status(group).ifPresent(status -> all.add(log(group, status)));
        }
        all.add(store());
        return all;
    }

    private Dependency log(GroupId group, GroupStatus status) {
        Role role = status.role();
        Redundancy copies = status.redundancy();
        if (status.fault() != null) {
            return log(group, State.DOWN, "this replica has stopped itself: " + status.fault());
        } else if (status.stalled() != null) {
            return log(group, State.DOWN, status.stalled());
        } else if (status.configuration() != null && status.configuration().followsOtherSite()) {
            return copy(group);
        } else if (status.leader() == null || copies == null || !node.isConnectedWithLeader(group)) {
            return log(group, State.DOWN, "no leader is known");
        } else if (role != Role.LEADER && role != Role.FOLLOWER && role != Role.LEARNER && role != Role.STANDBY) {
            return log(group, State.UNKNOWN, "this replica is changing its role");
        }
        return switch (copies.level()) {
            case FULL -> log(group, State.UP, status.leader() + " leads");
            case REFUSING -> log(group, State.DEGRADED, "commands are refused: too few replicas are in sync");
            case LAST_COPY, REDUCED -> log(group, State.DEGRADED, "not in sync: " + copies.missing());
        };
    }

    private Dependency copy(GroupId group) {
        SiteStatus site = node.siteStatus(group).orElse(null);
        if (site == null || site.otherLeader() == null) {
            return log(group, State.DOWN, "the other site is not heard");
        } else if (site.isCurrent()) {
            return log(group, State.UP, "the other site leads");
        }
        return log(group, site.state() == SiteStatus.State.BLOCKED ? State.DOWN : State.DEGRADED, site.detail());
    }

    private static Dependency log(GroupId group, State state, String detail) {
        return new Dependency(Kind.LOG, group.value(), true, state, detail, List.of("commands and reads of " + group));
    }

    private Dependency store() {
        StoreStatus status = node.storeStatus();
        VoterStatus voters = node.voterStatus().orElse(null);
        if (!status.reachable()) {
            return store(State.DOWN, "no answer: " + status.detail());
        } else if (!status.refused().isEmpty()) {
            return store(
                    State.DOWN,
                    "this node is refused for " + new TreeSet<>(status.refused().keySet()));
        } else if (!status.rolledBack().isEmpty()) {
            return store(State.DOWN, "the state of " + new TreeSet<>(status.rolledBack()) + " is too old");
        } else if (voters != null && !voters.missing().isEmpty()) {
            return store(voters.canDecide() ? State.DEGRADED : State.DOWN, voters.problem());
        }
        return store(State.UP, "it answers");
    }

    private Dependency store(State state, String detail) {
        String name = node.voterStatus().isPresent()
                ? "voters"
                : runtime.configurationStore().description().name();
        List<String> stops = new ArrayList<>(NEED_THE_STORE);
        if (runtime.options().isDisposable()) {
            stops.add("commands that are written through, and all calls after the store lease");
        }
        return new Dependency(Kind.COORDINATION_STORE, name, false, state, detail, stops);
    }
}
