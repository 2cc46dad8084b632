package dev.handover.simulation;

import java.util.List;

/** The rules for the comparison of replicas, weakened or overdone. */
final class ComparisonMutations {
    private static final String VOTE = "DigestVote";

    private static final String OUTCOMES = "comparison/Outcomes";
    private static final String COMPARISON = "AnswerComparison";
    private static final String TRANSFER = "protocol/internal/Transfer";

    static final List<NodeMutation> ALL = List.of(
            life("o1-answer-before-the-record", "GroupApplier", "if (!heldAnswers.isClosed())", "if (true)"),
            of("o1-read-before-the-record", "ReadRequest", "|| !gate.isClosed()", "|| true"),
            of("o2-transfer-without-record", TRANSFER, "if (hasLastRecord(leading, best))", "if (true)"),
            life("o3-rejected-is-applied", OUTCOMES, "return record == null || !record.rejects(index)", "return true"),
            of(
                    "o3-follower-applies-at-once",
                    COMPARISON,
                    "term != 0 && ahead.leaderEpoch() >= term ?",
                    "clearance.hasPassed() ?"),
            life("o3-log-is-not-read-ahead", "RecordFlow", "core.isApplierFull()", "false"),
            life("o4-difference-is-ignored", OUTCOMES, "if (release.mustAgreeWith(record.release()))", "if (false)"),
            of(
                    "o4-snapshot-is-not-taken",
                    "StateLoader",
                    "if (applier.state().isWrong() && received",
                    "if (false && received"),
            of("o5-ready-before-the-check", "Clearance", "hasPassed = !ofApplication", "hasPassed = true"),
            of("o8-start-is-not-archived", "Repair", "source.startingSnapshot()", "0"),
            of("o8-start-is-not-passed-on", "SnapshotTaker", "askers.isEmpty() ? neededIndex : position.index()", "0"),
            life("r18-stopping-member-only-objects", "FailoverCandidate", "return isNeeded", "return false"),
            of("o1-mark-is-not-kept", "GroupApplier", "SessionsCodec.markOf(restored)", "0"),
            of("o3-replay-ends-at-the-snapshot", "SnapshotRestorer", "ahead.readIndex() < last", "false"),
            of("o6-snapshot-before-the-check", "Clearance", "outcomes.checkedIndex() >= index", "true"),
            of("o7-build-is-not-preferred", TRANSFER, "Boolean.compare(hasSameBuild(one), hasSameBuild(other))", "0"),
            of("o8-accepted-difference-is-replayed", COMPARISON, "owner.takeSnapshot();", ""),
            of("replay-ignores-answers", OUTCOMES, "answersDiffer(record);", ""),
            of("switch-commits-without-blue", "bluegreen/Participant", "unfollowed.isEmpty()", "true"),
            of("green-takes-no-snapshot", "bluegreen/Participant", "unused = log.snapshot()", "unused = null"),
            of("acceptance-is-ignored", "MachineRelease", "&& !accepts(other)", ""),
            of("declaration-is-ignored", VOTE, "&& release.declared().equals(own.declared())", ""),
            of("leader-is-never-outvoted", VOTE, "outvote(self);", ""),
            of("stopping-nodes-vote", VOTE, "!replica.isStopping(other.node)", "true"),
            of("witnesses-need-not-agree", VOTE, "!one.checkpoints.hasOtherState(other.checkpoints) &&", ""),
            of("copies-outvote-the-original", VOTE, "&& !areCopies", ""),
            of("trial-uploads-first", "GroupArchiver", "source.keepers()", "List.of()"),
            of("paused-keeper-is-forgotten", "KeeperChoice", "&& !awaitsKeeper", ""),
            of("trial-archives-snapshots", "ArchivedReplica", "return state.hasTrustedState();", "return true;"));

    private ComparisonMutations() {}

    private static NodeMutation life(String name, String file, String before, String after) {
        return NodeMutation.of("compare-" + name, ServiceLife.class, file, before, after);
    }

    private static NodeMutation of(String name, String file, String before, String after) {
        return NodeMutation.of("compare-" + name, ReleaseStory.class, file, before, after);
    }
}
