package dev.handover.simulation;

import java.util.List;

/** The rules for the comparison of replicas, weakened or overdone. */
final class ComparisonMutations {
    private static final String JUDGE = "comparison/Judge";

    static final List<NodeMutation> ALL = List.of(
            of("rejections-are-ignored", JUDGE, "disputed.nextSetBit(0)", "-1"),
            of("ready-before-the-check", "AnswerComparison", "hasPassed = !ofApplication", "hasPassed = true"),
            of("snapshot-before-the-check", "AnswerComparison", "|| !isOnTrial() ||", "|| true ||"),
            of("wanted-version-is-ignored", JUDGE, "if (haveColours &&", "if (false &&"),
            of("first-colour-outranks-all", JUDGE, "if (haveColours &&", "if ("),
            of("colours-are-not-awaited", JUDGE, "follower.waits(COLOURS_NANOS)", "false"),
            of("acknowledged-command-is-lost", JUDGE, "leaderAccepts && index > barrierIndex", "false"),
            of("acceptance-is-ignored", "MachineRelease", "&& !other.accepted.equals(build())", ""),
            of("declaration-is-ignored", JUDGE, "&& release.declared().equals(own.declared())", ""),
            of("leader-is-never-outvoted", JUDGE, "outvote(self);", ""),
            of("one-outvotes-one", JUDGE, "agreeing.size() >= 2 &&", ""),
            of("witnesses-need-not-agree", JUDGE, "one.checkpoints.firstMismatch(other.checkpoints) == null &&", ""),
            of("copies-outvote-the-original", JUDGE, "&& !areCopies", ""),
            of("trial-uploads-first", "GroupArchiver", "source.keepers()", "List.of()"),
            of("trial-archives-snapshots", "Repair", "source.hasTrustedState()", "true"));

    private ComparisonMutations() {}

    private static NodeMutation of(String name, String file, String before, String after) {
        return NodeMutation.of("compare-" + name, ReleaseStory.class, file, before, after);
    }
}
