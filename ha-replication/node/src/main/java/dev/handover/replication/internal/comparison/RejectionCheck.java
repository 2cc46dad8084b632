package dev.handover.replication.internal.comparison;

import dev.handover.event.HaEvent.Difference;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.comparison.Checkpoints.Mismatch;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.Parties.Party;
import dev.handover.replication.internal.context.ReplicaContext;
import java.util.BitSet;
import org.slf4j.Logger;

/**
 * Compares the outcomes that a follower reports with those of this leader. The follower would find the
 * same difference with {@link Outcomes}, but the report can arrive before the record. On the applier thread.
 */
final class RejectionCheck {
    private static final Logger LOG = Loggers.of(RejectionCheck.class);

    private final ReplicaContext replica;
    private final Results results;
    private final Parties parties;
    private final Party self;
    private final UnrecordedCommands unrecorded;

    RejectionCheck(ReplicaContext replica, Results results, Parties parties, UnrecordedCommands unrecorded) {
        this.replica = replica;
        this.results = results;
        this.parties = parties;
        this.unrecorded = unrecorded;
        self = parties.self;
    }

    /** Returns whether the follower has caught up, and has the outcomes of this leader. */
    boolean passes(Party party) {
        Report report = party.report;
        boolean compares =
                report.release().isOfApplication() && self.report.release().isOfApplication();
        long first = Math.max(report.first(), results.firstRemembered());
        long last = Math.min(compares ? report.last() : report.appliedIndex(), results.index());
        if (compares && first <= last) {
            BitSet ours = results.rejections(first, last);
            BitSet disputed =
                    report.rejections().get((int) (first - report.first()), (int) (last + 1 - report.first()));
            disputed.xor(ours);
            int at = disputed.nextSetBit(0);
            if (at >= 0 && report.release().mustAgreeWith(self.report.release())) {
                dismissOne(party, first + at, !ours.get(at));
                return false;
            } else if (at >= 0 && !party.isWarnedOf) {
                party.isWarnedOf = true;
                LOG.warn(
                        "{} {}. {}",
                        replica.label(),
                        dispute(party, first + at, !ours.get(at)),
                        MachineRelease.ACCEPTED);
            }
        }
        party.confirmedIndex = last;
        return last >= party.targetIndex;
    }

    private String dispute(Party follower, long index, boolean leaderAccepts) {
        return follower.report.release().dispute(follower.node, leaderAccepts, index, self.report.release(), self.node);
    }

    /** Stops the follower, because callers get the leader's outcomes. It then has no vote against the leader either. */
    private void dismissOne(Party follower, long index, boolean leaderAccepts) {
        parties.publish(follower, new Mismatch(index, index, Difference.ANSWERS));
        boolean yields = parties.isInSync(follower.node) && unrecorded.leaderYields(index, leaderAccepts);
        if (!yields) {
            replica.node().wantedVersions().noteLostFollower(replica.group(), follower.node);
        }
        MachineRelease stays = (yields ? follower : self).report.release();
        (yields ? self : follower).dismissal =
                dispute(follower, index, leaderAccepts) + stays.remedy(replica.group(), unrecorded.isRecorded(index));
    }
}
