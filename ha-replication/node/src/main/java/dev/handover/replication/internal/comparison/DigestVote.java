package dev.handover.replication.internal.comparison;

import dev.handover.event.HaEvent.Difference;
import dev.handover.replication.internal.comparison.Checkpoints.Mismatch;
import dev.handover.replication.internal.comparison.Parties.Party;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import java.util.List;

/**
 * Compares the digests of states and answers, which no record covers. Within one build, a majority can stop a replica
 * whose state differs, including the leader. All other differences are only reported. On the applier thread.
 */
final class DigestVote {
    private final ReplicaContext replica;
    private final Parties parties;
    private final Party self;

    DigestVote(ReplicaContext replica, Parties parties) {
        this.replica = replica;
        this.parties = parties;
        self = parties.self;
    }

    /** Returns whether the follower may serve, as far as digests can show. */
    boolean passes(Party party) {
        MachineRelease release = party.report.release();
        MachineRelease own = self.report.release();
        Mismatch mismatch = party.checkpoints.firstMismatch(self.checkpoints);
        if (mismatch != null && release.isSameAs(own)) {
            parties.publish(party, mismatch);
        } else if (mismatch != null && release.declared().equals(own.declared()) && release.mustAgreeWith(own)) {
            parties.publish(party, mismatch);
            party.difference = own.difference(
                    mismatch.what() == Difference.STATE ? "states" : "answers", release, replica.group());
            self.difference = party.difference;
        }
        outvote(party);
        outvote(self);
        if (isInDoubt(party)) {
            return !party.waits(Parties.REPORTS_NANOS);
        }
        party.doubtedNanos = null;
        return true;
    }

    /** Returns whether further reports may still outvote it. */
    private boolean isInDoubt(Party party) {
        List<Party> fellows = parties.ofRelease(party);
        if (!party.report.release().isOfApplication() || fellows.size() < 3 && parties.haveAllReported()) {
            return false;
        }
        boolean isCompared = party.hasPassed
                || party.checkpoints.from(party.targetIndex).stream()
                        .anyMatch(point -> point.state().isEmpty()
                                || fellows.stream()
                                        .anyMatch(other -> other != party && other.checkpoints.has(point.index())));
        return !isCompared || fellows.stream().anyMatch(other -> party.checkpoints.hasOtherState(other.checkpoints));
    }

    /**
     * Dismisses a replica whose state differs from that of most of its release, if these agree and are at least two. A
     * node that is stopping has no vote, because its state is about to be gone.
     */
    private void outvote(Party suspect) {
        List<Party> fellows = parties.ofRelease(suspect).stream()
                .filter(other -> other == suspect || !replica.isStopping(other.node))
                .toList();
        for (Party one : fellows) {
            long index = suspect.checkpoints.firstOtherState(one.checkpoints, one.checkpoints);
            if (index < 0 || !suspect.report.release().mustAgreeWith(one.report.release())) {
                continue;
            }
            List<Party> agreeing = fellows.stream()
                    .filter(other -> !one.checkpoints.hasOtherState(other.checkpoints)
                            && suspect.checkpoints.firstOtherState(one.checkpoints, other.checkpoints) >= 0)
                    .toList();
            // Copies of one faulty snapshot agree, too. They must not stop the replica that has applied those entries.
            boolean areCopies = agreeing.stream()
                    .allMatch(other -> other.startedNanos - suspect.startedNanos > 0
                            && other.report.restoredIndex() > suspect.report.restoredIndex());
            boolean isMajority = 2 * agreeing.size() > fellows.size();
            if (isMajority && !areCopies && parties.inSync().anyMatch(node -> !node.equals(suspect.node))) {
                suspect.dismissal = "replicas differ at index " + index + ": this one contradicts nodes "
                        + agreeing.stream().map(other -> other.node).toList()
                        + ", which agree and run the same release."
                        + " Either its snapshot lacks a part of the state (check snapshot and restore), or apply"
                        + " depends on a setting, the time or random numbers. Keep those nodes running. To take their"
                        + " state, "
                        + (replica.node().options().isDisposable()
                                ? "replace this instance"
                                : RebuildAdvice.REPLACE_DIRECTORY)
                        + one.report.release().acceptance();
                return;
            }
        }
    }
}
