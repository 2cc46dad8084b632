package dev.handover.takeover.bluegreen;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.internal.ChangeKind;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.settings.ReplicaLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Transfers every group that is led by an instance of the wrong colour to an instance of the live colour (R18). It does
 * so in a switch, in a roll-back, and after a failover, so leaders always return to the colour in the record. It also
 * sets the preferred nodes of this node. Otherwise a higher priority in the other colour would take the leadership back
 * (R23). An election moves when its {@link FinishingRuns} have ended. Used on the loop.
 */
final class Alignment {
    private static final Logger LOG = Loggers.of(Alignment.class);
    private static final int AT_A_TIME = 16;
    private static final Duration AGAIN = Duration.ofMillis(250);

    /** A target that is stopping refuses every attempt until its last run has ended. */
    private static final Duration WARN_AGAIN = Duration.ofMinutes(1);

    private final Instance instance;
    private final Runnable changed;
    private final Set<GroupId> underWay = new HashSet<>();
    private final Map<GroupId, Long> notBefore = new HashMap<>();
    private final Map<GroupId, Long> warnedAt = new HashMap<>();
    /** The groups that this instance leads, with the time at which that was first seen. */
    private final Map<GroupId, Long> ledSince = new HashMap<>();

    private final GroupSetting<Set<NodeId>> favoured;

    Alignment(Instance instance, Runnable changed) {
        this.instance = instance;
        this.changed = changed;
        favoured = new GroupSetting<>(instance.node()::favour);
    }

    /** Requests transfers in the context of {@code caller}. */
    void tick(SwitchRecord record, SortedMap<NodeId, InstanceReport> reports, UnaryOperator<Runnable> caller) {
        Set<NodeId> live = new TreeSet<>();
        reports.forEach((node, report) -> {
            if (report.colour().equals(record.live())) {
                live.add(node);
            }
        });
        List<ReplicatedLog> covered = instance.covered();
        favoured.apply(covered, live);
        boolean isLive = record.live().equals(instance.colour());
        int place = 0;
        for (ReplicatedLog log : covered) {
            GroupStatus status = log.status();
            Configuration configuration = status.configuration();
            if (status.role() != Role.LEADER || configuration == null) {
                ledSince.remove(log.group());
            } else if (!wasJustGiven(log.group(), configuration)
                    && !isLive
                    && !instance.node().internals().runs().of(log.group()).isFinishing()) {
                List<NodeId> targets = best(log.group(), ReplicaLimits.heirs(status), live);
                if (!targets.isEmpty()) {
                    transfer(log, targets.get(place % targets.size()), record, caller);
                }
            }
            place++;
        }
    }

    /**
     * Returns whether another instance has transferred the group to this one a moment ago. That instance may know a
     * newer record, in which this colour is live, so the group is not given back at once.
     */
    private boolean wasJustGiven(GroupId group, Configuration configuration) {
        long now = instance.now();
        Long since = ledSince.putIfAbsent(group, now);
        return (since == null || now - since < AGAIN.toNanos())
                && ChangeKind.of(configuration.reason()).isTransfer();
    }

    /**
     * Returns the live heirs with the highest rank. It uses plain loops, because linking lambdas would delay
     * the first switch of a process.
     */
    private List<NodeId> best(GroupId group, List<NodeId> heirs, Set<NodeId> live) {
        Map<NodeId, Integer> ranks = instance.node().leaderRanks(group);
        List<NodeId> best = new ArrayList<>();
        int highest = Integer.MIN_VALUE;
        for (NodeId node : heirs) {
            if (live.contains(node)) {
                int rank = ranks.getOrDefault(node, 0);
                if (rank > highest) {
                    highest = rank;
                    best.clear();
                }
                if (rank == highest) {
                    best.add(node);
                }
            }
        }
        return best;
    }

    private void transfer(ReplicatedLog log, NodeId target, SwitchRecord record, UnaryOperator<Runnable> caller) {
        GroupId group = log.group();
        long now = instance.now();
        Long earliest = notBefore.get(group);
        if (underWay.contains(group) || underWay.size() >= AT_A_TIME || (earliest != null && now - earliest < 0)) {
            return;
        }
        underWay.add(group);
        LOG.debug(
                "[{} {}] transfers the leadership to {}, because {} is live in generation {}",
                group,
                instance.node().id(),
                target,
                record.live(),
                record.generation());
        caller.apply(new Giving(log, target)).run();
    }

    /** A class instead of a lambda, for the same reason. */
    private final class Giving implements Runnable {
        private final ReplicatedLog log;
        private final NodeId target;

        Giving(ReplicatedLog log, NodeId target) {
            this.log = log;
            this.target = target;
        }

        @Override
        public void run() {
            log.transferTo(target).whenComplete((result, failure) -> instance.loop()
                    .execute(() -> given(log.group(), target, result, failure)));
        }
    }

    private void given(GroupId group, NodeId target, @Nullable TransferResult result, @Nullable Throwable failure) {
        underWay.remove(group);
        if (!wellDone(result)) {
            notBefore.put(group, instance.now() + AGAIN.toNanos());
            warn(group, target, failure == null ? result : failure.getMessage());
        }
        changed.run();
    }

    private void warn(GroupId group, NodeId target, @Nullable Object reason) {
        String text = "[{} {}] could not transfer the leadership to {}, and tries again: {}";
        Long last = warnedAt.get(group);
        if (last != null && instance.now() - last < WARN_AGAIN.toNanos()) {
            LOG.debug(text, group, instance.node().id(), target, reason);
        } else {
            warnedAt.put(group, instance.now());
            LOG.warn(
                    text + ". This is logged once a minute",
                    group,
                    instance.node().id(),
                    target,
                    reason);
        }
    }

    private static boolean wellDone(@Nullable TransferResult result) {
        return result != null && result.transferred();
    }
}
