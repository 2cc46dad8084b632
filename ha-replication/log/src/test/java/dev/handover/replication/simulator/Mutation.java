package dev.handover.replication.simulator;

import java.nio.file.Path;
import java.util.List;

/**
 * A small change to the core, or to the registers, that breaks one rule.
 *
 * @param rule of docs/internals/protocol.md, or V1 and so on, of the package {@code register}
 * @param name short, unique; also that of a directory
 * @param what what the changed core does, in words
 * @param file of the package whose rule it is
 * @param snippet text that occurs there exactly once
 * @param replacement what stands there instead
 */
public record Mutation(String rule, String name, String what, String file, String snippet, String replacement) {
    /** All of them. */
    public static final List<Mutation> ALL = List.of(
            new Mutation(
                    "R2",
                    "r2-stale-append",
                    "takes appends of epochs below the adopted one",
                    "PeerEvents.java",
                    "if (epoch < state.highestEpoch) { // R2",
                    "if (epoch + 1 < state.highestEpoch) {"),
            new Mutation(
                    "R2",
                    "r2-epoch-not-forced",
                    "answers and sends in an epoch that is not on disk yet",
                    "ReplicaState.java",
                    "return log.durableEpoch() >= highestEpoch;",
                    "return true;"),
            new Mutation(
                    "R3",
                    "r3-length-only",
                    "takes entries wherever its log is long enough, whatever stands there",
                    "FollowerRole.java",
                    "if (state.log.epochAt(append.prevIndex()) != append.prevEpoch()) {",
                    "if (append.prevIndex() > state.log.lastIndex()) {"),
            new Mutation(
                    "R3",
                    "r3-snapshot-by-length",
                    "takes a log that is as long as the snapshot for one that agrees with it",
                    "SnapshotKeeping.java",
                    "if (state.log.epochAt(position.index()) == position.epoch()) { // R3",
                    "if (position.index() <= state.log.lastIndex()) { // R3"),
            new Mutation(
                    "R4",
                    "r4-installed-not-durable",
                    "counts the old log's end as durable while a snapshot takes its place",
                    "ReplicaLog.java",
                    "        durableIndex = 0; // nothing of the new log is durable until this write is\n",
                    ""),
            new Mutation(
                    "I9",
                    "i9-old-snapshot",
                    "installs a snapshot that is behind what it knows to be committed",
                    "SnapshotKeeping.java",
                    "if (position.index() <= state.commitIndex) {",
                    "if (position.index() < 0) {"),
            new Mutation(
                    "R4",
                    "r4-own-end",
                    "acknowledges the end of its own log, compared with the leader's or not",
                    "FollowerRole.java",
                    "Math.min(state.log.durableIndex(), matched); // R4",
                    "state.log.durableIndex();"),
            new Mutation(
                    "R4",
                    "r4-not-durable",
                    "acknowledges what is not durable",
                    "FollowerRole.java",
                    "Math.min(state.log.durableIndex(), matched); // R4",
                    "matched;"),
            new Mutation(
                    "R4",
                    "r4-older-epoch",
                    "counts acknowledgements of earlier epochs",
                    "LeaderRole.java",
                    "if (follower == null || ack.epoch() != group.configuration.epoch()) { // R4: exact epoch, exact identity",
                    "if (follower == null || ack.epoch() > group.configuration.epoch()) {"),
            new Mutation(
                    "R4",
                    "r4-keeps-counting",
                    "keeps what was acknowledged to it in an earlier epoch",
                    "FollowerProgress.java",
                    "    void newEpoch() {\n        match = 0;",
                    "    void newEpoch() {"),
            new Mutation(
                    "R5",
                    "r5-min-in-sync",
                    "commits with fewer than minInSync",
                    "Quorum.java",
                    "if (group.configuration.inSync().size() < group.configuration.minInSync() || held < barrierIndex) {",
                    "if (held < barrierIndex) {"),
            new Mutation(
                    "R6",
                    "r6-no-union",
                    "while an expansion is in doubt, only the old in-sync set counts",
                    "Quorum.java",
                    "if (proposal != null) { // R6",
                    "if (proposal != null && present.inSync().containsAll(proposal.inSync())) {"),
            new Mutation(
                    "R6",
                    "r6-two-changes",
                    "proposes a change while another one is under way",
                    "ConfigurationChanges.java",
                    "if (agent.proposal() != null || !state.epochIsDurable()) { // R6",
                    "if (!state.epochIsDurable()) {"),
            new Mutation(
                    "R7",
                    "r7-at-once",
                    "commits without the removed follower before the removal is confirmed",
                    "Quorum.java",
                    "long reached = group.reached(present.inSync(),",
                    "long reached = proposal != null ? Long.MAX_VALUE : group.reached(present.inSync(),"),
            new Mutation(
                    "R7",
                    "r7-policy-no-hysteresis",
                    "takes somebody again at once, however often it was removed",
                    "InSyncPolicy.java",
                    "return penalty != null && state.now < penalty.untilNanos;",
                    "return penalty != null && state.now < 0;"),
            new Mutation(
                    "R7",
                    "r7-policy-waits-for-the-stuck",
                    "waits for a follower whose disk does nothing",
                    "InSyncPolicy.java",
                    "return \"stuck\";",
                    "return null;"),
            new Mutation(
                    "R7",
                    "r7-policy-waits-for-the-silent",
                    "waits for a follower that is not heard",
                    "InSyncPolicy.java",
                    "return longEnough ? \"silent\" : null;",
                    "return null;"),
            new Mutation(
                    "R7",
                    "r7-policy-never-hurries",
                    "waits as long for a silent member of three as for one of a pair",
                    "InSyncPolicy.java",
                    "hurries = awaited",
                    "hurries = awaited && members < 0"),
            new Mutation(
                    "R7",
                    "r7-policy-lonely-leader",
                    "removes everybody as soon as it hears nobody",
                    "InSyncPolicy.java",
                    "inMinority = members > 2",
                    "inMinority = members < 0"),
            new Mutation(
                    "R7",
                    "r7-forgets-lost-members",
                    "wins as in a pair after it has lost one link after another",
                    "InSyncPolicy.java",
                    "losesLinks ? 2 : ",
                    ""),
            new Mutation(
                    "R34",
                    "r34-never-grows",
                    "takes a slow node for a dead one",
                    "FailureDetector.java",
                    "peer.delays.add(now - peer.awaitedSinceNanos, now);",
                    ""),
            new Mutation(
                    "R34",
                    "r34-ignores-own-delays",
                    "blames others while it is late itself",
                    "FailureDetector.java",
                    "own.add(delayNanos, now);",
                    ""),
            new Mutation(
                    "R34",
                    "r34-no-ceiling",
                    "extends a failure timeout that was set",
                    "FailureDetector.java",
                    "ceilingNanos - timeoutNanos,",
                    "Long.MAX_VALUE,"),
            new Mutation(
                    "R34",
                    "r34-never-shrinks",
                    "stays patient after the delays have ended",
                    "FailureDetector.java",
                    " - (now - peakAtNanos) / timeoutNanos",
                    ""),
            new Mutation(
                    "R34",
                    "r34-failed-replica-is-slow",
                    "takes the silence of one group for that of its node",
                    "FailureDetector.java",
                    "Math.max(sinceNanos, peer.heardNanos)",
                    "sinceNanos"),
            new Mutation(
                    "R34",
                    "r34-outlasts-pledge",
                    "keeps a silent member until the job is interrupted",
                    "ReplicaState.java",
                    "Math.min(grace, pledges.patienceNanos() / 10)",
                    "grace"),
            new Mutation(
                    "R35",
                    "r35-no-window",
                    "sends all entries at once, so heartbeats wait behind them",
                    "LogShipping.java",
                    "follower.window.hasRoomFor(state.options.maxAppendBytes(), state.now)",
                    "follower.window != null"),
            new Mutation(
                    "R35",
                    "r35-window-ignores-delay",
                    "sends more at once although the answers are late",
                    "SendWindow.java",
                    "quickestNanos > DELAY_NANOS",
                    "quickestNanos < 0"),
            new Mutation(
                    "R35",
                    "r35-long-message-ignored",
                    "removes a member whose answer waits behind a long message",
                    "FailureDetector.java",
                    "now < peer.busyUntilNanos",
                    "now == peer.busyUntilNanos"),
            new Mutation(
                    "R7",
                    "r7-policy-leads-on",
                    "goes on leading while its own disk does nothing",
                    "OwnDisk.java",
                    "return stoodStillNanos() > timeoutNanos",
                    "return stoodStillNanos() < 0 && 0 < timeoutNanos"),
            new Mutation(
                    "R8",
                    "r8-before-barrier",
                    "expands before everybody in sync holds its barrier",
                    "ConfigurationChanges.java",
                    "if (!quorum.isReconciled()) { // R8: only after",
                    "if (state.log.lastIndex() < 0) { //"),
            new Mutation(
                    "R8",
                    "r8-not-caught-up",
                    "admits a learner that lacks what is committed",
                    "ConfigurationChanges.java",
                    "if (learner.counted && learner.match >= mustHold",
                    "if (learner.counted && learner.match + 2 >= mustHold"),
            new Mutation(
                    "R10",
                    "r10-taken-for-lost",
                    "takes a compare-and-set without an answer for one that did not happen",
                    "ConfigurationAgent.java",
                    "inDoubt = true; // R10: the outcome is unknown until a read shows it",
                    "proposal = null;"),
            new Mutation(
                    "R10",
                    "r10-taken-for-done",
                    "takes a compare-and-set without an answer for one that happened",
                    "ConfigurationAgent.java",
                    "inDoubt = true; // R10: the outcome is unknown until a read shows it",
                    "seen(new VersionedConfiguration(proposal, proposalVersion + 1));"),
            new Mutation(
                    "R10",
                    "r10-by-name",
                    "knows its own proposal by the leader's name and not by the nonce",
                    "ConfigurationAgent.java",
                    "return proposal != null && proposal.nonce().equals(configuration.nonce());",
                    "return configuration.leader().equals(state.self);"),
            new Mutation(
                    "R10",
                    "r10-older-read",
                    "resolves a doubt by a read that was asked for before the doubt",
                    "ConfigurationAgent.java",
                    "if (open != null && inDoubt && !readAgain) {",
                    "if (open != null && inDoubt) {"),
            new Mutation(
                    "R11",
                    "r11-resumes",
                    "resumes its leadership after a restart",
                    "RoleChanges.java",
                    "        following.resetLeaderTimeout();\n        if (state.highestEpoch <",
                    "            following.resetLeaderTimeout();\n            if (configuration.leader().equals(state.self)) {\n"
                            + "                lead(first);\n                return;\n            }\n            if (state.highestEpoch <"),
            new Mutation(
                    "R12",
                    "r12-rolled-back",
                    "starts with a disk that was rolled back",
                    "Startup.java",
                    "if (highestBefore >= bootCounter) { // R12",
                    "if (highestBefore < 0) {"),
            new Mutation(
                    "R13",
                    "r13-outsider",
                    "takes over without being in sync",
                    "FailoverCandidate.java",
                    "if (!configuration.isInSync(state.self) // R13\n                || ",
                    "if ("),
            new Mutation(
                    "R16",
                    "r16-no-round",
                    "answers reads without asking anybody",
                    "Quorum.java",
                    "return confirmed >= round && !awaitsStore();",
                    "return !awaitsStore();"),
            new Mutation(
                    "R16",
                    "r16-asker-is-enough",
                    "takes a follower's request for the confirmation of all members",
                    "Quorum.java",
                    "return confirmed >= round && !awaitsStore();",
                    "return (witness != null || confirmed >= round) && !awaitsStore();"),
            new Mutation(
                    "R16",
                    "r16-any-member",
                    "answers reads when one other member has confirmed",
                    "Quorum.java",
                    "long confirmed = reached(Answer.ROUND, witness);",
                    "List<ReplicaId> all = group.configuration.inSync();\nlong confirmed = group.reached(all, Math.min(2, all.size()), Answer.ROUND);"),
            new Mutation(
                    "R16",
                    "r16-older-messages",
                    "counts answers to messages that were sent before the read came",
                    "ReadConfirmation.java",
                    "        round++;\n",
                    "        round = 1;\n"),
            new Mutation(
                    "R16",
                    "r16-before-barrier",
                    "answers reads before its barrier has committed",
                    "LeaderReads.java",
                    "        if (quorum.isServing()) { // R16: only",
                    "        if (state.log.lastIndex() >= 0) { // R16: only"),
            new Mutation(
                    "R16",
                    "r16-lease-from-receipt",
                    "reckons a grant from when it comes, not from when it was asked for",
                    "FollowerContacts.java",
                    "follower.granted(answer.sentNanos());",
                    "follower.granted(state.now);"),
            new Mutation(
                    "R16",
                    "r16-lease-not-all",
                    "relies on the grants of those who have given one",
                    "Quorum.java",
                    "group.configuration.commitQuorum(), Answer.GRANT",
                    "Math.min(2, group.configuration.commitQuorum()), Answer.GRANT"),
            new Mutation(
                    "R16",
                    "r16-lease-no-drift",
                    "allows for no drift between clocks",
                    "LeaseOptions.java",
                    "(periodInForce * (1 - drift))",
                    "periodInForce"),
            new Mutation(
                    "R16",
                    "r16-lease-new-leader-does-not-wait",
                    "commits and admits as a new leader while its own grant to the old one is running",
                    "Quorum.java",
                    "if (!reconciled && !leasesHaveEnded()) { // R16",
                    "if (state.log.lastIndex() < 0) { //"),
            new Mutation(
                    "R16",
                    "r16-lease-admits-while-waiting",
                    "commits nothing while its grants are running, but admits others, who have granted nothing",
                    "Quorum.java",
                    "if (!reconciled && !leasesHaveEnded()) { // R16",
                    "reconciled = true;\nif (!serving && !leasesHaveEnded()) {"),
            new Mutation(
                    "R16",
                    "r16-lease-restarted-granter",
                    "does not wait for grants that an earlier process of its own may have given",
                    "Grants.java",
                    "return given.isEmpty() && forgottenLapsed;",
                    "return given.isEmpty();"),
            new Mutation(
                    "R16",
                    "r16-lease-unchecked-after",
                    "does not look at the clock after a read was executed",
                    "Lease.java",
                    "return term > droppedTerm && nowNanos - untilNanos < 0; // R16",
                    "return term > droppedTerm;"),
            new Mutation(
                    "R16",
                    "r16-lease-not-dropped",
                    "relies on a lease after a change of the configuration was proposed",
                    "Lease.java",
                    "return term > droppedTerm && nowNanos - untilNanos < 0; // R16",
                    "return nowNanos - untilNanos < 0;"),
            new Mutation(
                    "R16",
                    "r16-lease-in-doubt",
                    "takes leases from the old in-sync set while a change is in doubt",
                    "LeaderReads.java",
                    "!draining && agent.proposal() == null && !quorum.awaitsStore()",
                    "!draining && !quorum.awaitsStore()"),
            new Mutation(
                    "R16",
                    "r16-lease-late-goodbye",
                    "takes a goodbye for one of every epoch",
                    "Grants.java",
                    "if (grant != null && grant.epoch <= epoch) {",
                    "if (grant != null) {"),
            new Mutation(
                    "R17",
                    "r17-applied-twice",
                    "applies a command of a session again",
                    "Sessions.java",
                    "if (earlier != null) { // R17",
                    "if (earlier != null && earlier.length == 0) {"),
            new Mutation(
                    "R17",
                    "r17-late-copy",
                    "applies a late copy of a command whose caller has its answer",
                    "Sessions.java",
                    "if (entry.sequence() < session.answeredBelow) {",
                    "if (entry.sequence() < 0) {"),
            new Mutation(
                    "R18",
                    "r18-adopted-before",
                    "leads an epoch that names it though it had adopted it before, as an earlier process",
                    "RoleChanges.java",
                    "state.rememberEpoch(configuration.epoch(), configuration.lineage());\n        }\n        settle();",
                    "state.rememberEpoch(configuration.epoch(), configuration.lineage());\n            }\n"
                            + "            if (configuration.leader().equals(state.self)) {\n                lead(first);\n            }\n"
                            + "            settle();"),
            new Mutation(
                    "R18",
                    "r18-goes-on",
                    "goes on leading after its transfer is stored, as after any change of its own",
                    "RoleChanges.java",
                    "if (self\n                    && (own || leading == null) // R18",
                    "if ((own || self && leading == null) // R18"),
            new Mutation(
                    "R18",
                    "r18-not-caught-up",
                    "proposes a target that does not hold everything yet",
                    "Transfer.java",
                    "if (asked && heir.match >= mustHold &&",
                    "if (asked &&"),
            new Mutation(
                    "R18",
                    "r18-outsider",
                    "takes a learner for an heir, and into the in-sync set with it",
                    "TransferTargets.java",
                    "        for (ReplicaId member : group.configuration.inSync()) {\n            FollowerProgress follower = group.followers.get(member);\n"
                            + "            if (follower != null\n                    && shipping.canReach(follower)",
                    "        for (ReplicaId member : group.followers.keySet()) {\n            FollowerProgress follower = group.followers.get(member);\n"
                            + "            if (follower != null\n                    && shipping.canReach(follower)"),
            new Mutation(
                    "R18",
                    "r18-tells-too-early",
                    "tells the target that it leads before the compare-and-set is confirmed",
                    "Transfer.java",
                    "        agent.propose(known.version(), next);\n",
                    "        agent.propose(known.version(), next);\n"
                            + "        state.send(heir.node(), new Message.Transferred(new VersionedConfiguration(next, known.version() + 1)));\n"),
            new Mutation(
                    "R21",
                    "r21-never-woken",
                    "rests on though nobody vouches for its leader any more",
                    "FollowerRole.java",
                    "        if (resting) {\n            resting = false;\n            lastHeardNanos = heardNanos;",
                    "        if (resting && heardNanos < 0) {\n            resting = false;\n            lastHeardNanos = heardNanos;"),
            new Mutation(
                    "R19",
                    "r19-time-goes-back",
                    "stamps commands with its own wall clock, even if that is behind the log's",
                    "LeaderAppends.java",
                    "        long timestamp = clock.timestamp(); // R19\n" + "        List<LogEntry> entries",
                    "        long timestamp = state.wallMillis;\n        List<LogEntry> entries"),
            new Mutation(
                    "R20",
                    "r20-raises-too-early",
                    "raises the feature level although others cannot read it",
                    "FeatureLevels.java",
                    "common = Math.min(common, follower.featureLevel); // R20",
                    "common = Math.max(common, follower.featureLevel); //"),
            new Mutation(
                    "R20",
                    "r20-writes-above",
                    "writes an entry above the group's level",
                    "FeatureLevels.java",
                    "if (configuration.featureLevel() < BARRIER_REASON) { // R20",
                    "if (configuration.featureLevel() < 0) {"),
            new Mutation(
                    "R22",
                    "r22-learner-admitted",
                    "takes a learner by its own setting into the in-sync set",
                    "InSyncPolicy.java",
                    "follower.learner ? \"is a learner by its own setting\" : null;",
                    "null;"),
            new Mutation(
                    "R22",
                    "r22-removed-admitted",
                    "takes a replica of a removed node for a learner, and into the in-sync set",
                    "FollowerContacts.java",
                    "        if (group.configuration.isRemoved(from.node())) { // R22\n            return;\n        }\n",
                    ""),
            new Mutation(
                    "R22",
                    "r22-forgotten",
                    "forgets with every change of the in-sync set who was removed",
                    "ReplicaState.java",
                    "why,\n                base.leaseNanos(),\n                base.removed(),",
                    "why, base.leaseNanos(), List.of(),"),
            new Mutation(
                    "R22",
                    "r22-below-min",
                    "removes a member although fewer than minInSync are left",
                    "MembershipChanges.java",
                    "left < configuration.minInSync()",
                    "left < 1"),
            new Mutation(
                    "I13",
                    "i13-late-goodbye",
                    "believes a late goodbye of an earlier process for ever",
                    "FollowerProgress.java",
                    "        goodbye = false; // the goodbye came late, from an earlier process of the node\n",
                    ""),
            new Mutation(
                    "R15",
                    "r15-leads-on",
                    "goes on leading without room on its disk while others have some",
                    "TransferTriggers.java",
                    "return full ? NO_ROOM : null;",
                    "return null;"),
            new Mutation(
                    "R15",
                    "r15-given-back",
                    "is given the leadership because it is preferred, though it has no room",
                    "TransferTriggers.java",
                    "? state.preference.due(leadership.transferTargets().readyOrStandingBy())",
                    "? state.preference.due(leadership.transferTargets().allOrStandingBy())"),
            new Mutation(
                    "R15",
                    "r15-disk-forgets",
                    "takes any message of a member without room for a sign that it has some",
                    "FollowerProgress.java",
                    "lacksRoom = answeredNanos < options.failureTimeoutNanos();",
                    "lacksRoom = false;"),
            new Mutation(
                    "R23",
                    "r23-hurries",
                    "takes over though a preferred one is there",
                    "Preference.java",
                    "return (letsGoFirst ? timeout / 4 : 0)",
                    "return (letsGoFirst ? 0 : 0)"),
            new Mutation(
                    "R23",
                    "r23-waits-on",
                    "waits for a preferred one that does not take over",
                    "Preference.java",
                    "return (letsGoFirst ? timeout / 4 : 0)",
                    "return (letsGoFirst ? 40 * timeout : 0)"),
            new Mutation(
                    "R23",
                    "r23-never-back",
                    "never gives the leadership to a preferred one",
                    "Preference.java",
                    "return state.now - betterSinceNanos >= waitNanos() ? best.id.node() : null;",
                    "return null;"),
            new Mutation(
                    "R23",
                    "r23-no-patience",
                    "gives a preferred one the leadership as soon as it is in sync",
                    "Preference.java",
                    "return (WAIT_TIMEOUTS * state.options.failureTimeoutNanos()) << doublings;",
                    "return 0;"),
            new Mutation(
                    "R23",
                    "r23-flaps",
                    "gives it to one that fails each time as often as it comes back",
                    "Preference.java",
                    "doublings = Math.min(doublings + 1, MAX_DOUBLINGS);",
                    "doublings = 0;"),
            new Mutation(
                    "R23",
                    "r23-unwell-hurries",
                    "takes over as fast when it is unwell as when it is well",
                    "Preference.java",
                    "(betterOff ? timeout : 0);",
                    "(betterOff ? 0 : 0);"),
            new Mutation(
                    "R18",
                    "r18-ready-takes-over",
                    "takes over while it is being stopped",
                    "FailoverCandidate.java",
                    "&& state.storeLease.isRequired()",
                    ""),
            new Mutation(
                    "R18",
                    "r18-ready-keeps",
                    "keeps the leadership while it is being stopped",
                    "TransferTriggers.java",
                    "                && state.now >= nextHandOverNanos\n",
                    "                && state.now < 0\n"),
            new Mutation(
                    "R18",
                    "r18-ready-hands-over-blindly",
                    "hands over to one that has much to apply still",
                    "Transfer.java",
                    "awaitsState = best != null && !state.readiness.isReady(best.id);",
                    "awaitsState = false;"),
            new Mutation(
                    "R23",
                    "r23-ready-hurries",
                    "takes over though it has much to apply and others have not",
                    "Preference.java",
                    "state.disk.lacksRoom() || state.applier.isBehind() || lags",
                    "state.disk.lacksRoom() || lags"),
            new Mutation(
                    "R7",
                    "r7-ready-leads-on",
                    "goes on leading while its state machine stands still and another's does not",
                    "OwnApplier.java",
                    "state.now - seenNanos > timeoutNanos()",
                    "state.now < 0"),
            new Mutation(
                    "R7",
                    "r7-ready-wanders",
                    "gives the leadership away as fast each time, though every leader's state machine stands still",
                    "OwnApplier.java",
                    "doublings = Math.min(doublings + 1, MAX_DOUBLINGS);",
                    "doublings = 0;"),
            new Mutation(
                    "R25",
                    "r25-does-not-ask",
                    "commits alone after a long pause, though the group may have been restored elsewhere",
                    "Quorum.java",
                    "return agent.isDoubted() && members().isEmpty()",
                    "return false"),
            new Mutation(
                    "R25",
                    "r25-older-answer",
                    "takes an answer of the store from before the pause",
                    "ConfigurationAgent.java",
                    "needed = asked + 1;",
                    "needed = asked;"));

    /** Whether it changes the registers, and not the core. */
    boolean isOfRegisters() {
        return rule.startsWith("V");
    }

    /** The directory of the package. */
    Path sources() {
        return Path.of("src/main/java/dev/handover/replication", isOfRegisters() ? "register" : "protocol", "internal");
    }

    String applyTo(String original) {
        String source = snippet.equals(withoutExplanations(snippet)) ? withoutExplanations(original) : original;
        int at = source.indexOf(snippet);
        if (at < 0 || source.indexOf(snippet, at + 1) >= 0) {
            throw new IllegalStateException("mutation " + name + ": its snippet occurs "
                    + (at < 0 ? "nowhere" : "more than once") + " in " + file
                    + "; the core has changed, so write the mutation anew: " + snippet);
        }
        return source.substring(0, at) + replacement + source.substring(at + snippet.length());
    }

    /** Reduces comments at the end of a line to their rules, so that their wording can change. */
    static String withoutExplanations(String source) {
        return source.replaceAll("(\\S // [A-Z]\\d+(, [A-Z]\\d+)*): .*", "$1");
    }
}
