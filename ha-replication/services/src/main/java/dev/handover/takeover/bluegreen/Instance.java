package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.takeover.internal.TaskLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The state and settings that the parts of one instance share.
 *
 * @param logs this node's replicas of the groups that every instance has, sorted by group
 * @param version with the build, see {@link Release}
 * @param process random id that differs with every start
 * @param loop the thread of everything except hooks
 * @param environment that of the node. Its wall clock is for information only
 */
record Instance(
        HaNode node,
        String service,
        List<ReplicatedLog> logs,
        String colour,
        String version,
        UUID process,
        BlueGreenHooks hooks,
        TrafficMonitor traffic,
        RecordStore records,
        TaskLoop loop,
        Environment environment,
        Duration standbyDelay,
        ColourClaims.Claim claim) {
    List<GroupId> groups() {
        return logs.stream().map(ReplicatedLog::group).toList();
    }

    /** Returns the joined replicas that follow the colour: the named ones, and all that no other service names. */
    List<ReplicatedLog> covered() {
        List<ReplicatedLog> covered = new ArrayList<>();
        for (GroupId group : node.groups()) {
            if (claim.covers(group)) {
                node.log(group).ifPresent(covered::add);
            }
        }
        return covered;
    }

    String label() {
        return "[" + logs.get(0).group() + " " + node.id() + "]";
    }

    long now() {
        return environment.nanoTime();
    }
}
