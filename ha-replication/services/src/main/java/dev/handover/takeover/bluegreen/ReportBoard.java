package dev.handover.takeover.bluegreen;

import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.coordination.VersionedRecord;
import dev.handover.logging.internal.Loggers;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Watches the reports of all instances. Used on the loop. */
final class ReportBoard {
    private static final Logger LOG = Loggers.of(ReportBoard.class);

    private final Instance instance;
    private final Runnable changed;
    private final Map<NodeId, Watched> watched = new TreeMap<>();
    /** When this instance last saw its own report change after a gap. */
    private long returnedNanos;

    ReportBoard(Instance instance, Runnable changed) {
        this.instance = instance;
        this.changed = changed;
        returnedNanos = instance.now();
    }

    private static final class Watched {
        @Nullable
        Registration registration;

        boolean heard;
        long changedNanos;

        @Nullable
        InstanceReport report;
    }

    /** Watches the reports of exactly these nodes. */
    void watch(Set<NodeId> nodes) {
        for (Iterator<Map.Entry<NodeId, Watched>> i = watched.entrySet().iterator(); i.hasNext(); ) {
            Map.Entry<NodeId, Watched> entry = i.next();
            if (!nodes.contains(entry.getKey())) {
                end(entry.getValue()); // first, because a removal can reuse the entry for its neighbour
                i.remove();
            }
        }
        for (NodeId node : nodes) {
            if (!watched.containsKey(node)) {
                Watched next = new Watched();
                watched.put(node, next);
                next.registration = instance.records()
                        .watch(InstanceReport.name(instance.service(), node), seen -> instance.loop()
                                .execute(() -> seen(node, next, seen)));
            }
        }
    }

    private void seen(NodeId node, Watched at, Optional<VersionedRecord> record) {
        if (watched.get(node) != at) {
            return;
        }
        at.heard = true;
        InstanceReport before = at.report;
        try {
            at.report = record.map(stored -> InstanceReport.decode(stored.content()))
                    .orElse(null);
        } catch (RuntimeException e) {
            at.report = null;
            LOG.error(
                    "{} the report of {} for service {} {}",
                    instance.label(),
                    node,
                    instance.service(),
                    e.getMessage());
        }
        if (!Objects.equals(before, at.report)) {
            if (node.equals(instance.node().id()) && isOutOfContact()) {
                returnedNanos = instance.now();
            }
            at.changedNanos = instance.now();
        }
        changed.run();
    }

    /** Returns whether an answer has arrived for every watched node, even if it has no report. */
    boolean isComplete() {
        return watched.values().stream().allMatch(entry -> entry.heard);
    }

    SortedMap<NodeId, InstanceReport> reports() {
        SortedMap<NodeId, InstanceReport> found = new TreeMap<>();
        watched.forEach((node, entry) -> {
            if (entry.report != null) {
                found.put(node, entry.report);
            }
        });
        return found;
    }

    /** During the bake time, this instance's own report changes all the time, unless the store is away. */
    private boolean isOutOfContact() {
        Watched own = watched.get(instance.node().id());
        return own != null && instance.now() - own.changedNanos > SwitchCore.FRESH.toNanos();
    }

    /**
     * Returns for how long each report has not changed, in nanoseconds. An outage that this instance has had, too, only
     * keeps a report from being fresh.
     */
    Map<NodeId, Long> ages() {
        long now = instance.now();
        Map<NodeId, Long> ages = new TreeMap<>();
        long most = SwitchCore.FRESH.toNanos() + 1 + (isOutOfContact() ? 0 : now - returnedNanos);
        watched.forEach((node, entry) -> ages.put(node, Math.min(most, now - entry.changedNanos)));
        return ages;
    }

    void close() {
        watched.values().forEach(ReportBoard::end);
        watched.clear();
    }

    private static void end(Watched entry) {
        Registration registration = entry.registration;
        if (registration != null) {
            registration.close();
        }
    }
}
