package dev.handover.takeover.bluegreen;

import dev.handover.GroupId;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.takeover.internal.TaskLoop;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The state and settings that the parts of one instance share.
 *
 * @param logs this node's replicas of the service's groups, sorted by group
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
        Duration standbyDelay) {
    private static final Logger LOG = Loggers.of(Instance.class);

    List<GroupId> groups() {
        return logs.stream().map(ReplicatedLog::group).toList();
    }

    /**
     * Applies the action to every group that this node has joined. Returns false if some are not joined yet; the call
     * must then be repeated.
     */
    boolean forJoined(Consumer<GroupId> action) {
        boolean all = true;
        for (ReplicatedLog log : logs) {
            try {
                action.accept(log.group());
            } catch (IllegalStateException e) {
                LOG.debug("{} not yet: {}", label(), e.getMessage());
                all = false;
            }
        }
        return all;
    }

    String label() {
        return "[" + logs.get(0).group() + " " + node.id() + "]";
    }

    long now() {
        return environment.nanoTime();
    }
}
