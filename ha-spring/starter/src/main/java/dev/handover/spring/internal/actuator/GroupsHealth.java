package dev.handover.spring.internal.actuator;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.shared.internal.adapters.RoomRefusals;
import dev.handover.spring.internal.actuator.HealthReport.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The health contributor {@code handover}, with one component for each group, and {@code voters} if the nodes keep the
 * configuration themselves. A follower, a learner and a replica that is catching up are UP. A replica that has stopped
 * itself because of a fault is DOWN. A leader that cannot commit anything is OUT_OF_SERVICE, and so is a replica that
 * has had no leader for longer than a failover takes, or whose shared state has just refused a write for lack of room.
 * The voters are UNKNOWN while most of them are missing. That does
 * not change the health of the application, because its groups continue.
 */
public final class GroupsHealth implements HealthComponents {
    private static final String VOTERS = "voters";

    private final HaNode node;

    public GroupsHealth(HaNode node) {
        this.node = node;
    }

    @Override
    public Map<String, Supplier<HealthReport>> components() {
        Map<String, Supplier<HealthReport>> components = new LinkedHashMap<>();
        node.groups().forEach(group -> components.put(group.value(), () -> of(group)));
        if (node.voterStatus().isPresent()) {
            components.putIfAbsent(VOTERS, this::voters); // a group with that name is shown instead of them
        }
        if (!node.internals().colours().isEmpty()) {
            components.putIfAbsent("live-colour", this::liveColour);
        }
        return components;
    }

    private HealthReport liveColour() {
        List<String> outages = node.internals().colours().outages();
        return outages.isEmpty()
                ? HealthReport.of(Status.UP)
                : HealthReport.of(Status.OUT_OF_SERVICE).with("problem", String.join("; ", outages));
    }

    private HealthReport voters() {
        VoterStatus status = node.voterStatus().orElseThrow();
        HealthReport health = HealthReport.of(status.canDecide() ? Status.UP : Status.UNKNOWN)
                .with(VOTERS, status.voters().stream().map(NodeId::value).toList());
        if (status.missing().isEmpty()) {
            return health;
        }
        Map<String, String> missing = new TreeMap<>();
        status.missing().forEach((voter, reason) -> missing.put(voter.value(), reason));
        return health.with("missing", missing).with("problem", status.problem());
    }

    private HealthReport of(GroupId group) {
        return node.status(group)
                .map(status -> withSite(health(status, node.isConnectedWithLeader(group)), group))
                .map(health -> withRoom(health, group))
                .orElseGet(() -> HealthReport.of(Status.UNKNOWN));
    }

    private HealthReport withRoom(HealthReport health, GroupId group) {
        String refusal =
                node.stateMachine(group).map(StateMachine::unwrap).orElse(null) instanceof RoomRefusals.Holder shared
                        ? shared.refusals().recent()
                        : null;
        return refusal == null
                ? health
                : health.with(health.status() == Status.DOWN ? Status.DOWN : Status.OUT_OF_SERVICE)
                        .with("full", refusal);
    }

    /** A problem between two sites is only a detail, because no restart of this instance would solve it. */
    private HealthReport withSite(HealthReport health, GroupId group) {
        return node.siteStatus(group)
                .map(site -> {
                    HealthReport named = health.with("site", site.state().id());
                    return site.isCurrent() ? named : named.with("siteProblem", site.detail());
                })
                .orElse(health);
    }

    private static HealthReport health(GroupStatus status, boolean led) {
        HealthReport health = HealthReport.of(Status.UP);
        if (status.fault() != null) {
            health = health.with(Status.DOWN).with("fault", status.fault());
        }
        if (status.stalled() != null) {
            health = health.with(Status.OUT_OF_SERVICE).with("stalled", status.stalled());
        }
        if (status.leaderless() != null) {
            health = health.with(Status.OUT_OF_SERVICE).with("leaderless", status.leaderless());
        }
        health = health.with("role", status.role()).with("epoch", status.epoch());
        if (status.leader() != null) {
            health = health.with("leader", status.leader().value());
        }
        if (status.redundancy() != null) { // without a leader, this is the redundancy under the last one
            health = health.with("redundancy", led ? status.redundancy().level() : "UNKNOWN")
                    .with(
                            "inSync",
                            status.redundancy().inSync().stream()
                                    .map(NodeId::value)
                                    .toList());
        }
        return health.with("lag", Math.max(0, status.commitIndex() - status.appliedIndex()));
    }
}
