package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.settings.ReplicaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The groups of a node for operators, with their samples and leadership transfers. Any thread. */
final class OpsGroups {
    private final HaNode node;
    private final Environment environment;
    private final Timeline timeline;
    private final Map<GroupId, History> histories = new TreeMap<>();

    OpsGroups(HaNode node, Environment environment, Timeline timeline) {
        this.node = node;
        this.environment = environment;
        this.timeline = timeline;
    }

    List<OpsGroup> list() {
        List<OpsGroup> groups = new ArrayList<>();
        for (GroupId group : node.groups()) {
            node.status(group).ifPresent(status -> groups.add(shown(group, status)));
        }
        return groups;
    }

    void sample(long now) {
        synchronized (histories) {
            histories.keySet().retainAll(node.groups());
            for (GroupId group : node.groups()) {
                node.status(group).ifPresent(status -> histories
                        .computeIfAbsent(group, id -> new History())
                        .sample(now, status.commitIndex(), lag(status)));
            }
        }
        node.groups()
                .forEach(group -> timeline.reachesLeader(environment.now(), group, node.isConnectedWithLeader(group)));
    }

    List<OpsHandler> transfers() {
        List<OpsHandler> all = new ArrayList<>();
        for (GroupId group : node.groups()) {
            node.log(group).ifPresent(log -> {
                GroupStatus status = log.status();
                if (status.role() == Role.LEADER && status.redundancy() != null) {
                    List<String> targets = ReplicaLimits.heirs(status).stream()
                            .map(NodeId::value)
                            .toList();
                    if (!targets.isEmpty()) {
                        all.add(new OpsHandler(
                                new OpsAction(
                                        "transfer",
                                        group.value(),
                                        targets,
                                        "transfers the leadership to another node without interrupting clients"),
                                target -> transfer(log, target)));
                    }
                }
            });
        }
        return all;
    }

    private static CompletableFuture<String> transfer(ReplicatedLog log, @Nullable String target) {
        CompletableFuture<TransferResult> asked = target == null ? log.handOver() : log.transferTo(NodeId.of(target));
        return asked.thenApply(result -> {
            if (!result.transferred()) {
                throw new IllegalStateException("not transferred: " + result.detail());
            }
            if (result.outcome() == HaEvent.TransferStep.UNHEARD) {
                throw new OutcomeUnknownException(result.to() + " was made the leader of epoch " + result.epoch()
                        + ", but has not reported that it serves; the timeline shows when it does");
            }
            return String.format(
                    Locale.ROOT,
                    "%s leads epoch %d, the pause was %.1f ms",
                    result.to(),
                    result.epoch(),
                    result.pause().toNanos() / 1e6);
        });
    }

    private OpsGroup shown(GroupId group, GroupStatus status) {
        Redundancy redundancy = status.redundancy();
        List<OpsGroup.Follower> followers = status.followers().stream()
                .map(follower -> new OpsGroup.Follower(
                        follower.id().node().value(),
                        follower.inSync(),
                        follower.reachable(),
                        Math.max(0, status.lastIndex() - follower.durableIndex()),
                        follower.standby()))
                .toList();
        double rate;
        List<Double> rates;
        List<Double> lags;
        synchronized (histories) {
            History history = histories.getOrDefault(group, new History());
            rate = history.rate();
            rates = history.rates();
            lags = history.lags();
        }
        return new OpsGroup(
                group.value(),
                status.role(),
                status.epoch(),
                status.leader() == null || !node.isConnectedWithLeader(group)
                        ? null
                        : status.leader().value(),
                redundancy == null ? List.of() : names(redundancy.inSync()),
                redundancy == null ? List.of() : names(redundancy.missing()),
                redundancy == null ? 0 : redundancy.minInSync(),
                redundancy == null ? null : redundancy.level(),
                status.lastIndex(),
                status.commitIndex(),
                status.appliedIndex(),
                lag(status),
                followers,
                rate,
                rates,
                lags,
                timeline.storeReachable(group),
                status.fault(),
                status.stalled());
    }

    private static long lag(GroupStatus status) {
        long apply = Math.max(0, status.commitIndex() - status.appliedIndex());
        return status.followers().stream()
                .filter(follower -> follower.inSync())
                .mapToLong(follower -> Math.max(0, status.lastIndex() - follower.durableIndex()))
                .reduce(apply, Math::max);
    }

    static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }
}
