package dev.handover.replication.simulator;

import java.util.List;

/** Mutations of the core that matter only in groups with a spare member. */
public final class SpareMutations {
    /** All of them. Each name contains {@code -spare-}. */
    public static final List<Mutation> ALL = List.of(
            new Mutation(
                    "R5",
                    "r5-spare-small-quorum",
                    "commits with the leader and one follower, however many members there are",
                    "GroupView.java",
                    "int spared = members.size() - quorum;",
                    "int spared = answer == Answer.INDEX && quorum < members.size() ? members.size() - 2 :"
                            + " members.size() - quorum;"),
            new Mutation(
                    "R5",
                    "r5-spare-own-disk",
                    "does without its own disk",
                    "Quorum.java",
                    "long held = Math.min(state.log.durableIndex(), reached(Answer.INDEX, null));",
                    "long held = Math.min(state.log.lastIndex(), reached(Answer.INDEX, null));"),
            new Mutation(
                    "R5",
                    "r5-spare-waits-for-all",
                    "waits for the slowest member",
                    "GroupView.java",
                    "return answers[spared]; // R5",
                    "return answers[0];"),
            new Mutation(
                    "R6",
                    "r6-spare-one-quorum",
                    "needs one quorum of the old and the new in-sync set together",
                    "Quorum.java",
                    "if (proposal != null) { // R6",
                    "if (proposal != null && (present.commitsWithoutOne() || proposal.commitsWithoutOne()))" + " {\n"
                            + "Set<ReplicaId> both = new TreeSet<>(present.inSync());\n"
                            + "both.addAll(proposal.inSync());\n"
                            + "return group.reached(List.copyOf(both), both.size() - 1, answer);\n"
                            + "} else if (proposal != null) {"),
            new Mutation(
                    "R16",
                    "r16-spare-small-read-quorum",
                    "confirms reads by one member fewer than a commit needs",
                    "GroupView.java",
                    "if (quorum <= 1) {",
                    "quorum -= answer == Answer.ROUND && quorum < members.size() ? 1 : 0;\nif (quorum <= 1) {"),
            new Mutation(
                    "R16",
                    "r16-spare-small-lease-quorum",
                    "relies on one grant fewer than a commit needs",
                    "GroupView.java",
                    "if (quorum <= 1) {",
                    "quorum -= answer == Answer.GRANT && quorum < members.size() ? 1 : 0;\nif (quorum <= 1) {"),
            new Mutation(
                    "R23",
                    "r23-spare-hurries",
                    "takes over first although it knows that it lacks committed entries",
                    "FollowerRole.java",
                    "return state.log.lastIndex() < leadersCommit;",
                    "return false;"),
            new Mutation(
                    "R24",
                    "r24-spare-no-pace",
                    "lets the spare member fall behind until it drops out",
                    "CatchUpThrottle.java",
                    "} else if (configuration.commitsWithoutOne()) {",
                    "} else if (configuration.inSync().isEmpty()) {"),
            new Mutation(
                    "R24",
                    "r24-spare-paced-by-the-slowest",
                    "slows down for a spare member that is far slower than the others",
                    "CatchUpThrottle.java",
                    "configuration.commitsWithoutOne() ? WORTH_AS_SPARE : WORTH;",
                    "WORTH;"),
            new Mutation(
                    "R26",
                    "r26-spare-no-promise",
                    "appends its barrier without a promise",
                    "LeaderRole.java",
                    "if (configuration.commitsWithoutOne()) { // R26",
                    "if (configuration.inSync().isEmpty()) {"),
            new Mutation(
                    "R26",
                    "r26-spare-longest-log",
                    "takes the longest log for the most recent one",
                    "LogMatching.java",
                    "return epoch != otherEpoch ? epoch > otherEpoch : index > otherIndex;",
                    "return index > otherIndex;"),
            new Mutation(
                    "R26",
                    "r26-spare-part-of-the-tail",
                    "appends its barrier after the first part of what it lacks",
                    "TailRecovery.java",
                    "return !lacks(promise);",
                    "return true;"),
            new Mutation(
                    "R26",
                    "r26-spare-evicts",
                    "leaves the old leader out of its proposal",
                    "FailoverCandidate.java",
                    "configuration.commitsWithoutOne() // R26: the set stays whole",
                    "configuration.inSync().isEmpty()"),
            new Mutation(
                    "R26",
                    "r26-spare-transfer-leaves",
                    "leaves the in-sync set with its transfer when its disk stalls",
                    "Transfer.java",
                    "&& !configuration.commitsWithoutOne()",
                    ""),
            new Mutation(
                    "R26",
                    "r26-spare-no-partner",
                    "deposes the leader although it reaches no other member",
                    "FailoverCandidate.java",
                    "|| lacksPartner(configuration)",
                    ""),
            new Mutation(
                    "R26",
                    "r26-spare-promise-not-durable",
                    "promises before the epoch is on its disk",
                    "Promises.java",
                    "if (!state.epochIsDurable()) { // R26",
                    "if (state.highestEpoch < 0) { //"),
            new Mutation(
                    "R26",
                    "r26-spare-promise-of-another-epoch",
                    "counts a promise of an earlier epoch",
                    "LeaderRole.java",
                    "if (promise.epoch() != group.configuration.epoch() ||",
                    "if (promise.epoch() > group.configuration.epoch() ||"),
            new Mutation(
                    "R26",
                    "r26-spare-promise-of-a-stranger",
                    "counts the promise of a replica that is no member",
                    "LeaderRole.java",
                    " || !group.configuration.isInSync(from)) {",
                    ") {"),
            new Mutation(
                    "R26",
                    "r26-spare-copies-unmatched",
                    "copies entries wherever its log is long enough",
                    "TailRecovery.java",
                    "state.log.epochAt(prevIndex) == promise.prevEpoch()) {",
                    "prevIndex <= state.log.lastIndex()) {"),
            new Mutation(
                    "R26",
                    "r26-spare-two-sources",
                    "copies from two members at once",
                    "TailRecovery.java",
                    "if (running != null\n                && state.reachable(running.source)",
                    "if (running != null && state.now < 0"),
            new Mutation(
                    "R26",
                    "r26-spare-never-gives-way",
                    "waits for entries that are compacted",
                    "TailRecovery.java",
                    "            giveWayTo(member);\n",
                    ""),
            new Mutation(
                    "R26",
                    "r26-spare-sends-early",
                    "sends its log before it is complete",
                    "LogShipping.java",
                    "return begun && state",
                    "return state"),
            new Mutation(
                    "R26",
                    "r26-spare-snapshot-refused",
                    "takes a snapshot that a member lacks for a broken invariant",
                    "ReplicaProtocol.java",
                    "&& !configuration.commitsWithoutOne(); // R26",
                    "; //"),
            new Mutation(
                    "R26",
                    "r26-spare-leaders-snapshot-refused",
                    "does the same as a leader that completes its log",
                    "ReplicaProtocol.java",
                    "? !leading.isRecovering()",
                    "? true"),
            new Mutation(
                    "R26",
                    "r26-spare-grants-ignored",
                    "does not wait for the grants of the member that has promised",
                    "LeaderRole.java",
                    "quorum.promised(state.now + promise.grantedNanos());",
                    "quorum.promised(state.now);"),
            new Mutation(
                    "R26",
                    "r26-spare-grants-forgotten",
                    "promises without the grants of its earlier process",
                    "Grants.java",
                    "long remaining = mayHaveForgotten ? periodNanos - (now - startedNanos) : 0;",
                    "long remaining = 0;"),
            new Mutation(
                    "R27",
                    "r27-spare-shrinks-at-once",
                    "removes a member whatever the others hold",
                    "ConfigurationChanges.java",
                    "\n                && quorum.mayChangeTo(remaining, group.configuration.spare())) {",
                    ") {"),
            new Mutation(
                    "R27",
                    "r27-spare-without-barrier",
                    "asks the remaining members only for its commit index, which is 0 at first",
                    "Quorum.java",
                    "held >= Math.max(highestCommit(), barrierIndex);",
                    "held >= state.commitIndex;"),
            new Mutation(
                    "R27",
                    "r27-spare-only-barrier",
                    "asks the remaining members only for its barrier",
                    "Quorum.java",
                    "held >= Math.max(highestCommit(), barrierIndex);",
                    "held >= barrierIndex;"),
            new Mutation(
                    "R27",
                    "r27-spare-shrinks-under-lease",
                    "removes members before the promised grants have expired",
                    "Quorum.java",
                    "if (!reconciled && !leasesHaveEnded()) { // R27",
                    "if (state.commitIndex < 0) { //"),
            new Mutation(
                    "R27",
                    "r27-spare-grows-at-once",
                    "admits a learner although the spare member lacks entries, too",
                    "ConfigurationChanges.java",
                    "if (quorum.mayChangeTo(inSync, spare)) { // R27",
                    "if (!inSync.isEmpty()) {"),
            new Mutation(
                    "R27",
                    "r27-spare-operator-shrinks",
                    "obeys an operator whatever the remaining members hold",
                    "MembershipChanges.java",
                    "&& !leading.mayShrinkTo(inSync)) {",
                    "&& inSync.isEmpty()) {"),
            new Mutation(
                    "R27",
                    "r27-spare-runs-ahead",
                    "continues to commit ahead of the members that a change waits for",
                    "Quorum.java",
                    "held = Math.min(held, group.reached(wanted.inSync, wanted.quorum, Answer.INDEX));",
                    ""),
            new Mutation(
                    "R27",
                    "r27-spare-waits-for-ever",
                    "lets commits wait for a change that was given up",
                    "Quorum.java",
                    "state.now >= wanted.untilNanos",
                    "state.now < 0"),
            new Mutation(
                    "R28",
                    "r28-spare-on-unasked",
                    "turns the spare member on without the reports",
                    "ConfigurationChanges.java",
                    "may &= follower.wantsSpare; // R28",
                    "//"),
            new Mutation(
                    "R28",
                    "r28-spare-old-report",
                    "counts a report of an earlier connection",
                    "LeaderRole.java",
                    "follower.wantsSpare = false;",
                    ""),
            new Mutation(
                    "R28",
                    "r28-spare-off-at-once",
                    "turns the spare member off whatever it holds",
                    "ConfigurationChanges.java",
                    "\n                && quorum.mayChangeTo(inSync, wanted)) {",
                    ") {"));

    /** The protocol tests that are tried on each of them before the simulator. */
    static final List<String> TESTS = List.of(
            "protocol.internal.SpareCommitTest",
            "protocol.internal.SpareChangesTest",
            "protocol.internal.SpareSettingTest",
            "protocol.internal.PromisesTest",
            "protocol.internal.TailRecoveryTest",
            "protocol.internal.SpareLeaseTest");

    private SpareMutations() {}
}
