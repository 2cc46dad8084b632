package dev.handover.replication.internal.status;

import dev.handover.NodeId;
import dev.handover.coordination.StoreDescription;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.StoreProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this leader cannot commit. For a moment, this is usual after a node has failed. It lasts if the
 * configuration store does not confirm the removal of that node, if the disk of this node hangs, or if the archive of a
 * disposable group is too far behind. The event loop writes, any thread reads.
 */
final class StallDetector {
    /**
     * Time after which a stall is reported. With ZooKeeper, the removal of a node may have to wait for its new leader,
     * which takes a second or two.
     */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Time after which {@code StoreMonitor} certainly knows whether the store answers. */
    private static final long EXPLAINED_NANOS = LASTING_NANOS + TimeUnit.SECONDS.toNanos(5);

    private final ReplicaContext replica;
    private boolean awaits;
    private volatile boolean refuses;
    private long sinceNanos;
    private volatile @Nullable String stalled;

    StallDetector(ReplicaContext replica) {
        this.replica = replica;
    }

    /**
     * Returns why this leader cannot commit, and what has to recover; null if it can, or if this replica does not lead.
     */
    @Nullable
    String stalled() {
        return stalled;
    }

    /** Returns whether the stall concerns only commands, so that this leader still answers reads. */
    boolean refusesOnlyCommands() {
        return refuses;
    }

    /**
     * Processes what commits wait for. Returns whether {@link #stalled} has begun or ended.
     *
     * @param awaited nodes for which commits wait, each with the reason; empty if there are none, or if this replica
     *     does not lead
     * @param awaitsStore whether commits wait for an answer of the configuration store (R25, D1)
     * @param backlog why this leader refuses commands (D6); empty if it does not
     */
    boolean update(Map<NodeId, String> awaited, boolean awaitsStore, String backlog, long nowNanos) {
        if (awaited.isEmpty() && !awaitsStore) {
            awaits = false;
            boolean refused = refuses;
            refuses = !backlog.isEmpty();
            if (refuses) {
                String explained = "this leader refuses commands: " + backlog;
                stalled = explained;
                if (!refused) {
                    publish(false, explained);
                }
                return !refused;
            }
            if (stalled == null) {
                return false;
            }
            stalled = null;
            publish(true, replica.standing().role().leads() ? "commits again" : "no longer leads");
            return true;
        }
        if (!awaits) {
            awaits = true;
            sinceNanos = nowNanos;
        }
        if (stalled != null && !refuses || nowNanos - sinceNanos < LASTING_NANOS) {
            return false;
        }
        StoreProblem store = replica.storeProblem();
        boolean ownDisk = awaited.containsKey(replica.self().node());
        if (store == null && !ownDisk && nowNanos - sinceNanos < EXPLAINED_NANOS) {
            return false;
        }
        String explained = explained(awaited, awaitsStore, store);
        refuses = false;
        stalled = explained;
        publish(false, explained);
        return true;
    }

    private String explained(Map<NodeId, String> awaited, boolean awaitsStore, @Nullable StoreProblem store) {
        StoreDescription name = replica.node().store();
        Map<NodeId, String> others = new TreeMap<>(awaited);
        String ownDisk = others.remove(replica.self().node());
        List<String> needs = new ArrayList<>();
        List<String> causes = new ArrayList<>();
        if (ownDisk != null) {
            needs.add("the disk of this node completes its writes");
            causes.add("Check the disk, and restart this node if it does not recover");
        }
        if (awaitsStore) {
            needs.add(store == null ? name.does("answers", "answer") : store.until());
            causes.add(
                    replica.guarantees().hasStoreLease()
                            ? "Its store lease has ended, and only " + name.does("knows", "know")
                                    + " whether other instances have" + " continued the group meanwhile"
                            : "The process has stood still, no other replica is in sync, and only the configuration"
                                    + " store knows whether the group was restored elsewhere meanwhile");
        }
        if (!others.isEmpty()) {
            boolean one = others.size() == 1;
            String nodes = one ? "node " + others.keySet().iterator().next() : "nodes " + others.keySet();
            needs.add((store == null ? name.does("confirms", "confirm") + " a change" : store.until()) + ", or " + nodes
                    + (one ? " is" : " are") + " connected again");
            causes.add("In-sync " + nodes + (one ? " does" : " do") + " not take part " + others.values()
                    + ", and the configuration store, which has to confirm a removal, "
                    + (store == null ? "has not done so yet" : store.cause())
                    + ". A node that is restarted waits for " + name.name() + ", too");
        }
        return "this leader can commit nothing until " + String.join(", and ", needs)
                + ". Commands time out, and leader tasks do not run. " + String.join(". ", causes);
    }

    private void publish(boolean over, String detail) {
        replica.publish(
                new HaEvent.Stalled(replica.environment().now(), replica.self().node(), replica.group(), over, detail));
    }
}
