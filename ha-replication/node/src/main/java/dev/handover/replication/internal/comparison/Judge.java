package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.internal.comparison.ComparisonMessage.Report;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.comparison.Parties.Party;
import dev.handover.replication.internal.context.ReplicaContext;
import java.util.List;
import java.util.Objects;

/** Answers each report with a ruling, during one term of this leader. On the applier thread. */
final class Judge {
    private final ReplicaContext replica;
    private final Results results;
    private final Parties parties;
    private final RejectionCheck rejections;
    private final DigestVote digests;
    private final KeeperChoice keepers;

    Judge(
            ReplicaContext replica,
            Results results,
            Parties parties,
            UnrecordedCommands unrecorded,
            List<NodeId> formerKeepers) {
        this.replica = replica;
        this.results = results;
        this.parties = parties;
        rejections = new RejectionCheck(replica, results, parties, unrecorded);
        digests = new DigestVote(replica, parties);
        keepers = new KeeperChoice(replica, parties, formerKeepers);
    }

    Parties parties() {
        return parties;
    }

    /** Compares a follower's results, and sends it the ruling. */
    void reported(NodeId node, Report report, Report own) {
        parties.self.report = own;
        parties.forgetAbsent();
        Party party = parties.reported(node, report);
        if (report.appliedIndex() == results.index()) {
            results.checkpoint();
        }
        boolean passes = party.dismissal.isEmpty() && rejections.passes(party) && digests.passes(party);
        party.hasPassed |= passes;
        replica.send(node, ruling(party, passes, keepers.choose()).encode());
    }

    /** Returns the ruling about the leader's own replica. */
    Ruling review(Report own) {
        Party self = parties.self;
        self.report = own;
        parties.forgetAbsent();
        List<NodeId> chosen = keepers.choose();
        chosen.stream()
                .map(parties.byNode::get)
                .filter(Objects::nonNull)
                .forEach(keeper -> self.confirmedIndex = Math.max(self.confirmedIndex, keeper.confirmedIndex));
        return ruling(self, parties.haveAllReported(), chosen);
    }

    private static Ruling ruling(Party party, boolean passes, List<NodeId> keepers) {
        return new Ruling(
                party.report.process(), party.confirmedIndex, passes, party.dismissal, party.difference, keepers);
    }
}
