package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.ReplicatedLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Determines whether the replicas of this instance can serve. Other instances cannot see that: a replica outside the
 * in-sync set may stand by, catch up, or have stopped. Used on the loop.
 */
final class ReplicaHealth {
    /** How long a replica that was up to date may be behind, as a standby is during a failover. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final Instance instance;
    /** When each replica was last up to date. */
    private final Map<GroupId, Long> upToDateNanos = new HashMap<>();

    private boolean wasFit;

    ReplicaHealth(Instance instance) {
        this.instance = instance;
    }

    /** Returns why the instance cannot serve; empty if it can. A group that is joined later may catch up meanwhile. */
    String problem(List<ReplicatedLog> covered) {
        long now = instance.now();
        Set<GroupId> joined = new HashSet<>();
        String problem = "";
        for (ReplicatedLog log : covered) {
            GroupStatus status = log.status();
            Long last = upToDateNanos.get(log.group());
            joined.add(log.group());
            if (status.role() == Role.FAULTED) {
                return "its replica of group " + log.group() + " has stopped: " + status.fault();
            } else if (status.role() != Role.LEARNER && status.role() != Role.RECOVERING) {
                upToDateNanos.put(log.group(), now);
            } else if (last == null ? !wasFit && status.leaderless() == null : now - last > GRACE.toNanos()) {
                problem = "its replica of group " + log.group() + " is not up to date";
            }
        }
        upToDateNanos.keySet().retainAll(joined);
        if (problem.isEmpty() && !upToDateNanos.keySet().containsAll(instance.groups())) {
            problem = "it has not caught up with all groups of the service";
        }
        wasFit |= problem.isEmpty();
        return problem;
    }
}
