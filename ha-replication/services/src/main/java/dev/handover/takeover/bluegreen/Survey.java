package dev.handover.takeover.bluegreen;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.coordination.Member;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.takeover.bluegreen.Evidence.GroupView;
import dev.handover.takeover.bluegreen.Evidence.OtherGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the {@link Evidence} from the node and from the reports. Used on the loop. */
final class Survey {
    /** A longer time between two surveys means that this process stood still. */
    private static final Duration PAUSE = Duration.ofSeconds(5);
    /** Time after such a pause in which the reports arrive that were written meanwhile. */
    private static final Duration CATCH_UP = Duration.ofSeconds(3);

    private final Instance instance;
    private final ReportBoard board;
    /** Nodes that were seen to run. One that was killed before this one started stays registered for some time. */
    private final Set<NodeId> met = new HashSet<>();

    private long lastNanos;
    private long informedNanos;

    Survey(Instance instance, ReportBoard board) {
        this.instance = instance;
        this.board = board;
        lastNanos = instance.now();
        informedNanos = lastNanos;
    }

    Evidence take(@Nullable Switching open, long stepSinceNanos) {
        long now = instance.now();
        if (now - lastNanos > PAUSE.toNanos()) {
            informedNanos = now + CATCH_UP.toNanos();
        }
        lastNanos = now;
        HaNode node = instance.node();
        Set<NodeId> watched =
                new TreeSet<>(open == null ? Set.of() : open.participants().keySet());
        watched.add(node.id());
        SortedMap<NodeId, InstanceReport> unfit = board.reports();
        unfit.values().removeIf(report -> report.unfit().isEmpty());
        met.add(node.id());
        met.addAll(node.internals().connected());
        Set<GroupId> named = new HashSet<>(instance.groups());
        List<GroupView> groups = new ArrayList<>();
        List<OtherGroup> others = new ArrayList<>();
        for (ReplicatedLog log : instance.covered()) {
            GroupStatus status = log.status();
            Configuration configuration = status.configuration();
            if (configuration == null || status.role() == Role.FAULTED) { // a stopped replica's view is outdated
                continue;
            }
            SortedSet<NodeId> inSync = ReplicaLimits.serving(node.members(), log, status);
            configuration.inSync().forEach(replica -> met.add(replica.node()));
            if (open == null) { // in a switch, a connection that is still being made must not look like a loss
                inSync.retainAll(met);
            }
            watched.addAll(inSync);
            inSync.removeAll(unfit.keySet());
            GroupView view = new GroupView(
                    log.group(),
                    status.leader(),
                    inSync,
                    configuration.minInSync(),
                    configuration.featureLevel(),
                    status.commitIndex());
            if (named.contains(log.group())) {
                groups.add(view);
            } else {
                others.add(new OtherGroup(view, joined(log.group(), inSync)));
            }
        }
        met.retainAll(watched);
        board.watch(watched);
        return new Evidence(
                node.id(),
                instance.environment().now(),
                now - stepSinceNanos,
                groups,
                board.reports(),
                groups.size() == named.size() && board.isComplete() && now - informedNanos >= 0,
                instance.environment()::randomUuid,
                node.continuity().automaticActionsStopped().orElse(""),
                others,
                board.ages(),
                open == null ? List.of() : voters());
    }

    private List<NodeId> voters() {
        return instance.node()
                .voterStatus()
                .map(status -> List.copyOf(status.voters()))
                .orElse(List.of());
    }

    private Set<NodeId> joined(GroupId group, Set<NodeId> inSync) {
        Set<NodeId> joined = new TreeSet<>(inSync);
        for (Member member : instance.node().members()) {
            if (member.logs().containsKey(group)) {
                joined.add(member.node());
            }
        }
        return joined;
    }
}
