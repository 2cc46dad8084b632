package dev.handover.replication.simulator;

import java.util.List;

/** The rules of elections, weakened. The simulator has no elections, so the protocol tests must find these. */
final class ElectionMutations {

    private static final String IDS = "ElectionIds.java";

    static final List<Mutation> ALL = List.of(
            new Mutation(
                    "E2",
                    "e2-previous-leader-ignored",
                    "records the lease while the previous leader may serve without one",
                    IDS,
                    "&& lastNeedsLease",
                    ""),
            new Mutation(
                    "E2",
                    "e2-any-target",
                    "records the lease for a target of an earlier release",
                    IDS,
                    "nextNeedsLease &&",
                    ""),
            new Mutation(
                    "E2",
                    "e2-spare-ignored",
                    "records the lease while a leader can serve without its successor",
                    IDS,
                    "&& base.spare() == 0",
                    ""),
            new Mutation(
                    "E2",
                    "e2-never-recorded",
                    "leaves an upgraded election waiting for its disks",
                    "ConfigurationChanges.java",
                    "&& !ElectionIds.isLeased(present)",
                    "&& false"),
            new Mutation(
                    "E3",
                    "e3-barriers-kept",
                    "stops a replica that has more barriers than its leader",
                    "LogMatching.java",
                    "state.forgetCommitsFrom(cut);",
                    ""));

    private ElectionMutations() {}
}
