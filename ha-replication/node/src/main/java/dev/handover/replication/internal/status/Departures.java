package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The nodes that have left the in-sync set of one group and whose absence still reduces its redundancy. It has no
 * clock, and belongs to the event loop.
 *
 * <p>A node with a data directory counts until it returns. It is forgotten if it has stopped in order, is no voter, and
 * three replicas are in sync without it. A disposable node is forgotten if it has stopped in order, if any other node
 * has taken its place, or ten minutes after it last ran.
 */
public final class Departures {
    /** Longer than the alert about reduced redundancy waits. */
    private static final long VACANT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Number of in-sync replicas that can lose one more and still have two copies. */
    private static final int ENOUGH = 3;

    private final boolean disposable;
    private final Predicate<NodeId> runs;

    /** When each node was last known to run, in the order in which they left. */
    private final Map<NodeId, Long> left = new LinkedHashMap<>();

    /** The nodes that have announced an orderly stop, and whether each is a voter. */
    private final Map<NodeId, Boolean> stopping = new ConcurrentSkipListMap<>();

    /** The in-sync nodes that were seen to run. The others had stopped before this replica began. */
    private final Set<NodeId> met = new HashSet<>();

    private List<NodeId> inSync = List.of();

    /** @param runs whether a node is announced or connected */
    Departures(boolean disposable, Predicate<NodeId> runs) {
        this.disposable = disposable;
        this.runs = runs;
    }

    /** Notes that a node stops in order. */
    void stops(NodeId node, boolean voter) {
        stopping.put(node, voter);
    }

    /** Notes a new connection with a node, which may come from its next process. */
    public void connected(NodeId node) {
        stopping.remove(node);
    }

    /** Returns whether the node has announced an orderly stop. Any thread. */
    public boolean isStopping(NodeId node) {
        return stopping.containsKey(node);
    }

    /** Returns whether the nodes are disposable, so that none of those that have left is expected back. */
    boolean areDisposable() {
        return disposable;
    }

    /** Returns the nodes that have left and are not forgotten. */
    Set<NodeId> nodes() {
        return left.keySet();
    }

    /** Processes a configuration, which may be the same as before, and forgets what is due. */
    void follow(Configuration configuration, long nowNanos) {
        List<NodeId> before = inSync;
        inSync = configuration.inSync().stream().map(ReplicaId::node).toList();
        stopping.keySet()
                .removeIf(node -> !before.contains(node) && (inSync.contains(node) || !left.containsKey(node)));
        int newcomers = 0;
        for (NodeId node : inSync) {
            newcomers += left.remove(node) == null && !before.contains(node) ? 1 : 0;
        }
        for (NodeId node : before) {
            if (!inSync.contains(node) && (!disposable || (met.contains(node) && !hasStopped(node, configuration)))) {
                left.put(node, nowNanos);
            }
        }
        if (disposable) {
            met.retainAll(inSync);
            for (NodeId node : inSync) {
                if (!met.contains(node) && runs.test(node)) {
                    met.add(node);
                }
            }

            left.keySet().removeIf(node -> isStopping(node) || configuration.isRemoved(node));
            left.replaceAll((node, nanos) -> runs.test(node) ? nowNanos : nanos);
            left.values().removeIf(nanos -> nowNanos - nanos >= VACANT_NANOS);
            forgetOldest(newcomers);
        } else if (inSync.size() >= Math.max(ENOUGH, configuration.minInSync())) {
            left.keySet().removeIf(node -> Boolean.FALSE.equals(stopping.get(node)));
        }
        forgetOldest(left.size() - Configuration.MAX_REMOVED);
    }

    /** The announcement of a stop does not reach a node that is still connecting, but the leader's reason does. */
    private static boolean hasStopped(NodeId node, Configuration configuration) {
        String reason = configuration.reason();
        int name = Math.max(reason.indexOf("[" + node + "/"), reason.indexOf(" " + node + "/"));
        return name >= 0 && reason.startsWith("removed ") && reason.startsWith(": stopped", reason.indexOf(':', name));
    }

    /** Forgets the nodes that have left, because the in-sync set has no place for them. */
    void forgetAll() {
        left.clear();
    }

    private void forgetOldest(int count) {
        Iterator<NodeId> oldestFirst = left.keySet().iterator();
        for (int i = 0; i < count && oldestFirst.hasNext(); i++) {
            oldestFirst.next();
            oldestFirst.remove();
        }
    }
}
