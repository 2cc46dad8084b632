package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.comparison.Checkpoints.Mismatch;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.context.ReplicaContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The replicas that report to this leader during one term, and the leader itself. On the applier thread. */
final class Parties {
    /** How long a replica waits for the reports that could show it to be wrong. */
    static final long REPORTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a connected replica still counts after it has left the in-sync set. */
    static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** What is known about one replica, which may be the leader's. */
    final class Party {
        final NodeId node;
        final Checkpoints checkpoints;
        final long startedNanos;
        /** It passes only when it has been checked up to here. */
        final long targetIndex = results.index();

        Report report;
        long reportedNanos = now();
        long inSyncNanos = now() - ABSENT_NANOS;
        long publishedNanos = now() - REPEAT_NANOS;

        @Nullable
        Mismatch published;

        @Nullable
        Long doubtedNanos;

        /** Its outcomes equal those of the leader up to here. */
        long confirmedIndex;

        boolean hasPassed;
        boolean isWarnedOf;
        String dismissal = "";
        String difference = "";

        Party(NodeId node, Report report, Checkpoints checkpoints) {
            this.node = node;
            this.report = report;
            this.checkpoints = checkpoints;
            startedNanos = now() - report.ageNanos();
        }

        /** Returns whether the present doubt about it is younger than this time. */
        boolean waits(long nanos) {
            doubtedNanos = doubtedNanos == null ? now() : doubtedNanos;
            return now() - doubtedNanos < nanos;
        }
    }

    final Party self;
    final Map<NodeId, Party> byNode = new TreeMap<>();
    private final ReplicaContext replica;
    private final Results results;
    private final long barrierIndex;

    Parties(ReplicaContext replica, Results results, Report own, long barrierIndex) {
        this.replica = replica;
        this.results = results;
        this.barrierIndex = barrierIndex;
        self = new Party(replica.self().node(), own, results.checkpoints());
        byNode.put(self.node, self);
    }

    /** Returns the party that has sent this report. After a restart or a restore, that is a new one. */
    Party reported(NodeId node, Report report) {
        Party party = byNode.get(node);
        if (party == null
                || party.report.process() != report.process()
                || party.report.restoredIndex() != report.restoredIndex()) {
            party = new Party(node, report, new Checkpoints());
            byNode.put(node, party);
        }
        party.report = report;
        party.reportedNanos = now();
        report.checkpoints().forEach(party.checkpoints::add);
        return party;
    }

    void forgetAbsent() {
        List<NodeId> connected = replica.node().connected();
        byNode.values()
                .removeIf(party -> party != self
                        && !isInSync(party.node)
                        && (!connected.contains(party.node) || now() - party.reportedNanos > ABSENT_NANOS));
    }

    /** Returns the followers that have the release of this leader. */
    Set<NodeId> followersOfSameRelease() {
        return byNode.values().stream()
                .filter(party -> party != self && party.report.release().isSameAs(self.report.release()))
                .map(party -> party.node)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the replicas that run the same release and are not dismissed. */
    List<Party> ofRelease(Party party) {
        return byNode.values().stream()
                .filter(other ->
                        other.dismissal.isEmpty() && other.report.release().isSameAs(party.report.release()))
                .toList();
    }

    /** Returns whether the followers were checked up to the beginning of this term, or have had their time. */
    boolean haveAllReported() {
        return !self.waits(REPORTS_NANOS)
                || inSync().filter(replica.node().connected()::contains)
                        .filter(node -> replica.node().memberOf(node) != null)
                        .map(byNode::get)
                        .allMatch(party -> party == self || party != null && party.confirmedIndex >= barrierIndex);
    }

    boolean isInSync(NodeId node) {
        return inSync().anyMatch(node::equals);
    }

    Stream<NodeId> inSync() {
        return Stream.ofNullable(replica.standing().configuration())
                .flatMap(known -> known.inSync().stream())
                .map(ReplicaId::node);
    }

    /** Publishes that the party differs from the leader, unless that was done recently. */
    void publish(Party party, Mismatch found) {
        if (!found.equals(party.published) && now() - party.publishedNanos >= REPEAT_NANOS) {
            party.published = found;
            party.publishedNanos = now();
            replica.publish(new HaEvent.ReplicasDiffer(
                    replica.environment().now(),
                    self.node,
                    replica.group(),
                    found.first(),
                    found.last(),
                    party.node,
                    found.what()));
        }
    }

    long now() {
        return replica.environment().nanoTime();
    }
}
