package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.internal.comparison.Parties.Party;
import dev.handover.replication.internal.context.ReplicaContext;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Chooses the <em>keepers</em>, which archive snapshots while several releases run. They are the replicas of the wanted
 * release, or else of the one that has run longest, so that it can still start after a roll-back. On the applier
 * thread.
 */
final class KeeperChoice {
    private final ReplicaContext replica;
    private final Parties parties;
    private final long begunNanos;
    private List<NodeId> keepers;

    /** @param keepers those of the previous leader, which hold until the followers have reported */
    KeeperChoice(ReplicaContext replica, Parties parties, List<NodeId> keepers) {
        this.replica = replica;
        this.parties = parties;
        this.keepers = keepers;
        begunNanos = parties.now();
    }

    /** Returns the keepers after the latest reports; empty if only one release runs. */
    List<NodeId> choose() {
        parties.inSync()
                .map(parties.byNode::get)
                .filter(Objects::nonNull)
                .forEach(party -> party.inSyncNanos = parties.now());
        // A keeper that was paused, and has lost the leadership to this replica, has not reported to it yet.
        boolean awaitsKeeper = parties.now() - begunNanos < Parties.ABSENT_NANOS
                && keepers.stream()
                        .anyMatch(node -> !parties.byNode.containsKey(node)
                                && replica.node().connected().contains(node));
        if (parties.self.report.release().isOfApplication() && parties.haveAllReported() && !awaitsKeeper) {
            List<Party> able = parties.byNode.values().stream()
                    .filter(party ->
                            party.dismissal.isEmpty() && parties.now() - party.inSyncNanos < Parties.ABSENT_NANOS)
                    .toList();
            Comparator<Party> wantedFirst =
                    Comparator.comparingInt(party -> -party.report.view().rank());
            List<Party> best = parties.ofRelease(able.stream()
                    .min(wantedFirst.thenComparingLong(this::startOfRelease))
                    .orElse(parties.self));
            keepers = best.size() == parties.byNode.size()
                    ? List.of()
                    : best.stream()
                            .filter(able::contains)
                            .map(party -> party.node)
                            .toList();
        }
        return keepers;
    }

    /** Returns when the oldest replica of that release has started, relative to this one. */
    private long startOfRelease(Party party) {
        return parties.ofRelease(party).stream()
                .mapToLong(one -> one.startedNanos - parties.self.startedNanos)
                .min()
                .orElse(0);
    }
}
