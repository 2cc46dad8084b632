package dev.handover.continuity.internal.profile;

import dev.handover.NodeId;
import dev.handover.continuity.internal.clock.ClockComparison;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the records that belong to one node when that node is gone: its clock's offset, and the profile and the
 * blue-green reports of a disposable node. The records themselves show which nodes have existed, so it does not matter
 * whether a running node has seen them. Any thread, and no call waits.
 */
public final class NodeRecords {
    private static final Logger LOG = Loggers.of(NodeRecords.class);

    /** Number of consecutive sweeps at which a node must be absent. Sweeps count only if the store has answered. */
    private static final int SWEEPS = 3;

    /** Replaces the number of sweeps for a record that was read and stays. */
    private static final int KEPT = -1;

    private static final String REPORT = "blue-green:";
    private static final Pattern NAME = Pattern.compile("(?:" + ClockComparison.PREFIX + "|" + ProfileCodec.PREFIX + "|"
            + REPORT + "[^:]+:)([A-Za-z0-9][A-Za-z0-9_.-]{0,63})");

    private final NodeId self;
    private final boolean disposable;
    private final RecordStore records;

    /** For each record of an absent node, the number of sweeps that have found it so. Guarded by this. */
    private Map<String, Integer> absent = new TreeMap<>();

    /** @param disposable whether this node is disposable, and therefore all that share a group with it */
    public NodeRecords(NodeId self, boolean disposable, RecordStore records) {
        this.self = self;
        this.disposable = disposable;
        this.records = records;
    }

    /**
     * Deletes the records of nodes that were absent at this sweep and the two before it.
     *
     * @param present whether a node runs or is in an in-sync set
     */
    public CompletableFuture<Void> sweep(Predicate<NodeId> present) {
        return records.names()
                .whenComplete((names, failure) -> {
                    if (failure != null) {
                        countAgain(); // the other nodes could not announce themselves either
                    }
                })
                .thenCompose(names -> deleteAll(due(names, present)));
    }

    /** Deletes the records of this node, which is disposable and stops. */
    public CompletableFuture<Void> deleteOwn() {
        return records.names().thenCompose(names -> {
            Map<String, NodeId> own = new TreeMap<>();
            names.stream().filter(name -> self.equals(ownerOf(name))).forEach(name -> own.put(name, self));
            return deleteAll(own);
        });
    }

    private synchronized void countAgain() {
        absent.clear();
    }

    private synchronized Map<String, NodeId> due(SortedSet<String> names, Predicate<NodeId> present) {
        Map<String, Integer> next = new TreeMap<>();
        Map<String, NodeId> due = new TreeMap<>();
        for (String name : names) {
            NodeId owner = ownerOf(name);
            if (owner != null && !owner.equals(self) && !present.test(owner)) {
                int before = absent.getOrDefault(name, 0);
                next.put(name, before == KEPT ? KEPT : before + 1);
                if (before + 1 >= SWEEPS) {
                    due.put(name, owner);
                }
            }
        }
        absent = next;
        return due;
    }

    private static @Nullable NodeId ownerOf(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? NodeId.of(parts.group(1)) : null;
    }

    /** Deletes one record at a time, so that a failover does not wait behind many requests. */
    private CompletableFuture<Void> deleteAll(Map<String, NodeId> owners) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, NodeId> record : owners.entrySet()) {
            done = done.thenCompose(before -> delete(record.getKey(), record.getValue()));
        }
        return done;
    }

    private CompletableFuture<Void> delete(String name, NodeId owner) {
        return records.read(name).thenCompose(found -> {
            if (found.isPresent() && endsWithNode(name, owner, found.get())) {
                return records.delete(name, found.get().version())
                        .thenAccept(outcome -> LOG.debug("[{}] deletion of {}: {}", self, name, outcome));
            }
            synchronized (this) {
                absent.replace(name, KEPT);
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Looks at the content, because a record of the application may have a similar name. */
    private boolean endsWithNode(String name, NodeId owner, VersionedRecord record) {
        if (name.startsWith(ClockComparison.PREFIX)) {
            return ClockComparison.isOffset(record); // a node that returns compares its clock again
        } else if (name.startsWith(REPORT)) {
            return disposable;
        }
        return ClusterReader.decoded(owner, record)
                .filter(ClusterFacts::isDisposable)
                .isPresent();
    }
}
