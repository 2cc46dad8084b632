package dev.handover.replication.simulator;

import java.util.List;

/** Mutations of the core that matter only where followers have leases (R30, R33). */
public final class FollowerLeaseMutations {
    /** All of them. */
    public static final List<Mutation> ALL = List.of(
            new Mutation(
                    "R33",
                    "r33-leased-read-at-own-commit",
                    "answers a read by its lease without what a follower has committed",
                    "LeaderReads.java",
                    "reads.confirmed(null, readId, quorum.highestCommit(), lease);",
                    "reads.confirmed(null, readId, state.commitIndex, lease);"),
            new Mutation(
                    "R33",
                    "r33-read-index-at-own-commit",
                    "gives a read index without what a follower has committed",
                    "LeaderReads.java",
                    "request.requestId(), quorum.highestCommit(), null);",
                    "request.requestId(), state.commitIndex, null);"),
            new Mutation(
                    "R33",
                    "r33-round-at-own-commit",
                    "confirms a read without what a follower has committed",
                    "LeaderReads.java",
                    "reads.serve(quorum.highestCommit());",
                    "reads.serve(state.commitIndex);"),
            new Mutation(
                    "R33",
                    "r33-admits-at-own-commit",
                    "admits a learner that lacks what a follower has committed",
                    "ConfigurationChanges.java",
                    "Math.max(quorum.highestCommit(), quorum.barrierIndex())",
                    "Math.max(state.commitIndex, quorum.barrierIndex())"),
            new Mutation(
                    "R33",
                    "r33-closes-at-own-commit",
                    "closes a group without what a follower has committed",
                    "LeaderRole.java",
                    "quorum.highestCommit() : 0",
                    "state.commitIndex : 0"),
            new Mutation(
                    "R33",
                    "r33-during-a-change",
                    "lets followers commit while the in-sync set changes",
                    "Quorum.java",
                    "&& !isChanging",
                    ""),
            new Mutation(
                    "R33",
                    "r33-other-epoch",
                    "counts an acknowledgement of another epoch as a follower",
                    "DirectCommit.java",
                    "ack.epoch() != known.epoch() || ",
                    ""),
            new Mutation(
                    "R33",
                    "r33-without-lease",
                    "commits as a follower after its lease",
                    "DirectCommit.java",
                    " && state.leases.borrowed() != null",
                    ""),
            new Mutation(
                    "R30",
                    "r30-commit-does-not-wait",
                    "commits without a follower that has a lease",
                    "Quorum.java",
                    "held = Math.min(held, heldByLeaseHolders()); // R30",
                    ""),
            new Mutation(
                    "R30",
                    "r30-lent-to-who-lags",
                    "lends a lease to a follower that lacks committed entries",
                    "Leases.java",
                    "if (to.match >= state.commitIndex) {",
                    "if (to.match >= 0) {"),
            new Mutation(
                    "R30",
                    "r30-outlasts-the-leaders",
                    "lends a lease that ends after its own",
                    "Leases.java",
                    "Math.min(own.untilNanos() - state.now, state.options.failureTimeoutNanos())",
                    "state.options.failureTimeoutNanos()"),
            new Mutation(
                    "R30",
                    "r30-no-drift",
                    "allows for no drift of the clock of a follower",
                    "Leases.java",
                    "state.options.leases().usable(lentNanos)",
                    "lentNanos"),
            new Mutation(
                    "R30",
                    "r30-from-receipt",
                    "counts a lease from its latest request",
                    "BorrowedLease.java",
                    "request.sentNanos + durationNanos",
                    "open.getLast().sentNanos + durationNanos"),
            new Mutation(
                    "R30",
                    "r30-reads-beside-entries",
                    "reads by a lease while an entry may be committed",
                    "Leases.java",
                    "state.commitIndex >= state.log.lastIndex() ? borrowed() : null",
                    "borrowed()"),
            new Mutation(
                    "R30",
                    "r30-proposes-at-once",
                    "sends a proposal while followers have leases",
                    "ConfigurationAgent.java",
                    "withheld = !state.lent.haveEnded(state.now);",
                    "withheld = false;"),
            new Mutation(
                    "R30",
                    "r30-recall-overtakes",
                    "takes a lease that a recall has overtaken",
                    "BorrowedLease.java",
                    "open.clear();",
                    ""),
            new Mutation(
                    "R30",
                    "r30-recall-ignored",
                    "answers a recall and keeps the lease",
                    "PeerEvents.java",
                    "state.leases.drop(); // R30: before the answer",
                    ""),
            new Mutation(
                    "R30",
                    "r30-old-return",
                    "takes the answer to an earlier recall for the end of a later lease",
                    "LentLeases.java",
                    " && loan.serial == answer.serial()",
                    ""),
            new Mutation(
                    "R30",
                    "r30-promise-omits-leases",
                    "promises without the time of the leases that it has lent",
                    "Promises.java",
                    "state.lent.remainingNanos(state.now);",
                    "0;"),
            new Mutation(
                    "R30",
                    "r30-goodbye-ends-grants",
                    "ends a firm grant on a goodbye",
                    "Grants.java",
                    "if (byAll || !grant.firm) {",
                    "if (grant != null) {"),
            new Mutation(
                    "R30",
                    "r30-any-grant",
                    "lends on the strength of grants that a goodbye ends",
                    "Quorum.java",
                    "present.commitQuorum(), Answer.FIRM_GRANT)",
                    "present.commitQuorum(), Answer.GRANT)"),
            new Mutation(
                    "R30",
                    "r30-closed-beside-a-loan",
                    "ends a disposable group while a follower has a lease",
                    "LeaderRole.java",
                    "state.storeLease.isRequired() && !state.lent.haveEnded(state.now)",
                    "state.now < 0"));

    private FollowerLeaseMutations() {}
}
