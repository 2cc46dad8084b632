package dev.handover.replication.site.internal;

import static dev.handover.replication.site.internal.LinkState.millis;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the nodes of a following site what their replicas hold. */
final class Survey {
    private static final long TIMEOUT_NANOS = millis(500);

    /** Completes when all have answered, or after half a second. */
    final CompletableFuture<Survey> done = new CompletableFuture<>();

    final long id;
    private final LinkState state;
    private final long epoch;
    private final long begunNanos;
    private final boolean freezes;
    private final Set<NodeId> awaited;
    private final Map<NodeId, Report.Copy> copies = new TreeMap<>();

    Survey(LinkState state, boolean freezes) {
        this.state = state;
        this.freezes = freezes;
        id = state.nextId();
        epoch = state.configuration().epoch();
        begunNanos = state.now();
        awaited = new TreeSet<>(state.host.mates());
        SiteMessage.Wish wish = freezes ? SiteMessage.Wish.FREEZE : SiteMessage.Wish.REPORT;
        awaited.forEach(mate -> state.host.send(mate, new SiteMessage.Ask(id, wish, state.report.get())));
    }

    void answered(NodeId node, Report report) {
        if (awaited.remove(node) && report.copy() != null && report.site().epoch() == epoch) {
            copies.put(node, report.copy());
        }
    }

    void tick() {
        Report.Copy own = state.report.get().copy();
        boolean isComplete = awaited.isEmpty() && (!freezes || own == null || own.settled());
        if (isComplete || state.now() - begunNanos > TIMEOUT_NANOS) {
            if (own != null) {
                copies.put(state.self.node(), own);
            }
            done.complete(this);
        }
    }

    /** Returns whether the configuration is still the one for which the replicas have answered. */
    boolean isCurrent() {
        return state.follows() && state.configuration().epoch() == epoch;
    }

    /** Returns the time since the question, which no answer is older than. */
    long tookMillis() {
        return state.millisSince(begunNanos);
    }

    Map<NodeId, Report.Copy> copies() {
        return copies;
    }

    /** Returns the most recent log of those that may lead; null if there is none. */
    Report.@Nullable Copy best() {
        return copies.values().stream()
                .filter(Report.Copy::mayLead)
                .max(Comparator.comparingLong(Report.Copy::lastEpoch).thenComparingLong(Report.Copy::lastIndex))
                .orElse(null);
    }

    /** Returns the replicas that may lead and whose logs end durably at this entry, this one first. */
    List<ReplicaId> holders(long index, long entryEpoch) {
        return copies.entrySet().stream()
                .filter(copy -> copy.getValue().mayLead() && copy.getValue().endsAt(index, entryEpoch))
                .map(copy -> new ReplicaId(copy.getKey(), copy.getValue().logId()))
                .sorted(Comparator.comparing(replica -> !replica.equals(state.self)))
                .toList();
    }
}
